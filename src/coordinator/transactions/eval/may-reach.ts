/** Which scripts may have to be split. */

import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { SCRIPT_MAX } from '../../partition/routing/single-forwarder.js';
import type { ScriptParts } from '../scripts/scripts.js';
import { byteString } from './eval.js';

/** Whether an EVAL, FCALL or the like may turn out to use other keys than it declares. */
export function mayReach({ scripts }: ScriptParts, { name }: Command, [word]: readonly Uint8Array[]): boolean {
  if (name.startsWith('fcall') || word === undefined || word.length > SCRIPT_MAX) return true;
  const script = scripts.findScript(byteString(word), name.startsWith('evalsha'));
  return script instanceof Failure || !scripts.keepsToDeclaredKeys(script.code);
}
