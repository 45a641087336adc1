/** Pushes wait for the end of a reply that is partly sent, and count against the output limits meanwhile. */
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { Connection } from '../../../../src/acceptor/connection/connection.js';
import { Exchange } from '../../../../src/acceptor/connection/exchange.js';
import type { Gatherer } from '../../../../src/acceptor/connection/gather.js';
import { WritePool } from '../../../../src/acceptor/connection/write-pool.js';
import { atOnce } from '../../../../src/acceptor/scheduling/slices.js';
import { dismissSubscribers } from '../../../../src/coordinator/handlers/pubsub.js';
import { FakeSocket } from '../../../support/fake-socket.js';
import { steppingStack } from '../../../support/midway.js';
import { request } from '../../../support/resp.js';
import type { Stack } from '../../../support/stack.js';
import type { TestClient } from '../../../support/test-client.js';

const ITEMS = Array.from({ length: 20_000 }, (_, i) => `item ${i}`);
const REPLY = request(...ITEMS).toString();
const INVALIDATION = '>2\r\n$10\r\ninvalidate\r\n*1\r\n$3\r\nkey\r\n';
const message = (payload: string): string => `>${request('message', 'news', payload).toString().slice(1)}`;

let stack: Stack;
let reader: TestClient;
let writer: TestClient;

beforeAll(async () => {
  stack = steppingStack();
  await stack.ask('RPUSH', 'list', ...ITEMS);
});

beforeEach(() => {
  [reader, writer] = [stack.connect(), stack.connect()];
});

afterEach(async () => {
  for (const client of [reader, writer]) stack.disconnect(client);
  await limit('0 0 0');
});

async function limit(limits: string): Promise<void> {
  expect(await stack.ask('CONFIG', 'SET', 'client-output-buffer-limit', `pubsub ${limits}`)).toMatch('OK');
}

/** Runs a command of the reader, and then its LRANGE until the start of the reply has been sent. */
async function beginReply(before: string): Promise<void> {
  reader.send(Buffer.from(`HELLO 3\r\n${before}\r\n`));
  await stack.settle();
  reader.takeBytes();
  const written = reader.socket.bytesWritten;
  reader.send(request('LRANGE', 'list', 0, -1));
  while (reader.socket.bytesWritten === written) await setImmediate(stack.step());
  expect(reader.connection.exchanges).toHaveLength(1);
}

/** The shard takes no step meanwhile. */
async function publish(payload: string): Promise<void> {
  writer.send(request('PUBLISH', 'news', payload));
  while (writer.takeReplies().length === 0) await setImmediate();
  stack.parts.posts.flush();
}

/** Returns what follows the reply. */
async function endReply(): Promise<string> {
  await stack.settle();
  const text = reader.takeBytes().toString();
  expect(text.startsWith(REPLY), 'the reply is whole').toBe(true);
  expect(reader.connection.output.buffered).toBe(0);
  return text.slice(REPLY.length);
}

it('sends messages of any length after the reply, in order', async () => {
  const payloads = [1, 4000, 4000, 5000, 2, 4000, 4000, 4000, 70_000, 3].map((length, i) => `${i}`.repeat(length));
  await beginReply('SUBSCRIBE news');
  for (const payload of payloads) await publish(payload);
  expect(await endReply()).toBe(payloads.map(message).join(''));
});

it.each(['own', 'redirected'])('counts an invalidation, and sends it after the reply (%s)', async (kind) => {
  const { id } = stack.parts.clients.of(reader.connection);
  if (kind === 'redirected') writer.send(request('CLIENT', 'TRACKING', 'ON', 'BCAST', 'REDIRECT', id));
  await beginReply(kind === 'own' ? 'CLIENT TRACKING ON BCAST' : 'PING');
  const { connection } = kind === 'own' ? reader : writer;
  stack.parts.tracking.notify(stack.parts.clients.of(connection), ['key']);
  expect(reader.connection.output.withheld).toBe(INVALIDATION.length);
  expect(await endReply()).toBe(INVALIDATION);
});

it('dismisses a subscriber only between replies', async () => {
  await beginReply('SSUBSCRIBE news');
  dismissSubscribers(stack.parts);
  expect([await endReply(), reader.socket.isEnded]).toEqual(['', false]);
  dismissSubscribers(stack.parts);
  while (!reader.socket.isEnded) await setImmediate();
  expect(reader.takeBytes().toString()).toMatch('sunsubscribe');
});

it('closes a subscriber whose waiting messages exceed the hard limit', async () => {
  await limit('1mb 0 0');
  await beginReply('SUBSCRIBE news');
  for (let i = 0; i < 50; i++) await publish('x'.repeat(10_000));
  expect(reader.socket.isEnded).toBe(false);
  for (let i = 0; i < 60; i++) await publish('x'.repeat(10_000));
  expect(reader.socket.isEnded).toBe(true);
});

it('applies the soft limit to waiting messages, but does not take them for a stalled reader', async () => {
  await limit('0 1000 5');
  await beginReply('SUBSCRIBE news');
  for (const length of [10, 1000]) {
    await publish('x'.repeat(length));
    atOnce(stack.parts.clients.enforceLimits());
    stack.clock.advance(6000);
    atOnce(stack.parts.clients.enforceLimits());
    expect(reader.socket.isEnded).toBe(length === 1000);
  }
});

/** A connection whose second exchange has begun its reply before the first has ended. */
function amidSecondReply() {
  const socket = new FakeSocket();
  const connection = new Connection(1, socket.asSocket, new WritePool());
  const gatherer = { drop: () => {} } as unknown as Gatherer;
  const deliver = (id: number, text: string, count: number, isLast: boolean): void => {
    const part = { shard: 0, from: Buffer.alloc(64, text), start: 0, end: text.length, references: [] };
    connection.deliver(connection.find(id) as Exchange, part, count, isLast, gatherer);
  };
  for (const id of [1, 2]) connection.open(new Exchange(id, id, 1, 0, false));
  deliver(2, '*2\r\n:1\r\n', 0, false);
  deliver(1, '+OK\r\n', 1, true);
  expect(socket.take().toString()).toBe('+OK\r\n*2\r\n:1\r\n');
  return { socket, connection, gatherer, deliver };
}

it('lets a push wait for one reply, not for the rest of the pipeline', () => {
  const { socket, connection, deliver } = amidSecondReply();
  connection.pushPieces([Buffer.from('+push\r\n')]);
  deliver(2, ':2\r\n', 1, false);
  expect(socket.take().toString()).toBe(':2\r\n+push\r\n');
});

it('asserts that no reply begins inside another', () => {
  expect(() => amidSecondReply().connection.reply([Buffer.from('+OK\r\n')])).toThrow('inside another');
});

it('closes without an error if the shard fails inside a reply', async () => {
  const { socket, connection, gatherer } = amidSecondReply();
  connection.pushPieces([Buffer.from('+push\r\n')]);
  connection.failShard(0, Buffer.from('-ERR lost\r\n'), gatherer);
  await setImmediate();
  expect([socket.take().toString(), socket.isEnded]).toEqual(['', true]);
});
