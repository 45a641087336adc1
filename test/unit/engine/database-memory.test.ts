/** `database-maxmemory` and `database-maxmemory-policy` without a log. */
import { describe, expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../src/engine/layout/connection.js';
import { checkQueues } from '../../support/queues.js';
import { Random } from '../../support/random.js';
import type { Arg } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';
import { TestSession } from '../../support/test-session.js';
import { housekeep, names } from '../../support/values.js';

const KIB = 1024;
const MIB = 1024 ** 2;
const VALUE = 'x'.repeat(1000);
const OK = '+OK\r\n';
const OOM = /^-OOM /;

type Request = readonly Arg[];

/** Selects a database and pipelines the requests. Returns their replies. */
async function askIn(stack: Stack, database: number, ...requests: Request[]): Promise<string[]> {
  return (await stack.askAll(['SELECT', database], ...requests)).slice(1);
}

/** Writes `count` keys of a kilobyte, a few at a time. Returns how many writes were refused. */
async function fill(stack: Stack, database: number, prefix: string, count: number, ...options: Arg[]): Promise<number> {
  const keys = names(prefix, count);
  let refused = 0;
  for (let at = 0; at < count; at += 50) {
    const replies = await askIn(
      stack,
      database,
      ...keys.slice(at, at + 50).map((key) => ['SET', key, VALUE, ...options]),
    );
    refused += replies.filter((reply) => reply !== OK).length;
  }
  return refused;
}

const keysIn = ({ shards }: Stack, database: number): number =>
  shards.reduce((sum, { exports }) => sum + exports.keysIn(database), 0);

async function usedBy(stack: Stack, database: number): Promise<number> {
  return Number(new RegExp(`memory_db${database}:used=(\\d+)`).exec(await stack.line('INFO databases'))?.[1] ?? 0);
}

/** What the server's timer and the idle shards' threads do. */
function idle(stack: Stack): void {
  for (let round = 0; round < 3; round++) {
    stack.parts.databaseLimits.review();
    housekeep(stack);
  }
}

const EVICTING = ['lru', 'lrm', 'random'].map((name) => `allkeys-${name}`);
const VOLATILE = ['lru', 'random', 'ttl'].map((name) => `volatile-${name}`);

describe.each([1, 3])('with %i shards', (shards) => {
  it.each([...EVICTING, ...VOLATILE])('a full server evicts only where %s allows it', async (policy) => {
    const stack = new Stack({
      shards,
      maxmemory: '12mb',
      maxmemoryPolicy: policy,
      databaseMaxmemoryPolicy: '1 noeviction',
    });
    await fill(stack, 1, 'early', 500, 'EX', 10);
    expect(await fill(stack, 0, 'cached', 13_000, 'EX', 1000)).toBe(0);
    expect(await fill(stack, 1, 'late', 6000, 'EX', 10)).toBe(0);
    expect(await askIn(stack, 1, ['MULTI'], ['SET', 'a', VALUE], ['EXEC'])).toEqual([OK, '+QUEUED\r\n', `*1\r\n${OK}`]);
    expect(keysIn(stack, 1)).toBe(6501);
    const refused = await fill(stack, 1, 'more', 6500);
    expect(refused).toBeGreaterThan(0);
    expect([keysIn(stack, 0), keysIn(stack, 1)]).toEqual([0, 13_001 - refused]);
  });

  it.each([...EVICTING, ...VOLATILE])(
    'a database stays at its limit under %s, and spares the others',
    async (policy) => {
      const options = { databaseMaxmemory: '2 1mb', databaseMaxmemoryPolicy: `2 ${policy}` };
      const stack = new Stack({ shards, maxmemoryPolicy: 'allkeys-lru', ...options });
      await fill(stack, 0, 'other', 500, 'EX', 10);
      await fill(stack, 2, 'persistent', 200);
      expect(await fill(stack, 2, 'cached', 2500, 'EX', 1000)).toBe(0);
      expect(await usedBy(stack, 2)).toBeLessThan(MIB + 64 * KIB);
      idle(stack);
      expect(await usedBy(stack, 2)).toBeLessThanOrEqual(MIB);
      expect(await usedBy(stack, 2)).toBeGreaterThan(0.9 * MIB);
      expect(keysIn(stack, 0)).toBe(500);
      const [persistent] = await askIn(stack, 2, ['EXISTS', ...names('persistent', 200)]);
      expect(persistent === ':200\r\n').toBe(policy.startsWith('volatile'));
      checkQueues(stack);
    },
  );

  it.each(['noeviction', 'volatile-lru'])(
    'a full database refuses writes under %s, until there is room',
    async (policy) => {
      const stack = new Stack({ shards, maxmemoryPolicy: policy, databaseMaxmemory: '0 1mb' });
      // One hash tag, and so one shard, may use the whole limit.
      expect(await fill(stack, 0, '{jobs}', 1200)).toBeGreaterThan(0);
      expect(await usedBy(stack, 0)).toBeGreaterThan(MIB);
      expect(await usedBy(stack, 0)).toBeLessThan(MIB + 64 * KIB);
      const writes: Request[] = [
        ['SET', 'a', 'x'.repeat(100_000)],
        ['MSET', 'a', 1, 'b', 2, 'c', 3],
        ['HSET', 'h', 'a', 1],
        ['XGROUP', 'CREATE', 's', 'g', '$', 'MKSTREAM'],
        ['EVAL', 'return redis.call("SET", "e", 1)', 0],
        ['EVAL', '#!lua\nreturn 1', 0],
      ];
      for (const write of writes) {
        expect((await askIn(stack, 0, write))[0], String(write[0])).toMatch(OOM);
        expect((await askIn(stack, 1, write))[0], String(write[0])).not.toMatch(/^-/);
      }
      const transaction = [['MULTI'], ['SET', 'a', 1], ['EXEC']];
      expect((await askIn(stack, 1, ...transaction))[2]).toBe(`*1\r\n${OK}`);
      expect((await askIn(stack, 0, ...transaction, ...transaction)).join('')).toMatch(
        /^(\+OK\s+-OOM.*\s+-EXECABORT.*\s+){2}$/,
      );
      const memcached = stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED);
      memcached.send(Buffer.from('set m 0 0 1\r\nx\r\n'));
      await stack.settle();
      expect(String(memcached.takeBytes())).toMatch(/^SERVER_ERROR out of memory/);
      expect(await stack.ask('DEL', ...names('{jobs}', 100))).toBe(':100\r\n');
      expect(await stack.line('SET a 1')).toBe(OK);
    },
  );

  it('counts collections that grow in place, in scripts too', async () => {
    const stack = new Stack({ shards, databaseMaxmemory: '0 600kb', databaseMaxmemoryPolicy: '0 allkeys-lru' });
    const growths: ((key: string, i: number) => Request)[] = [
      (key) => ['RPUSH', key, VALUE],
      (key, i) => ['HSET', key, i, VALUE],
      (key, i) => ['SADD', key, i + VALUE],
      (key, i) => ['ZADD', key, i, i + VALUE],
      (key) => ['XADD', key, '*', 'a', VALUE],
      (key) => ['APPEND', key, VALUE],
      (key) => ['EVAL', 'return redis.call("RPUSH", KEYS[1], ARGV[1])', 1, key, VALUE],
    ];
    for (const grow of growths) {
      await stack.line('FLUSHDB');
      for (let i = 0; i < 40; i++) await stack.askAll(...names('k', 30).map((key) => grow(key, i)));
      expect(await usedBy(stack, 0), String(grow('', 0)[0])).toBeLessThan(700 * KIB);
      expect(await usedBy(stack, 0), String(grow('', 0)[0])).toBeGreaterThan(300 * KIB);
    }
  });

  it('policy and limit stay with the number through SWAPDB, MOVE and FLUSHDB', async () => {
    const stack = new Stack({ shards, databaseMaxmemory: '0 1mb', databaseMaxmemoryPolicy: '0 allkeys-lru' });
    await fill(stack, 0, 'cached', 500);
    await fill(stack, 1, 'kept', 2000);
    await stack.line('SWAPDB 0 1');
    idle(stack);
    expect(await usedBy(stack, 0)).toBeLessThanOrEqual(MIB);
    await stack.askAll(['SELECT', 0], ['FLUSHDB'], ['SET', 'moved', 1], ['MOVE', 'moved', 1]);
    expect(await fill(stack, 0, 'new', 2000)).toBe(0);
    expect(keysIn(stack, 0)).toBeLessThan(1100);
    expect(keysIn(stack, 1)).toBe(501);
  });

  it('follows CONFIG SET, and evicts down to a lower limit in steps', async () => {
    const stack = new Stack({ shards, maxmemoryPolicy: 'allkeys-lru' });
    await fill(stack, 3, 'k', 3000);
    expect(await stack.ask('CONFIG', 'SET', 'database-maxmemory', '3 1mb')).toBe(OK);
    expect(keysIn(stack, 3)).toBeGreaterThan(2000);
    idle(stack);
    expect(await usedBy(stack, 3)).toBeLessThanOrEqual(MIB);
    await stack.ask('CONFIG', 'SET', 'database-maxmemory', '3 500kb', 'database-maxmemory-policy', '3 noeviction');
    const keys = keysIn(stack, 3);
    expect(keys).toBeGreaterThan(900);
    expect(await stack.line('SET a 1')).toMatch(OOM);
    await stack.ask('CONFIG', 'SET', 'database-maxmemory', '');
    expect(await fill(stack, 3, 'new', 1000)).toBe(0);
    expect(keysIn(stack, 3)).toBe(keys + 1000);
  });

  it('keeps its byte counts and queues right through random commands', async () => {
    const random = new Random(shards);
    const stack = new Stack({ shards, databases: 4 });
    const key = () => `k${random.below(30)}`;
    const text = () => 'x'.repeat(random.below(random.pick([20, 3000, 40_000])));
    const database = () => random.below(4);
    const rules = (values: string[]) =>
      [0, 1, 2].flatMap((n) => (random.chance(0.6) ? [n, random.pick(values)] : [])).join(' ');
    const changes: (() => Request)[] = [
      () => ['SET', key(), text(), ...(random.chance(0.5) ? ['PX', random.between(1, 3000)] : [])],
      () => ['APPEND', key(), text()],
      () => ['CACHE.SET', key(), text(), 'TAGS', ...names('tag', random.between(1, 4))],
      () => ['CACHE.LEASE', key(), 100, 'tag2'],
      () => [random.pick(['CACHE.STALE', 'CACHE.INVALIDATE']), `tag${random.below(8)}`],
      () => ['HSET', key(), random.below(50), text()],
      () => ['HPEXPIRE', key(), random.between(1, 500), 'FIELDS', 1, random.below(50)],
      () => ['SADD', key(), ...names(String(random.below(5)), random.pick([2, 400]))],
      () => ['RPUSH', key(), text(), text()],
      () => ['LPOP', key()],
      () => ['ZADD', key(), random.below(9), text()],
      () => ['XADD', key(), 'MAXLEN', 5, '*', 'a', text()],
      () => ['PEXPIRE', key(), random.below(3000)],
      () => ['PERSIST', key()],
      () => ['RENAME', key(), key()],
      () => ['COPY', key(), key(), 'DB', database(), 'REPLACE'],
      () => ['MOVE', key(), database()],
      () => ['DEL', key()],
      () => ['SELECT', database()],
      () => (random.chance(0.1) ? ['FLUSHDB'] : ['GET', key()]),
      () => (random.chance(0.2) ? ['SWAPDB', database(), database()] : ['GET', key()]),
    ];
    const some = (count: number) => Array.from({ length: count }, () => random.pick(changes)());
    for (let round = 0; round < 120; round++) {
      if (round % 6 === 0) {
        const policies = rules([...EVICTING, ...VOLATILE, 'noeviction']);
        const shared = ['maxmemory-policy', random.pick([...EVICTING, ...VOLATILE])];
        const own = ['database-maxmemory', rules(['100kb', '300kb']), 'database-maxmemory-policy', policies];
        expect(await stack.ask('CONFIG', 'SET', ...shared, ...own)).toBe(OK);
      }
      await stack.askAll(...some(40), ['MULTI'], ...some(5), ['EXEC']);
      const script = new TestSession(stack).start({ database: database() });
      for (const request of some(8)) if (request[0] !== 'SELECT') script.ask(...request);
      script.undo();
      stack.clock.advance(random.below(200));
      await stack.settle();
      housekeep(stack);
      expect(() => checkQueues(stack), `round ${round}`).not.toThrow();
    }
  });
});

