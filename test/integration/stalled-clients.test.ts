/** What waits for a client that does not read takes about the memory that its limits count, and arrives in order. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { expect, it } from 'vitest';
import { freePort } from '../support/free-port.js';
import { type RawClient, request, type Word } from '../support/raw-client.js';
import { ifThorough } from '../support/seed.js';
import type { Options } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const MIB = 1024 ** 2;
/** Each could keep a block of 64 KiB alive. */
const MESSAGES = 2500;
const UPGRADE = 'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n';
const get = (headers = '') => `GET /v1/channels/news HTTP/1.1\r\nHost: 127.0.0.1\r\n${headers}\r\n`;

interface Kind {
  readonly isHttp?: boolean;
  readonly opening: string;
  /** The request that sends it a text. */
  readonly notify: (text: string) => Word[];
}

const publish = (text: string): Word[] => ['PUBLISH', 'news', text];
const KINDS: Readonly<Record<string, Kind>> = {
  subscriber: { opening: 'SUBSCRIBE news\r\n', notify: publish },
  'tracking client': {
    opening: 'HELLO 3\r\nCLIENT TRACKING ON BCAST PREFIX message PREFIX fill\r\n',
    notify: (text) => ['SET', text, 1],
  },
  'event stream': { isHttp: true, opening: get(), notify: publish },
  WebSocket: {
    isHttp: true,
    opening: get(`${UPGRADE}Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n`),
    notify: publish,
  },
};

const servers = useServers();

async function residentBytes(client: RawClient): Promise<number> {
  return Number(/used_memory_rss:(\d+)/.exec(String(await client.call('INFO', 'memory')))?.[1]);
}

async function openStalled(port: number, opening: string): Promise<Socket> {
  const socket = connect(port, '127.0.0.1');
  servers.later(() => socket.destroy());
  socket.write(opening);
  await once(socket, 'data');
  return socket.pause();
}

const cases = (options: Options, ...names: string[]) => names.map((name) => [name, options] as const);

it.each([
  ...cases({}, 'subscriber', 'event stream'),
  ...ifThorough(
    ...cases({}, 'tracking client', 'WebSocket'),
    ...cases({ 'io-threads': 2 }, 'subscriber', 'tracking client'),
  ),
])('a stalled %s, with %j', { timeout: 120_000 }, async (name, options) => {
  const { isHttp = false, opening, notify } = KINDS[name] as Kind;
  const http = await freePort();
  // A WebSocket that answers no heartbeat is closed, which a slow machine would reach before the end.
  const limit = { 'client-output-buffer-limit': 'pubsub 64mb 0 0', 'http-heartbeat': 3600 };
  const server = await servers.start({ 'http-port': http, 'http-api': 'read-write', ...limit, ...options });
  const client = await servers.open(server);
  const stalled = await openStalled(isHttp ? http : server.port, opening);
  // This is more than the kernel's buffers take.
  for (let i = 0; i < 300; i++) await client.callWith(notify(`fill${i}`.padEnd(50_000, '.')));
  // The replies of these scripts use up a block of Node's pool.
  const pages = Buffer.concat(Array(3).fill(request('EVAL', "return string.rep('x', 22000)", 0)));
  const send = async (text: string): Promise<void> => {
    client.send(Buffer.concat([request(...notify(text)), pages]));
    await client.replies(4);
  };
  for (let i = 0; i < 500; i++) await send(`fill:${i}`);
  const before = await residentBytes(client);
  for (let i = 0; i < MESSAGES; i++) await send(`message:${i};`);
  expect((await residentBytes(client)) - before).toBeLessThan(64 * MIB);

  let received = '';
  stalled.setEncoding('latin1').on('data', (text: string) => (received += text.replace(/\.{100,}/g, '')));
  stalled.resume();
  await waitFor(() => received.includes(`message:${MESSAGES - 1};`));
  const numbers = [...received.matchAll(/message:(\d+);/g)].map(([, number]) => Number(number));
  expect(numbers).toEqual(Array.from({ length: MESSAGES }, (_, i) => i));
});
