/**
 * The load engine's histogram cells: HdrHistogram's layout in microseconds, with three significant digits.
 *
 *   cells 0 to 2047        one value each
 *   every 1024 after that  twice as many values each as in the 1024 before
 */

/** One hour. Longer latencies are clamped to it. */
const VALUE_MAX = 3_600_000_000;

/** Cells per bucket. The first bucket has twice as many. */
const HALF = 1024;
const HALF_BITS = 10;

/** Bucket of the largest value. The cells of bucket b are 2^b wide. */
const BUCKET_MAX = bucketOf(VALUE_MAX);

/** Total number of cells. */
export const CELLS = (BUCKET_MAX + 2) * HALF;

/** The cell of a latency in whole microseconds. */
export function indexOf(micros: number): number {
  const value = Math.min(Math.max(micros, 0), VALUE_MAX);
  const bucket = bucketOf(value);
  return ((bucket + 1) << HALF_BITS) + ((value >>> bucket) - HALF);
}

/** A cell's lower bound. */
export function lowestOf(index: number): number {
  const bucket = bucketOfIndex(index);
  return (index - bucket * HALF) * 2 ** bucket;
}

/** A cell's upper bound, inclusive. */
export function highestOf(index: number): number {
  return lowestOf(index) + 2 ** bucketOfIndex(index) - 1;
}

/** A cell's midpoint, which represents all its values. */
export function medianOf(index: number): number {
  return lowestOf(index) + Math.floor(2 ** bucketOfIndex(index) / 2);
}

function bucketOf(value: number): number {
  return value < 2 * HALF ? 0 : 31 - Math.clz32(value) - HALF_BITS;
}

function bucketOfIndex(index: number): number {
  return Math.max((index >>> HALF_BITS) - 1, 0);
}
