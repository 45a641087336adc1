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
  // A TTL moves each item to a larger block, and together they outgrow the margin.
  const value = 'v'.repeat(8192 - 24);
  const keyOf = (i: number) => String(i).padStart(8, '0');
  let count = 0;
  while ((await stack.ask('SET', keyOf(count), value)) === '+OK\r\n') count++;
  let i = 0;
  while (i < count && (await stack.ask('EXPIRE', keyOf(i), 100)) === ':1\r\n') i++;
  expect(await stack.ask('EXPIRE', keyOf(i), 100)).toMatch(/^-OOM/);
  expect(await stack.ask('GETEX', keyOf(i), 'EX', 100)).toMatch(/^-OOM/);
  const memcached = stack.connect(CONN_AUTHENTICATED | CONN_MEMCACHED);
  memcached.send(Buffer.from(`touch ${keyOf(i)} 100\r\n`));
  await stack.settle();
  expect(memcached.socket.take().toString()).toMatch(/^SERVER_ERROR out of memory[^\n]*\n$/);
  expect(await stack.ask('TTL', keyOf(i))).toBe(':-1\r\n');
});

it.each([
  [100, 20_000],
  [60_000, 100],
  [60_000, 90_000],
  [600_000, 20_000],
])('APPEND to %i bytes of %i starts afresh if it evicts its own key', async (old, more) => {
  const stack = new Stack({ maxmemory: '4mb', maxmemoryPolicy: 'noeviction' });
  const [value, suffix] = ['v'.repeat(old), 's'.repeat(more)];
  await stack.ask('SET', 'key', value);
  // A copy shares the value, so that it cannot grow in place.
  await stack.ask('COPY', 'key', 'copy');
  await stack.ask('SET', 'spare', 'x'.repeat(900_000));
  await stack.askAll(['EXPIRE', 'key', 1000], ['EXPIRE', 'spare', 100_000]);
  for (let i = 0; (await stack.ask('SET', i, 'f'.repeat(17_000))) === '+OK\r\n'; i++);
  await stack.ask('CONFIG', 'SET', 'maxmemory-policy', 'volatile-ttl');
  expect(await stack.ask('APPEND', 'key', suffix)).toBe(`:${more}\r\n`);
  expect((await stack.ask('GET', 'key')) === `$${more}\r\n${suffix}\r\n`).toBe(true);
});
