import { describe, expect, it } from 'vitest';
import { checkQueues } from '../../../support/queues.js';
import { Random } from '../../../support/random.js';
import { type Arg, request } from '../../../support/resp.js';
import { Stack, type StackOptions } from '../../../support/stack.js';
import { textOf } from '../../../support/texts.js';
import { checkValues, expectNoLeak, housekeep, names } from '../../../support/values.js';

const MIB = 1024 ** 2;
const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
const cache = (options: StackOptions = {}) =>
  new Stack({ maxmemory: '16mb', maxmemoryPolicy: 'allkeys-lru', maxmemoryCompression: true, ...options });

async function info(stack: Stack, field: string): Promise<number> {
  return Number(new RegExp(`^${field}:(\\d+)`, 'm').exec(await stack.ask('INFO', 'memory', 'stats'))?.[1]);
}

/** Sends requests for `bytes` in values of one size. Returns their number. */
async function fill(stack: Stack, bytes: number, size: number, write: (i: number, value: string) => Arg[][]) {
  const [count, batch] = [Math.floor(bytes / size), Math.ceil(100_000 / size)];
  for (let from = 0; from < count; from += batch) {
    const numbers = Array.from({ length: Math.min(batch, count - from) }, (_, i) => from + i);
    expect((await stack.askAll(...numbers.flatMap((i) => write(i, textOf(i, size))))).join('')).not.toContain('-');
  }
  return count;
}

const entry = (i: number, value: string): Arg[][] => [
  ['HSET', i, 'absexp', 1, 'sldexp', 1, 'data', value],
  ['EXPIRE', i, 1000],
];

async function expectNothingLeft(stack: Stack): Promise<void> {
  checkQueues(stack);
  await expectNoLeak(stack);
  for (const field of ['compressed_values', 'compression_saved_bytes', 'mem_plain_copies'])
    expect(await info(stack, field), field).toBe(0);
}

describe('a full cache holds twice its limit', () => {
  const WAYS: Record<string, typeof entry> = {
    commands: entry,
    transactions: (i, value) => [['MULTI'], ...entry(i, value), ['EXEC']],
    scripts: (i, value) => [['EVAL', "return redis.call('HSET', KEYS[1], 'a', 1, 'data', ARGV[1])", 1, i, value]],
    'edits in place': (i, value) => [...entry(i, 'x'.repeat(300)), ['HSET', i, 'data', value]],
  };
  it.each([
    [2000, 'commands', 1],
    [11_000, 'transactions', 4],
    [8000, 'scripts', 1],
    [30_000, 'edits in place', 1],
    [MIB, 'commands', 2],
  ])('in fields of %i bytes from %s on %i shards', async (size, way, shards) => {
    const stack = cache({ shards });
    const count = await fill(stack, 32 * MIB, size, WAYS[way] as typeof entry);
    expect(await info(stack, 'evicted_keys')).toBe(0);
    for (const i of [0, count >> 1, count - 1]) expect(await stack.ask('HGET', i, 'data')).toBe(bulk(textOf(i, size)));
    await expectNothingLeft(stack);
  });

  it('in one hash, also after DUMP and RESTORE', async () => {
    const stack = cache();
    const count = await fill(stack, 32 * MIB, 4000, (i, value) => [['HSET', 'all', i, value]]);
    const dump = await stack.line('DUMP all');
    // The payload has plain values, and takes memory too.
    const other = cache({ maxmemory: '48mb' });
    const payload = Buffer.from(dump.slice(dump.indexOf('\n') + 1, -2), 'latin1');
    expect(await other.ask('RESTORE', 'all', 0, payload)).toBe('+OK\r\n');
    for (const one of [stack, other]) {
      expect(await one.line('HLEN all')).toBe(`:${count}\r\n`);
      expect(await one.line('HGET all 7')).toBe(bulk(textOf(7, 4000)));
      await expectNothingLeft(one);
    }
  });
});

it('leaves alone what is short, random, or shared by COPY', async () => {
  const stack = cache({ maxmemory: '4mb', maxmemoryPolicy: 'volatile-lru' });
  const random = new Random(1);
  await stack.askAll(['HSET', 'a', 'data', textOf(0, 9000)], ['COPY', 'a', 'b'], ['HSET', 'b', 'more', 1]);
  await fill(stack, 6 * MIB, 6000, (i) => [...entry(i, textOf(i, 1023)), ['HSET', i, 'noise', random.bytes(5000)]]);
  stack.clock.advance(3000);
  await stack.settle();
  housekeep(stack);
  expect(await info(stack, 'evicted_keys')).toBeGreaterThan(0);
  expect(await info(stack, 'total_compressions')).toBe(0);
});

