/** How much a key has been in use: which keys move first, and what eviction knows of them after a move or a load. */
import { isCold } from "../disk/stub";
import { COUNT_MASK, COUNT_ONE, flagsOf, MAIN } from "../keyspace/item";
import { lastUseOf } from "../keyspace/last-use";
import { SNAPSHOT_HEAT } from "../layout/snapshot";

/** The ranks of keys in memory. Cold keys have a further one. */
export const RANKS: u8 = 3;
/** A key that was written this shortly before an export may be a session that is yet to be read. */
const RECENT_SECONDS: u32 = 60;

function isUsedSince(item: usize, clock: u32): bool {
  return lastUseOf(item) >= clock;
}

/** Whether this pass of an export that began in the second `since` returns the item. Some pass does. */
export function isDueInPass(item: usize, pass: u8, passes: u8, since: u32): bool {
  if (isCold(item)) return pass == passes - 1;
  const uses = (flagsOf(item) & COUNT_MASK) / COUNT_ONE;
  const rank: u8 = uses > 1 ? 0 : uses == 1 || isUsedSince(item, since - RECENT_SECONDS) ? 1 : 2;
  // Only a use raises a rank, perhaps to that of an earlier pass. The threads' clocks may differ by a second.
  return rank == pass || (pass == passes - 1 && (flagsOf(item) & (COUNT_MASK | MAIN)) != 0 && isUsedSince(item, since - 1));
}

export function describeHeat(record: usize, item: usize): void {
  if (MAIN != 4 * COUNT_ONE) ERROR("SNAPSHOT_HEAT is a stored format.");
  store<u8>(record, (flagsOf(item) & (COUNT_MASK | MAIN)) / COUNT_ONE, SNAPSHOT_HEAT);
}

/** COUNT_MASK and MAIN of the key's item at its source. */
export function heatOf(record: usize): u32 {
  return (<u32>load<u8>(record, SNAPSHOT_HEAT) * COUNT_ONE) & (COUNT_MASK | MAIN);
}
