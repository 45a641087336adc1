import { describe, expect, it } from 'vitest';
import { SNAPSHOT_COMPLETE, SNAPSHOT_TOO_LARGE } from '../../../../src/engine/layout/snapshot.js';
import { FakeClock } from '../../../support/fake-clock.js';
import { request } from '../../../support/resp.js';
import { nameIn, SnapshotReader } from '../../../support/snapshot-reader.js';
import { Stack } from '../../../support/stack.js';

const MIB = 1024 ** 2;

/** Values by key, of database 0. */
function valuesOf(reader: SnapshotReader): Record<string, string> {
  return Object.fromEntries(
    [...reader.keys.values()]
      .filter(({ database }) => database === 0)
      .map(({ key, value }) => [String(key), String(value)]),
  );
}

/** Makes the cut, runs the changes before any record is written, then reads the snapshot. */
async function snapshotBefore(stack: Stack, ...lines: string[]): Promise<SnapshotReader> {
  const reader = new SnapshotReader(stack, 64 * MIB);
  await stack.askAll(...lines.map((line) => line.split(' ')));
  await reader.readAll();
  expect(reader.ended).toEqual(stack.shards.map(() => SNAPSHOT_COMPLETE));
  await reader.end();
  return reader;
}

/** A snapshot whose cut waits until no write is partly applied. */
async function snapshotAtMoment(stack: Stack): Promise<SnapshotReader> {
  let reader: SnapshotReader | undefined;
  void stack.longChanges.between(() => {
    reader = new SnapshotReader(stack, 64 * MIB);
  });
  while (reader === undefined) await stack.settle();
  return reader;
}

describe('a snapshot has the old state of a key changed after the cut', () => {
  it.each([
    'SET a new',
    'SET a a-new-value-that-is-much-longer-than-the-old-one',
    'APPEND a x',
    'SETRANGE a 0 x',
    'SETBIT a 1 1',
    'BITFIELD a SET u8 0 7',
    'INCR n',
    'INCRBYFLOAT n 1.5',
    'DEL a',
    'GETDEL a',
    'GETSET a b',
    'EXPIRE a 100',
    'EXPIRE a -1',
    'PERSIST t',
    'EXPIRE t 1',
    'RENAME a b',
    'RENAME t a',
    'COPY t a REPLACE',
    'MOVE a 3',
    'BITOP NOT a n',
    'MSET a 1 n 2 t 3',
    'FLUSHDB',
    'FLUSHALL',
    'SWAPDB 0 1',
  ])('%s', async (change) => {
    const stack = new Stack({ shards: 2 });
    await stack.askAll(['SET', 'a', 'value'], ['SET', 'n', '41'], ['SET', 't', 'late', 'PXAT', '1700000009000']);
    const reader = await snapshotBefore(stack, change, 'SET another key');
    expect(valuesOf(reader)).toEqual({ a: 'value', n: '41', t: 'late' });
    expect(reader.keys.get(nameIn(0, Buffer.from('t')))?.expiry).toBe(1_700_000_009_000);
    expect(reader.keys.get(nameIn(0, Buffer.from('a')))?.expiry).toBe(0);
  });

  it('a long value, by reference', async () => {
    const stack = new Stack();
    const before = 'v'.repeat(3 * MIB);
    const long = 'x'.repeat(MIB);
    await stack.askAll(['SET', 'a', before], ['SET', 'b', before], ['SET', 'c', before]);
    const reader = new SnapshotReader(stack, 64 * MIB);
    await stack.askAll(['APPEND', 'a', long], ['SETBIT', 'b', '7', '1'], ['SET', 'c', 'short']);
    await reader.readAll();
    const saved = valuesOf(reader);
    for (const key of ['a', 'b', 'c']) expect(saved[key] === before, key).toBe(true);
    await reader.end();
    expect(await stack.ask('STRLEN', 'a')).toBe(`:${4 * MIB}\r\n`);
    expect(await stack.ask('GETBIT', 'b', '7')).toBe(':1\r\n');
  });
});

it.each([
  ['SETRANGE', 'key', '100'],
  ['APPEND', 'key'],
])('has either the old or the new value of a key edited in slices: %s', async (...change) => {
  const before = 'v'.repeat(5 * MIB);
  const long = 'x'.repeat(4 * MIB);
  const after = change.length === 3 ? before.slice(0, 100) + long + before.slice(100 + 4 * MIB) : before + long;
  let underWay = 0;
  for (let steps = 5; steps < 12; steps++) {
    // A slice ends after two clock readings.
    const stack = new Stack({ clock: new FakeClock(undefined, 0.13) });
    await stack.ask('SET', 'key', before);
    const client = stack.connect();
    client.send(request(...change, long));
    for (let i = 0; i < steps; i++) stack.step();
    underWay += stack.shards[0]?.exports.suspendedBatches() ?? 0;
    const reader = new SnapshotReader(stack, 64 * MIB);
    // Read the snapshot while the edit is running.
    for (let i = 0; i < 10; i++) {
      stack.step();
      reader.read(0);
    }
    await reader.readAll();
    const { key } = valuesOf(reader);
    expect(key === before || key === after, `after ${steps} steps`).toBe(true);
  }
  expect(underWay).toBeGreaterThan(3);
});

