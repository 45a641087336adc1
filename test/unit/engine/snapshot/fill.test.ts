import { expect, it } from 'vitest';
import { commandId } from '../../../../src/commands/table.js';
import { CONN_AUTHENTICATED, CONN_MEMCACHED, CONN_UNDECIDED } from '../../../../src/engine/layout/connection.js';
import { writeSnapshot } from '../../../support/snapshot.js';
import { Stack } from '../../../support/stack.js';
import { feed } from '../feed.js';

it('never reassigns a CAS id that was loaded from a snapshot', async () => {
  const stack = new Stack();
  const extension = { cas: 1000n, flags: 7, marks: 0 };
  const { memory, end } = writeSnapshot([
    { database: 0, key: Buffer.from('a'), value: Buffer.from('x'), expiry: 0, extension },
  ]);
  const loaded = stack.internal.call(0, commandId('_load'), [memory.subarray(0, end)]);
  await stack.settle();
  expect((await loaded).payload.toString()).toBe(':0\r\n');
  const input = Buffer.from('gets a\r\nset b 0 0 1\r\ny\r\ngets b\r\n');
  const { output } = await feed(stack, [input], CONN_MEMCACHED | CONN_UNDECIDED | CONN_AUTHENTICATED);
  expect(output).toBe('VALUE a 7 1 1000\r\nx\r\nEND\r\nSTORED\r\nVALUE b 0 1 1001\r\ny\r\nEND\r\n');
});
