/** Directory locking: only one server at a time writes to a data directory. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { ServerProcess } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const servers = useServers();
let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'ringshard-one-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
});

const options = () => ({ appendonly: 'yes', dir, 'log-segment-size': '1mb' });

/** Starts a server without waiting for it to be ready. */
function begin(more: Readonly<Record<string, string>> = {}): ServerProcess {
  const off = { port: '0', bind: '127.0.0.1', 'memcached-port': '0', 'http-port': '0', shards: '1' };
  const all = Object.entries({ ...off, ...options(), ...more });
  const server = new ServerProcess(all.flatMap(([name, value]) => [`--${name}`, value]));
  servers.later(() => server.kill());
  return server;
}

it('a second server logs the lock holder, and takes over the data when it exits', async () => {
  const first = await servers.start(options());
  expect(await (await servers.open(first)).call('SET', 'a', '1')).toBe('OK');
  const second = begin();
  await waitFor(() => second.output.includes('waiting for its end'));
  expect(second.output).toContain(`${dir}/appendonlydir: the directory is in use by process ${first.pid}`);
  first.signal('SIGTERM');
  expect(await first.exited).toBe(0);
  await second.ready();
  expect(await (await servers.open(second)).call('GET', 'a')).toBe('1');
});

it('the snapshot directory is locked too', async () => {
  const first = await servers.start(options());
  const second = begin({ appenddirname: 'another' });
  await waitFor(() => second.output.includes('waiting for its end'));
  expect(second.output).toContain(`${dir}/snapshotdir: the directory is in use by process ${first.pid}`);
});

it('a server that loses its lock exits and logs why', async () => {
  const server = await servers.start(options());
  // Simulate a takeover by removing the lock file.
  const directory = join(dir, 'appendonlydir');
  for (const name of readdirSync(directory)) if (name.startsWith('lock-')) rmSync(join(directory, name));
  expect(await server.exited).toBe(1);
  expect(server.output).toContain(`${directory}: another process has taken the directory over`);
});