it('volatile-ttl evicts the keys that expire early, also beside other databases', async () => {
  const stack = new Stack({ databaseMaxmemory: '0 1mb', databaseMaxmemoryPolicy: '0 volatile-ttl' });
  await fill(stack, 0, 'late', 100, 'EX', 5000);
  await fill(stack, 0, 'early', 3000, 'EX', 100);
  expect(Number((await stack.ask('EXISTS', ...names('late', 100))).slice(1))).toBeGreaterThan(90);
});

it('reports the policy of the selected database, and counts accesses by it', async () => {
  const stack = new Stack({ databaseMaxmemory: { 2: MIB }, databaseMaxmemoryPolicy: { 0: 'allkeys-lfu' } });
  const probe: Request[] = [
    ['INFO', 'memory'],
    ['SET', 'a', 1],
    ['OBJECT', 'FREQ', 'a'],
  ];
  expect((await askIn(stack, 0, ...probe)).join('')).toMatch(/maxmemory_policy:allkeys-lfu\r.*:0\r\n$/s);
  expect((await askIn(stack, 1, ...probe)).join('')).toMatch(/maxmemory_policy:noeviction\r.*-ERR An LFU/s);
  expect((await stack.line('INFO databases')).split('\r\n').slice(2, -2)).toEqual([
    'memory_db0:used=4112,limit=0,policy=allkeys-lfu',
    'memory_db1:used=4112,limit=0,policy=noeviction',
    'memory_db2:used=0,limit=1048576,policy=noeviction',
  ]);
});

