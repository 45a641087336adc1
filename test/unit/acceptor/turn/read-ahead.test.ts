import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { atOnce } from '../../../../src/acceptor/scheduling/slices.js';
import { READ_BYTES } from '../../../../src/acceptor/turn/input.js';
import { request } from '../../../support/resp.js';
import { Stack, type StackOptions } from '../../../support/stack.js';
import type { TestClient } from '../../../support/test-client.js';

const MIB = 1024 ** 2;
const VALUE = 'v'.repeat(10_000);
const PAIR = Buffer.concat([request('SET', 'key', VALUE), request('GET', 'key')]);
const REPLIES = `+OK\r\n$10000\r\n${VALUE}\r\n`;

// Only the tests tick.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }));
afterEach(() => void vi.useRealTimers());

async function pass(stack: Stack, ticks: number, each = (): void => {}): Promise<void> {
  for (let tick = 0; tick < ticks; tick++) {
    stack.acceptor.readAhead.tick();
    each();
    await stack.settle();
  }
}

/** A client that sends so many pairs of a SET and a GET, and does not read. */
async function blocking(stack: Stack, pairs: number, first: Buffer = Buffer.alloc(0)): Promise<TestClient> {
  const client = stack.connect();
  client.socket.isSlow = true;
  client.send(Buffer.concat([first, ...Array(pairs).fill(PAIR)]));
  await stack.settle();
  return client;
}

async function readAll(stack: Stack, client: TestClient): Promise<string> {
  client.socket.isSlow = false;
  client.socket.read();
  await stack.settle();
  return client.takeBytes().toString('latin1');
}

it.each<StackOptions>([{}, { shards: 3, dispatch: 'ring' }])(
  'keeps the requests of a client that does not read, and runs them when it does: %j',
  async (options) => {
    const stack = new Stack(options);
    const client = await blocking(stack, 2000);
    client.send(request('SET', 'last', 1));
    await pass(stack, 20);
    expect(client.hasUnsent).toBe(false);
    expect(client.connection.output.pending).toBeLessThan(2 * MIB);
    expect(await stack.line('EXISTS last')).toBe(':0\r\n');
    expect(Number(/qbuf=([1-9]\d{6,})/.exec(await stack.line('CLIENT LIST'))?.[1])).toBeGreaterThan(17 * MIB);

    expect((await readAll(stack, client)) === `${REPLIES.repeat(2000)}+OK\r\n`).toBe(true);
    await pass(stack, 1);
    expect([stack.acceptor.readAhead.total.bytes, client.connection.isWatched, vi.getTimerCount()]).toEqual([
      0,
      false,
      0,
    ]);
    client.send(request('PING'));
    expect(await readAll(stack, client)).toBe('+PONG\r\n');
  },
);

it.each([
  [1, 0.2],
  [4, 5],
])('leaves a client that reads at every %i ticks with less than %f MiB waiting', async (period, most) => {
  const stack = new Stack();
  const client = await blocking(stack, 4000);
  let [ticks, peak] = [0, 0];
  await pass(stack, 20, () => {
    if (++ticks % period === 0) client.socket.read();
    peak = Math.max(peak, client.connection.unframed.bytes);
  });
  expect(client.hasUnsent).toBe(true);
  expect(peak).toBeLessThan(most * MIB);
});

/** Lets time pass for both the read-ahead and the clients' limits. */
async function passSeconds(stack: Stack, seconds: number): Promise<void> {
  await pass(stack, 20);
  atOnce(stack.parts.clients.enforceLimits());
  await pass(stack, seconds * 100 - 20);
  stack.clock.advance(seconds * 1000);
  atOnce(stack.parts.clients.enforceLimits());
}

it.each<StackOptions>([
  { clientQueryBufferLimit: '4mb' },
  { clientQueryBufferTotal: '8mb' },
  { clientQueryBufferLimit: '4mb', clientOutputBufferLimit: 'normal 0 0 0' },
])('gives a client at a limit as long to read as any other: %j', async (options) => {
  const stack = new Stack(options);
  const [deaf, paused] = [await blocking(stack, 1000), await blocking(stack, 1000)];
  await passSeconds(stack, 59);
  expect(stack.acceptor.readAhead.total.bytes).toBeLessThan(8.2 * MIB);
  expect([deaf.socket.isEnded, paused.socket.isEnded]).toEqual([false, false]);
  paused.socket.read();
  await passSeconds(stack, 2);
  expect([deaf.socket.isEnded, paused.socket.isEnded]).toEqual([true, false]);
  expect([stack.parts.clients.inputLimitClosed, stack.parts.clients.outputLimitClosed]).toEqual([1, 0]);
  expect((await readAll(stack, paused)) === REPLIES.repeat(1000)).toBe(true);
  expect(stack.acceptor.readAhead.total.bytes).toBe(0);
});

it('stops reading at the limit of one client', async () => {
  const stack = new Stack({ clientQueryBufferLimit: '2mb' });
  await stack.line(`SET key ${VALUE}`);
  const client = await blocking(stack, 0, Buffer.concat(Array(200_000).fill(request('GET', 'key'))));
  // Each round begins a new stall, and runs far less input than one read brings.
  for (let round = 0; round < 10; round++) {
    await pass(stack, 10);
    expect(client.connection.unframed.bytes).toBeGreaterThanOrEqual(2 * MIB);
    expect(client.connection.unframed.bytes).toBeLessThanOrEqual(2 * MIB + READ_BYTES);
    client.socket.read();
    await stack.settle();
  }
});

