/** What a script may do in a cluster of several groups, by its source. */

import { isAwaitable } from '../../../config/commands/blocking.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { SCRIPT_MAX } from '../../partition/routing/single-forwarder.js';
import type { ScriptParts } from '../scripts/scripts.js';
import { byteString } from './eval.js';

/** The commands that an EVAL, FCALL or the like may call. Undefined unless it keeps to its declared keys for certain. */
export function confinedCalls(
  { scripts }: ScriptParts,
  { name }: Command,
  [word]: readonly Uint8Array[],
): readonly Command[] | undefined {
  if (name.startsWith('fcall') || word === undefined || word.length > SCRIPT_MAX) return undefined;
  const script = scripts.findScript(byteString(word), name.startsWith('evalsha'));
  return script instanceof Failure ? undefined : scripts.callsOf(script.code);
}

/** Whether it may turn out to use other keys than it declares. */
export const mayReach = (server: ScriptParts, command: Command, args: readonly Uint8Array[]): boolean =>
  confinedCalls(server, command, args) === undefined;

/** Whether it may add what another client waits for, or publish. */
export const mayPush = (server: ScriptParts, command: Command, args: readonly Uint8Array[]): boolean =>
  confinedCalls(server, command, args)?.some(isAwaitable) !== false;
