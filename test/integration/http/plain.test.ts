/** The life of a connection that begins with plain requests. test/fuzz/http compares the responses. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { countNodeRequests, requestText, Wire } from '../../support/http/wire.js';
import { type HttpOptions, startHttpServer } from '../../support/http-server.js';
import { waitFor } from '../../support/wait.js';

const GET = requestText('GET /v1/keys/a');
const PUT = requestText('PUT /v1/keys/a', [], 'value');

async function started(options?: HttpOptions) {
  const http = await startHttpServer(options);
  onTestFinished(() => http.server.close());
  return { ...http, client: http.server.client(), open: () => Wire.open(http.url) };
}

/** The server is in this process, so it has then read what was sent. */
async function iterations(count = 10): Promise<void> {
  for (let i = 0; i < count; i++) await nextIteration();
}

it('serves the usual clients without node:http', async () => {
  const { ask, open } = await started();
  const byNode = countNodeRequests();
  // A stall of the machine may hand a connection over, so one clean pass is enough.
  await waitFor(async () => {
    byNode.count = 0;
    await ask('PUT', '/v1/keys/a?ttl=600', 'old', { Connection: 'close' });
    const wire = await open();
    // Python writes a body apart from its head, and nginx speaks HTTP/1.0 by default.
    wire.send(PUT.slice(0, -5));
    await iterations();
    wire.send(`value${requestText('GET /v1/keys/a', ['X-Forwarded-For: ::1, ::1']).replace('1.1', '1.0')}`);
    expect(await wire.statuses()).toEqual([204, 200]);
    return byNode.count === 0;
  });
});

it.each([
  ['plain', ''],
  ['handed over', requestText('GET /livez')],
])('keeps the responses of a client that does not read, and stops serving it: %s', async (_, first) => {
  const { client, open, ask } = await started();
  const [value, count] = ['v'.repeat(30_000), 3000];
  await client.call('MSET', 'a', value, 'b', 'w'.repeat(30_000));
  const wire = await open();
  wire.socket.pause();
  wire.send(`${first}${GET.repeat(count)}${requestText('DELETE /v1/keys/b', ['Connection: close'])}`);
  await iterations(3 * count);
  expect((await ask('GET', '/v1/keys/b')).status).toBe(200);
  wire.socket.resume();
  expect((await wire.statuses()).at(-1)).toBe(204);
  expect(wire.responses.filter(({ body }) => body === value).length).toBe(count);
});

it('becomes a WebSocket', async () => {
  const wire = await (await started()).open();
  const lines = ['Connection: Upgrade', 'Upgrade: websocket', 'Sec-WebSocket-Version: 13'];
  wire.send(GET + requestText('GET /v1/socket', [...lines, `Sec-WebSocket-Key: ${btoa('sixteen bytes ok')}`]));
  expect(await wire.statuses(2)).toEqual([404, 101]);
  await once(wire.send('\x81\x8f\0\0\0\0{"type":"ping"}').socket, 'data');
  expect(wire.rest).toContain('pong');
  wire.socket.destroy();
});

it('times out when silent, incomplete or idle, but not while it waits for the server', async () => {
  const { client, open } = await started({ httpRequestTimeout: 1, httpKeepAlive: 1 });
  await client.call('CLIENT', 'PAUSE', 600_000, 'WRITE');
  const waiting = (await open()).send(GET);
  await waiting.statuses(1);
  // In another database, so that the others do not wait behind it.
  waiting.send(PUT.replace('/a', '/a?db=1'));
  const ends = ['', PUT.slice(0, 20), PUT.slice(0, -1), GET].map(async (text) => (await open()).send(text).statuses());
  expect(await Promise.all(ends)).toEqual([[408], [408], [408], [404]]);
  await client.call('CLIENT', 'UNPAUSE');
  expect(await waiting.statuses(2)).toEqual([404, 201]);
});

it('ends when the client closes its side, and frees its place', async () => {
  const { open } = await started({ httpMaxConnections: 1 });
  for (const [text, expected] of [
    [PUT.slice(0, -1), [400]],
    [PUT + GET, [201, 200]],
    ['', []],
  ] as const) {
    const wire = await open();
    expect(await (await open()).statuses()).toEqual([503]);
    wire.socket.end(text);
    expect(await wire.statuses()).toEqual(expected);
    await iterations();
  }
});

const H2C = ['Connection: Upgrade, HTTP2-Settings', 'HTTP2-Settings: AAEAAEAA', 'Upgrade: h2c'];

