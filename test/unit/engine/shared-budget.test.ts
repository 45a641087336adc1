/** Four shards share `maxmemory`, however unevenly the keys are spread. */
import { expect, it } from 'vitest';
import { PAGE } from '../../../src/engine/layout/memory.js';
import { FakeClock } from '../../support/fake-clock.js';
import { type Arg, request } from '../../support/resp.js';
import { SnapshotReader } from '../../support/snapshot-reader.js';
import { Stack, type StackOptions } from '../../support/stack.js';

const MIB = 1024 ** 2;
const LIMIT = 16 * MIB;
/** With its key it takes one page. */
const VALUE = Buffer.alloc(4000, 'v');
const OK = '+OK\r\n';
const OOM = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";

/** Keys of the given shards, whose values take `part` of the limit. */
function keysOf(stack: Stack, shards: readonly number[], part: number, prefix = 'k'): string[] {
  const keys: string[] = [];
  for (let i = 0; keys.length < (part * LIMIT) / PAGE; i++) {
    if (shards.includes(stack.internal.shardOf(Buffer.from(prefix + i)))) keys.push(prefix + i);
  }
  return keys;
}

/** Returns the distinct replies. */
async function each(stack: Stack, keys: readonly string[], requestOf: (key: string) => Arg[]): Promise<string[]> {
  const replies = new Set<string>();
  for (let i = 0; i < keys.length; i += 128) {
    for (const reply of await stack.askAll(...keys.slice(i, i + 128).map(requestOf))) replies.add(reply);
  }
  return [...replies];
}

function fill(stack: Stack, keys: readonly string[], ...more: Arg[]): Promise<string[]> {
  return each(stack, keys, (key) => ['SET', key, VALUE, ...more]);
}

/** The part of the limit that each shard uses. */
function parts(stack: Stack): number[] {
  return stack.shards.map(({ exports }) => (exports.usedPages() * PAGE) / LIMIT);
}

function expectFull(stack: Stack, limit = 1): void {
  const total = parts(stack).reduce((sum, part) => sum + part);
  expect(total).toBeGreaterThan(limit - 0.03);
  expect(total).toBeLessThan(limit + 0.005);
}

async function partLeft(stack: Stack, keys: readonly string[]): Promise<number> {
  return Number((await stack.ask('EXISTS', ...keys)).slice(1)) / keys.length;
}

function start(
  maxmemoryPolicy: NonNullable<StackOptions['maxmemoryPolicy']>,
  dispatch: 'direct' | 'ring' = 'direct',
): Stack {
  return new Stack({ shards: 4, dispatch, maxmemory: LIMIT, maxmemoryPolicy });
}

it.each(['noeviction', 'allkeys-lru'] as const)('one shard can use the whole budget under %s', async (policy) => {
  const stack = start(policy, 'ring');
  const keys = keysOf(stack, [2], 0.97);
  expect(await fill(stack, keys)).toEqual([OK]);
  expect(await partLeft(stack, keys)).toBe(1);
  const replies = await fill(stack, keysOf(stack, [0, 1, 2, 3], 0.2, 'more'));
  expect(replies).toEqual(policy === 'noeviction' ? [OK, OOM] : [OK]);
  expectFull(stack);
});

it.each(['FLUSHALL', 'DEL'])('what %s frees in one shard serves another', async (command) => {
  const stack = start('noeviction');
  const keys = keysOf(stack, [0], 1.05);
  expect(await fill(stack, keys)).toEqual([OK, OOM]);
  // Deleting every other key frees no slab.
  await stack.ask(command, ...(command === 'DEL' ? keys.filter((_, i) => i % 2 === 0) : ['ASYNC']));
  expect(await fill(stack, keysOf(stack, [1], 0.45))).toEqual([OK]);
  expect(await fill(stack, keysOf(stack, [2], 0.6))).toContain(OOM);
  expectFull(stack);
});

it.each(['allkeys-lru', 'allkeys-random', 'volatile-ttl'] as const)('%s evens the shards out', async (policy) => {
  const stack = start(policy);
  await fill(stack, keysOf(stack, [0], 1.1), 'EX', 1000);
  const fresh = keysOf(stack, [1, 2, 3], 0.5);
  expect(await fill(stack, fresh, 'EX', 1000)).toEqual([OK]);
  expect(await partLeft(stack, fresh)).toBe(1);
  expect(await fill(stack, keysOf(stack, [0, 1, 2, 3], 1, 'more'), 'EX', 1000)).toEqual([OK]);
  expect(Math.min(...parts(stack))).toBeGreaterThan(0.22);
  expectFull(stack);
});

