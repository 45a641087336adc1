/**
 * Snapshots under memory pressure: eviction, compaction and index resizing. Each must equal one taken just before,
 * on an idle server. test/fuzz/snapshots.ts compares snapshots with a model.
 */
import { expect, it } from 'vitest';
import { SNAPSHOT_COMPLETE } from '../../../../src/engine/layout/snapshot.js';
import { Random } from '../../../support/random.js';
import { request } from '../../../support/resp.js';
import { SEED } from '../../../support/seed.js';
import { type SnapshotKeys, SnapshotReader } from '../../../support/snapshot-reader.js';
import { Stack } from '../../../support/stack.js';

const MIB = 1024 ** 2;

class Pressure {
  readonly #random: Random;
  readonly #stack: Stack;
  #largest = 100;

  constructor(seed: number, shards: number, maxmemoryPolicy: 'allkeys-lru' | 'volatile-ttl' | 'allkeys-random') {
    this.#random = new Random(seed);
    this.#stack = new Stack({ shards, maxmemory: shards * 4 * MIB, maxmemoryPolicy });
  }

  /** Sets many keys, whose sizes change with time, and deletes some. */
  async change(count: number): Promise<void> {
    const random = this.#random;
    if (random.chance(0.3)) this.#largest = random.pick([50, 300, 2000, 9000, 40_000]);
    const client = this.#stack.connect();
    const requests = Array.from({ length: count }, () => {
      const key = `key:${random.below(30_000)}`;
      if (random.chance(0.1)) return request('DEL', key);
      const ttl = random.chance(0.5) ? ['PX', String(random.between(5, 5000))] : [];
      return request('SET', key, random.bytes(random.below(this.#largest)), ...ttl);
    });
    client.send(Buffer.concat(requests));
    await this.#stack.settle();
    this.#stack.disconnect(client);
    this.#stack.clock.advance(random.below(50));
  }

  /** Takes a snapshot during `rounds` rounds of changes. */
  async takeSnapshot(rounds: number): Promise<SnapshotKeys> {
    const reader = new SnapshotReader(this.#stack, 32 * MIB);
    for (const { shard } of this.#stack.ports) this.#stack.stepShard(shard);
    for (let round = 0; round < rounds; round++) {
      await this.change(300);
      for (let left = this.#random.below(5); left > 0; left--)
        reader.read(this.#random.below(this.#stack.shards.length));
    }
    await reader.readAll();
    expect(reader.ended).toEqual(this.#stack.shards.map(() => SNAPSHOT_COMPLETE));
    await reader.end();
    return reader.keys;
  }
}

it.each([
  [1, 'allkeys-lru'],
  [4, 'allkeys-random'],
  [1, 'volatile-ttl'],
] as const)('matches the data at the cut during eviction (%i shards, %s)', async (shards, policy) => {
  const pressure = new Pressure(SEED, shards, policy);
  for (let i = 0; i < 10; i++) await pressure.change(500);
  for (let i = 0; i < 2; i++) {
    const expected = await pressure.takeSnapshot(0);
    const saved = await pressure.takeSnapshot(8);
    expect(expected.size).toBeGreaterThan(10);
    expect(saved.size).toBe(expected.size);
    for (const [name, { value, expiry }] of expected) {
      const found = saved.get(name);
      expect(found?.expiry, name).toBe(expiry);
      expect(found?.value.equals(value), name).toBe(true);
    }
  }
});
