import { expect, it } from 'vitest';
import { commandId } from '../../../../src/config/commands/table.js';
import { CONN_AUTHENTICATED, CONN_MEMCACHED, CONN_UNDECIDED } from '../../../../src/engine/layout/connection.js';
import { writeSnapshot } from '../../../support/snapshot.js';
import { Stack } from '../../../support/stack.js';
import { feed } from '../feed.js';

it('never reassigns a CAS id that was loaded from a snapshot', async () => {
  const stack = new Stack();
  const extension = { cas: 1n << 60n, flags: 7, marks: 0 };
  const { memory, end } = writeSnapshot([
    { database: 0, key: Buffer.from('a'), value: Buffer.from('x'), expiry: 0, extension },
  ]);
  const loaded = stack.internal.call(0, commandId('_load'), [memory.subarray(0, end)]);
  await stack.settle();
  expect((await loaded).payload.toString()).toBe(':0\r\n');
  const input = Buffer.from('gets a\r\nset b 0 0 1\r\ny\r\ngets b\r\n');
  const { output } = await feed(stack, [input], CONN_MEMCACHED | CONN_UNDECIDED | CONN_AUTHENTICATED);
  const [old, fresh] = Array.from(output.matchAll(/^VALUE . . 1 (\d+)/gm), ([, cas = '']) => BigInt(cas));
  expect(old).toBe(extension.cas);
  expect(fresh).toBeGreaterThan(extension.cas);
});

it('a tagged key that is renamed from another shard does not bring a CAS id that the target has had', async () => {
  const stack = new Stack({ shards: 2 });
  const [from = '', to = ''] = stack.keyOfEach();
  const gets = async () =>
    (await feed(stack, [Buffer.from(`gets ${to}\r\n`)], CONN_MEMCACHED | CONN_UNDECIDED | CONN_AUTHENTICATED)).output;
  for (const key of [from, to]) await stack.line(`CACHE.SET ${key} v TAGS t`);
  const before = await gets();
  await stack.ask('RENAME', from, to);
  expect(await gets()).not.toBe(before);
});
