/** Pub/sub over HTTP: access control, slow and dead subscribers, and shutdown. */
import { connect } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { EventClient } from '../../../support/event-client.js';
import { type HttpOptions, type HttpServer, startHttpServer } from '../../../support/http-server.js';
import { RawClient } from '../../../support/raw-client.js';
import { readToEnd } from '../../../support/socket.js';
import { soon, waitFor } from '../../../support/wait.js';
import { WebClient } from '../../../support/web-client.js';

const undo: (() => unknown)[] = [];
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step();
});

async function start(options: HttpOptions = {}): Promise<HttpServer> {
  const http = await startHttpServer(options);
  undo.push(() => http.server.close());
  return http;
}

async function web({ url }: HttpServer, path = '/v1/socket', headers: Record<string, string> = {}, origin?: string) {
  const client = await WebClient.open(url + path, { headers, ...(origin === undefined ? {} : { origin }) });
  undo.push(() => client.close());
  return client;
}

async function events({ url }: HttpServer, path: string, headers: Record<string, string> = {}) {
  const client = await EventClient.open(url + path, headers);
  undo.push(() => client.close());
  return client;
}

async function redis({ server }: HttpServer) {
  const client = await RawClient.open(server.port);
  undo.push(() => client.close());
  return client;
}

/** Sends a raw request and reads until the server closes the connection. */
async function sendRaw({ url }: HttpServer, text: string): Promise<string> {
  const { hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname);
  socket.write(text);
  return readToEnd(socket);
}

describe('cross-origin pages', () => {
  it('get a WebSocket only if listed; clients without an Origin are allowed', async () => {
    const http = await start({ httpCorsOrigins: ['https://app.example'] });
    for (const path of ['/v1/socket', '/v1/channels/a']) {
      await expect(web(http, path, {}, 'https://evil.example')).rejects.toThrow('403');
      await expect(web(http, path, {}, 'null')).rejects.toThrow('403');
      await expect(web(http, path, {}, `${http.url}.evil.example`)).rejects.toThrow('403');
      await web(http, path, {}, http.url);
      await web(http, path, {}, 'https://app.example');
      await web(http, path);
    }
  });

  it('are refused for an unknown Host', async () => {
    const http = await start();
    await expect(web(http, '/v1/socket', { Host: 'evil.example' })).rejects.toThrow('421');
    expect((await events(http, '/v1/channels/a', { Host: 'evil.example' })).response.statusCode).toBe(421);
  });

  it('cannot publish', async () => {
    const http = await start();
    const from = (Origin: string) => ({ Origin, 'Content-Type': 'text/plain' });
    expect((await http.ask('POST', '/v1/channels/a', 'x', from('https://evil.example'))).status).toBe(403);
    expect((await http.ask('POST', '/v1/channels/a', 'x', from(http.url))).status).toBe(200);
  });
});

