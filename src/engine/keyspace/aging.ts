/** Sweeps the index every 90 minutes, and makes the use stamps (last-use.ts) coarse that are over a day old. */
import { visitSegment } from "../index/visit";
import { DATABASE_COUNT, state } from "../state";
import { rootOf, USE_LIVE } from "./databases";
import { useStamp } from "./item";
import { FINE_STAMPS, lastUseOf, setLastUse, stampOf } from "./last-use";

const EXACT_SECONDS: u32 = 86400;
/** Half of the fine stamps beyond EXACT_SECONDS. The other half is the time in which housekeeping has to end a sweep. */
const SWEEP_SECONDS: u32 = 5400;

export function initAging(time: u32): void {
  const s = state();
  s.fineFrom = s.nextFineFrom = time - min(time, EXACT_SECONDS);
}

/** The stamp for the uses at `time`. If the clock has jumped past the fine stamps, it first sweeps all at once. */
@inline
export function stampForUse(time: u32): u32 {
  if (time >= state().fineFrom + FINE_STAMPS) sweepAll(time);
  return stampOf(time);
}

function sweepAll(time: u32): void {
  beginSweep(time);
  while (sweepSegment()) {}
}

/** One step of housekeeping. Returns false if no sweep is due. */
export function ageSome(): bool {
  const s = state();
  if (s.nextFineFrom != s.fineFrom) return sweepSegment();
  const time = <u32>(s.tickMs / 1000);
  if (time < s.fineFrom + EXACT_SECONDS + SWEEP_SECONDS) return false;
  // The stamps that a sweep in steps writes must also be valid for `fineFrom`.
  if (time >= s.fineFrom + FINE_STAMPS) sweepAll(time);
  else beginSweep(time);
  return true;
}

function beginSweep(time: u32): void {
  const s = state();
  s.nextFineFrom = time - EXACT_SECONDS;
  s.agedDatabase = s.agedPrefix = 0;
}

/** Returns false once the sweep has ended. */
function sweepSegment(): bool {
  const s = state();
  while (s.agedDatabase < DATABASE_COUNT && rootOf(s.agedDatabase).use != USE_LIVE) {
    s.agedDatabase++;
    s.agedPrefix = 0;
  }
  if (s.agedDatabase == DATABASE_COUNT) {
    s.fineFrom = s.nextFineFrom;
    return false;
  }
  s.agedPrefix = visitSegment(rootOf(s.agedDatabase), s.agedPrefix, age);
  if (s.agedPrefix == 0) s.agedDatabase++;
  return true;
}

/** Most stamps stay, and then their cache lines need not be written back. */
function age(item: usize): void {
  const time = lastUseOf(item);
  if (stampOf(time) != useStamp(item)) setLastUse(item, time);
}
