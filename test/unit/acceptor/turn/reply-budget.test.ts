import { expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../../src/engine/layout/connection.js';
import { request } from '../../../support/resp.js';
import { Stack, type StackOptions } from '../../../support/stack.js';
import type { TestClient } from '../../../support/test-client.js';
import { textOf } from '../../../support/texts.js';
import { housekeep } from '../../../support/values.js';

const MIB = 1024 ** 2;
const SIZE = 30_000;
const KEYS = Array.from({ length: 300 }, (_, key) => key);

async function compressed(options: StackOptions): Promise<Stack> {
  const stack = new Stack({ debugCompressAll: true, ...options });
  await stack.askAll(...KEYS.map((key) => ['SET', key, textOf(key, SIZE)]));
  housekeep(stack);
  return stack;
}

it.each<[string, StackOptions]>([
  ['RESP', {}],
  ['RESP', { shards: 4 }],
  ['RESP', { shards: 2, dispatch: 'ring' }],
  ['memcached', {}],
])('50 slow clients of %s that ask for 450 MB share a budget, and others are served: %j', async (protocol, options) => {
  const stack = await compressed(options);
  const isResp = protocol === 'RESP';
  const clients = Array.from({ length: 50 }, () => stack.connect(CONN_AUTHENTICATED | (isResp ? 0 : CONN_MEMCACHED)));
  for (const client of clients) {
    client.socket.isSlow = true;
    client.send(Buffer.concat(KEYS.map((key) => (isResp ? request('GET', key) : Buffer.from(`get ${key}\r\n`)))));
  }
  for (let round = 0; round < 50; round++) await stack.settle();
  expect(sumOfPending(clients)).toBeLessThan(24 * MIB);

  const expected = KEYS.map((key) => `$${SIZE}\r\n${textOf(key, SIZE)}\r\n`).join('');
  expect((await stack.askAll(...KEYS.map((key) => ['GET', key]))).join('') === expected).toBe(true);
});

const sumOfPending = (clients: readonly TestClient[]) =>
  clients.reduce((sum, { connection }) => sum + connection.output.pending, 0);

it.each<[string, StackOptions, number]>([
  ['new clients', {}, 0],
  ['new clients', { shards: 2, dispatch: 'ring' }, 0],
  ['clients that have only had short replies', {}, 100],
])('covers %s that ask for 400 MB of plain values: %j', async (_, options, shortReplies) => {
  const stack = new Stack(options);
  await stack.askAll(...KEYS.map((key) => ['SET', key, 'v'.repeat(10_000)]));
  const clients = Array.from({ length: 40 }, () => stack.connect());
  for (const client of clients) client.send(Buffer.concat(Array(shortReplies).fill(request('INCR', 'count'))));
  await stack.settle();
  for (const client of clients) {
    client.socket.isSlow = true;
    client.send(Buffer.concat(Array.from({ length: 1000 }, (_, i) => request('GET', i % KEYS.length))));
    // Only the first of these pipelines, which exceeds the budget, shows that replies have become longer.
    if (shortReplies !== 0) await stack.settle();
  }
  for (let round = 0; round < 50; round++) await stack.settle();
  expect(sumOfPending(clients)).toBeLessThan(24 * MIB + (shortReplies === 0 ? 0 : 1000 * 10_000));
});

it('asks a shard that does not answer for no more than the budget', async () => {
  const stack = await compressed({ dispatch: 'ring' });
  const client = stack.connect();
  client.send(Buffer.concat(KEYS.map((key) => request('GET', key))));
  await stack.settle();
  client.takeReplies();
  client.send(Buffer.concat([...KEYS, ...KEYS, ...KEYS].map((key) => request('GET', key))));
  for (let round = 0; round < 200; round++) {
    client.flush();
    await new Promise(setImmediate);
  }
  expect(client.connection.dueReplies * SIZE).toBeGreaterThan(4 * MIB);
  expect(client.connection.dueReplies * SIZE).toBeLessThan(12 * MIB);
  await stack.settle();
  expect(client.takeReplies()).toHaveLength(3 * KEYS.length);
});

it('frames a pipeline with short replies whole', async () => {
  const stack = new Stack();
  await stack.askAll(...KEYS.map((key) => ['INCR', key]));
  const before = stack.dispatcher.directTurns;
  await stack.askAll(...KEYS.flatMap((key) => Array(5).fill(['INCR', key])));
  expect(stack.dispatcher.directTurns - before).toBe(1);
});
