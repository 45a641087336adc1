/** The disk cache on a disk whose reads and writes end when the test says so. */
import { describe, expect, it } from 'vitest';
import type { DataParts } from '../../../src/coordinator/partition/data/calls.js';
import { Census } from '../../../src/coordinator/partition/data/census.js';
import { BURST, GRANTED, SPENT } from '../../../src/disk/memory.js';
import { diskCounts, noise, SPILLS_ALL } from '../../support/disk-cache.js';
import { checkQueues } from '../../support/queues.js';
import { type Arg, request } from '../../support/resp.js';
import { Stack, type StackOptions } from '../../support/stack.js';
import type { SteppedDisk } from '../../support/stepped-disk.js';
import { checkValues, expectNoLeak, housekeep, names, stringsOf } from '../../support/values.js';

const MIB = 1024 ** 2;
const BYTES = 4000;
const bulk = (value: Buffer | string) => `$${value.length}\r\n${value.toString('latin1')}\r\n`;
const contentOf = (key: string) => noise(key, BYTES);
const counts = async (stack: Stack) => diskCounts(await stack.line('INFO diskcache'));
const diskOf = (stack: Stack) => stack.disk as SteppedDisk;

function newCache(options: StackOptions = {}): Stack {
  return new Stack({ maxmemory: 8 * MIB, maxmemoryPolicy: 'allkeys-lru', diskCache: 64 * MIB, ...options });
}

async function inBursts(stack: Stack, requests: readonly Arg[][]): Promise<string[]> {
  const replies: string[] = [];
  for (let at = 0; at < requests.length; at += 200)
    replies.push(...(await stack.askAll(...requests.slice(at, at + 200))));
  return replies;
}

async function fill(stack: Stack, keys: readonly string[], bytes = BYTES): Promise<void> {
  const replies = await inBursts(
    stack,
    keys.map((key) => ['SET', key, noise(key, bytes)]),
  );
  expect(new Set(replies)).toEqual(new Set(['+OK\r\n']));
}

/** The number of keys that are missing. Any other has its value. */
async function missesOf(stack: Stack, keys: readonly string[]): Promise<number> {
  const replies = await inBursts(
    stack,
    keys.map((key) => ['GET', key]),
  );
  expect(keys.filter((key, i) => replies[i] !== '$-1\r\n' && replies[i] !== bulk(contentOf(key)))).toEqual([]);
  return replies.filter((reply) => reply === '$-1\r\n').length;
}

/** A cache whose `cold0`, `cold1`... are in the file, and whose `hot` is not. Its disk then answers no more. */
async function withColdKeys(options: StackOptions = {}): Promise<Stack> {
  const stack = newCache({ maxmemory: (options.shards ?? 1) * 8 * MIB, ...options } as StackOptions);
  await stack.askAll(['HSET', 'hash', 'long', contentOf('hash'), 'short', 1], ['EVAL', 'return 1', 0]);
  await fill(stack, [...names('cold', 2000), ...names('filler', 3000 * stack.shards.length)]);
  await stack.line('SET hot 1');
  diskOf(stack).isHeld = true;
  return stack;
}

/** Sends the requests from a new client. The result takes its replies so far, once the shards have had some rounds. */
function send(stack: Stack, ...requests: readonly (string | Arg[])[]): () => Promise<string[]> {
  const client = stack.connect();
  const words = requests.map((one) => (typeof one === 'string' ? one.split(' ') : one));
  client.send(Buffer.concat(words.map((one) => request(...one))));
  stack.step();
  return async () => {
    if (!diskOf(stack).isHeld) await stack.settle();
    for (let round = 0; round < 20; round++) await new Promise(setImmediate).then(() => stack.step());
    return client.takeReplies().map((reply) => reply.toString('latin1'));
  };
}

it('counts a cold value of over 1 MiB with at least its length', async () => {
  const stack = newCache({ maxmemory: 64 * MIB, ...SPILLS_ALL });
  await fill(stack, ['long'], MIB + 240);
  await housekeep(stack);
  expect((await counts(stack)).keys).toBe(1);
  checkQueues(stack);
});