it('treats MSET as atomic, even while a shard loads a long value for it', async () => {
  const stack = new Stack({ shards: 2, clock: new FakeClock(undefined, 0.13) });
  const keys = Array.from({ length: 4000 }, (_, i) => `key:${i}`);
  const client = stack.connect();
  client.send(request('MSET', ...keys.flatMap((key, i) => [key, i === 0 ? 'x'.repeat(3 * MIB) : 'x'])));
  const keyCount = () => stack.shards.reduce((sum, { exports }) => sum + exports.keysIn(0), 0);
  while (keyCount() === 0) {
    stack.step();
    await new Promise(setImmediate);
  }
  expect(keyCount()).toBeLessThan(keys.length);
  const reader = await snapshotAtMoment(stack);
  await reader.readAll();
  expect(reader.keys.size).toBe(keys.length);
  await reader.end();
});

/** Requests a cut now, and returns the snapshot's keys and values. */
async function valuesAtMoment(stack: Stack): Promise<Record<string, string>> {
  const reader = await snapshotAtMoment(stack);
  await reader.readAll();
  const values = valuesOf(reader);
  await reader.end();
  return values;
}

it('treats MSET as atomic, even while one of its keys is edited in slices', async () => {
  const stack = new Stack({ shards: 2, clock: new FakeClock(undefined, 0.13) });
  const keys = Array.from({ length: 8 }, (_, i) => `key:${i}`);
  await stack.ask('MSET', ...keys.flatMap((key) => [key, 'old']));
  const [first, second] = [stack.connect(), stack.connect()];
  first.send(request('SETRANGE', 'key:0', 20 * MIB, 'x'));
  while (stack.shards.every(({ exports }) => exports.suspendedBatches() === 0)) stack.step();
  second.send(request('MSET', ...keys.flatMap((key) => [key, 'new'])));
  stack.step();
  expect(second.takeReplies()).toEqual([]);
  const values = await valuesAtMoment(stack);
  expect(new Set(keys.map((key) => values[key]))).toEqual(new Set(['new']));
});

it.each([
  ['in a ring', 'x'],
  ['too large for a ring', 'x'.repeat(1000)],
])('treats an MSET of many keys as atomic: %s', async (_, value) => {
  const count = 5000;
  let halfDone = 0;
  for (let steps = 2; steps < 12; steps++) {
    const stack = new Stack({ clock: new FakeClock(undefined, 0.13) });
    const [client, another] = [stack.connect(), stack.connect()];
    client.send(request('MSET', ...Array.from({ length: count }, (_, i) => [`key:${i}`, value]).flat()));
    for (let i = 0; i < steps; i++) stack.step();
    const keys = stack.shards[0]?.exports.keysIn(0) ?? 0;
    if (keys > 0 && keys < count) halfDone++;
    const values = valuesAtMoment(stack);
    // Later commands do not start before the cut either.
    another.send(request('MSET', ...Array.from({ length: count }, (_, i) => [`later:${i}`, value]).flat()));
    expect([0, count], `after ${steps} steps`).toContain(Object.keys(await values).length);
    expect(await stack.ask('DBSIZE')).toBe(`:${2 * count}\r\n`);
  }
  expect(halfDone).toBeGreaterThan(0);
});

it('omits keys expired at the cut, and keeps those that expire later', async () => {
  const stack = new Stack();
  await stack.askAll(['SET', 'gone', 1, 'PX', 10], ['SET', 'soon', 1, 'PX', 30]);
  stack.clock.advance(20);
  const reader = new SnapshotReader(stack, MIB);
  await stack.settle();
  stack.clock.advance(20);
  await reader.readAll();
  expect(Object.keys(valuesOf(reader))).toEqual(['soon']);
});

it('saves more data than its memory limit if no key changes', async () => {
  const stack = new Stack({ maxmemory: 64 * MIB });
  const long = Array.from({ length: 3 }, (_, i) => String(i).repeat(5 * MIB));
  const short = Array.from({ length: 2000 }, (_, i) => `key:${i}`);
  await stack.askAll(...long.map((key) => ['SET', key, 'x']), ...short.map((key) => ['SET', key, 'x'.repeat(1000)]));
  const reader = new SnapshotReader(stack, 64 * 1024);
  await reader.readAll();
  expect(reader.ended).toEqual([SNAPSHOT_COMPLETE]);
  expect(reader.keys.size).toBe(long.length + short.length);
  await reader.end();
});

it('aborts only the snapshot when it exceeds its memory limit; the next one is complete', async () => {
  const stack = new Stack({ maxmemory: 64 * MIB });
  const keys = Array.from({ length: 5000 }, (_, i) => `key:${i}`);
  await stack.askAll(...keys.map((key) => ['SET', key, 'x'.repeat(1000)]));
  const used = stack.shards[0]?.exports.usedPages() ?? 0;
  const first = new SnapshotReader(stack, MIB);
  for (const reply of await stack.askAll(...keys.map((key) => ['SET', key, 'y'.repeat(1000)])))
    expect(reply).toBe('+OK\r\n');
  await first.readAll();
  expect(first.ended).toEqual([SNAPSHOT_TOO_LARGE]);
  await first.end();
  expect(stack.shards[0]?.exports.usedPages()).toBeLessThanOrEqual(used + 16);
  const second = new SnapshotReader(stack, MIB);
  await second.readAll();
  await second.end();
  expect(second.ended).toEqual([SNAPSHOT_COMPLETE]);
  expect(second.keys.size).toBe(keys.length);
});