describe('with a password', () => {
  const bearer = { Authorization: 'Bearer secret' };

  it('subscribing and publishing require it', async () => {
    const http = await start({ requirepass: 'secret' });
    await expect(web(http)).rejects.toThrow('401');
    await expect(web(http, '/v1/socket?ticket=')).rejects.toThrow('401');
    await expect(web(http, '/v1/socket', { Authorization: 'Bearer wrong' })).rejects.toThrow('401');
    expect((await events(http, '/v1/channels/a')).response.statusCode).toBe(401);
    expect((await http.ask('POST', '/v1/channels/a', 'x')).status).toBe(401);
    expect((await http.ask('POST', '/v1/tickets')).status).toBe(401);
    await web(http, '/v1/socket', bearer);
    await web(http, '/v1/socket', { Authorization: `Basic ${Buffer.from('default:secret').toString('base64')}` });
    expect((await events(http, '/v1/channels/a', bearer)).response.statusCode).toBe(200);
  });

  it('a ticket opens one stream or WebSocket, within half a minute', async () => {
    const http = await start({ requirepass: 'secret' });
    const ticket = async () => {
      const answer = await http.ask('POST', '/v1/tickets', undefined, bearer);
      expect([answer.status, answer.headers.get('cache-control')]).toEqual([201, 'no-store']);
      return (JSON.parse(answer.text) as { ticket: string }).ticket;
    };
    const first = await ticket();
    await web(http, `/v1/socket?ticket=${first}`);
    await expect(web(http, `/v1/socket?ticket=${first}`)).rejects.toThrow('401');
    expect((await events(http, `/v1/channels/a?ticket=${await ticket()}`)).response.statusCode).toBe(200);
    expect((await events(http, `/v1/channels?pattern=*&ticket=${await ticket()}`)).response.statusCode).toBe(200);
    await web(http, `/v1/channels/a?ticket=${await ticket()}`);
    expect((await http.ask('GET', `/v1/keys/a?ticket=${await ticket()}`)).status).toBe(401);
    expect((await http.ask('POST', `/v1/channels/a?ticket=${await ticket()}`, 'x')).status).toBe(400);
    const old = await ticket();
    http.server.clock.advance('31s');
    await expect(web(http, `/v1/socket?ticket=${old}`)).rejects.toThrow('401');
  });

  it('a used ticket reconnects a stream only with its event id', async () => {
    const http = await start({ requirepass: 'secret' });
    const { ticket } = JSON.parse((await http.ask('POST', '/v1/tickets', undefined, bearer)).text) as {
      ticket: string;
    };
    const listen = (headers = {}) => events(http, `/v1/channels/a?ticket=${ticket}`, headers);
    const first = await listen();
    await waitFor(() => first.id !== undefined);
    first.close();
    expect((await listen()).response.statusCode).toBe(401);
    expect((await listen({ 'Last-Event-ID': 'x' })).response.statusCode).toBe(401);
    const again = await listen({ 'Last-Event-ID': first.id as string });
    await http.ask('POST', '/v1/channels/a', 'still there', bearer);
    expect(await again.next()).toEqual([{ type: 'message', data: 'still there' }]);
  });
});

describe('http-api', () => {
  it('read-only allows subscribing but not publishing', async () => {
    const http = await start({ httpApi: 'read-only' });
    const client = await web(http);
    await client.ask({ type: 'subscribe', channels: ['a'] });
    expect(await client.ask({ type: 'publish', channel: 'a', message: 'x' })).toMatchObject({ status: 403 });
    expect((await http.ask('POST', '/v1/channels/a', 'x')).status).toBe(403);
    expect((await http.ask('POST', '/v1/tickets')).status).toBe(201);
    await http.server.client().call('PUBLISH', 'a', 'y');
    expect(await client.next()).toEqual([{ type: 'message', channel: 'a', message: 'y' }]);
  });

  it('off disables pub/sub', async () => {
    const http = await start({ httpApi: 'off' });
    await expect(web(http)).rejects.toThrow('404');
    expect((await events(http, '/v1/channels/a')).response.statusCode).toBe(404);
  });
});

describe('an upgrade request', () => {
  const host = 'Host: localhost\r\n';
  const upgrade = (to: string) => `${host}Connection: Upgrade\r\nUpgrade: ${to}\r\n`;

  it('is refused if invalid', async () => {
    const http = await start();
    const wanted = 'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n';
    const cases = [
      [`GET /v1/keys/a HTTP/1.1\r\n${upgrade('websocket')}${wanted}\r\n`, '404'],
      [`GET /v1/socket?tikcet=1 HTTP/1.1\r\n${upgrade('websocket')}${wanted}\r\n`, '400'],
      [`GET /v1/socket HTTP/1.1\r\n${upgrade('websocket')}\r\n`, '400'],
      [`PUT /v1/keys/a HTTP/1.1\r\n${upgrade('websocket')}Content-Length: 1\r\n\r\nx`, '405'],
    ];
    for (const [request = '', status] of cases) expect(await sendRaw(http, request)).toMatch(`HTTP/1.1 ${status} `);
    expect((await http.ask('GET', '/v1/keys/a')).status).toBe(404);
  });
});

