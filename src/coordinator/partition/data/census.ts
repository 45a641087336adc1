/**
 * Measures the bins. Keys and requests are counted by the engine. For the bytes, each call weighs the next keys of every
 * index (engine/bins/weigh.ts), and the average of the latest lap stands for all keys of a bin.
 */

import type { ShardPort } from '../../../acceptor/shards/shard-port.js';
import { commandId } from '../../../config/commands/table.js';
import { BINS } from '../../../engine/layout/bins.js';
import { WEIGHT_ENTRY } from '../../../engine/layout/transfer.js';
import type { BinSizes } from '../bin-data.js';
import { databaseOfBin } from '../protocol/map.js';
import { callShard, type DataParts } from './calls.js';

const WEIGH = commandId('_weigh');
/** A call's steps of about 2000 keys in database 0, which the shards divide. Any other index gets one. */
const SLOT_STEPS = 16;
const HASHES = 2 ** 32;

/** The keys that one call has weighed. `share` is their part of all hashes. */
interface Sample {
  readonly keys: Float64Array;
  readonly bytes: Float64Array;
  share: number;
}

/** One database of one shard. */
interface Lap {
  prefix: number;
  /** Oldest first. */
  readonly samples: Sample[];
  /** The shard's counters at the last sample, and the share that has been weighed since they last changed. */
  activity: string;
  unchangedShare: number;
}

const sum = <T>(all: readonly T[], of: (each: T) => number): number => all.reduce((total, each) => total + of(each), 0);
const ALL_BINS = Array.from({ length: BINS }, (_, bin) => bin);

export class Census {
  readonly #parts: DataParts;
  /** By shard, then by database. */
  readonly #laps: Map<number, Lap>[];

  constructor(parts: DataParts) {
    this.#parts = parts;
    this.#laps = parts.ports.map(() => new Map());
  }

  async sizes(): Promise<BinSizes> {
    const { ports } = this.#parts;
    await Promise.all(ports.map((port) => this.#weighShard(port)));
    return {
      keys: ALL_BINS.map((bin) => sum(ports, (port) => keysOf(port, bin))),
      bytes: ALL_BINS.map((bin) => Math.round(sum(ports, (port) => this.#bytesOf(port, bin)))),
      requests: ALL_BINS.map((bin) => sum(ports, ({ engine }) => engine.exports.requestsInBin(bin))),
    };
  }

  async #weighShard(port: ShardPort): Promise<void> {
    const laps = this.#laps[port.shard] as Map<number, Lap>;
    const used = new Set(ALL_BINS.filter((bin) => keysOf(port, bin) !== 0).map(databaseOfBin));
    for (const database of laps.keys()) if (!used.has(database)) laps.delete(database);
    const activity = String(ALL_BINS.map((bin) => [keysOf(port, bin), port.engine.exports.requestsInBin(bin)]));
    for (const database of used) {
      const lap = laps.get(database) ?? { prefix: 0, samples: [], activity, unchangedShare: 0 };
      laps.set(database, lap);
      if (lap.activity !== activity) Object.assign(lap, { activity, unchangedShare: 0 });
      // An idle shard needs only one lap.
      if (lap.unchangedShare >= 1) continue;
      const sample = await this.#weigh(port.shard, database, lap);
      lap.samples.push(sample);
      lap.unchangedShare += sample.share;
      while (sum(lap.samples.slice(1), ({ share }) => share) >= 1) lap.samples.shift();
    }
  }

  async #weigh(shard: number, database: number, lap: Lap): Promise<Sample> {
    const sample = { keys: new Float64Array(BINS), bytes: new Float64Array(BINS), share: 0 };
    const most = database === 0 ? Math.ceil(SLOT_STEPS / this.#laps.length) : 1;
    for (let steps = most; steps > 0 && sample.share < 1; steps--) {
      const from = lap.prefix;
      const [next, weights] = (await callShard(this.#parts, shard, WEIGH, [from], { database })) as [number, Buffer];
      for (const bin of ALL_BINS) {
        sample.keys[bin] = (sample.keys[bin] as number) + weights.readDoubleLE(bin * WEIGHT_ENTRY);
        sample.bytes[bin] = (sample.bytes[bin] as number) + weights.readDoubleLE(bin * WEIGHT_ENTRY + 8);
      }
      sample.share += ((next || HASHES) - from) / HASHES;
      lap.prefix = next;
    }
    return sample;
  }

  #bytesOf(port: ShardPort, bin: number): number {
    const keys = keysOf(port, bin);
    const samples = this.#laps[port.shard]?.get(databaseOfBin(bin))?.samples;
    if (keys === 0 || samples === undefined) return 0;
    const total = (field: 'keys' | 'bytes', bins: readonly number[]): number =>
      sum(samples, (sample) => sum(bins, (each) => sample[field][each] as number));
    // A bin that no sample has met is taken to be like the others.
    const like = total('keys', [bin]) === 0 ? ALL_BINS : [bin];
    return (keys * total('bytes', like)) / Math.max(1, total('keys', like));
  }
}

function keysOf({ engine }: ShardPort, bin: number): number {
  return engine.exports.keysInBin(bin) >>> 0;
}
