/** A script that is rolled back on its thread, while other parts of the server use its shards. */
import { expect, it, onTestFinished } from 'vitest';
import { LONG, UnitServer } from '../../support/unit-server.js';

const FILL = `for i = 1, 500 do
  redis.call('set', i, i) redis.call('hset', 'hash', i, string.rep('x', 99)) redis.call('zadd', 'zset', i, i)
end redis.call('setrange', 'blob', 1e5, 'x')`;
const SPOIL = `for i = 1, 400 do
  redis.call('incr', i) redis.call('hdel', 'hash', i) redis.call('zincrby', 'zset', 1, i) redis.call('setbit', 'blob', i, 1)
end redis.call('flushall') redis.call('rpush', 'queue', 'undone')`;
const TOO_MUCH = "redis.pcall('setrange', 'huge', 2^28, 'x')";
const SUMMARY = `${LONG} local sum = 0 for i = 1, 500 do sum = sum + redis.call('get', i) + redis.call('zscore', 'zset', i) end
  return {sum, redis.call('hlen', 'hash'), redis.call('bitcount', 'blob')}`;

async function start(options: Parameters<typeof UnitServer.start>[0]): Promise<UnitServer> {
  const server = await UnitServer.start({ shards: 2, maxmemory: 32 * 1024 ** 2, ...options });
  onTestFinished(() => server.close());
  return server;
}

it('leaves no trace in a save, and for waiters and watchers', async () => {
  const s = await start({});
  await s.call('EVAL', FILL, 0);
  const before = await s.call('EVAL', SUMMARY, 0);
  expect(before).toEqual([500 * 501, 500, 4]);
  const watcher = await s.open();
  await watcher.call('WATCH', 1, 'hash');
  const popped = s.call('BLPOP', 'queue', 0);
  await s.waiting(1);
  const script = await s.stall(SPOIL, TOO_MUCH);
  const saved = s.call('SAVE');
  await s.waiting(3);
  const purged = s.call('MEMORY', 'PURGE');
  expect(await script.finish()).toMatch(/^-OOM .* rolled back/);
  expect(await Promise.all([saved, purged])).toEqual(['OK', 'OK']);

  expect(await s.call('EVAL', SUMMARY, 0)).toEqual(before);
  await watcher.call('MULTI');
  await watcher.call('RPUSH', 'queue', 'kept');
  expect([await watcher.call('EXEC'), await popped]).toEqual([[1], ['queue', 'kept']]);
  await s.server.stop({ saves: false });
  const again = await start({ dir: s.server.parts.config.current.dir });
  expect(await again.call('EVAL', SUMMARY, 0)).toEqual(before);
});