it.each([
  ['database-maxmemory', '0', 'pairs of a database number and a value'],
  ['database-maxmemory', '64 1mb', 'between 0 and 63'],
  ['database-maxmemory', '-1 1mb', 'between 0 and 63'],
  ['database-maxmemory', '0 much', 'must be a memory value'],
  ['database-maxmemory-policy', '0 lru', 'must be one of'],
])('refuses %s %j', async (name, value, reason) => {
  const stack = new Stack({ databaseMaxmemory: '1 2mb' });
  expect(await stack.ask('CONFIG', 'SET', name, value)).toContain(reason);
  expect(await stack.line('CONFIG GET database-maxmemory')).toContain('\r\n1 2097152\r\n');
});

it.each(['noeviction', 'allkeys-lru'])('tags count towards the limit of their database under %s', async (policy) => {
  const stack = new Stack({ shards: 2, databaseMaxmemory: '1 1mb', maxmemoryPolicy: policy });
  for (const round of names('page', 100)) {
    await askIn(
      stack,
      1,
      ...names(`${round}:`, 20).map((key) => ['CACHE.SET', key, 'v', 'TAGS', ...names(`${key}:`, 20)]),
    );
  }
  idle(stack);
  const tagBytes = stack.shards.reduce((sum, { exports }) => sum + exports.tagBytes(), 0);
  expect(tagBytes / MIB).toBeGreaterThan(0.8);
  expect(tagBytes / MIB).toBeLessThan(1.1);
  await askIn(stack, 1, ['SET', 'plain', 'v'], ['SWAPDB', 1, 2]);
  expect(await usedBy(stack, 2)).toBeGreaterThan(0.8 * MIB);
  await askIn(
    stack,
    2,
    ['SET', 'plain', 'v'],
    ...names('page', 100).map((round) => ['DEL', ...names(`${round}:`, 20)]),
  );
  expect(await usedBy(stack, 2)).toBeLessThan(16 * KIB);
});
