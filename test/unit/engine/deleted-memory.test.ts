/** Without a log, what has been deleted leaves room at once, even if it has not been freed. */
import { expect, it } from 'vitest';
import { SNAPSHOT_COMPLETE } from '../../../src/engine/layout/snapshot.js';
import { SnapshotReader } from '../../support/snapshot-reader.js';
import { Stack } from '../../support/stack.js';

const MIB = 1024 ** 2;
const OK = '+OK\r\n';
const OOM = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
const LARGE = Buffer.alloc(10 * MIB, 'a');

const start = (shards: number): Stack => new Stack({ shards, maxmemory: 16 * MIB, maxmemoryPolicy: 'noeviction' });

it.each([
  [1, 'DEL'],
  [4, 'UNLINK'],
  [4, 'FLUSHDB'],
])('a string that a snapshot is writing counts only until it is deleted (%i shards, %s)', async (shards, command) => {
  const stack = start(shards);
  expect(await stack.ask('SET', 'old', LARGE)).toBe(OK);
  const reader = new SnapshotReader(stack, 32 * MIB);
  await stack.settle();
  for (const { shard } of stack.ports) while (stack.stepShard(shard));
  expect(await stack.ask('SET', 'new', LARGE)).toBe(OOM);
  await stack.ask(command, ...(command === 'FLUSHDB' ? [] : ['old']));
  expect(await stack.ask('SET', 'new', LARGE)).toBe(OK);
  expect(await stack.ask('SET', 'more', LARGE)).toBe(OOM);
  await reader.readAll();
  expect(reader.ended).toEqual(stack.shards.map(() => SNAPSHOT_COMPLETE));
  await reader.end();
  expect([...reader.keys.values()].map(({ value }) => LARGE.equals(value as Buffer))).toEqual([true]);
  await stack.settle();
  expect(stack.shards.map(({ exports }) => exports.snapshotBytes())).toEqual(stack.shards.map(() => 0));
  expect(await stack.ask('SET', 'more', LARGE)).toBe(OOM);
});

it.each(['UNLINK', 'FLUSHDB'])('another shard can use the memory of a large hash right after %s', async (command) => {
  const stack = start(4);
  const [hash, other] = stack.keyOfEach() as [string, string];
  await stack.ask('SELECT', 1);
  await stack.askAll(...Array.from({ length: 100 }, (_, i) => ['SET', `{${hash}}${i}`, 'v']));
  await stack.ask('SELECT', 0);
  const fields = (i: number): string[] => Array.from({ length: 400 }, (_, j) => `${i}:${j}`.padEnd(60));
  for (let i = 0; (await stack.ask('HSET', hash, ...fields(i))) !== OOM; i++);
  const { exports } = stack.shards[0] as Stack['engine'];
  const deletion = command === 'FLUSHDB' ? [command] : [command, hash];
  expect((await stack.askAll(deletion, ['CLIENT', 'ID'], ['SET', other, LARGE])).at(-1)).toBe(OK);
  expect(exports.liveBytes()).toBeLessThan(MIB);
});