it('ignores an offer of HTTP/2, also with a body that comes later', async () => {
  const { open } = await started();
  const wire = await open();
  await wire.send(requestText('PUT /v1/keys/a', H2C, 'old')).statuses(1);
  wire.send(requestText('PUT /v1/keys/a', [...H2C, 'Transfer-Encoding: chunked']));
  await iterations();
  expect(await wire.send('3\r\nnew\r\n0\r\n\r\n').statuses()).toEqual([201, 204]);
  const next = await open();
  await next.send(requestText('GET /v1/keys/a', H2C)).statuses(1);
  expect(next.responses[0]?.body).toBe('new');
  next.socket.destroy();
});

it('closes the connection after an offer that is not plain, so that no request behind it waits for ever', async () => {
  const { open, server } = await started();
  const wire = await open();
  wire.send(requestText('GET /livez', H2C) + requestText('PUT /v1/keys/behind', [], 'value'));
  expect(await wire.statuses()).toEqual([200]);
  expect(wire.responses[0]?.head).toMatch(/^Connection: close/m);
  expect(await server.client().get('behind')).toBeNull();
});

it('ignores such offers in a pipeline', async () => {
  const wire = await (await started()).open();
  wire.send(requestText('PUT /v1/keys/a', H2C, 'value') + requestText('GET /v1/keys/a', H2C) + GET);
  expect(await wire.statuses(3)).toEqual([201, 200, 200]);
  wire.socket.destroy();
});

const WEB_SOCKET = ['Connection: Upgrade', 'Upgrade: websocket'];

it.each([
  ['a refused upgrade', requestText('GET /v1/nothing', WEB_SOCKET)],
  ['a refused upgrade with a body', requestText('PUT /v1/keys/a', [...WEB_SOCKET, 'Content-Length: 3'])],
  ['an upgrade in a pipeline', requestText('GET /v1/info') + requestText('GET /v1/nothing', WEB_SOCKET)],
  ['an offer of HTTP/2', requestText('PUT /v1/keys/a', [...H2C, 'Content-Length: 3'])],
  ['an event stream', requestText('GET /v1/channels/news')],
])('frees its place when the client leaves after %s', async (_, text) => {
  const { url, open } = await started({ httpMaxConnections: 1, httpHeartbeat: 3600 });
  const socket = connect({ host: '127.0.0.1', port: Number(new URL(url).port), allowHalfOpen: true });
  socket.on('error', () => {}).resume();
  await new Promise((resolve) => socket.write(text, resolve));
  await iterations(100);
  socket.end('one');
  await waitFor(async () => {
    const wire = (await open()).send(requestText('GET /livez', ['Connection: close']));
    return (await wire.statuses())[0] === 200;
  });
  socket.destroy();
});

it.each([
  ['plain', PUT, [201]],
  ['plain, in a pipeline', PUT + GET + requestText('GET /livez') + GET, [201, 200, 200, 200]],
  ['handed over', requestText('GET /livez') + PUT + GET, [200, 201, 200]],
])('answers a client that has closed its sending side, however late: %s', async (_, text, expected) => {
  const { client, open } = await started();
  await client.call('CLIENT', 'PAUSE', 600_000, 'WRITE');
  const wire = await open();
  await new Promise<void>((resolve) => wire.socket.end(text, resolve));
  await iterations(100);
  await client.call('CLIENT', 'UNPAUSE');
  expect(await wire.statuses()).toEqual(expected);
});

it('is closed by shutdown, with 503 for an incomplete upload', async () => {
  const { server, open } = await started();
  const [idle, uploading] = [(await open()).send(GET), (await open()).send(GET + PUT.slice(0, -1))];
  await Promise.all([idle.statuses(1), uploading.statuses(1)]);
  await server.close();
  expect([await idle.statuses(), await uploading.statuses()]).toEqual([[404], [404, 503]]);
});

it.each([
  ['plain', GET],
  ['handed over', requestText('GET /livez') + GET],
])('closes a client that pipelines and takes no response: %s', async (_, text) => {
  const { client, server, url } = await started();
  await client.call('CONFIG', 'SET', 'client-output-buffer-limit', 'normal 0 1gb 1');
  await client.call('SET', 'a', 'v'.repeat(1_000_000));
  const socket = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {});
  // A write fails once the server has closed. Reading would take responses.
  await waitFor(() => {
    socket.write(text.repeat(20));
    return socket.destroyed;
  });
  expect(await server.client().call('PING')).toBe('PONG');
});