it.each([
  ['HSET long data new', bulk('new')],
  ['HDEL long data', '$-1\r\n'],
  ['DEL long', '$-1\r\n'],
  ['COPY long other', bulk(textOf(1, 300_000))],
  ['EXPIRE long 100', bulk(textOf(1, 300_000))],
])('%s may come between the steps for a long value', async (command, expected) => {
  const stack = cache();
  await fill(stack, 20 * MIB, 100_000, entry);
  housekeep(stack);
  await stack.line('CONFIG SET maxmemory 21mb');
  const before = stack.shards[0]?.exports.compressedValues();
  await stack.ask('HSET', 'long', 'a', 1, 'data', textOf(1, 300_000));
  expect(stack.shards[0]?.exports.compressedValues()).toBe(before);
  await stack.line(command);
  housekeep(stack);
  expect((await stack.line('HGET long data')) === expected).toBe(true);
  await expectNothingLeft(stack);
});

it("counts the copies in an unread reply for its client, and expands nothing for a value's length", async () => {
  const stack = new Stack({ debugCompressAll: true });
  await fill(stack, 4 * MIB, 200_000, (i, value) => [['HSET', 'all', i, value]]);
  housekeep(stack);
  await stack.askAll(['HSTRLEN', 'all', 1], ['HKEYS', 'all'], ['HEXPIRE', 'all', 100, 'FIELDS', 1, 1]);
  expect(await info(stack, 'total_expansions')).toBe(0);
  const slow = stack.connect();
  slow.socket.isSlow = true;
  slow.send(request('HVALS', 'all'));
  await stack.settle();
  expect(slow.connection.output.buffered).toBeGreaterThan(3 * MIB);
});

/** `@` is a hash with the long fields `a` and `b`. `to` is on another shard, if there is one. */
// biome-ignore format: a list
const COMMANDS = [
  'HGET @ a', 'HMGET @ a n b a', 'HGETALL @', 'HVALS @', 'HSTRLEN @ b', 'HSCAN @ 0', 'HRANDFIELD @ 9 WITHVALUES', 'HINCRBY @ a 1',
  'HINCRBYFLOAT @ a 1', 'HGETDEL @ FIELDS 2 a b', 'HGETEX @ EX 100 FIELDS 2 a b', 'HPEXPIRE @ 5000 FIELDS 1 a', 'HSET @ a v',
  'HSETNX @ a v', 'HDEL @ a', 'DUMP @', 'OBJECT ENCODING @', 'RENAME @ to', 'COPY @ to', 'MOVE @ 1', 'DEBUG DIGEST-VALUE @',
  'SORT list BY nosort GET *->a GET *->b', 'SORT list BY *->a ALPHA GET *->b STORE to', 'FT.SEARCH index delivered',
  'FT.SEARCH index * RETURN 1 b', "EVAL return{redis.call('HGET',KEYS[1],'a'),redis.call('HGETALL',KEYS[1])} 1 @",
];

describe.each([3000, 16_380, 300_000])('a hash with compressed values of %i bytes', (size) => {
  it.each([1, 3])('behaves like a plain one on %i shards', async (shards) => {
    const stacks = [false, true].map(
      (debugCompressAll) => new Stack({ shards, debugCompressAll, enableDebugCommand: 'yes' }),
    );
    const [{ internal }] = stacks as [Stack];
    const isApart = (key: string) => internal.shardOf(Buffer.from(key)) !== internal.shardOf(Buffer.from('to'));
    const key = names('key', 10).find(isApart) ?? 'key';
    for (const command of COMMANDS) {
      const results: string[] = [];
      for (const stack of stacks) {
        await stack.askAll(['HSET', key, 'a', textOf(1, size), 'n', 1, 'b', textOf(2, size)], ['RPUSH', 'list', key]);
        housekeep(stack);
        expect(await info(stack, 'compressed_values')).toBe(2 * stacks.indexOf(stack));
        if (command.startsWith('FT')) await stack.line('FT.CREATE index SCHEMA a TEXT');
        housekeep(stack);
        const reply = await stack.line(command.replace('@', key));
        if (!command.startsWith('HINCR')) expect(reply.slice(0, 100), command).not.toMatch(/^-/);
        const after = await stack.askAll(['HGETALL', key], ['HGETALL', 'to'], ['LRANGE', 'to', 0, -1]);
        results.push([command.startsWith('HRAND') ? reply.split('\r\n').sort() : reply, ...after].join());
        checkValues(stack);
        await expectNothingLeft(stack);
      }
      expect(results[0] === results[1], command).toBe(true);
    }
  });
});
