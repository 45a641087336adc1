/** Units at the limits of memory. */

import { describe, expect, it } from 'vitest';
import { SHARD_MAX_BYTES } from '../../../../../src/config/index.js';
import { BATCH_LOGGED } from '../../../../../src/engine/layout/batch.js';
import { MIB } from '../../../../../src/engine/layout/memory.js';
import type { Engine } from '../../../../../src/shards/wasm/engine.js';
import { request } from '../../../../support/resp.js';
import { Stack } from '../../../../support/stack.js';
import { TestSession } from '../../../../support/test-session.js';
import { housekeep, names, stringsOf } from '../../../../support/values.js';

const LONG_KEY = 'k'.repeat(8000);

async function fill(stack: Stack, keys: readonly string[], bytes: number): Promise<void> {
  await stack.askAll(...keys.map((key) => ['SETRANGE', key, bytes, 'x']));
}

function expectFull(session: TestSession, step: (i: number) => unknown): void {
  expect(() => {
    for (let i = 0; i < 100_000; i++) step(i);
  }).toThrow(expect.objectContaining({ reason: 'full' }));
  session.undo();
}

describe.each([1, 4])('with %i shard(s)', (shards) => {
  it('a runaway script is aborted and costs no other key', async () => {
    const stack = new Stack({ shards, maxmemory: 16 * MIB, maxmemoryPolicy: 'allkeys-lru' });
    await fill(stack, names('other', 800), 10_000);
    const session = new TestSession(stack).start();
    session.ask('SET', `{a}${LONG_KEY}0`, 1);
    expectFull(session, (i) => session.ask('RENAME', `{a}${LONG_KEY}${i}`, `{a}${LONG_KEY}${i + 1}`));
    expectFull(session.start(), (i) => {
      session.ask('RPUSH', 'list', 'x'.repeat(i % 2 === 0 ? 15_000 : 50_000));
      for (const [shard, { exports }] of stack.shards.entries()) if (shard !== session.acquired[0]) exports.housekeep();
    });
    housekeep(stack);
    expect(await stack.line('DBSIZE')).toBe(':800\r\n');
  });

  it('reads and deletions work after an overdraft', async () => {
    const stack = new Stack({ shards, maxmemory: 16 * MIB, maxmemoryPolicy: 'noeviction' });
    const session = new TestSession(stack).start();
    for (const key of names('key', 400)) session.ask('SETRANGE', key, 100_000, 'x');
    session.keep();
    housekeep(stack);
    expect(await stack.line('SET a b')).toMatch(/^-OOM/);
    expect(stringsOf(await stack.line('KEYS *'))).toHaveLength(400);
    expect(await stack.ask('DEL', ...names('key', 5000))).toBe(':400\r\n');
  });
});

it('a script may rewrite all data of a full shard', async () => {
  const stack = new Stack({ maxmemory: 100 * MIB, maxmemoryPolicy: 'noeviction' });
  const keys = names('key', 6000);
  await fill(stack, keys, 16_000);
  const session = new TestSession(stack).start();
  for (const key of keys) expect(session.ask('SET', key, 'y'.repeat(16_000))).toBe('+OK\r\n');
});

it('a cache that fills its address space takes the writes of scripts, and survives too large a journal', async () => {
  const stack = new Stack({ maxmemory: SHARD_MAX_BYTES, maxmemoryPolicy: 'allkeys-lru' });
  const { exports } = stack.shards[0] as Engine;
  // These pages are never touched.
  while (exports.usedBytes() < SHARD_MAX_BYTES - 80 * MIB) exports.takeRoom(16 * MIB);
  const keys = names('key', 6000);
  await fill(stack, keys, 16_000);
  const session = new TestSession(stack).start();
  for (const key of names('new', 600)) expect(session.ask('SETRANGE', key, 16_000, 'x')).toBe(':16001\r\n');
  session.keep();
  const live = stringsOf(await stack.line('KEYS *'));
  const size = await stack.line('DBSIZE');
  expectFull(session.start(), (i) => session.ask('SETBIT', live[i % live.length] as string, 0, 1));
  expect(await stack.line('DBSIZE')).toBe(size);
  expect(await stack.line(`GETBIT ${live[0]} 0`)).toBe(':0\r\n');
  session.start();
  for (let i = 0; i < keys.length; i += 1000) session.ask('DEL', ...keys.slice(i, i + 1000));
  session.undo();
  expect(await stack.line('DBSIZE')).toBe(size);
});

it('an overdraft is repaid in short steps', async () => {
  const stack = new Stack({ maxmemory: 8 * MIB, maxmemoryPolicy: 'allkeys-lru' });
  const { exports } = stack.shards[0] as Engine;
  const session = new TestSession(stack).start();
  for (const key of names('key', 12_000)) session.ask('SETRANGE', key, 1000, 'x');
  session.commit();
  let keys = exports.keysIn(0);
  for (; exports.repayOverdraft() !== 0; keys = exports.keysIn(0)) expect(keys - exports.keysIn(0)).toBeLessThan(100);
  session.end();
  expect(exports.keysIn(0)).toBe(keys);
  expect(keys).toBeLessThan(8000);
});

it("a script's notes are bounded, but WATCH misses nothing", async () => {
  const stack = new Stack();
  await stack.line('WATCH a b');
  const session = new TestSession(stack).start();
  for (let i = 0; i < 5000; i++) session.line('INCR a');
  session.line('INCR b');
  const signals = session.keep();
  expect([signals.length < 300, new Set(signals).size]).toEqual([true, 2]);

  await stack.line('CONFIG SET notify-keyspace-events KA');
  stack.connect().send(request('PSUBSCRIBE', '*'));
  await stack.settle();
  session.start();
  for (let i = 0; i < 10_000; i++) session.ask('INCR', LONG_KEY);
  expect(session.flushed).toBe('flushdb');
  session.commit();
  expect(session.end().length).toBeLessThan(9000);
});

it('a logged script is aborted when addresses run out, unless it may give up its journal', async () => {
  const stack = new Stack({ maxmemory: SHARD_MAX_BYTES });
  const { exports } = stack.shards[0] as Engine;
  const keys = names('key', 3000);
  await fill(stack, keys, 16_000);
  while (exports.usedBytes() < SHARD_MAX_BYTES - 24 * MIB) exports.takeRoom(MIB);
  exports.setReplicated(1);
  const session = new TestSession(stack).start({ flags: BATCH_LOGGED });
  expectFull(session, (i) => session.ask('SET', keys[i] as string, 'y'.repeat(16_000)));
  exports.setDropsJournal(true);
  session.start({ flags: BATCH_LOGGED });
  for (const key of keys) expect(session.ask('SET', key, 'y'.repeat(16_000))).toBe('+OK\r\n');
  expect(exports.logFailures()).toBe(0);
  session.undo();
  expect(exports.logFailures()).toBe(1);
});
