/** Fuzzes the memcached framers: no input may cause a crash, a spurious request or a memory leak. */
import { expect, it } from 'vitest';
import { playFramers } from '../../../../fuzz/memcached/play.js';
import { SEED } from '../../../../support/seed.js';

it.each([1, 2, 3])('survives random input, %i shard(s)', async (shards) => {
  expect(await playFramers({ seed: 4, shards, rounds: 1000 })).toBe(1000);
});

it('survives random input with a fresh seed', async () => {
  expect(await playFramers({ seed: SEED, shards: 2, rounds: 400 })).toBe(400);
});
