import { expect, it } from 'vitest';
import type { ShardPort } from '../../../../src/acceptor/shards/shard-port.js';
import { sumOfShards } from '../../../../src/acceptor/stats/sum-of-shards.js';

it('counts what compression saves beyond 4 GiB in a shard', () => {
  const ports = [5 * 2 ** 30, 7].map((bytes) => ({ engine: { exports: { savedBytes: () => bytes } } }) as ShardPort);
  expect(sumOfShards({ ports }, (exports) => exports.savedBytes())).toBe(5 * 2 ** 30 + 7);
});