it('weighs the values in the file for the balancer, apart from those in memory', async () => {
  const stack = newCache();
  for (const { exports } of stack.shards) exports.countSlots();
  await fill(stack, names('k', 5000));
  const cold = (await counts(stack)).keys;
  const sizes = new Census({ ports: stack.ports, internal: stack.internal } as DataParts).sizes();
  await stack.settle();
  const { keys, bytes, diskBytes } = await sizes;
  expect(cold).toBeGreaterThan(2500);
  expect(diskBytes.reduce((sum, each) => sum + each) / (cold * BYTES)).toBeCloseTo(1, 1);
  const perKey = keys.flatMap((count, bin) => (count ? ((bytes[bin] ?? 0) + (diskBytes[bin] ?? 0)) / count : []));
  expect(Math.min(...perKey)).toBeGreaterThan(BYTES);
  expect(Math.max(...perKey)).toBeLessThan(1.1 * BYTES);
});

it('writes a value that has come back again only if it has changed', async () => {
  const stack = newCache({ diskCache: 256 * MIB });
  const keys = names('k', 5000);
  await fill(stack, keys);
  expect(await missesOf(stack, keys)).toBe(0);
  const before = await counts(stack);
  expect(await missesOf(stack, keys)).toBe(0);
  const after = await counts(stack);
  expect(after.written_values - before.written_values).toBeGreaterThan(3000);
  expect(after.written_bytes - before.written_bytes).toBeLessThan(1500 * BYTES);

  await inBursts(
    stack,
    keys.map((key) => ['SETRANGE', key, BYTES - 4, 'edit']),
  );
  const ends = await inBursts(
    stack,
    keys.map((key) => ['GETRANGE', key, -4, -1]),
  );
  expect(new Set(ends)).toEqual(new Set([bulk('edit')]));
});

it.each(['allkeys-lru', 'allkeys-lfu'])('keeps locks while values pass through memory: %s', async (policy) => {
  const stack = newCache({ maxmemoryPolicy: policy } as StackOptions);
  const [keys, locks] = [names('k', 5000), names('lock', 100)];
  await fill(stack, keys);
  await fill(stack, locks, 32);
  expect(await missesOf(stack, keys)).toBe(0);
  await fill(stack, names('new', 5000));
  expect(await stack.askAll(['EXISTS', ...locks])).toEqual([':100\r\n']);
});

it('gives small keys that nobody reads an eighth of the memory at most', async () => {
  const stack = newCache();
  await fill(stack, names('small', 60_000), 100);
  await fill(stack, names('last', 5000));
  expect((await stack.line('KEYS small*')).split('$').length).toBeLessThan(10_000);
});

it.each(['MGET', 'MULTI', 'EVAL'])('loses no key to one %s of four times its memory', async (command) => {
  const stack = newCache({ diskCache: 512 * MIB });
  const keys = names('k', 500);
  for (const key of keys) await stack.askAll(['SET', key, noise(key, 64_000)]);
  const sum = "local n = 0 for _, key in ipairs(KEYS) do n = n + redis.call('STRLEN', key) end return n";
  const requests = {
    MGET: [['MGET', ...keys]],
    MULTI: [['MULTI'], ...keys.map((key) => ['STRLEN', key]), ['EXEC']],
    EVAL: [['EVAL', sum, keys.length, ...keys]],
  }[command] as Arg[][];
  const reply = (await stack.askAll(...requests)).at(-1);
  const expected = {
    MGET: `*500\r\n${keys.map((key) => bulk(noise(key, 64_000))).join('')}`,
    MULTI: `*500\r\n${':64000\r\n'.repeat(500)}`,
    EVAL: ':32000000\r\n',
  }[command];
  expect(reply === expected).toBe(true);
  await fill(stack, names('next', 10), 64_000);
  expect(await stack.line('DBSIZE')).toContain(':510');
  expect(Number(/used_memory:(\d+)/.exec(await stack.line('INFO memory'))?.[1])).toBeLessThanOrEqual(8 * MIB);
});

