/**
 * The first key of each script of a burst. They are prefetched together, because scripts run one at a time and could
 * not overlap their cache misses.
 */
import { ShardSet } from '../../../base/shard-set.js';
import type { Execution } from '../scheduler/execution.js';

export class UpcomingKeys {
  readonly #capacity: number;
  readonly #shards = new ShardSet();
  /** By shard: the keys' hashes as pairs of words, and how many there are. Valid only for the shards in `#shards`. */
  readonly #hashes: Int32Array[] = [];
  readonly #counts: number[] = [];

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  clear(): void {
    this.#shards.clear();
  }

  /** The hash is in two words from `index` on. */
  add(shard: number, words: Int32Array, index: number): void {
    const count = this.#shards.has(shard) ? (this.#counts[shard] as number) : 0;
    this.#hashes[shard] ??= new Int32Array(2 * this.#capacity);
    const hashes = this.#hashes[shard];
    hashes[2 * count] = words[index] as number;
    hashes[2 * count + 1] = words[index + 1] as number;
    this.#counts[shard] = count + 1;
    this.#shards.add(shard);
  }

  prefetch(execution: Execution): void {
    for (let shard = this.#shards.next(0); shard >= 0; shard = this.#shards.next(shard + 1)) {
      const count = this.#counts[shard] as number;
      if (count > 1 && execution.tryAcquire(shard))
        execution.session.prefetch(shard, this.#hashes[shard] as Int32Array, count);
    }
  }
}
