/** A shard that is emptied after a failure reuses its memory. */

import { expect, it } from 'vitest';
import { SNAPSHOT_LOST } from '../../../src/engine/layout/snapshot.js';
import { Random } from '../../support/random.js';
import { SnapshotReader } from '../../support/snapshot-reader.js';
import { Stack } from '../../support/stack.js';
import { supervise } from '../../support/supervise.js';
import { names } from '../../support/values.js';

function empty(stack: Stack): void {
  expect(stack.shards[0]?.exports.trap).toThrow();
  supervise(stack).onFailure(0, new Error('test'));
}

it('keeps values apart that lie where the old heap had free runs', async () => {
  const random = new Random(1);
  const stack = new Stack();
  const keys = names('key', 100);
  const fill = (some: string[]) =>
    stack.askAll(...some.map((key) => ['SET', key, key.repeat(random.between(5000, 9000))]));
  const half = keys.filter((_, i) => i % 2 === 0);
  await fill(keys);
  await stack.ask('DEL', ...half);
  empty(stack);

  await fill(keys);
  await stack.ask('DEL', ...half);
  await fill(half);
  for (const key of keys)
    expect((await stack.ask('GET', key)).replaceAll(key, '').slice(0, 40)).toMatch(/^\$\d+\r\n\r\n$/);
});

it.each([1, 2])('reports a running snapshot as lost after %i failure(s), and offers no more of it', async (count) => {
  const stack = new Stack();
  await stack.ask('SADD', 'set', ...names('member', 1000));
  const reader = new SnapshotReader(stack, 2 ** 25);
  await stack.settle();
  for (let i = 0; i < count; i++) empty(stack);
  expect([reader.read(0), reader.ended]).toEqual([false, [SNAPSHOT_LOST]]);
});
