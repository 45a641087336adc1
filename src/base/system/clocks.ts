/** The machine's clocks: a monotonic clock that reads the same in all threads, and the wall clock. */
import { performance } from 'node:perf_hooks';
import { getEnvironmentData } from 'node:worker_threads';

const SAMPLES = 5;
/** The high-resolution clock ignores changes to the wall clock. It is not used once they differ by this many ms. */
const CLOCKS_DIFFER = 2;

/**
 * The process-wide clock, while this thread starts. In Bun and Deno `hrtime` begins at 0 in each thread, so the parent
 * passes on how far the wall clock is ahead of its own (bundle/start-thread.ts).
 */
function processClock(): number {
  const offset = getEnvironmentData('ringshard:clock-offset') as number | undefined;
  return offset === undefined ? Number(process.hrtime.bigint() / 1000n) / 1000 : systemMs() - offset;
}

/**
 * Offset from this thread's `performance.now()` to the process-wide clock. Sampled several times because the thread may
 * be preempted between the two readings.
 */
function findOrigin(): number {
  let origin = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < SAMPLES; i++) {
    origin = Math.max(origin, processClock() - performance.now());
  }
  return origin;
}

const ORIGIN = findOrigin();

/** The monotonic clock, in fractional milliseconds. */
export function monotonic(): number {
  return performance.now() + ORIGIN;
}

/** The monotonic clock, in whole milliseconds. */
export function monotonicMs(): number {
  return Math.floor(monotonic());
}

/** The wall clock, in fractional milliseconds since 1970. */
export function systemMs(): number {
  const now = Date.now();
  const fine = performance.timeOrigin + performance.now();
  return Math.abs(fine - now) < CLOCKS_DIFFER ? fine : now;
}