describe('limits', () => {
  it('disconnect and count a slow subscriber without blocking others', async () => {
    const http = await start({ clientOutputBufferLimit: 'pubsub 2mb 1mb 60' });
    const [stream, socket] = [await events(http, '/v1/channels/c'), await web(http, '/v1/channels/c')];
    const [keen, publisher] = [await web(http, '/v1/channels/c'), await redis(http)];
    stream.response.pause();
    socket.socket.pause();
    const payload = Buffer.alloc(32 * 1024, 'x');
    let sent = 0;
    for (let told = 3; told > 1; sent++) {
      expect(sent).toBeLessThan(2000);
      told = (await publisher.call('PUBLISH', 'c', payload)) as number;
    }
    expect((await keen.next(sent)).length).toBe(sent);
    expect(await publisher.call('INFO', 'stats')).toMatch(/client_output_buffer_limit_disconnections:2\r\n/);
    const { text } = await http.ask('GET', '/metrics');
    expect(text).toMatch(/^ringshard_output_limit_disconnections_total 2$/m);
    expect(text).toMatch(/^ringshard_http_listeners\{kind="events"\} 0$/m);
    expect(text).toMatch(/^ringshard_http_listeners\{kind="websocket"\} 1$/m);
  });

  it('bound message size and subscriptions per connection', async () => {
    const http = await start({ httpJsonLimit: '4kb', httpBodyLimit: '8kb', httpBatchLimit: 3 });
    expect((await http.ask('POST', '/v1/channels/a', 'x'.repeat(8193))).status).toBe(413);
    const client = await web(http);
    const subscribe = (channels: string[]) => client.ask({ type: 'subscribe', channels });
    expect(await subscribe(['a', 'b', 'c'])).toMatchObject({ channels: 3 });
    expect(await subscribe(['a'])).toMatchObject({ channels: 3 });
    expect(await subscribe(['d'])).toMatchObject({ type: 'error', status: 413 });
    const many = await events(http, '/v1/channels?channel=a&channel=b&pattern=c&pattern=d');
    expect(many.response.statusCode).toBe(413);
    expect(await http.server.client().call('PUBSUB', 'NUMPAT')).toBe(0);
    client.send({ type: 'publish', channel: 'a', message: 'x'.repeat(5000) });
    await waitFor(() => client.closeCode === 1009);
  });

  it('bound the number of connections, listeners among them', async () => {
    const http = await start({ httpMaxConnections: 2 });
    const first = await web(http);
    await events(http, '/v1/channels/a');
    await expect(web(http)).rejects.toThrow();
    first.close();
    await waitFor(() => web(http).then(() => true, () => false)); // biome-ignore format: short
  });

  it('close a WebSocket that misses a ping, and send heartbeats to the others', async () => {
    const http = await start({ httpHeartbeat: 1 });
    const [dead, alive] = [await web(http), await web(http)];
    const stream = await events(http, '/v1/channels/a');
    dead.socket.pause();
    const { comments } = stream;
    const publisher = await redis(http);
    await waitFor(() => stream.comments > comments + 2);
    dead.socket.resume();
    await waitFor(() => dead.closeCode !== undefined);
    expect(await alive.ask({ type: 'ping' })).toEqual({ type: 'pong' });
    expect(await publisher.call('PUBLISH', 'a', 'x')).toBe(1);
  });
});

describe('shutdown', () => {
  it('closes streams and WebSockets gracefully, before the timeout', async () => {
    const http = await startHttpServer({ shutdownTimeout: 5 });
    const [client, stream] = [await web(http), await events(http, '/v1/channels/a')];
    client.send({ type: 'subscribe', channels: ['a'] });
    await client.next();
    await soon(http.server.close(), 4000);
    await waitFor(() => stream.isClosed && client.closeCode !== undefined);
    expect([client.closeCode, stream.response.complete]).toEqual([1001, true]);
  });
});
