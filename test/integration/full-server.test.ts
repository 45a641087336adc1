/** What each type's commands answer and evict at `maxmemory`. Only the ballast has an expiry, so only it is evicted. */

import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { createServer } from 'ringshard';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ifThorough } from '../support/seed.js';

const MIB = 1024 ** 2;
const ELEMENTS = 30_000;
const BALLAST = 'b'.repeat(1000);
const BALLAST_AT_ONCE = 200;
/** Memory is freed in slabs, and with a log in rounds that go a little below the limit. */
const SLACK = MIB;

const member = (i: number) => `${i}`.padStart(60, '0');
const range = (count: number, from = 0) => Array.from({ length: count }, (_, i) => from + i);
const lines = (text: string) => text.trim().split(/\s*[;\n]\s*/);

/** A command, and its arguments for one element. */
const COLLECTIONS: Record<string, (i: number) => (string | number)[]> = {
  'HSET hash': (i) => [member(i), i],
  'SADD set': (i) => [member(i)],
  'SADD set2': (i) => [member(i + ELEMENTS / 2)],
  'RPUSH list': (i) => [member(i)],
  'ZADD zset': (i) => [i, member(i)],
  'GEOADD geo': (i) => [i / 1e4, i / 2e4, member(i)],
  'BF.MADD bloom': (i) => [i],
  'PFADD hll': (i) => [i],
};
const KEYS = 'string hash set list zset stream bloom hll'.split(' ');
/** Words that stand for many or long arguments. */
const LONG: Record<string, string[]> = {
  MEMBERS: range(ELEMENTS).map(member),
  HALF: range(ELEMENTS / 2).map((i) => member(2 * i)),
  PAGES: range(300).map((i) => `page:${i}`),
  TEXT: ['t'.repeat(2 * MIB)],
};

const READS = lines(`
  GET string; GETRANGE string 1 -2; MGET PAGES; EXISTS MEMBERS; BITCOUNT string; LCS left right; LCS left right IDX
  KEYS page:*; PFCOUNT hll hll2; CACHE.GET page:1; CACHE.TAGS page:1; BF.MEXISTS bloom MEMBERS; BF.CARD bloom
  HGETALL hash; HMGET hash MEMBERS; HRANDFIELD hash 30000; HTTL hash FIELDS 30000 MEMBERS; HEXISTS hash TEXT
  SMEMBERS set; SMISMEMBER set MEMBERS; SUNION set set2; SINTER set set2; SDIFF set set2; SINTERCARD 2 set set2
  LRANGE list 0 -1; LPOS list TEXT COUNT 0; SORT_RO list DESC; SORT_RO set ALPHA; SORT_RO zset BY weight:* GET # GET page:*
  ZRANGE zset 0 -1 WITHSCORES; ZMSCORE zset MEMBERS; ZUNION 2 zset set2; ZINTER 2 zset geo; ZDIFF 2 zset set2
  GEOSEARCH geo FROMLONLAT 0 0 BYRADIUS 900 km ASC WITHDIST; GEORADIUS_RO geo 0 0 900 km DESC
  XRANGE stream - +; XREAD STREAMS stream 0; XPENDING stream group
  EVAL_RO return#redis.call('ZUNION',2,KEYS[1],KEYS[2]) 2 zset set2; EVAL return#redis.call('DUMP',KEYS[1]) 1 string
  ${KEYS.map((key) => `DUMP ${key}`).join(';')}`);

/** Each writes the key `out`, or nothing. */
const WRITES = lines(`
  SET out TEXT; SETRANGE out 2000000 x; APPEND out TEXT; BITOP NOT out string; CACHE.SET out TEXT TAGS a
  HSET out field TEXT; RPUSH out TEXT; XADD out * field TEXT; SADD out MEMBERS; PFADD out MEMBERS; BF.MADD out MEMBERS
  SUNIONSTORE out set set2; ZUNIONSTORE out 2 zset set2; ZRANGESTORE out zset 0 -1; COPY hash out
  SORT list ALPHA LIMIT 0 1 STORE out; GEOSEARCHSTORE out geo FROMLONLAT 0 0 BYRADIUS 900 km ASC COUNT 1
  BF.RESERVE out 0.001 1000000`);

const DELETIONS = lines(`
  HDEL hash HALF; HGETDEL hash FIELDS 30000 MEMBERS; SREM set HALF; SPOP set2 20000; ZREM zset HALF; ZPOPMIN zset 5000
  ZREMRANGEBYRANK geo 100 20000; LREM list 0 ${member(7)}; LPOP list 10000; LTRIM list 100 200; XACK stream group 1-1
  XDEL stream 1-2; XTRIM stream MAXLEN 10; XGROUP DESTROY stream group; CACHE.STALE pages; CACHE.INVALIDATE pages
  GETDEL string; DEL MEMBERS bloom; UNLINK hll`);

