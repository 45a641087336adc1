/** Keys that clients can't find, because they were put in while the shard hashed names with another key, are noticed by a snapshot. */
import { beforeEach, expect, it } from 'vitest';
import type { HashKey } from '../../../../src/wasm/engine.js';
import { nameIn, SnapshotReader } from '../../../support/snapshot-reader.js';
import { Stack } from '../../../support/stack.js';

const MIB = 1024 ** 2;
const OTHER_KEY: HashKey = [1n, 2n];
const SHARDS = 2;
const names = Array.from({ length: 6000 }, (_, i) => `key:${i}`);

let stack: Stack;

const unfound = () => stack.shards.reduce((sum, { exports }) => sum + exports.snapshotUnfound(), 0);

async function image(): Promise<SnapshotReader> {
  const reader = new SnapshotReader(stack, 64 * MIB);
  await reader.readAll();
  await reader.end();
  return reader;
}

async function missing(): Promise<string[]> {
  const replies = await stack.askAll(...names.map((name) => ['GET', name]));
  return names.filter((_, i) => replies[i] === '$-1\r\n');
}

beforeEach(() => {
  stack = new Stack({ shards: SHARDS });
});

/** The acceptor tells the shards where the keys belong, but these split their tables by another hash. */
async function putInWrongly(): Promise<void> {
  const right = stack.engine.hashKey;
  for (const { exports } of stack.shards) exports.setHashKey(...OTHER_KEY);
  await stack.askAll(...names.map((name) => ['SET', name, 'old']));
  for (const { exports } of stack.shards) exports.setHashKey(...right);
}

it('finds all keys of a shard that is whole, also those that lie in a stash', async () => {
  await stack.askAll(...names.map((name) => ['SET', name, 'x']));
  expect((await image()).keys.size).toBe(names.length);
  expect(unfound()).toBe(0);
});

it('counts the keys that GET does not find, and has them all the same', async () => {
  await putInWrongly();
  const lost = await missing();
  expect(lost.length).toBeGreaterThan(names.length / 4);
  expect((await image()).keys.size).toBe(names.length);
  expect(unfound()).toBe(lost.length);
});

it('has a key once that was written again, with what GET says', async () => {
  await putInWrongly();
  const lost = await missing();
  await stack.askAll(...lost.map((name) => ['SET', name, 'new']));
  const surplus = Number((await stack.ask('DBSIZE')).slice(1)) - names.length;
  expect(surplus).toBeGreaterThan(names.length / 4);
  const { keys } = await image();
  expect(unfound()).toBe(surplus);
  const replies = await stack.askAll(...names.map((name) => ['GET', name]));
  for (const [i, name] of names.entries()) {
    const value = keys.get(nameIn(0, Buffer.from(name)))?.value;
    expect(`$3\r\n${value}\r\n`, name).toBe(replies[i]);
  }
});

it('notices keys that are in the shard of others', async () => {
  await stack.askAll(...names.slice(0, 100).map((name) => ['SET', name, 'x']));
  const [first] = stack.shards;
  const before = first?.exports.keysIn(0) ?? 0;
  const { hashKey } = stack.engine;
  first?.exports.setHashKey(...OTHER_KEY);
  await image();
  expect(first?.exports.snapshotUnfound()).toBeGreaterThan(before / 4);
  first?.exports.setHashKey(...hashKey);
});