describe.each([1, 3])('%i shard(s)', (shards) => {
  it.each(['allkeys-lru', 'allkeys-lfu', 'allkeys-random', 'volatile-ttl'] as const)(
    'keeps several times its memory under %s',
    async (maxmemoryPolicy) => {
      const stack = newCache({ shards, maxmemory: 12 * MIB, diskCache: 256 * MIB, maxmemoryPolicy });
      const keys = names('k', 10_000);
      await inBursts(
        stack,
        keys.map((key) => ['SET', key, contentOf(key), 'EX', 1000]),
      );
      expect(await missesOf(stack, keys)).toBe(0);
      expect(await counts(stack)).toMatchObject({ blocking_hits: 0, skipped_for_disk: 0 });
      expect((await counts(stack)).keys).toBeGreaterThan(7000);
      expect(Number(/used_memory:(\d+)/.exec(await stack.line('INFO memory'))?.[1])).toBeLessThan(13 * MIB);
      stack.clock.advance(1001_000);
      await stack.settle();
      expect(await counts(stack)).toMatchObject({ keys: 0, used_bytes: 0, value_bytes: 0, key_memory: 0 });
    },
  );

  it('serves others while a read waits, and keeps the order on its connection and its key', async () => {
    const stack = await withColdKeys({ shards });
    const reader = send(stack, 'MGET hot cold0', 'GET hot', 'PING');
    const other = send(stack, 'GET hot', 'SET new 1');
    expect([await reader(), await other()]).toEqual([[], [bulk('1'), '+OK\r\n']]);
    const writers = [send(stack, 'SET cold0 later'), send(stack, 'APPEND cold1 a'), send(stack, 'APPEND cold1 b')];
    for (const writer of writers) expect(await writer()).toEqual([]);
    diskOf(stack).isHeld = false;
    expect(await reader()).toEqual([`*2\r\n${bulk('1')}${bulk(contentOf('cold0'))}`, bulk('1'), '+PONG\r\n']);
    expect(await stack.askAll(['GET', 'cold0'], ['GETRANGE', 'cold1', BYTES, -1])).toEqual([bulk('later'), bulk('ab')]);
  });

  it.each([
    ['a multi-get', ['MGET cold0 cold1 cold2']],
    ['a pipeline', ['GET cold0', 'STRLEN cold1', 'HGETALL hash']],
    ['a script', [['EVAL', "return #redis.call('MGET', unpack(KEYS))", 3, 'cold0', 'cold1', 'cold2']]],
    ['a transaction', ['MULTI', 'GET cold0', 'SETNX cold1 x', 'HLEN hash', 'EXEC']],
    ['a command over several shards', ['BITOP OR new cold0 cold1 cold2']],
  ])('reads the keys of %s together, before it runs', async (_, requests) => {
    const stack = await withColdKeys({ shards });
    const replies = send(stack, ...requests);
    const early = await replies();
    expect([early.length < requests.length, diskOf(stack).pending]).toEqual([true, 3]);
    expect(await send(stack, 'INCR hot')()).toEqual([':2\r\n']);
    diskOf(stack).isHeld = false;
    expect([...early, ...(await replies())].map((reply) => reply[0] === '-')).toEqual(requests.map(() => false));
    expect(await counts(stack)).toMatchObject({ hits: 3, blocking_hits: 0 });
  });

  it('answers a request for more than its memory holds', async () => {
    const stack = newCache({ shards, maxmemory: 12 * MIB, diskCache: 256 * MIB });
    const keys = names('k', 4000);
    await fill(stack, keys);
    const same = stringsOf(await stack.ask('MGET', ...keys)).map(
      (value, i) => value === contentOf(`k${i}`).toString('latin1'),
    );
    expect(new Set(same)).toEqual(new Set([true]));
    const sum = "local n = 0 for _, key in ipairs(KEYS) do n = n + redis.call('STRLEN', key) end return n";
    expect(await stack.ask('EVAL', sum, keys.length, ...keys)).toBe(`:${keys.length * BYTES}\r\n`);
    stack.parts.executor.threads.retire();
  });
});

it('loses no key to waiting multi-gets that hold most of the keys in memory', async () => {
  const stack = newCache({ diskCache: 256 * MIB });
  const keys = names('k', 6000);
  await fill(stack, keys);
  const clients = Array.from({ length: 60 }, (_, i) => send(stack, ['MGET', ...keys.slice(i * 100, (i + 1) * 100)]));
  for (const replies of clients) expect((await replies())[0]).toHaveLength(6 + 100 * bulk(contentOf('k')).length);
  expect(await stack.line('DBSIZE')).toContain(':6000');
});

