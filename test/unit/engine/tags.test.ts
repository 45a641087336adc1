/** Tags and leases: what the model in test/fuzz/tags does not cover. */
import { describe, expect, it } from 'vitest';
import { SnapshotReader } from '../../support/snapshot-reader.js';
import { Stack } from '../../support/stack.js';

const STALE_MARK = 2;
const tagBytes = (stack: Stack) => stack.shards.reduce((sum, { exports }) => sum + exports.tagBytes(), 0);
const lines = (stack: Stack, ...texts: string[]) => stack.askAll(...texts.map((text) => text.split(' ')));

async function housekeep(stack: Stack): Promise<void> {
  for (let i = 0; i < 50; i++) {
    stack.clock.advance(200);
    await stack.settle();
  }
}

describe.each([1, 4])('with %i shards', (shards) => {
  it('a snapshot has the tags as they were at its cut', async () => {
    const stack = new Stack({ shards });
    const names = ['gone', 'stale', 'gone-later', 'stale-later', 'stale-then-gone'];
    await lines(stack, ...names.map((name) => `CACHE.SET ${name} v TAGS ${name}`));
    await lines(stack, 'CACHE.INVALIDATE gone', 'CACHE.STALE stale stale-then-gone');
    const reader = new SnapshotReader(stack, 2 ** 26);
    const later = ['CACHE.INVALIDATE gone gone-later stale-then-gone', 'CACHE.STALE stale stale-later gone-later'];
    await lines(stack, ...later, ...later, ...names.map((name) => `CACHE.GET ${name}`));
    await reader.readAll();
    const marks = [...reader.keys.values()].map(({ key, extension }) => [String(key), extension?.marks]);
    expect(Object.fromEntries(marks)).toEqual({
      stale: STALE_MARK,
      'gone-later': 0,
      'stale-later': 0,
      'stale-then-gone': STALE_MARK,
    });
  });

  it('frees the keys of an invalidated tag, and the tags of keys that expire or are replaced', async () => {
    const stack = new Stack({ shards });
    const keys = Array.from({ length: 3000 }, (_, i) => i);
    await lines(stack, ...keys.map((i) => `CACHE.SET k${i} v ${i % 3 === 0 ? 'PX 50 ' : ''}TAGS t${i % 3} own${i}`));
    await lines(stack, 'CACHE.INVALIDATE t1', ...keys.filter((i) => i % 3 === 2).map((i) => `SET k${i} plain`));
    await housekeep(stack);
    expect([await stack.line('DBSIZE'), tagBytes(stack)]).toEqual([':1000\r\n', 0]);
  });

  it('keeps the memory of tags level in a full cache', async () => {
    const stack = new Stack({ shards, maxmemory: shards * 5 * 2 ** 20, maxmemoryPolicy: 'allkeys-lru' });
    const value = 'v'.repeat(1000);
    const fill = async (from: number) => {
      const writes = Array.from(
        { length: shards * 8000 },
        (_, i) => `CACHE.SET k${from + i} ${value} TAGS all t${from + i}`,
      );
      expect(new Set(await lines(stack, ...writes))).toEqual(new Set(['+OK\r\n']));
      return tagBytes(stack);
    };
    const first = await fill(100_000);
    await fill(200_000);
    expect(await fill(300_000)).toBeLessThan(first * 1.2);
  });

  it('fails a transaction whose watched key was invalidated', async () => {
    const stack = new Stack({ shards });
    await lines(stack, 'CACHE.SET k v TAGS t', 'WATCH k', 'CACHE.INVALIDATE t');
    expect((await lines(stack, 'MULTI', 'SET k w', 'EXEC')).at(-1)).toBe('*-1\r\n');
  });
});

