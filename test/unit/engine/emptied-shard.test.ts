/** A shard that has lost nearly all its keys keeps nothing that is sized for them, so it can give its memory back. */
import { expect, it } from 'vitest';
import { PAGE } from '../../../src/engine/layout/memory.js';
import type { Engine } from '../../../src/shards/wasm/engine.js';
import { Stack } from '../../support/stack.js';

const KEYS = 150_000;
const FILL = "for i = 1, ARGV[1] do redis.call('SET', 'key:' .. i, 'v', 'EX', 100) end";

it.each([
  ['allkeys-lru', 'FLUSHDB'],
  ['allkeys-lfu', 'FLUSHDB ASYNC'],
  ['allkeys-lru', 'expiry'],
  ['allkeys-lrm', 'expiry'],
  ['volatile-lru', 'expiry'],
])('under %s, after %s', async (policy, how) => {
  const stack = new Stack({ 'maxmemory-policy': policy });
  const usedBytes = () => (stack.shards[0] as Engine).exports.usedPages() * PAGE;
  // This key stays in the queue of the others.
  await stack.askAll(['SELECT', 1], ['SET', 'stays', 'v', 'EX', 10_000], ['SELECT', 0]);
  const before = usedBytes();
  await stack.ask('EVAL', FILL, 0, KEYS);
  if (how !== 'expiry') await stack.line(how);
  for (const ms of [200_000, 1000]) {
    stack.clock.advance(ms);
    await stack.settle();
  }
  // A queue has 4 bytes for each key, and so has the table of ghosts.
  expect(usedBytes() - before).toBeLessThan(2 * KEYS);
  expect(await stack.askAll(['DBSIZE'], ['SELECT', 1], ['DBSIZE'])).toEqual([':0\r\n', '+OK\r\n', ':1\r\n']);
});
