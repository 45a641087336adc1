/**
 * The time for which the machine was suspended. The monotonic clock stands still meanwhile, so a lease that is measured
 * by it alone would outlast its grant. The wall clock runs on, but a step of it looks the same. So only the holder of a
 * lease may add this time: a false alarm then ends the lease early, and does no harm.
 */
import { performance } from 'node:perf_hooks';

/** Smaller gains of the wall clock are rounding and slewing. Any suspend is longer. */
export const SUSPEND_MIN_MS = 10;

/** A thread that is preempted between the two readings gets too much, never too little. */
function wallClockLead(): number {
  const now = performance.now();
  return Date.now() - now;
}

let lastLead = wallClockLead();
let total = 0;

/** The milliseconds of all suspends since this thread began. */
export function suspendedMs(): number {
  let lead = wallClockLead();
  if (lead - lastLead >= SUSPEND_MIN_MS) lead = Math.min(lead, wallClockLead());
  if (lead - lastLead >= SUSPEND_MIN_MS) total += lead - lastLead;
  lastLead = lead;
  return total;
}

/** This thread's `performance.now()`, with the suspends. */
export function leaseClock(): number {
  return performance.now() + suspendedMs();
}
