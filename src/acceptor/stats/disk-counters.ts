/** The figures of the disk cache. Its counters run from startup or from the last CONFIG RESETSTAT. */
import { type DiskMemory, LATENCIES, LATENCY_BUCKETS } from '../../disk/memory.js';
import { DISK_COUNTS } from '../../engine/layout/disk.js';
import type { ShardPort } from '../shards/shard-port.js';
import { sumOfShards } from './sum-of-shards.js';

export class DiskCounters {
  readonly #ports: readonly ShardPort[];
  #countsBefore: readonly number[] = [];
  #numbersBefore: ArrayLike<number> = [];

  constructor(ports: readonly ShardPort[]) {
    this.#ports = ports;
  }

  /** Undefined without a file. */
  get shared(): DiskMemory | undefined {
    return this.#ports[0]?.engine.disk?.shared;
  }

  /** The sum over the shards, for an index of engine/layout/disk.ts. Not affected by `reset`. */
  gauge(index: number): number {
    return sumOfShards({ ports: this.#ports }, (exports) => exports.diskCount(index));
  }

  /** The same since the last reset. */
  count(index: number): number {
    return this.gauge(index) - (this.#countsBefore[index] ?? 0);
  }

  /** A number of disk/memory.ts, since the last reset. */
  total(index: number): number {
    return (this.shared?.number(index) ?? 0) - (this.#numbersBefore[index] ?? 0);
  }

  reset(): void {
    this.#countsBefore = Array.from({ length: DISK_COUNTS }, (_, index) => this.gauge(index));
    this.#numbersBefore = this.shared?.numbers.slice(0, LATENCIES + LATENCY_BUCKETS) ?? [];
  }
}
