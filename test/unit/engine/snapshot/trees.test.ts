/** Snapshots, payloads and digests of lists, sorted sets and streams. The fuzzer changes them during snapshots. */

import { expect, it } from 'vitest';
import { dump } from '../../../support/payloads.js';
import { Random } from '../../../support/random.js';
import type { Arg } from '../../../support/resp.js';
import { savedStream } from '../../../support/saved-stream.js';
import { NEWER_STREAMS, SMALL_TREES } from '../../../support/saved-trees.js';
import { SnapshotReader, snapshotOf } from '../../../support/snapshot-reader.js';
import { Stack } from '../../../support/stack.js';
import { expectNoLeak, names } from '../../../support/values.js';

const MIB = 1024 ** 2;

/** Adds an element to a list, a sorted set or a stream, by the key's number. */
function addTo(key: number, element: string): Arg[] {
  if (key % 3 === 0) return ['RPUSH', key, element];
  return key % 3 === 1 ? ['ZADD', key, 1, element] : ['XADD', key, '*', 'f', element];
}

it.each([true, false])('pins many small values while they change (read to the end: %s)', async (isRead) => {
  const stack = new Stack();
  const writeAll = (element: string) => stack.askAll(...Array.from({ length: 1500 }, (_, i) => addTo(i, element)));
  await writeAll('before');
  const expected = await snapshotOf(stack);
  const reader = new SnapshotReader(stack, 0, 1024 * MIB);
  await writeAll('after');
  await stack.line('FLUSHALL');
  if (isRead) {
    await reader.readAll();
    expect(expected.filter(({ key, value }) => reader.keys.get(`0 ${key}`)?.value.equals(value))).toHaveLength(1500);
  }
  await reader.end();
  expect(stack.shards[0]?.exports.hasSnapshot()).toBe(0);
  await expectNoLeak(stack);
});

it('has a digest that stays the same in all releases, and shows every change', async () => {
  const stack = new Stack({ enableDebugCommand: 'yes' });
  await stack.askAll(...SMALL_TREES, ...NEWER_STREAMS);
  const digests = [await stack.line('DEBUG DIGEST')];
  expect(digests).toEqual(['+09cb530b0e78161d4cbcc7497309cce7088419ab\r\n']);
  for (const change of [
    'RPOPLPUSH list list',
    'ZINCRBY skiplist 0.5 m4',
    'XDEL plain 1-9',
    'XSETID emptied 5-6',
    'XGROUP SETID groups 42 0 ENTRIESREAD 0',
    'XGROUP CREATECONSUMER unused g c',
    'XCLAIM groups workers bob 0 2-1 JUSTID',
    'XCLAIM groups workers bob 0 2-1',
    'XNACK released g FAIL IDS 1 3-1',
  ]) {
    await stack.line(change);
    const digest = await stack.line('DEBUG DIGEST');
    expect(digests, change).not.toContain(digest);
    digests.push(digest);
  }
});

it.each([0, 1, 2])('keeps the old value if a payload does not fit (key %i)', async (key) => {
  const source = new Stack();
  await source.askAll(...names('x'.repeat(3000), 1000).map((element) => addTo(key, element)));
  const stack = new Stack({ maxmemory: 5 * MIB, maxmemoryPolicy: 'noeviction' });
  await stack.line('SET k old');
  expect(await stack.ask('RESTORE', 'k', 0, await dump(source, `${key}`), 'REPLACE')).toMatch(/^-OOM/);
  expect(await stack.line('GET k')).toBe('$3\r\nold\r\n');
  await expectNoLeak(stack);
  await expectNoLeak(source);
});

it('stays within its output area when a field name takes most of a stream node', async () => {
  const stack = new Stack();
  const random = new Random(1);
  const fields = names('', 300).map(() => random.bytes(random.below(3) === 0 ? random.below(16_000) : 8000));
  await stack.askAll(...fields.map((field) => ['XADD', 's', '*', field, '']));
  const [saved] = (await snapshotOf(stack)).map(({ value }) => savedStream(value));
  expect(fields.every((field, i) => saved?.entries[i]?.strings[0]?.equals(field))).toBe(true);
});
