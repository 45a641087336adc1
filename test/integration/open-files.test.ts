/** Under a low open-file limit, clients must not use up the descriptors that the log needs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { freePort } from '../support/free-port.js';
import { folderOf } from '../support/load/folders.js';
import { RawClient, request } from '../support/raw-client.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();
const VALUE = Buffer.alloc(100_000, 'x');

/** Opens `count` idle connections and collects what the server sends them. */
function connectMany(port: number, count: number): { readonly sockets: Socket[]; readonly received: string[] } {
  const received: string[] = [];
  const sockets = Array.from({ length: count }, () => {
    const socket = connect(port, '127.0.0.1').on('error', () => {});
    socket.on('data', (text: Buffer) => received.push(text.toString()));
    servers.later(() => socket.destroy());
    return socket;
  });
  return { sockets, received };
}

it('reserves descriptors for the log and rejects excess clients', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-files-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  const [memcachedPort, httpPort] = [await freePort(), await freePort()];
  const ports = { 'memcached-port': memcachedPort, 'memcached-udp-port': 0, 'http-port': httpPort };
  const node = ['sh', '-c', 'ulimit -n 120; exec "$0" "$@"', process.execPath];
  const server = await servers.start({ ...ports, appendonly: 'yes', 'log-segment-size': '1mb', dir }, { node });
  const { port } = server;
  expect(server.output).toMatch(/Current maximum open files is 120. maxclients has been reduced to \d+ to compensate/);
  const writer = await RawClient.open(port);
  servers.later(() => writer.close());
  const [, most] = (await writer.call('CONFIG', 'GET', 'maxclients')) as [string, string];
  expect(await writer.call('CONFIG', 'SET', 'maxclients', 10_000)).toContain(
    `The operating system is not able to handle the specified number of clients, try with ${most}`,
  );
  const resp = connectMany(port, 150);
  await waitFor(() => resp.received.length >= 150 - Number(most));
  expect(new Set(resp.received)).toEqual(new Set(['-ERR max number of clients reached\r\n']));
  const memcached = connectMany(memcachedPort, 1);
  await waitFor(() => memcached.received.length === 1);
  expect(memcached.received).toEqual(['ERROR Too many open connections\r\n']);
  const web = connectMany(httpPort, 100);
  await waitFor(() => web.received.length >= 50);
  expect(web.received[0]).toMatch(/^HTTP\/1.1 503 /);
  // Several segments.
  for (let i = 0; i < 50; i++) writer.send(request('SET', `key${i}`, VALUE));
  expect(new Set(await writer.replies(50))).toEqual(new Set(['OK']));
});

const limitedTo = (files: number) => ['sh', '-c', `ulimit -n ${files}; exec "$0" "$@"`, process.execPath];

it('keeps descriptors for the threads that start later', async () => {
  const server = await servers.start({ 'io-threads': 16, shards: 2, dir: folderOf({}) }, { node: limitedTo(300) });
  const client = await servers.open(server);
  const [, most] = (await client.call('CONFIG', 'GET', 'maxclients')) as [string, string];
  for (let i = 1; i < Number(most); i++) expect(await (await servers.open(server)).call('PING')).toBe('PONG');
  const library = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";
  expect(await client.call('FUNCTION', 'LOAD', library)).toBe('shop');
  expect(await client.call('EVAL', 'for i = 1, 2e7 do end return 1', 0)).toBe(1);
  expect(await client.call('SAVE')).toBe('OK');
  expect(server.output).not.toContain('thread');
});

it('refuses to start if no descriptor is left for a client', async () => {
  await expect(servers.start({}, { node: limitedTo(40) })).rejects.toThrow(/lets it open 40 files, and it needs \d+/);
});
