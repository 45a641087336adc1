/** No port gives away keys unless somebody has asked for that. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { moveDefaultPorts } from '../../support/default-ports.js';
import { type HttpOptions, type HttpServer, startHttpServer } from '../../support/http-server.js';
import { folderOf } from '../../support/load/folders.js';
import { useTls } from '../../support/tls.js';
import { waitFor } from '../../support/wait.js';
import { WebClient } from '../../support/web-client.js';

const tls = useTls();
const basic = (login: string) => ({ Authorization: `Basic ${btoa(login)}` });

const WAYS_TO_KEYS: readonly [method: string, path: string, body?: unknown][] = [
  ['GET', '/v1/keys'],
  ['GET', '/v1/keys/hidden-name'],
  ['HEAD', '/v1/keys/hidden-name'],
  ['PUT', '/v1/keys/hidden-name', 1],
  ['DELETE', '/v1/keys/hidden-name'],
  ['POST', '/v1/keys/hidden-name:append', 1],
  ['POST', '/v1/keys:batch', { operations: [{ op: 'get', key: 'hidden-name' }] }],
  ['GET', '/v1/keys:hottest'],
  ['GET', '/v1/keys:biggest'],
  ['POST', '/v1/commands', ['CLIENT', 'LIST']],
  ['GET', '/v1/channels/news'],
  ['GET', '/v1/channels?pattern=*'],
  ['POST', '/v1/channels/news', { message: 'x' }],
  ['POST', '/v1/tickets'],
  ['POST', '/v1/cluster/add', { node: 'd', address: '127.0.0.1:1' }],
  ['POST', '/dashboard/commands', ['GET', 'hidden-name']],
  ['POST', '/dashboard/edit', { key: btoa('hidden-name'), checks: [], writes: [{ name: 'DEL', args: [] }] }],
  ['GET', '/dashboard/keys'],
];
const SOCKETS = ['/v1/socket', '/v1/channels/news', '/chat/socket'];
const FIGURES = ['/', '/livez', '/readyz', '/healthz', '/metrics', '/docs', '/chat'].concat(
  ['figures', 'history', 'curve'].map((name) => `/dashboard/${name}`),
);

async function onDefaultPort(options: HttpOptions = {}): Promise<HttpServer> {
  moveDefaultPorts();
  const http = await startHttpServer({ httpPort: 'auto', slowlogLogSlowerThan: 0, ...options });
  onTestFinished(() => http.server.close());
  await http.server.client().call('CLIENT', 'SETNAME', 'hidden-client');
  await http.server.client().set('hidden-name', 'hidden-value');
  return http;
}

describe('keys over HTTP', () => {
  it.each([
    ['by default', {}, 403],
    ['with http-writes alone', { httpWrites: true }, 403],
    ['with http-api off', { httpApi: 'off', httpPort: 'any', httpWrites: true }, 404],
  ] as const)('are refused on every way %s, while the figures are served', async (_, options, status) => {
    const { server, url, ask } = await onDefaultPort(options);
    for (const [method, path, body] of WAYS_TO_KEYS) {
      const answer = await ask(method, path, JSON.stringify(body), { 'Content-Type': 'application/json' });
      expect(answer.status, `${method} ${path}`).toBe(status);
      if (method !== 'HEAD') expect(answer.text).toContain('--http-api read-write');
    }
    for (const path of SOCKETS) await expect(WebClient.open(url + path)).rejects.toThrow(String(status));
    expect(await server.client().get('hidden-name')).toBe('hidden-value');
    expect(JSON.stringify(await server.client().call('SLOWLOG', 'GET'))).toContain('hidden-value');
    for (const path of FIGURES) {
      const answer = await ask('GET', path);
      expect(answer.status, path).toBe(200);
      expect(answer.text, path).not.toMatch(/hidden-(name|value|client)/);
    }
  });

  it.each<HttpOptions>([
    { httpPort: 'any' },
    { httpApi: 'read-write' },
    { httpApi: 'read-only' },
    { requirepass: 'word' },
  ])('are served with %o', async (options) => {
    const { ask } = await onDefaultPort(options);
    for (const path of ['/v1/keys/hidden-name', '/dashboard/figures'])
      expect((await ask('GET', path, undefined, basic('default:word'))).text).toContain('hidden-value');
  });

  it('are served on the default port only to users that have a password', async () => {
    const { server, ask } = await onDefaultPort();
    await server.client().call('ACL', 'SETUSER', 'ada', 'on', '>word', '~*', '+@all');
    await server.client().call('ACL', 'SETUSER', 'guest', 'on', 'nopass', '~*', '+@all');
    const statusOf = async (login: string) =>
      (await ask('GET', '/v1/keys/hidden-name', undefined, basic(login))).status;
    expect(await Promise.all(['ada:word', 'guest:any', 'default:any'].map(statusOf))).toEqual([200, 403, 403]);
  });

  it('are served on a TLS port, which does not open the default port', async () => {
    const { files, authority } = tls.world();
    const { server, ask } = await onDefaultPort({ ...files, httpTlsPort: 'any', tlsAuthClients: 'no' });
    const request = get(`${server.httpsUrl}/v1/keys/hidden-name`, { ca: authority.cert, agent: false });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    expect([response.resume().statusCode, (await ask('GET', '/v1/keys/hidden-name')).status]).toEqual([200, 403]);
  });

  it('cannot be changed by the dashboard if the API is read-only', async () => {
    const { json } = await onDefaultPort({ httpApi: 'read-only', httpWrites: true });
    expect((await json('POST', '/dashboard/commands', ['DEL', 'hidden-name'])).body).toHaveProperty('error');
    expect((await json('POST', '/dashboard/commands', ['GET', 'hidden-name'])).body).toEqual({
      result: 'hidden-value',
    });
    expect((await json('GET', '/dashboard/figures')).body).toMatchObject({ mayWrite: false });
  });

  it.each([
    ['http-api', 'off'],
    ['requirepass', ''],
  ])("stop flowing to subscribers after CONFIG SET %s '%s', except on Upstash's port", async (...setting) => {
    const { server, url } = await onDefaultPort({ requirepass: 'word', upstashPort: 'any', upstashToken: 'word' });
    const headers = { Authorization: 'Bearer word' };
    const web = await WebClient.open(`${url}/v1/channels/news`, { headers });
    const upstash = await fetch(`${server.upstashUrl}/subscribe/news`, { headers });
    onTestFinished(() => upstash.body?.cancel());
    const receivers = () => server.client().call('PUBLISH', 'news', 'x');
    expect(await receivers()).toBe(2);
    await server.client().call('CONFIG', 'SET', ...setting);
    await waitFor(() => web.closeCode !== undefined);
    expect(await receivers()).toBe(1);
  });
});

describe('the default ports of HTTP and memcached', () => {
  const auto = { httpPort: 'auto', memcachedPort: 'auto' } as const;

  it.each([
    ['TLS', () => ({})],
    ['a Unix socket', () => ({ tlsPort: 0, unixsocket: join(folderOf({}), 's') })],
  ])('stay closed if Redis clients have only %s', async (_, options) => {
    const asked = moveDefaultPorts();
    await tls.start({ ...auto, port: 0, ...options() });
    expect(asked).toEqual([]);
  });

  it('open beside a plain port, and a given port opens without one', async () => {
    const asked = moveDefaultPorts();
    await tls.start({ ...auto, port: 'any' });
    expect(asked).toEqual([11_211, 8080]);
    expect((await tls.start({ port: 0, httpPort: 'any' })).httpUrl).toBeDefined();
  });
});
