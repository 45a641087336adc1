/**
 * Measures the bins. Keys and requests are counted by the engine. For the bytes, each call weighs the next keys of every
 * index (engine/bins/weigh.ts), and the average of the latest lap stands for all keys of a bin. Those averages
 * change slowly in a shard that keeps its size, so most calls leave such a shard out.
 */

import type { ShardPort } from '../../../acceptor/shards/shard-port.js';
import { sum, sumOf } from '../../../base/sum.js';
import { commandId } from '../../../config/commands/table.js';
import { BINS } from '../../../engine/layout/bins.js';
import { WEIGHT_ENTRY } from '../../../engine/layout/transfer.js';
import type { BinSizes } from '../bin-data.js';
import { binsOfDatabase, databaseOfBin } from '../protocol/map.js';
import { callShard, type DataParts } from './calls.js';

const WEIGH = commandId('_weigh');
/** A call's steps of about 2000 keys in database 0, which the shards divide. Any other index gets one. */
const SLOT_STEPS = 16;
/** A shard has kept its size while the keys of its bins, and its bytes, have changed by less than this part. */
const STEADY_PART = 1 / 16;
/** It is then weighed in one of so many calls. */
const STEADY_CALLS = 8;
const HASHES = 2 ** 32;

/** The sizes that are estimated from samples. */
const SIZES = ['bytes', 'diskBytes'] as const;

/** The keys that one call has weighed. `share` is their part of all hashes. */
interface Sample {
  readonly keys: Float64Array;
  readonly bytes: Float64Array;
  readonly diskBytes: Float64Array;
  share: number;
}

/** One database of one shard. */
interface Lap {
  prefix: number;
  /** Oldest first. */
  readonly samples: Sample[];
  /** The shares that have been weighed since the shard's counters last changed, and since its size did. */
  unchangedShare: number;
  steadyShare: number;
}

/** A shard's counters. The first two are by bin. */
interface Counts {
  readonly keys: readonly number[];
  readonly requests: readonly number[];
  readonly bytes: number;
}

const ALL_BINS = Array.from({ length: BINS }, (_, bin) => bin);

export class Census {
  readonly #shards: readonly ShardCensus[];

  constructor(parts: DataParts) {
    this.#shards = parts.ports.map((port) => new ShardCensus(parts, port));
  }

  async sizes(): Promise<BinSizes> {
    const add = (a: readonly number[], b: readonly number[]): number[] => a.map((n, bin) => n + (b[bin] as number));
    const shards = await Promise.all(this.#shards.map((shard) => shard.sizes()));
    return shards.reduce((a, b) => ({
      keys: add(a.keys, b.keys),
      bytes: add(a.bytes, b.bytes),
      diskBytes: add(a.diskBytes, b.diskBytes),
      requests: add(a.requests, b.requests),
    }));
  }
}

class ShardCensus {
  readonly #parts: DataParts;
  readonly #port: ShardPort;
  /** By database. */
  readonly #laps = new Map<number, Lap>();
  /** The bytes of a key, by bin. */
  readonly #averages = { bytes: new Float64Array(BINS), diskBytes: new Float64Array(BINS) };
  /** The counters at the last call, and at the last change of size. */
  #last: Counts | undefined;
  #resized: Counts | undefined;
  #calls = 0;

  constructor(parts: DataParts, port: ShardPort) {
    this.#parts = parts;
    this.#port = port;
  }

  async sizes(): Promise<BinSizes> {
    const { exports } = this.#port.engine;
    const keys = ALL_BINS.map((bin) => exports.keysInBin(bin) >>> 0);
    const requests = ALL_BINS.map((bin) => exports.requestsInBin(bin));
    this.#note({ keys, requests, bytes: exports.liveBytes() });
    const isTurn = ++this.#calls % STEADY_CALLS === 0;
    // An idle shard needs only one lap.
    for (const [database, lap] of this.#laps)
      if (lap.steadyShare < 1 || (isTurn && lap.unchangedShare < 1)) await this.#advance(database, lap);
    const scaled = (averages: Float64Array): number[] =>
      keys.map((count, bin) => Math.round(count * (averages[bin] as number)));
    return { keys, requests, bytes: scaled(this.#averages.bytes), diskBytes: scaled(this.#averages.diskBytes) };
  }

  #note(counts: Counts): void {
    const last = this.#last;
    this.#last = counts;
    if (last !== undefined && distance(last.keys, counts.keys) + distance(last.requests, counts.requests) === 0) return;
    if (this.#resized === undefined || !isSteady(this.#resized, counts)) this.#resized = counts;
    const used = new Set(ALL_BINS.filter((bin) => counts.keys[bin] !== 0).map(databaseOfBin));
    for (const database of this.#laps.keys()) if (!used.has(database)) this.#laps.delete(database);
    for (const database of used) {
      const lap = this.#laps.getOrInsertComputed(database, () => ({
        prefix: 0,
        samples: [],
        unchangedShare: 0,
        steadyShare: 0,
      }));
      lap.unchangedShare = 0;
      if (this.#resized === counts) lap.steadyShare = 0;
    }
  }

  async #advance(database: number, lap: Lap): Promise<void> {
    const { samples } = lap;
    const sample = await this.#weigh(database, lap);
    samples.push(sample);
    lap.unchangedShare += sample.share;
    lap.steadyShare += sample.share;
    while (sumOf(samples.slice(1), ({ share }) => share) >= 1) samples.shift();
    for (const size of SIZES) {
      const totals = binsOfDatabase(database).map((bin) => ({
        bin,
        keys: sumOf(samples, ({ keys }) => keys[bin] as number),
        bytes: sumOf(samples, (each) => each[size][bin] as number),
      }));
      // A bin that no sample has met is taken to be like the others.
      const usual = sumOf(totals, ({ bytes }) => bytes) / (sumOf(totals, ({ keys }) => keys) || 1);
      for (const { bin, keys, bytes } of totals) this.#averages[size][bin] = keys === 0 ? usual : bytes / keys;
    }
  }

  async #weigh(database: number, lap: Lap): Promise<Sample> {
    const sample = {
      keys: new Float64Array(BINS),
      bytes: new Float64Array(BINS),
      diskBytes: new Float64Array(BINS),
      share: 0,
    };
    const most = database === 0 ? Math.ceil(SLOT_STEPS / this.#parts.ports.length) : 1;
    for (let steps = most; steps > 0 && sample.share < 1; steps--) {
      const from = lap.prefix;
      const [next, weights] = (await callShard(this.#parts, this.#port.shard, WEIGH, [from], { database })) as [
        number,
        Buffer,
      ];
      for (const [field, totals] of [sample.keys, sample.bytes, sample.diskBytes].entries())
        for (const bin of ALL_BINS)
          totals[bin] = (totals[bin] as number) + weights.readDoubleLE(bin * WEIGHT_ENTRY + 8 * field);
      sample.share += ((next || HASHES) - from) / HASHES;
      lap.prefix = next;
    }
    return sample;
  }
}

function distance(a: readonly number[], b: readonly number[]): number {
  let total = 0;
  for (let bin = 0; bin < BINS; bin++) total += Math.abs((a[bin] as number) - (b[bin] as number));
  return total;
}

/** A bin that gets its first keys, as after a move, has no average yet. */
function isSteady(before: Counts, { keys, bytes }: Counts): boolean {
  return (
    Math.abs(bytes - before.bytes) < STEADY_PART * bytes &&
    distance(before.keys, keys) < STEADY_PART * sum(keys) &&
    keys.every((count, bin) => count === 0 || before.keys[bin] !== 0)
  );
}
