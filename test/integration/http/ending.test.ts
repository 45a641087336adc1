/** Connections that end amid their requests: by the client, by a refusal, or because the server stops. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { startHttpServer } from '../../support/http-server.js';

/** More than the kernel's buffers hold. */
const LONG = 16 * 1024 ** 2;
/** A repeated header leaves the connection to node:http. */
const NOT_PLAIN = 'A: 1\r\nA: 1\r\n';
const request = (line: string, headers = '', body = '') =>
  `${line} HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n${body}`;

async function send(requests: string) {
  const log: string[] = [];
  const { server, url, ask } = await startHttpServer({ shutdownTimeout: 3600, onLog: (line) => log.push(line) });
  await server.client().call('SETRANGE', 'long', LONG - 1, 'x');
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  onTestFinished(() => socket.destroy() && server.close());
  socket.write(requests);
  await once(socket, 'readable');
  return { server, ask, socket, log };
}

it.each(['', NOT_PLAIN])('a stop lets a slow client read its response (%j)', async (headers) => {
  const { server, socket } = await send(request('GET /v1/keys/long', headers));
  const closed = server.close();
  expect((await buffer(socket)).length).toBeGreaterThan(LONG);
  await closed;
});

it('a dropped pipeline leaves no response for a stop to wait for', async () => {
  const { server, ask, socket } = await send(request('GET /v1/keys/long', NOT_PLAIN).repeat(8));
  socket.destroy();
  await ask('GET', '/healthz');
  await expect(server.close()).resolves.toBeUndefined();
});

it('no request runs behind a response that closes the connection', async () => {
  const put = (key: string) => request(`PUT /v1/keys/${key}`, 'Content-Length: 1\r\n', 'x');
  const { ask, socket } = await send(request('GET /v1/keys/a', NOT_PLAIN));
  socket.write(put('a?ttl=0') + put('b'));
  const isAnswered = (await text(socket)).includes('HTTP/1.1 201');
  expect((await ask('GET', '/v1/keys/b')).status).toBe(isAnswered ? 200 : 404);
});

it('an interrupted upload is not logged as a bug', async () => {
  const { ask, socket, log } = await send(request('PUT /v1/keys/a', 'Expect: 100-continue\r\nContent-Length: 9\r\n'));
  await text(socket.end('x'));
  expect((await ask('GET', '/v1/keys/a')).status).toBe(404);
  expect(log.join()).not.toContain('unexpectedly');
});
