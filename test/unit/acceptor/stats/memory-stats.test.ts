import { expect, it } from 'vitest';
import { sumOfShards } from '../../../../dist/acceptor/stats/memory-stats.js';

it('counts what compression saves beyond 4 GiB in a shard', () => {
  const ports = [5 * 2 ** 30, 7].map((bytes) => ({ engine: { exports: { savedBytes: () => bytes } } }));
  expect(sumOfShards({ ports }, (exports) => exports.savedBytes())).toBe(5 * 2 ** 30 + 7);
});
