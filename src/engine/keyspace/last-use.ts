/**
 * When an item was last used, in the 17 bits of its *use stamp*. A *fine* stamp counts seconds, and covers some 27 hours
 * from `state().fineFrom` on. A *coarse* stamp counts COARSE_SECONDS, and covers the 190 days before. aging.ts turns fine
 * stamps into coarse ones before their numbers are needed again.
 *
 * Times are seconds since 1970.
 */
import { state } from "../state";
import { setUseStamp, useStamp } from "./item";

/** The stamps below this are fine, and the others coarse. */
export const FINE_STAMPS: u32 = 3 << 15;
const COARSE_MASK: u32 = (1 << 15) - 1;
const COARSE_SECONDS: u32 = 512;
/** Earlier uses count as this long before the fine stamps. With those it is less than the coarse stamps' period. */
const OLDEST_SECONDS: u32 = 190 * 86400;

/** The stamp of a time that is less than FINE_STAMPS after `state().fineFrom`. */
@inline
export function stampOf(time: u32): u32 {
  return time >= state().nextFineFrom ? time % FINE_STAMPS : coarseStampOf(time);
}

function coarseStampOf(time: u32): u32 {
  const from = state().nextFineFrom;
  return FINE_STAMPS + ((max(time, from - min(from, OLDEST_SECONDS)) / COARSE_SECONDS) & COARSE_MASK);
}

export function lastUseOf(item: usize): u32 {
  const from = state().fineFrom;
  const stamp = useStamp(item);
  if (stamp < FINE_STAMPS) return from + (stamp + FINE_STAMPS - from % FINE_STAMPS) % FINE_STAMPS;
  const newest = (from + FINE_STAMPS) / COARSE_SECONDS;
  return (newest - ((newest - (stamp - FINE_STAMPS)) & COARSE_MASK)) * COARSE_SECONDS;
}

export function setLastUse(item: usize, time: u32): void {
  setUseStamp(item, stampOf(time));
}

/** 0 for a use after `time`: a write of the log may be stamped a little ahead of this node's clock. */
export function idleSecondsAt(item: usize, time: u32): u32 {
  return time - min(time, lastUseOf(item));
}
