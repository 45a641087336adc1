/** Estimates the misses with more or less memory or with a disk cache, from the shards' counters (engine/curve) over the last hour. */
import {
  CURVE_ALL_COUNTERS,
  CURVE_COUNTERS,
  CURVE_EVICTED,
  CURVE_EXPIRED,
  CURVE_FILE_ADDED,
  CURVE_FILE_BYTES,
  CURVE_FILE_SAVED,
  CURVE_FILES,
  CURVE_INVALIDATED,
  CURVE_LEASE_HITS,
  CURVE_LEASE_MISSES,
  CURVE_REAL_SIZE,
  CURVE_SAMPLED,
  CURVE_SIMULATED,
  CURVE_SIZES,
  CURVE_SMALLEST_FILE,
} from '../../engine/layout/curve.js';
import { STAT_CURVE, STAT_HITS, STAT_MISSES } from '../../engine/layout/stats.js';
import type { Counters } from './counters.js';

/** The first CURVE_COUNTERS counters, hits, misses, and the counters of files. Those of several servers can be added. */
export type MissCounts = readonly number[];

export interface MissEstimate {
  readonly lookups: number;
  readonly misses: number;
  readonly sampledLookups: number;
  /** More memory can save only the first kind. `unknown` keys were never stored, as far as the sample remembers. */
  readonly causes: Readonly<Record<'evicted' | 'expired' | 'invalidated' | 'unknown', number>>;
  /** `memory` is a multiple of today's. Empty if the sample is too small. */
  readonly points: readonly { readonly memory: number; readonly misses: number }[];
  /** The misses with a disk cache, whose `size` is a multiple of the memory. Empty like `points`. */
  readonly files: readonly { readonly size: number; readonly misses: number; readonly writtenBytes: number }[];
}

const OFFSETS = Array.from({ length: CURVE_ALL_COUNTERS }, (_, i) => STAT_CURVE + 8 * i).toSpliced(
  CURVE_COUNTERS,
  0,
  STAT_HITS,
  STAT_MISSES,
);
const MINUTE_MS = 60_000;
const MINUTES = 60;
/** With fewer, chance alone can move a miss ratio by three points. */
const SAMPLED_MIN = 1000;

export class MissCurve {
  readonly #counters: Counters;
  /** A reading for each minute, oldest first. */
  #readings: { readonly at: number; readonly counts: MissCounts }[] = [];
  #maxmemory: number | undefined;
  #time = 0;

  constructor(counters: Counters) {
    this.#counters = counters;
  }

  #read(): number[] {
    return OFFSETS.map((offset) => this.#counters.sum(offset));
  }

  /** Call periodically; `time` is in milliseconds. Counts for another `maxmemory` belong to another curve. */
  tick(time: number, maxmemory: number): void {
    this.#time = time;
    const last = this.#readings.at(-1);
    if (last === undefined) this.#readings.push({ at: time, counts: OFFSETS.map(() => 0) });
    else if (maxmemory !== (this.#maxmemory ?? maxmemory)) this.reset();
    else if (time - last.at >= MINUTE_MS) this.#readings.push({ at: time, counts: this.#read() });
    if (this.#readings.length > MINUTES + 1) this.#readings.shift();
    this.#maxmemory = maxmemory;
  }

  reset(): void {
    this.#readings = [{ at: this.#time, counts: this.#read() }];
  }

  /** The time that `counts` covers. */
  get seconds(): number {
    return Math.round((this.#time - (this.#readings[0]?.at ?? this.#time)) / 1000);
  }

  get counts(): MissCounts {
    return this.#read().map((count, i) => count - (this.#readings[0]?.counts[i] ?? 0));
  }
}

/**
 * The simulated policy is not the real one, so only the differences between its sizes are used. Less memory adds the
 * misses that it adds there, and more memory saves the same share of the evicted keys' misses.
 */
export function estimateMisses(servers: readonly MissCounts[]): MissEstimate {
  const sum = (counter: number): number => servers.reduce((total, counts) => total + (counts[counter] ?? 0), 0);
  const misses = Math.max(sum(CURVE_COUNTERS + 1) - sum(CURVE_LEASE_MISSES), 0);
  const lookups = misses + Math.max(sum(CURVE_COUNTERS) - sum(CURVE_LEASE_HITS), 0);
  // The sample's counts are extrapolated, and may exceed the real misses if it has a hot key that often expires or is
  // invalidated. Hot keys are not evicted, so only the other two causes are scaled down to fit.
  const evicted = Math.min(sum(CURVE_EVICTED), misses);
  const scale = Math.min((misses - evicted) / (sum(CURVE_EXPIRED) + sum(CURVE_INVALIDATED) || 1), 1);
  const [expired, invalidated] = [Math.floor(scale * sum(CURVE_EXPIRED)), Math.floor(scale * sum(CURVE_INVALIDATED))];
  const real = sum(CURVE_SIMULATED + CURVE_REAL_SIZE);
  const pointAt = (_: unknown, size: number): MissEstimate['points'][number] => {
    const simulated = sum(CURVE_SIMULATED + size);
    const change =
      size < CURVE_REAL_SIZE ? Math.max(simulated - real, 0) : -evicted * Math.max(1 - simulated / (real || 1), 0);
    return {
      memory: 2 ** (size - CURVE_REAL_SIZE),
      misses: size === CURVE_REAL_SIZE ? misses : Math.min(Math.round(misses + change), lookups),
    };
  };
  const ofFiles = (counter: number): number => sum(counter + 2);
  const fileAt = (_: unknown, file: number): MissEstimate['files'][number] => {
    // The sample's error is the same in the misses that are saved as in those of all evicted keys.
    const saved = (ofFiles(CURVE_FILE_SAVED + file) * evicted) / (sum(CURVE_EVICTED) || 1);
    const estimate = Math.round(misses - saved + ofFiles(CURVE_FILE_ADDED + file));
    return {
      size: CURVE_SMALLEST_FILE << file,
      misses: Math.min(estimate, lookups),
      writtenBytes: ofFiles(CURVE_FILE_BYTES + file),
    };
  };
  const isKnown = sum(CURVE_SAMPLED) >= SAMPLED_MIN && lookups !== 0;
  return {
    lookups,
    misses,
    sampledLookups: sum(CURVE_SAMPLED),
    causes: { evicted, expired, invalidated, unknown: misses - evicted - expired - invalidated },
    points: isKnown ? Array.from({ length: CURVE_SIZES }, pointAt) : [],
    files: isKnown ? Array.from({ length: CURVE_FILES }, fileAt) : [],
  };
}
