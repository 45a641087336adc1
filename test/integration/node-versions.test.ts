/**
 * Smoke test on each Node.js version that a release has supported: every protocol, the log and the load generator. It targets differences
 * between versions, mainly in sockets; behavior is tested elsewhere.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
// @ts-expect-error scripts are plain JavaScript
import { MAJORS, programOf } from '../../scripts/ci/node-versions.mjs';
import { type Authority, makeAuthority, writeFiles } from '../support/certificates.js';
import { freePort } from '../support/free-port.js';
import { requestText, Wire } from '../support/http/wire.js';
import { RawClient, request } from '../support/raw-client.js';
import { IS_THOROUGH } from '../support/seed.js';
import { runProgram } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { TextClient } from '../support/text-client.js';
import { UdpClient } from '../support/udp-client.js';

/** The newest release of each major version. If one is missing, the running Node.js stands in for its own major. */
const VERSIONS = (MAJORS as number[]).map((major) => {
  const newest: string = programOf(major);
  const isOwn = process.version.startsWith(`v${major}.`);
  return [major, isOwn && !existsSync(newest) ? process.execPath : newest] as const;
});
/** Spans several reads; twenty copies overflow a socket's send buffer. */
const LONG = 'long '.repeat(200_000);

const servers = useServers();
let authority: Authority;
let certificates: ReturnType<typeof writeFiles>;
beforeAll(async () => {
  authority = await makeAuthority();
  const { cert, key } = await authority.issue('server');
  certificates = writeFiles({ 'server.crt': cert, 'server.key': key });
});
afterAll(() => rmSync(certificates.folder, { recursive: true }));

/** Starts a server with every protocol enabled. */
async function start(node: string, dir: string) {
  const ports = { tls: await freePort(), memcached: await freePort(), http: await freePort() };
  const options = {
    port: await freePort(),
    'tls-port': ports.tls,
    'tls-cert-file': certificates.path('server.crt'),
    'tls-key-file': certificates.path('server.key'),
    'tls-auth-clients': 'no',
    'memcached-port': ports.memcached,
    'http-port': ports.http,
    appendonly: 'yes',
    dir,
  };
  return { server: await servers.start(options, { node }), ports };
}

async function expectLoad(node: string, url: string, ...more: readonly string[]): Promise<void> {
  const own = ['--key-prefix', new URL(url).protocol, '-r', '50', '-d', '16-1000', '--verify'];
  const args = ['load', url, ...more, ...own, '-n', '500', '-c', '4', '--timeout', '100s'];
  const { code, output, errors } = await runProgram(args, {}, node);
  expect(code, `${url}\n${output}${errors}`).toBe(0);
}

async function expectDone(node: string, ...args: readonly string[]): Promise<void> {
  const { code, output, errors } = await runProgram(args, {}, node);
  expect(code, `${args[0]}\n${output}${errors}`).toBe(0);
}

// All other tests cover the running version.
const OTHERS = VERSIONS.filter(([major]) => !process.version.startsWith(`v${major}.`));

describe.each(IS_THOROUGH ? VERSIONS : OTHERS)('Node.js %i', (_, node) => {
  const isThere = existsSync(node);
  it.skipIf(!isThere)(isThere ? 'runs the server and the tools' : 'is not installed: npm run nodes', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'ringshard-node-'));
    servers.later(() => rmSync(dir, { recursive: true }));
    const { server, ports } = await start(node, dir);

    const redis = await servers.open(server);
    expect(await redis.call('SET', 'short', 'value')).toBe('OK');
    expect(await redis.call('SET', 'long', LONG)).toBe('OK');
    redis.send(Buffer.concat(Array.from({ length: 20 }, () => request('MGET', 'long', 'short'))));
    expect(new Set((await redis.replies(20)).map(String))).toEqual(new Set([`${LONG},value`]));

    const secure = await RawClient.openSecure({ port: ports.tls, ca: authority.cert });
    servers.later(() => secure.close());
    expect(await secure.call('GET', 'long')).toBe(LONG);

    const memcached = await TextClient.open(ports.memcached);
    servers.later(() => memcached.close());
    expect(await memcached.ask('get short\r\n')).toBe('VALUE short 0 5\r\nvalue\r\nEND\r\n');
    const datagrams = await UdpClient.open(ports.memcached);
    servers.later(() => datagrams.close());
    expect(await datagrams.ask(1, 'get short\r\n')).toBe('VALUE short 0 5\r\nvalue\r\nEND\r\n');

    const web = `http://127.0.0.1:${ports.http}/v1/keys`;
    expect((await fetch(`${web}/page`, { method: 'PUT', body: LONG })).ok).toBe(true);
    expect(await (await fetch(`${web}/page`)).text()).toBe(LONG);

    const wire = await Wire.open(web);
    const offer = ['Connection: Upgrade', 'Upgrade: h2c'];
    await wire.send(requestText('PUT /v1/keys/offer', offer, 'value')).statuses(1);
    wire.socket.end(requestText('PUT /v1/keys/offer', offer, 'other'));
    expect(await wire.statuses()).toEqual([201, 204]);
    expect(server.text).not.toContain('Long values are copied');

    await Promise.all([
      expectLoad(node, `redis://127.0.0.1:${server.port}`),
      expectLoad(node, `rediss://127.0.0.1:${ports.tls}`, '--insecure'),
      expectLoad(node, `memcached+udp://127.0.0.1:${ports.memcached}`),
      expectLoad(node, `${web}/{key}`),
    ]);

    const url = `redis://127.0.0.1:${server.port}`;
    const file = join(dir, 'exported.rdb');
    await expectDone(node, 'export', url, file);
    expect(await redis.call('FLUSHALL')).toBe('OK');
    await expectDone(node, 'import', file, '--url', url);
    expect(await redis.call('GET', 'long')).toBe(LONG);

    await server.kill();
    const again = await servers.open((await start(node, dir)).server);
    expect(await again.call('GET', 'page')).toBe(LONG);
  });
});

/** Makes the undocumented `new Socket({ handle })` fail outside Node's internals. */
const NO_HANDLES = `
  import net from 'node:net';
  import { syncBuiltinESMExports } from 'node:module';
  net.Socket = class extends net.Socket {
    constructor(options) {
      if (options?.handle !== undefined) throw new TypeError('no handles');
      super(options);
    }
  };
  syncBuiltinESMExports();`;

it('still serves if Node.js drops its undocumented handle option', async () => {
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(NO_HANDLES)}` };
  const redis = await servers.open(await servers.start({}, { env }));
  expect(await redis.call('SET', 'long', LONG)).toBe('OK');
  expect(await redis.call('GET', 'long')).toBe(LONG);
});
