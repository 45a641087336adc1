/** RESP on a Unix socket. */
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { createServer } from '../../dist/index.js';
import { useServers } from '../support/servers.js';

const servers = useServers();
let dir: string;
let path: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'unix-'));
  path = join(dir, 'r.sock');
  return () => rmSync(dir, { recursive: true, force: true });
});

function ioredis(): Redis {
  const client = new Redis({ path }).on('error', () => {});
  onTestFinished(() => client.disconnect());
  return client;
}

describe.skipIf(process.platform === 'win32')('a Unix socket', () => {
  it('serves ioredis and node-redis without any port, and is removed at the end', async () => {
    const server = await createServer({ dir, unixsocket: 'r.sock', unixsocketperm: '660' });
    onTestFinished(() => server.close());
    expect([server.port, server.url, statSync(path).mode & 0o777]).toEqual([0, `unix://${path}`, 0o660]);
    const [client, other] = [ioredis(), await createClient({ socket: { path, tls: false } }).connect()];
    const long = 'x'.repeat(3_000_000);
    const popped = other.blPop('list', 0);
    await client.rpush('list', long);
    expect((await popped)?.element === long).toBe(true);
    other.destroy();
    expect(await client.client('INFO')).toMatch(new RegExp(` addr=${path}:0 laddr=${path}:0 .* flags=U `));
    expect(await client.info('server')).toContain(`listener0:name=unix,bind=${path}\r\n`);
    await server.close();
    expect(existsSync(path)).toBe(false);
  });

  it('counts as local, needs the password, and shows in MONITOR', async () => {
    await servers.start({ port: 'any', unixsocket: path, 'enable-debug-command': 'local' });
    const client = ioredis();
    expect(await client.call('DEBUG', 'SLEEP', 0)).toBe('OK');
    const monitor = await client.monitor();
    onTestFinished(() => monitor.on('error', () => {}).disconnect());
    const source = new Promise((resolve) => monitor.once('monitor', (_time, _args, from) => resolve(from)));
    await client.get('a');
    expect(await source).toBe(`unix:${path}`);
    await client.config('SET', 'requirepass', 'secret');
    await expect(ioredis().get('a')).rejects.toThrow('NOAUTH');
  });

  it("replaces a killed server's socket, but not a running one's", async () => {
    await (await servers.start({ port: 'any', unixsocket: path })).kill();
    expect(existsSync(path)).toBe(true);
    const first = await servers.start({ port: 'any', unixsocket: path });
    await expect(servers.start({ port: 'any', unixsocket: path })).rejects.toThrow('address already in use');
    expect(await ioredis().info('server')).toContain(`process_id:${first.pid}\r\n`);
  });

  it('does not start without its only way in, and leaves other files alone', async () => {
    writeFileSync(path, 'data');
    await expect(createServer({ unixsocket: path })).rejects.toThrow(`can't listen on the Unix socket ${path}`);
    expect(readFileSync(path, 'utf8')).toBe('data');
    await expect(createServer({ unixsocket: join(dir, 's'.repeat(110)) })).rejects.toThrow('the path is longer than');
  });
});
