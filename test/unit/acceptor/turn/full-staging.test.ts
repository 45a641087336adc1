/** All clients share the staging area. The turn ends early when it is full. */
import { expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../../src/engine/layout/connection.js';
import { DIRECT_SIZE } from '../../../../src/engine/layout/memory.js';
import { request } from '../../../support/resp.js';
import { Stack } from '../../../support/stack.js';

const BYTES = 16_000;
const CLIENTS = 30;
/** Requests per client, one per read. Together they exceed twice the staging capacity. */
const EACH = Math.ceil((2.2 * DIRECT_SIZE) / BYTES / CLIENTS);

const PROTOCOLS = [
  { protocol: 'RESP', flags: CONN_AUTHENTICATED, set: (key: string, value: Buffer) => request('SET', key, value) },
  {
    protocol: 'memcached',
    flags: CONN_AUTHENTICATED | CONN_MEMCACHED,
    set: (key: string, value: Buffer) =>
      Buffer.concat([Buffer.from(`set ${key} 0 0 ${value.length}\r\n`), value, Buffer.from('\r\n')]),
  },
];

it.each(PROTOCOLS)('loses no request in a burst from many clients, in $protocol', async ({ flags, set }) => {
  const stack = new Stack();
  const clients = Array.from({ length: CLIENTS }, () => stack.connect(flags));
  const textOf = (key: string) => Buffer.alloc(BYTES, `${key};`);
  const keys: string[] = [];
  for (let i = 0; i < EACH; i++) {
    for (const [j, client] of clients.entries()) {
      const key = `key${i}-${j}`;
      keys.push(key);
      client.send(set(key, textOf(key)));
    }
  }
  await stack.settle();
  const wrong: string[] = [];
  for (const key of keys) {
    if ((await stack.ask('GET', key)) !== `$${BYTES}\r\n${textOf(key).toString()}\r\n`) wrong.push(key);
  }
  expect(wrong).toEqual([]);
});
