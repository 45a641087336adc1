import { expect, it } from 'vitest';
import { CONN_AUTHENTICATED, CONN_MEMCACHED } from '../../../../src/engine/layout/connection.js';
import { request } from '../../../support/resp.js';
import { Stack, type StackOptions } from '../../../support/stack.js';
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
  expect(clients.reduce((sum, { connection }) => sum + connection.output.pending, 0)).toBeLessThan(24 * MIB);

  const expected = KEYS.map((key) => `$${SIZE}\r\n${textOf(key, SIZE)}\r\n`).join('');
  expect((await stack.askAll(...KEYS.map((key) => ['GET', key]))).join('') === expected).toBe(true);
});

it('takes the whole pipeline of a client that reads only afterwards, however many others do not read', async () => {
  const stack = await compressed({});
  const ask = async (keys: number[]) => {
    const client = stack.connect();
    client.socket.isSlow = true;
    client.send(Buffer.concat(keys.map((key) => request('GET', key))));
    await stack.settle();
    return client;
  };
  for (let i = 0; i < 50; i++) await ask(KEYS);
  const idle = await ask(KEYS);
  const writer = await ask(KEYS.slice(0, 30));
  writer.send(Buffer.concat(KEYS.map(() => request('SET', 'written', 'x'.repeat(4000)))));
  for (let round = 0; round < 200; round++) {
    stack.acceptor.replyBudget.review();
    await stack.settle();
  }
  expect(writer.hasUnsent).toBe(false);
  expect(idle.connection.output.pending).toBeLessThan(MIB / 2);
  writer.socket.isSlow = false;
  writer.socket.read();
  for (let round = 0; round < 10; round++) await stack.settle();
  expect(writer.takeReplies()).toHaveLength(30 + KEYS.length);
});

it('asks a shard that does not answer for no more than the budget', async () => {
  const stack = await compressed({ dispatch: 'ring' });
  const client = stack.connect();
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
  const before = stack.dispatcher.directTurns;
  await stack.askAll(...KEYS.flatMap((key) => Array(5).fill(['INCR', key])));
  expect(stack.dispatcher.directTurns - before).toBe(1);
});
