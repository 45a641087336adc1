/** Requests that are refused while the keys are in several groups, wherever their own keys are. */
import { slotOf } from '../../../base/slots.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { isWord } from '../../../config/commands/find-keys.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';

export const CROSS_SLOT = new Failure("CROSSSLOT Keys in request don't hash to the same slot");
export const STILL_MOVING = new Failure(
  "CLUSTERDOWN the key's slot is moving to another group, and the move has stalled",
);

/** The errors of a confined script (cross-slot.ts), which has changed nothing. Other nodes know them by their texts. */
export const BEYOND_SLOT = new Failure('CROSSSLOT the script has not run, because it reaches beyond one slot');
export const IN_OTHER_BIN = 'CROSSSLOT the script has not run, because this group does not own bin ';

export const ONE_GROUP_ONLY = new Failure(
  "CROSSSLOT the script has not run, because it would see only one group's keys: set 'cluster-cross-slot split' on all nodes",
);

/** The commands that `reachRefusal` checks. */
export const MAY_REACH: readonly string[] = ['move', 'copy', 'sort', 'sort_ro'];

/** The error for a command that would use more than its keys' slot or database. */
export function reachRefusal({ name }: Command, args: readonly Uint8Array[], database: number): Failure | undefined {
  if (name === 'move') return new Failure('ERR MOVE is not allowed in a partitioned cluster');
  if (name === 'copy') {
    const isOther = args.some((word, i) => i >= 2 && isWord(word, 'db') && latin1(args[i + 1] ?? '') !== `${database}`);
    return isOther ? new Failure('ERR Copying to another database is not allowed in a partitioned cluster') : undefined;
  }
  const slot = slotOf(args[0] as Uint8Array);
  for (let i = 1; database === 0 && i < args.length - 1; i++) {
    const option = ['by', 'get', 'store'].find((word) => isWord(args[i], word));
    if (option === undefined) continue;
    const pattern = args[++i] as Uint8Array;
    if (option === 'store' || staysIn(slot, pattern)) continue;
    return new Failure(
      `ERR ${option.toUpperCase()} option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.`,
    );
  }
  return undefined;
}

/** A pattern without `*` names no key. Any other needs a whole hash tag before the `*`. */
function staysIn(slot: number, pattern: Uint8Array): boolean {
  const star = pattern.indexOf(0x2a);
  const open = pattern.indexOf(0x7b);
  const close = pattern.indexOf(0x7d, open);
  return star < 0 || (open >= 0 && close > open + 1 && close < star && slotOf(pattern) === slot);
}
