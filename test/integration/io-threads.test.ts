/** What is particular to I/O threads. `npm run test:io-threads` runs the other tests through them. */

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Authority, makeAuthority, writeFiles } from '../support/certificates.js';
import { freePort } from '../support/free-port.js';
import { RawClient, request } from '../support/raw-client.js';
import { BUN } from '../support/runtimes.js';
import type { Options } from '../support/server-process.js';
import { useServers } from '../support/servers.js';

const END_THREAD = join(import.meta.dirname, '../support/end-thread.cjs');
const MIB = 1024 ** 2;

const servers = useServers();
const start = (options: Options = {}, env = {}) => servers.start({ 'io-threads': 2, ...options }, { env });

/** The number of connections of each I/O thread. */
async function shares(client: RawClient): Promise<number[]> {
  const info = String(await client.call('INFO', 'server'));
  return [...info.matchAll(/^io_thread_\d+:clients=(\d+)/gm)].map(([, count]) => Number(count));
}

/** The bytes that the main thread has written, or its system calls for that. */
function mainThreadCount(pid: number, field: 'wchar' | 'syscw'): number {
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/io`, 'latin1').split(`${field}:`)[1] ?? '', 10);
}

async function openMany(server: Awaited<ReturnType<typeof start>>, count: number): Promise<RawClient[]> {
  const clients = await Promise.all(Array.from({ length: count }, () => servers.open(server)));
  await Promise.all(clients.map((client) => client.call('PING')));
  return clients;
}

it.runIf(BUN.isInstalled)('says so once on a runtime that has none, and serves', async () => {
  const server = await servers.start({ 'io-threads': 4 }, { node: BUN.command });
  const client = await servers.open(server);
  expect(await shares(client)).toEqual([]);
  expect(server.output.match(/Going on without I\/O threads/g)).toHaveLength(1);
});

describe('I/O threads', () => {
  it('get eight each and then even shares of the connections, whose places are refilled', async () => {
    const server = await start({ 'io-threads': 4 });
    const [first, second] = [await servers.open(server), await servers.open(server)];
    await openMany(server, 7);
    expect(await shares(first)).toEqual([8, 1]);
    await openMany(server, 21);
    expect(await shares(first)).toEqual([10, 10, 10]);
    second.close();
    await expect.poll(() => shares(first)).toEqual([9, 10, 10]);
    await openMany(server, 1);
    expect(await shares(first)).toEqual([10, 10, 10]);
  });

  it.runIf(process.platform === 'linux')('leave the main thread no write to a socket', async () => {
    const server = await start();
    const client = await servers.open(server);
    const value = 'v'.repeat(1000);
    await client.call('SET', 'k', value);
    const written = () => mainThreadCount(server.pid, 'wchar');
    const before = written();
    for (let i = 0; i < 500; i++) expect(await client.call('GET', 'k')).toBe(value);
    // A wake-up is a write of 8 bytes.
    expect((written() - before) / 500).toBeLessThan(40);
  });

  it.runIf(process.platform === 'linux')(
    "share wake-ups among a crowd, whatever the main thread's own client sends",
    async () => {
      const dir = mkdtempSync(join(tmpdir(), 'ringshard-threads-'));
      servers.later(() => rmSync(dir, { recursive: true }));
      const unixsocket = join(dir, 'socket');
      const server = await start({
        'io-threads': 3,
        port: await freePort(),
        unixsocket,
        'io-threads-batch-us': 100_000,
      });
      // No I/O thread gets a Unix socket.
      const kept = await RawClient.open(unixsocket);
      servers.later(() => kept.close());
      const crowd = await openMany(server, 48);
      /** Each wake-up of a thread is one write, and so is each reply to the kept client. */
      const writesPerRequest = async () => {
        const before = mainThreadCount(server.pid, 'syscw');
        const replies = [];
        for (const client of crowd) {
          replies.push(client.call('GET', 'k'));
          kept.send(request('GET', 'k'));
          await sleep(1);
        }
        expect(await Promise.all(replies)).toEqual(crowd.map(() => null));
        await kept.replies(crowd.length);
        return (mainThreadCount(server.pid, 'syscw') - before) / crowd.length;
      };
      await expect.poll(writesPerRequest).toBeLessThan(0.3);
      await kept.call('CONFIG', 'SET', 'io-threads-batch-us', 0);
      await expect.poll(writesPerRequest).toBeGreaterThan(1);
    },
  );

  it('carry values that are longer than their rings, for several clients at once', async () => {
    const server = await start();
    const exchange = async (i: number) => {
      const client = await servers.open(server);
      const value = Buffer.alloc(5 * MIB + i, `value ${i} of an odd length.`);
      client.send(Buffer.concat([request('SET', i, value), request('GET', i), request('GET', i), request('PING')]));
      const [, first, second, last] = await client.replies(4);
      return value.equals(first as Buffer) && value.equals(second as Buffer) && last === 'PONG';
    };
    expect(await Promise.all([0, 1, 2, 3].map(exchange))).toEqual([true, true, true, true]);
  });

  it('stop reading from a client that is paused, and lose nothing of it', async () => {
    const server = await start();
    const [admin, writer] = [await servers.open(server), await servers.open(server)];
    await admin.call('CLIENT', 'PAUSE', 100_000, 'WRITE');
    for (let i = 0; i < 640; i++) writer.send(request('APPEND', 'k', Buffer.alloc(100_000)));
    for (let i = 0; i < 300; i++) await admin.call('PING');
    expect(writer.socket.writableLength).toBeGreaterThan(32 * MIB);
    await admin.call('CLIENT', 'UNPAUSE');
    expect((await writer.replies(640)).at(-1)).toBe(64_000_000);
  });

  it('count what they have not written against the output limit', async () => {
    const server = await start({ 'client-output-buffer-limit': 'pubsub 1mb 0 0' });
    const [publisher, slow] = [await servers.open(server), await servers.open(server)];
    await slow.call('SUBSCRIBE', 'news');
    slow.socket.pause();
    await expect.poll(() => publisher.call('PUBLISH', 'news', Buffer.alloc(MIB / 2)), { interval: 1 }).toBe(0);
  });

  it('deliver the last replies to a slow reader at shutdown', async () => {
    const server = await start({ 'shutdown-timeout': 100 });
    const [admin, slow] = [await servers.open(server), await servers.open(server)];
    await admin.call('SET', 'k', Buffer.alloc(20 * MIB + 20_000));
    slow.socket.pause();
    slow.send(request('GET', 'k'));
    await expect.poll(() => admin.call('INFO', 'stats')).toContain('keyspace_hits:1');
    server.signal('SIGTERM');
    await admin.closed();
    slow.socket.resume();
    expect(await slow.reply()).toHaveLength(20 * MIB + 20_000);
    expect(await server.exited).toBe(0);
  });

  it('close only their own connections when they die, and are replaced', async () => {
    const server = await start({ 'io-threads': 3 }, { NODE_OPTIONS: `--require ${JSON.stringify(END_THREAD)}` });
    const [survivor] = (await openMany(server, 8)) as [RawClient];
    const victim = await servers.open(server);
    await victim.call('SET', 'k', 'v');
    victim.send(request('BLPOP', 'list', 0));
    await expect.poll(() => survivor.call('INFO', 'clients')).toContain('blocked_clients:1');
    server.signal('SIGUSR2');
    expect(await victim.closed()).toEqual([]);
    await expect.poll(() => survivor.call('INFO', 'clients')).toMatch(/connected_clients:8\r[\s\S]*blocked_clients:0/);
    expect(await (await servers.open(server)).call('GET', 'k')).toBe('v');
    expect(await shares(survivor)).toEqual([8, 1]);
    expect(server.output).toContain('An I/O thread has died');
  });

  describe('with TLS', () => {
    let authority: Authority;
    let files: ReturnType<typeof writeFiles>;
    beforeAll(async () => {
      authority = await makeAuthority();
      const { cert, key } = await authority.issue('server');
      files = writeFiles({ crt: cert, key });
    });
    afterAll(() => rmSync(files.folder, { recursive: true }));

    it("resume each other's sessions", async () => {
      const port = await freePort();
      const tls = { 'tls-cert-file': files.path('crt'), 'tls-key-file': files.path('key'), 'tls-auth-clients': 'no' };
      await start({ ...tls, 'tls-port': port, 'io-threads': 3 });
      const open = async (session?: Buffer) => {
        const client = await RawClient.openSecure({ port, ca: authority.cert, ...(session && { session }) });
        servers.later(() => client.close());
        return client;
      };
      const first = await open();
      const [session] = await once(first.socket, 'session');
      for (const client of [await open(session), await open(session)]) {
        expect(await client.call('PING')).toBe('PONG');
        expect((client.socket as TLSSocket).isSessionReused()).toBe(true);
      }
      expect(await shares(first)).toEqual([2, 1]);
    });
  });
});
