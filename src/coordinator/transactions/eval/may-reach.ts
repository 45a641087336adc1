/** What a script may do in a cluster of several groups, by its source. */

import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { SCRIPT_MAX } from '../../partition/routing/single-forwarder.js';
import type { UnitParts } from '../parts.js';
import type { Code } from '../runner/run.js';
import type { ScriptParts } from '../scripts/scripts.js';
import { byteString } from './eval.js';

/** The code of an EVAL, FCALL or the like. Undefined unless it keeps to its declared keys for certain. */
function confinedCode({ scripts }: ScriptParts, { name }: Command, [word]: readonly Uint8Array[]): Code | undefined {
  if (name.startsWith('fcall') || word === undefined || word.length > SCRIPT_MAX) return undefined;
  const script = scripts.findScript(byteString(word), name.startsWith('evalsha'));
  return script instanceof Failure || !scripts.keepsToDeclaredKeys(script.code) ? undefined : script.code;
}

/** Whether it may turn out to use other keys than it declares. */
export const mayReach = (server: ScriptParts, command: Command, args: readonly Uint8Array[]): boolean =>
  confinedCode(server, command, args) === undefined;

/** Whether it may add what another client waits for, or publish. */
export function mayPush(
  server: ScriptParts & Pick<UnitParts, 'executor'>,
  command: Command,
  args: readonly Uint8Array[],
): boolean {
  const code = confinedCode(server, command, args);
  return code === undefined || server.executor.inline?.callsPush(code) !== false;
}
