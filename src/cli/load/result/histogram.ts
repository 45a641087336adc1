/**
 * The latency histograms of results and reports: 1 ns to one hour with three significant digits, as the standard
 * HdrHistogram tools expect of a log. Counts are doubles, exact up to 2^53.
 */
import {
  build,
  decodeFromCompressedBase64,
  encodeIntoCompressedBase64,
  type Histogram,
  type JsHistogram,
} from 'hdr-histogram-js';
import { CELLS, highestOf, medianOf } from './cells.js';
import type { Latency } from './result.js';

export type { Histogram } from 'hdr-histogram-js';

const NANOS_PER_MICRO = 1000;
const BITS = 64;

export function newHistogram(): Histogram {
  return build({
    bitBucketSize: BITS,
    autoResize: false,
    lowestDiscernibleValue: 1,
    highestTrackableValue: highestOf(CELLS - 1) * NANOS_PER_MICRO,
    numberOfSignificantValueDigits: 3,
    useWebAssembly: false,
  });
}

/** Adds the load engine's pairs of cell index and count. */
export function addCells(histogram: Histogram, cells: Uint32Array): void {
  for (let at = 0; at + 1 < cells.length; at += 2) {
    const count = cells[at + 1] ?? 0;
    if (count > 0) histogram.recordValueWithCount(medianOf(cells[at] ?? 0) * NANOS_PER_MICRO, count);
  }
}

export function histogramOf(cells: Uint32Array): Histogram {
  const histogram = newHistogram();
  addCells(histogram, cells);
  return histogram;
}

export function merged(histograms: Iterable<Histogram>): Histogram {
  const sum = newHistogram();
  for (const histogram of histograms) sum.add(histogram);
  return sum;
}

/** HdrHistogram V2, compressed, base64. */
export function encodeHistogram(histogram: Histogram): string {
  return encodeIntoCompressedBase64(histogram);
}

/** Throws on invalid input. */
export function decodeHistogram(text: string): Histogram {
  return decodeFromCompressedBase64(text, BITS, false);
}

/** Microseconds at a percentile (0 to 100), or 0 for an empty histogram. */
export function microsAt(histogram: Histogram, percentile: number): number {
  if (histogram.totalCount === 0) return 0;
  // A cell's upper bound may exceed the recorded maximum.
  return Math.min(histogram.getValueAtPercentile(percentile), histogram.maxValue) / NANOS_PER_MICRO;
}

/** In nanoseconds. The library's own getters compute the value of every empty cell too, which is slow. */
function momentsOf(histogram: JsHistogram): { readonly mean: number; readonly stddev: number } {
  const { totalCount } = histogram;
  if (totalCount === 0) return { mean: 0, stddev: 0 };
  const cells: { readonly value: number; readonly count: number }[] = [];
  for (let index = 0; index < histogram.countsArrayLength; index++) {
    const count = histogram.getCountAtIndex(index);
    if (count > 0) cells.push({ value: histogram.medianEquivalentValue(histogram.valueFromIndex(index)), count });
  }
  const mean = cells.reduce((sum, { value, count }) => sum + value * count, 0) / totalCount;
  const squares = cells.reduce((sum, { value, count }) => sum + (value - mean) * (value - mean) * count, 0);
  return { mean, stddev: Math.sqrt(squares / totalCount) };
}

export function latencyOf(histogram: Histogram): Latency {
  // Every histogram here is built without WebAssembly.
  const { mean, stddev } = momentsOf(histogram as JsHistogram);
  return {
    count: histogram.totalCount,
    mean: mean / NANOS_PER_MICRO,
    min: microsAt(histogram, 0),
    max: microsAt(histogram, 100),
    stddev: stddev / NANOS_PER_MICRO,
    p50: microsAt(histogram, 50),
    p90: microsAt(histogram, 90),
    p95: microsAt(histogram, 95),
    p99: microsAt(histogram, 99),
    p999: microsAt(histogram, 99.9),
    p9999: microsAt(histogram, 99.99),
    histogram: encodeHistogram(histogram),
  };
}