/** The working memory in MiB of the commands that need much: a table, an intermediate result, or a changed copy. */
const WORKING: readonly (readonly [RegExp, number])[] = [
  [/\b(MEMBERS|TEXT COUNT|hash TEXT|PAGES)\b/, 2.5],
  [/^(LCS|SORT|ZDIFF|ZINTER|SPOP)/, 2.5],
  [/\b(ZUNION|HALF|HGETDEL|EVAL)\b/, 4],
];
const workingBytes = (line: string) => (WORKING.findLast(([pattern]) => pattern.test(line))?.[1] ?? 0) * MIB;

describe.each([
  // Random victims leave no adjacent pages.
  { maxmemoryPolicy: 'volatile-random', appendonly: false, shards: 1 },
  { maxmemoryPolicy: 'volatile-lru', appendonly: true, shards: 2 },
  { maxmemoryPolicy: 'noeviction', appendonly: false, shards: 3 },
  ...ifThorough(
    { maxmemoryPolicy: 'volatile-lru', appendonly: false, shards: 1 },
    { maxmemoryPolicy: 'volatile-lru', appendonly: false, shards: 3 },
    { maxmemoryPolicy: 'noeviction', appendonly: false, shards: 1 },
    { maxmemoryPolicy: 'noeviction', appendonly: true, shards: 2 },
  ),
])('$maxmemoryPolicy, log $appendonly, $shards shards', { timeout: 120_000 }, (options) => {
  let redis: Redis;
  let stop: () => Promise<void>;
  let ballast = 0;
  const expected = new Map<string, string>();

  function call(line: string, ...more: (string | number)[]): Promise<unknown> {
    const [name = '', ...words] = line.split(' ').flatMap((word) => LONG[word] ?? word);
    return redis.call(name, [...words, ...more]);
  }

  /** A digest of the reply, or the error. */
  async function answer(line: string): Promise<string> {
    const reply = await call(line).catch((error: Error) => error);
    if (reply instanceof Error || reply === null) return `failed: ${reply}`;
    if (/^(KEYS|HRANDFIELD) /.test(line)) (reply as string[]).sort();
    return createHash('sha1').update(JSON.stringify(reply)).digest('hex');
  }

  const evictedBytes = async () => Number(/evicted_keys:(\d+)/.exec(await redis.info('stats'))?.[1]) * BALLAST.length;

  async function fill(): Promise<void> {
    for (const before = await evictedBytes(); (await evictedBytes()) === before;) {
      const writes = range(BALLAST_AT_ONCE).map(() => ['set', `b${ballast++}`, BALLAST, 'EX', 9999]);
      if ((await redis.pipeline(writes).exec())?.some(([error]) => error !== null)) return;
    }
  }

  /** Runs each command on a full server, and returns what went wrong. */
  async function faultsOf(commands: readonly string[]): Promise<string[]> {
    const faults: string[] = [];
    for (const line of commands) {
      await fill();
      const before = await evictedBytes();
      const reply = await answer(line);
      const stored = Number(await call('MEMORY USAGE out'));
      await call('DEL out');
      const evicted = (await evictedBytes()) - before;
      if (reply.startsWith('failed') || reply !== (expected.get(line) ?? reply)) faults.push(`${line}: ${reply}`);
      if (evicted > Math.max(2 * stored, stored + workingBytes(line)) + SLACK)
        faults.push(`${line}: evicts ${evicted} bytes, and stores ${stored}`);
    }
    return faults;
  }

  beforeAll(async () => {
    const dir = mkdtempSync(join(tmpdir(), 'ringshard-full-'));
    const server = await createServer({ maxmemoryCompression: false, ...options, dir, maxmemory: '48mb' });
    redis = new Redis(server.url);
    stop = async () => {
      redis.disconnect();
      await server.close();
      rmSync(dir, { recursive: true });
    };
    for (const [line, wordsOf] of Object.entries(COLLECTIONS)) {
      for (let i = 0; i < ELEMENTS; i += 1000) await call(line, ...range(1000, i).flatMap(wordsOf));
    }
    await call('SET string', 's'.repeat(3 * MIB));
    await call('MSET', 'left', 'abc'.repeat(1500), 'right', 'cba'.repeat(1500));
    await Promise.all(range(300).map((i) => call(`CACHE.SET page:${i}`, BALLAST.repeat(8), 'TAGS', 'pages', i)));
    await Promise.all(range(2000, 1).map((i) => call(`XADD stream 1-${i} field`, BALLAST)));
    await call('XGROUP CREATE stream group 0');
    await call('XREADGROUP GROUP group reader STREAMS stream >');
    for (const line of READS) expected.set(line, await answer(line));
  }, 120_000);
  afterAll(() => stop());

  it('reads answer as before, and evict at most their working memory', async () =>
    expect(await faultsOf(READS)).toEqual([]));

  if (options.maxmemoryPolicy !== 'noeviction') {
    it('writes evict at most twice what they store', async () => expect(await faultsOf(WRITES)).toEqual([]));
  }

  it('deletions work', async () => expect(await faultsOf(DELETIONS)).toEqual([]));
});