describe('STRICT', () => {
  const tokenOf = (reply: string) => /\n(\d+)\r\n:0\r\n$/.exec(reply)?.[1];

  it('lets callers with different tags share a value after one load each', async () => {
    const stack = new Stack();
    const loaders = [];
    for (const tag of ['old', 'new', 'old', 'new']) {
      const token = tokenOf(await stack.line(`CACHE.LEASE k STRICT 1000 ${tag}`));
      if (token !== undefined) loaders.push([tag, await stack.line(`CACHE.SET k v LEASE ${token}`)]);
    }
    expect(loaders).toEqual(['old', 'new'].map((tag) => [tag, '+OK\r\n']));
  });

  it("keeps only the caller's tags if both are too many, and the value if those are", async () => {
    const stack = new Stack();
    await stack.ask('CACHE.SET', 'k', 'v', 'TAGS', ...Array.from({ length: 250 }, (_, i) => `t${i}`));
    const refused = await lines(stack, `CACHE.LEASE k STRICT 5${` ${'t'.repeat(1000)}`.repeat(15)}`, 'GET k');
    expect(refused).toEqual([expect.stringContaining('too many tags'), '$1\r\nv\r\n']);
    await stack.line('CACHE.LEASE k STRICT 1000 t0 new');
    expect(await stack.line('CACHE.TAGS k')).toBe('*2\r\n$2\r\nt0\r\n$3\r\nnew\r\n');
  });

  it.each([
    ['TAGS t', 2],
    ['EX 1000 STALE 5000 TAGS t', 5],
  ])('ends a marked value with %s after %i s of failed refreshes', async (options, seconds) => {
    const stack = new Stack();
    await lines(stack, `CACHE.SET k v ${options}`, 'CACHE.STALE t');
    for (let i = 0; i < seconds; i++) {
      const reply = await stack.line('CACHE.LEASE k STRICT 2000 t');
      expect(reply).toContain('+stale');
      await stack.line(`CACHE.RELEASE k ${tokenOf(reply)}`);
      stack.clock.advance(1000);
    }
    expect(await stack.line('GET k')).toBe('$-1\r\n');
  });

  it('is refused at feature level 8, as by older releases', async () => {
    const stack = new Stack();
    stack.shards[0]?.exports.setLevel(8);
    expect(await lines(stack, 'CACHE.GET k STRICT', 'CACHE.LEASE k STRICT 5')).toEqual([
      "-ERR wrong number of arguments for 'cache.get' command\r\n",
      '-ERR value is not an integer or out of range\r\n',
    ]);
  });
});

it.each([
  'INCR k',
  'INCRBYFLOAT k 1.5',
  'INCREX k EX 100',
  'SETRANGE k 20000 x',
  'SETBIT k 9 1',
  'EXPIRE k 100',
  'GETEX k EX 9',
])('%s keeps the tags', async (line) => {
  const stack = new Stack();
  const replies = await lines(stack, 'CACHE.SET k 9 TAGS t', line, 'EXISTS k', 'CACHE.INVALIDATE t', 'EXISTS k');
  expect(replies.slice(2)).toEqual([':1\r\n', '+OK\r\n', ':0\r\n']);
});

it.each([
  ['CACHE.SET k v STALE 5', 'STALE needs an expiry'],
  ['CACHE.SET k v PX 5 EX 5', 'syntax error'],
  ['CACHE.SET k v TAGS', 'syntax error'],
  ['CACHE.SET k v PX 0', 'invalid expire time'],
  ['CACHE.SET k v PXAT 9223372036854775807 STALE 5', 'invalid expire time'],
  ['CACHE.SET k v LEASE x', 'invalid lease token'],
  [`CACHE.SET k v TAGS ${'t'.repeat(1001)}`, 'at most 1000 bytes'],
  [`CACHE.SET k v TAGS ${'t'.repeat(100_000)}`, 'at most 1000 bytes'],
  [`CACHE.SET k v TAGS${' t'.repeat(251)}`, 'too many tags'],
  [`CACHE.LEASE k 5${` ${'t'.repeat(1000)}`.repeat(15)}`, 'too many tags'],
  ['CACHE.LEASE k 0', 'must be a positive number'],
  ['CACHE.BLEASE k 0 0', 'must be a positive number'],
  ['CACHE.BLEASE k 5 -1', 'timeout is negative'],
  ['CACHE.BLEASE list 5 0', 'WRONGTYPE'],
  ['CACHE.GET k tag', 'wrong number of arguments'],
  [`CACHE.GET k STRICT ${'t'.repeat(100_000)}`, 'at most 1000 bytes'],
  [`CACHE.BLEASE k STRICT 5 0${' t'.repeat(251)}`, 'too many tags'],
  ['CACHE.LEASE k STRICT', 'not an integer'],
  ['CACHE.BLEASE k STRICT 5', 'not an integer'],
  ['CACHE.LEASE list STRICT 5 t', 'WRONGTYPE'],
  ['CACHE.GET list', 'WRONGTYPE'],
  [`CACHE.INVALIDATE${' t'.repeat(4097)}`, 'too many tags'],
])('refuses bad request %#, and changes nothing', async (line, error) => {
  const stack = new Stack({ shards: 2 });
  await stack.line('RPUSH list a');
  expect(await stack.line(line)).toContain(error);
  expect([await stack.line('DBSIZE'), tagBytes(stack)]).toEqual([':1\r\n', 0]);
});