it('logs a command that has waited for the disk as slow', async () => {
  const stack = await withColdKeys();
  await stack.line('CONFIG SET slowlog-log-slower-than 0');
  const replies = send(stack, 'STRLEN cold0');
  diskOf(stack).isHeld = false;
  expect(await replies()).toEqual([`:${BYTES}\r\n`]);
  expect(await stack.ask('SLOWLOG', 'GET')).toContain('cold0');
});

it('needs no disk to replace, delete, expire or list a key', async () => {
  const stack = await withColdKeys();
  const requests = 'SET cold0 x;SET cold1 x NX;DEL cold2;EXISTS cold3;EXPIRE cold4 9;TTL cold4;TYPE hash;TYPE cold5';
  expect((await send(stack, ...requests.split(';'), 'SCAN 0 COUNT 100000 TYPE hash')()).join('')).toMatch(
    /^\+OK\r\n\$-1\r\n:1\r\n:1\r\n:1\r\n:9\r\n\+hash\r\n\+string\r\n\*2\r\n/,
  );
  expect(diskOf(stack).pending).toBe(0);
  diskOf(stack).isHeld = false;
  expect(await stack.askAll(['GET', 'cold4'], ['TTL', 'cold4'])).toEqual([bulk(contentOf('cold4')), ':9\r\n']);
});

it.each([
  ['FLUSHALL', '$-1\r\n'],
  ['SWAPDB 0 1', '$-1\r\n'],
  ['SET cold0 new', bulk('new')],
  ['DEL cold0', '$-1\r\n'],
])('brings back no old value if %s comes during its read', async (change, reply) => {
  const stack = await withColdKeys();
  // A script that waits holds no key.
  const script = send(stack, ['EVAL', "return redis.call('GET', KEYS[1])", 1, 'cold0']);
  expect([await script(), diskOf(stack).pending, (await send(stack, change)()).length]).toEqual([[], 1, 1]);
  diskOf(stack).isHeld = false;
  expect([...(await script()), await stack.line('GET cold0')]).toEqual([reply, reply]);
  await expectNoLeak(stack);
});

it('reads the keys that a script has not declared as it runs', async () => {
  const stack = await withColdKeys();
  expect(await stack.ask('EVAL', "return redis.call('HGET', 'hash', 'long')", 0)).toBe(bulk(contentOf('hash')));
  expect(await counts(stack)).toMatchObject({ hits: 1, blocking_hits: 1 });
});

it.each(['damaged', 'unread'])('evicts a key whose record is %s, before any command has seen it', async (reason) => {
  const stack = await withColdKeys();
  diskOf(stack).isHeld = false;
  if (reason === 'unread') diskOf(stack).error = 'EIO';
  else
    for (const block of diskOf(stack).blocks.values()) for (const at of [0, 2000]) block[at] = ~(block[at] as number);
  const exists = "return {redis.call('EXISTS', 'cold2'), redis.call('STRLEN', 'cold2')}";
  expect(await stack.askAll(['GET', 'cold0'], ['APPEND', 'cold1', 'x'], ['HLEN', 'hash'], ['EVAL', exists, 0])).toEqual(
    ['$-1\r\n', ':1\r\n', ':0\r\n', '*2\r\n:0\r\n:0\r\n'],
  );
  expect(await counts(stack)).toMatchObject({ hits: 0, [`dropped_${reason}`]: 4 });
  expect(await stack.line('INFO stats')).toContain('evicted_keys:4\r\n');
  await expectNoLeak(stack);
});

it('evicts the keys of the oldest records before it overwrites those', async () => {
  const stack = newCache({ diskCache: 16 * MIB });
  const keys = names('k', 12_000);
  await fill(stack, keys);
  housekeep(stack);
  const kept = Number((await stack.line('DBSIZE')).slice(1));
  expect((await counts(stack)).used_bytes).toBeGreaterThan(14 * MIB);
  expect((await counts(stack)).dropped_overwritten).toBe(keys.length - kept);
  expect(await stack.ask('EXISTS', ...keys.slice(-kept + 200))).toBe(`:${kept - 200}\r\n`);
  await missesOf(stack, keys);
  expect(await counts(stack)).toMatchObject({ dropped_damaged: 0, dropped_unread: 0 });
});