it('does not read further for each blocking command of a link', async () => {
  const stack = new Stack({ shards: 3, dispatch: 'ring' });
  const client = stack.connect();
  client.connection.becomeLink(1, false);
  // Behind a request in flight, the connection already waits when BLPOP begins to watch it.
  const pair = Buffer.concat([request('GET', 'a'), request('BLPOP', 'list', 0)]);
  client.send(Buffer.concat(Array(50_000).fill(pair)));
  for (let round = 0; round < 20; round++) {
    await stack.settle();
    await stack.line('RPUSH list a');
  }
  await stack.settle();
  expect(client.takeReplies()).toHaveLength(41);
  expect(client.connection.unframed.bytes).toBeLessThanOrEqual(3 * READ_BYTES);
});

it('does not read ahead for a link', async () => {
  const stack = new Stack();
  const link = stack.connect();
  link.connection.becomeLink(1, false);
  link.socket.isSlow = true;
  link.send(Buffer.concat(Array(1000).fill(PAIR)));
  await stack.settle();
  atOnce(stack.acceptor.readAhead.noteAll(stack.parts.clients));
  await pass(stack, 20);
  expect(link.connection.unframed.bytes).toBeLessThanOrEqual(READ_BYTES);
  expect((await readAll(stack, link)) === REPLIES.repeat(1000)).toBe(true);
});

it.each(['normal 1gb 256mb 60', 'normal 0 0 0', 'normal 0 1kb 60'])(
  'closes only the largest client at the total, and the others get their full time again: %s',
  async (clientOutputBufferLimit) => {
    const stack = new Stack({ clientQueryBufferTotal: '8mb', clientOutputBufferLimit });
    const early = await blocking(stack, 200);
    await passSeconds(stack, 30);
    const large = await blocking(stack, 2000);
    await pass(stack, 20);
    early.send(Buffer.concat(Array(100).fill(PAIR)));
    const late = await blocking(stack, 400);
    const clients = [early, large, late];
    await passSeconds(stack, 59);
    expect(stack.acceptor.readAhead.total.bytes).toBeLessThan(8.3 * MIB);
    expect(clients.map(({ socket }) => socket.isEnded)).toEqual([false, false, false]);
    expect(clients.map(({ hasUnsent }) => hasUnsent)).toEqual([true, true, true]);
    await passSeconds(stack, 2);
    expect(clients.map(({ socket }) => socket.isEnded)).toEqual([false, true, false]);
    await passSeconds(stack, 59);
    expect([early.hasUnsent, late.hasUnsent]).toEqual([false, false]);
    expect([stack.parts.clients.inputLimitClosed, stack.parts.clients.outputLimitClosed]).toEqual([1, 0]);
    expect((await readAll(stack, early)) === REPLIES.repeat(300)).toBe(true);
    expect((await readAll(stack, late)) === REPLIES.repeat(400)).toBe(true);
    expect(stack.acceptor.readAhead.total.bytes).toBe(0);
  },
);

it('blames the hard output limit, even if the client is at a limit on its input', async () => {
  const stack = new Stack({ clientQueryBufferLimit: '2mb', clientOutputBufferLimit: 'normal 64kb 0 0' });
  const client = await blocking(stack, 1000);
  await pass(stack, 20);
  expect(stack.acceptor.readAhead.limitOf(client.connection)).toBe('client-query-buffer-limit');
  atOnce(stack.parts.clients.enforceLimits());
  expect([stack.parts.clients.inputLimitClosed, stack.parts.clients.outputLimitClosed]).toEqual([0, 1]);
});

it('forgets the input of a client that leaves', async () => {
  const stack = new Stack();
  const client = await blocking(stack, 500);
  await pass(stack, 10);
  expect(stack.acceptor.readAhead.total.bytes).toBeGreaterThan(MIB);
  stack.disconnect(client);
  await pass(stack, 1);
  expect([stack.acceptor.readAhead.total.bytes, vi.getTimerCount()]).toEqual([0, 0]);
});

it('does not take a client that is still sending for one that has stalled', async () => {
  const stack = new Stack();
  const client = await blocking(stack, 200);
  for (let second = 0; second < 120; second += 20) {
    client.send(Buffer.concat(Array(200).fill(PAIR)));
    await pass(stack, 10);
    stack.clock.advance(20_000);
    atOnce(stack.parts.clients.enforceLimits());
  }
  expect(client.socket.isEnded).toBe(false);
  stack.clock.advance(61_000);
  atOnce(stack.parts.clients.enforceLimits());
  expect(client.socket.isEnded).toBe(true);
});

it('reads on behind a command that waits, if earlier replies are unread', async () => {
  const stack = new Stack();
  const client = await blocking(stack, 300, Buffer.concat([PAIR, request('BLPOP', 'list', 0)]));
  atOnce(stack.acceptor.readAhead.noteAll(stack.parts.clients));
  await pass(stack, 10);
  expect(client.hasUnsent).toBe(false);
  await stack.line('RPUSH list a');
  expect((await readAll(stack, client)) === `${REPLIES}*2\r\n$4\r\nlist\r\n$1\r\na\r\n${REPLIES.repeat(300)}`).toBe(
    true,
  );
});

it('discards what follows a protocol error, so that its sender gets to read the error', async () => {
  const stack = new Stack();
  const client = stack.connect();
  client.send(Buffer.concat([Buffer.from('*1\r\n?'), ...Array(300).fill(PAIR)]));
  expect([client.hasUnsent, client.connection.unframed.bytes]).toEqual([false, 0]);
  expect(await readAll(stack, client)).toMatch(/^-ERR Protocol error[^\n]*\n$/);
});
