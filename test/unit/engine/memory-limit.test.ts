import { expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../src/engine/layout/connection.js';
import { Stack } from '../../support/stack.js';

it('evicts items whose keys are too long for a slab, and keeps the one in use', async () => {
  const stack = new Stack({ maxmemory: '16mb', maxmemoryPolicy: 'allkeys-lru' });
  const keyOf = (i: number) => String(i).padEnd(17_000, 'k');
  for (let i = 0; i < 3000; i++) {
    expect(await stack.askAll(['SET', keyOf(i), 'v'], ['GET', keyOf(0)])).toEqual(['+OK\r\n', '$1\r\nv\r\n']);
  }
});

it.each(['SET', 'SETNX', 'MSET', 'GETSET', 'APPEND'])(
  '%s evicts for a value that is just too long for its item',
  async (command) => {
    const stack = new Stack({ maxmemory: '16mb', maxmemoryPolicy: 'allkeys-lru' });
    for (let i = 0; i < 1500; i++) expect(await stack.ask(command, `key:${i}`, 'v'.repeat(16_380))).not.toMatch(/^-/);
  },
);

it('GETEX and touch fail like EXPIRE when there is no memory for a TTL', async () => {
  const stack = new Stack({ maxmemory: '64mb', maxmemoryPolicy: 'noeviction' });
  // Every other item stays, so that no slab becomes free when the rest move to larger blocks.
  const value = 'v'.repeat(8192 - 24);
  const keyOf = (i: number) => String(i).padStart(8, '0');
  let count = 0;
  while ((await stack.ask('SET', keyOf(count), value)) === '+OK\r\n') count++;
  let i = 0;
  while (i < count && (await stack.ask('EXPIRE', keyOf(i), 100)) === ':1\r\n') i += 2;
  expect(await stack.ask('EXPIRE', keyOf(i), 100)).toMatch(/^-OOM/);
  expect(await stack.ask('GETEX', keyOf(i), 'EX', 100)).toMatch(/^-OOM/);
  const memcached = stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED);
  memcached.send(Buffer.from(`touch ${keyOf(i)} 100\r\n`));
  await stack.settle();
  expect(memcached.socket.take().toString()).toMatch(/^SERVER_ERROR out of memory[^\n]*\n$/);
  expect(await stack.ask('TTL', keyOf(i))).toBe(':-1\r\n');
});