it('a busy shard takes the memory of keys that are long unused', async () => {
  const stack = start('allkeys-lru');
  await fill(stack, keysOf(stack, [1, 2, 3], 1.1));
  stack.clock.advance(3_600_000);
  const busy = keysOf(stack, [0], 0.7);
  expect(await fill(stack, busy)).toEqual([OK]);
  expect(await partLeft(stack, busy)).toBeGreaterThan(0.95);
  expectFull(stack);
});

it('a shard without victims is served by the others, until they have none', async () => {
  const stack = start('volatile-lru', 'ring');
  const passing = keysOf(stack, [1], 0.8);
  await fill(stack, passing);
  await each(stack, passing, (key) => ['EXPIRE', key, 1000]);
  expect(await fill(stack, keysOf(stack, [0], 0.95))).toEqual([OK]);
  expect(await fill(stack, keysOf(stack, [0], 0.2, 'more'))).toContain(OOM);
  expectFull(stack);
});

it('a full cache takes a value of most of its size, and keeps it while it is used', async () => {
  const stack = start('allkeys-lru');
  await fill(stack, keysOf(stack, [1, 2, 3], 1.1));
  const large = stack.keyOfEach()[0] as string;
  expect(await stack.ask('SET', large, Buffer.alloc(10 * MIB))).toBe(OK);
  expectFull(stack);
  stack.clock.advance(600_000);
  await stack.ask('GETRANGE', large, 0, 0);
  expect(await fill(stack, keysOf(stack, [1, 2, 3], 0.15, 'more'))).toEqual([OK]);
  expect(await stack.ask('STRLEN', large)).toBe(`:${10 * MIB}\r\n`);
});

it('one hash can use most of the budget, and frees it for other shards', async () => {
  const stack = start('noeviction');
  const hash = stack.keyOfEach()[0] as string;
  expect(await each(stack, keysOf(stack, [0], 1), (field) => ['HSET', hash, field, VALUE])).toEqual([':1\r\n', OOM]);
  expectFull(stack);
  await stack.ask('DEL', hash);
  expect(await fill(stack, keysOf(stack, [1], 0.95))).toEqual([OK]);
});

it("a snapshot's copies are not charged to the budget", async () => {
  const stack = start('noeviction');
  const keys = keysOf(stack, [0], 0.6);
  await fill(stack, keys);
  const reader = new SnapshotReader(stack, LIMIT);
  expect(await fill(stack, [...keys, ...keysOf(stack, [1], 0.35)])).toEqual([OK]);
  expect(parts(stack)[0]).toBeGreaterThan(1);
  await reader.readAll();
  await reader.end();
  expect(reader.keys.size).toBe(keys.length);
  expect(await fill(stack, keysOf(stack, [2], 0.1))).toEqual([OK, OOM]);
  expectFull(stack);
});

it('a job stores its result although another shard has spent the budget meanwhile', async () => {
  // A fast clock makes slices short, so the job takes many rounds.
  const stack = new Stack({ shards: 4, dispatch: 'ring', maxmemory: LIMIT, clock: new FakeClock(undefined, 0.2) });
  const [slow, other] = [stack.connect(), stack.connect()];
  slow.send(request('SETRANGE', stack.keyOfEach()[0] as string, 15.5 * MIB, 'x'));
  stack.step();
  stack.clock.advance(1000);
  stack.step();
  expect(stack.shards[0]?.exports.suspendedBatches()).toBe(1);
  for (const key of keysOf(stack, [1], 0.05)) {
    other.send(request('SET', key, VALUE));
    other.flush();
    stack.dispatcher.turn();
    stack.stepShard(1);
  }
  await stack.settle();
  expect(other.takeReplies().map(String)).toContain(OOM);
  expect(slow.takeReplies().map(String)).toEqual([`:${15.5 * MIB + 1}\r\n`]);
});

it('CONFIG SET changes the budget of all shards', async () => {
  const stack = start('noeviction');
  const few = keysOf(stack, [1], 0.05);
  await fill(stack, [...keysOf(stack, [0], 0.9), ...few]);
  await stack.ask('CONFIG', 'SET', 'maxmemory', LIMIT / 2);
  expect(await fill(stack, stack.keyOfEach())).toEqual([OOM]);
  await stack.line('CONFIG SET maxmemory-policy allkeys-lru');
  await stack.settle();
  expectFull(stack, 0.5);
  expect(await partLeft(stack, few)).toBe(1);
  await stack.ask('CONFIG', 'SET', 'maxmemory', 2 * LIMIT, 'maxmemory-policy', 'noeviction');
  expect(await fill(stack, keysOf(stack, [3], 1.6))).toEqual([OK, OOM]);
  expectFull(stack, 2);
});
