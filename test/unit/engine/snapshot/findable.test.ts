/** A snapshot detects keys that lookups miss because they were indexed under another hash key. */
import { beforeEach, expect, it } from 'vitest';
import { commandId } from '../../../../src/config/commands/table.js';
import type { HashKey } from '../../../../src/shards/wasm/engine.js';
import { nameIn, SnapshotReader } from '../../../support/snapshot-reader.js';
import { Stack } from '../../../support/stack.js';

const MIB = 1024 ** 2;
const OTHER_KEY: HashKey = [1n, 2n];
const SHARDS = 2;
const names = Array.from({ length: 6000 }, (_, i) => `key:${i}`);

let stack: Stack;

const unfound = () => stack.shards.reduce((sum, { exports }) => sum + exports.snapshotUnfound(), 0);

async function takeSnapshot(): Promise<SnapshotReader> {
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

/** The acceptor hashes keys with one hash key, while the shards split their segments with another. */
async function putInWrongly(): Promise<void> {
  const right = stack.engine.hashKey;
  for (const { exports } of stack.shards) exports.setHashKey(...OTHER_KEY);
  await stack.askAll(...names.map((name) => ['SET', name, 'old']));
  for (const { exports } of stack.shards) exports.setHashKey(...right);
}

it('finds all keys of an intact shard, including stashed ones', async () => {
  await stack.askAll(...names.map((name) => ['SET', name, 'x']));
  expect((await takeSnapshot()).keys.size).toBe(names.length);
  expect(unfound()).toBe(0);
});

it('counts the keys that GET misses, and still saves them', async () => {
  await putInWrongly();
  const lost = await missing();
  expect(lost.length).toBeGreaterThan(names.length / 4);
  expect((await takeSnapshot()).keys.size).toBe(names.length);
  expect(unfound()).toBe(lost.length);
});

it('saves a duplicated key once, with the value that GET returns', async () => {
  await putInWrongly();
  const lost = await missing();
  await stack.askAll(...lost.map((name) => ['SET', name, 'new']));
  const surplus = Number((await stack.ask('DBSIZE')).slice(1)) - names.length;
  expect(surplus).toBeGreaterThan(names.length / 4);
  const { keys } = await takeSnapshot();
  expect(unfound()).toBe(surplus);
  const replies = await stack.askAll(...names.map((name) => ['GET', name]));
  for (const [i, name] of names.entries()) {
    const value = keys.get(nameIn(0, Buffer.from(name)))?.value;
    expect(`$3\r\n${value}\r\n`, name).toBe(replies[i]);
  }
});

it('detects keys stored in the wrong shard', async () => {
  const key = Buffer.from(stack.keyOfEach()[1] as string);
  void stack.internal.call(0, commandId('set'), [key, key]);
  await stack.settle();
  await takeSnapshot();
  expect(unfound()).toBe(1);
});
