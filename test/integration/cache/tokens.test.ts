/** A lease's token, which is a CAS id, does not pass for a later lease, whatever the server has forgotten. */

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { type CreateServerOptions, createServer } from 'ringshard';
import { expect, it, onTestFinished } from 'vitest';
import { withOldLog } from '../../support/old-log.js';

const lease = async (redis: Redis, key = 'page') =>
  ((await redis.call('CACHE.LEASE', key, 600_000)) as string[])[2] as string;
const store = (redis: Redis, token: string, key = 'page') => redis.call('CACHE.SET', key, 'value', 'LEASE', token);

function newFolder(copyOf?: string): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-tokens-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  if (copyOf !== undefined) cpSync(copyOf, dir, { recursive: true });
  return dir;
}

async function withServer<T>(options: CreateServerOptions, use: (redis: Redis) => Promise<T>): Promise<T> {
  const server = await createServer(options);
  const redis = new Redis(server.url);
  try {
    return await use(redis);
  } finally {
    redis.disconnect();
    await server.close();
  }
}

async function expectRefused(redis: Redis, old: string): Promise<void> {
  const fresh = await lease(redis);
  expect([await store(redis, old), await store(redis, fresh)]).toEqual([null, 'OK']);
}

it.each([
  { from: 'nothing', appendonly: false },
  { from: 'nothing', appendonly: true },
  { from: 'a snapshot', appendonly: false },
  // Its ids are ahead of the clock.
  { from: 'a log', appendonly: false },
  { from: 'a log', appendonly: true },
])('two starts from $from, with appendonly $appendonly', async ({ from, appendonly }) => {
  const dir = newFolder();
  if (from !== 'nothing') {
    await withServer({ dir, appendonly: from === 'a log' }, async (redis) => {
      await redis.call('CACHE.SET', 'other', 'value');
      await redis.save();
    });
  }
  const saved = appendonly || from === 'nothing' ? dir : newFolder();
  if (saved !== dir) cpSync(join(dir, 'dump.rdb'), join(saved, 'dump.rdb'));
  const old = await withServer({ dir: newFolder(saved), appendonly }, lease);
  await withServer({ dir: newFolder(saved), appendonly }, async (redis) => {
    expect(await redis.exists('other')).toBe(Number(from !== 'nothing'));
    await expectRefused(redis, old);
  });
});

it.each([false, true])('FLUSHALL, with appendonly %s', (appendonly) =>
  withServer({ dir: newFolder(), appendonly }, async (redis) => {
    const old = await lease(redis);
    await redis.flushall();
    await expectRefused(redis, old);
  }),
);

it.each([{ appendfsync: 'everysec' }, { appendfsync: 'always' }])(
  'a replay gives the same tokens: %j',
  async (options) => {
    const common = { dir: newFolder(), appendonly: true };
    const script = "for i = 1, 2e4 do end return redis.call('CACHE.LEASE', KEYS[1], 600000)[3]";
    const ways = [
      lease,
      (redis: Redis, key: string) => redis.eval(script, 1, key),
      async (redis: Redis, key: string) => (await redis.multi().call('CACHE.LEASE', key, 600_000).exec())?.flat(2)[3],
    ].flatMap((way) => Array<typeof way>(100).fill(way));
    const tokens = await withServer({ ...common, ...options, shards: 2 }, (redis) =>
      Promise.all(ways.map((way, i) => way(redis, `${i}`))),
    );
    // Unlike at level 8, a token is more than the position in the log.
    expect(Number(tokens[0])).toBeGreaterThanOrEqual(2 ** 40);
    const replies = await withServer({ ...common, shards: 3 }, (redis) =>
      Promise.all(tokens.map((token, i) => store(redis, String(token), `${i}`))),
    );
    expect(new Set(replies)).toEqual(new Set(['OK']));
  },
);

/**
 * The log was recorded at feature level 8, with two shards. It leases `a` and `b` with the tag `t`, and then has SETNX a v
 * and APPEND b v. It leases the keys 0 to 299 in the three ways above, and stores their tokens in the list `tokens`. All
 * leases last a hundred years.
 */
it('a replay of feature level 8 gives the tokens and the results of that level', async () => {
  const dir = withOldLog(newFolder(), 'leases-at-level-8');
  await withServer({ dir, appendonly: true, shards: 3 }, async (redis) => {
    expect([await redis.mget('a', 'b'), await redis.call('CACHE.TAGS', 'b')]).toEqual([[null, 'v'], ['t']]);
    const tokens = await redis.lrange('tokens', 0, -1);
    expect(await Promise.all(tokens.map((token, i) => store(redis, token, `${i}`)))).toEqual(Array(300).fill('OK'));
  });
});