it.each([
  ['the memory', {}, 4 * MIB],
  ["a database's limit", { databaseMaxmemory: '0 2mb' }, MIB],
])('gives cold keys half of %s at most', async (_, options, half) => {
  const stack = newCache({ diskCache: 1024 * MIB, ...options });
  await fill(stack, names('k'.repeat(200), 30_000), 1200);
  const { key_memory, dropped_for_memory } = await counts(stack);
  expect([Math.round((20 * (key_memory as number)) / half), (dropped_for_memory as number) > 0]).toEqual([20, true]);
});

it('lets writers wait while the disk is behind, instead of evicting', async () => {
  const stack = await withColdKeys();
  const keys = names('new', 1500);
  const writer = send(stack, ...keys.map((key) => ['SET', key, contentOf(key)]));
  const early = (await writer()).length;
  expect([early < keys.length, await send(stack, 'GET hot', 'DEL hot')()]).toEqual([true, [bulk('1'), ':1\r\n']]);
  diskOf(stack).isHeld = false;
  expect(early + (await writer()).length).toBe(keys.length);
  expect(await stack.line('INFO stats')).toContain('evicted_keys:0\r\n');
});

it('spends a short budget on values that are small or have been read', async () => {
  const stack = newCache({ maxmemoryWeighSizes: false });
  const { numbers } = stack.shards[0]?.disk?.shared ?? expect.unreachable();
  const [unread, read, small] = [names('unread', 100), names('read', 100), names('small', 100)];
  numbers[BURST] = 100 * MIB;
  await fill(stack, [...unread, ...read]);
  await fill(stack, small, 600);
  await missesOf(stack, read);
  for (const key of names('filler', 30)) {
    // An eighth of the budget is left.
    numbers[GRANTED] = (numbers[SPENT] as number) + 12 * MIB;
    await fill(stack, names(key, 200));
    await inBursts(
      stack,
      names(key, 200).map((name) => ['TOUCH', name]),
    );
  }
  const existing = [];
  for (const keys of [unread, read, small]) existing.push(await stack.ask('EXISTS', ...keys));
  expect(existing).toEqual([':0\r\n', ':100\r\n', ':100\r\n']);
  expect((await counts(stack)).skipped_for_limit).toBeGreaterThanOrEqual(100);
});

it('keeps compressed values, tags and the order of fields', async () => {
  const stack = new Stack({ ...SPILLS_ALL, debugCompressAll: true });
  const page = '<li>item</li>'.repeat(5000);
  await stack.askAll(['HSET', 'large', 'body', page, 'n'.repeat(200), 'long name'], ['HSET', 'packed', 'z', 1, 'a', 2]);
  await stack.ask('CACHE.SET', 'page', page, 'TAGS', 'shop');
  const { keys, used_bytes, value_bytes } = await counts(stack);
  expect([keys, (used_bytes as number) < page.length / 4, (value_bytes as number) > 2 * page.length]).toEqual([
    3,
    true,
    true,
  ]);
  expect(await stack.askAll(['HGET', 'large', 'body'], ['HKEYS', 'packed'], ['GET', 'page'])).toEqual([
    bulk(page),
    `*2\r\n${bulk('z')}${bulk('a')}`,
    bulk(page),
  ]);
  checkValues(stack);
  await stack.line('CACHE.INVALIDATE shop');
  expect([await stack.line('GET page'), (await counts(stack)).hits]).toEqual(['$-1\r\n', 3]);
  await expectNoLeak(stack);
});

it('keeps the hashes of a search index in memory', async () => {
  const stack = await withColdKeys();
  diskOf(stack).isHeld = false;
  await stack.line('FT.CREATE idx ON HASH PREFIX 1 hash SCHEMA short NUMERIC');
  housekeep(stack);
  await stack.ask('HSET', 'hash2', 'long', contentOf('hash2'), 'short', 1);
  await fill(stack, names('more', 3000));
  // Both have been evicted: one by the index, and one in its turn.
  expect([await stack.line('EXISTS hash hash2'), await stack.line('FT.SEARCH idx * LIMIT 0 0')]).toEqual([
    ':0\r\n',
    '*1\r\n:0\r\n',
  ]);
});
