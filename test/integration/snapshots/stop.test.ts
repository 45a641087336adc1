/** Shutdown persists the data regardless of what clients do. */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'ringshard';
import { expect, it } from 'vitest';
import { type RawClient, request } from '../../support/raw-client.js';
import { ifThorough } from '../../support/seed.js';
import { type Launch, ServerProcess } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const servers = useServers();
/** A long timeout, so that no test passes merely because shutdown timed out. */
const PATIENT = { 'shutdown-timeout': 3600 };
const POINT = { save: '3600 1' };

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-stop-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

/** Launch options that block a save until `file` is removed, and then fail it. */
function heldSave(file: string): Launch {
  writeFileSync(file, '');
  const preload = new URL('../../support/held-save.mjs', import.meta.url);
  return { env: { NODE_OPTIONS: `--import=${preload}`, HELD_SAVE: file } };
}

/** Adds a client that requests more than the socket buffers hold and never reads. */
async function addStuckClient(port: number, open: () => Promise<RawClient>): Promise<void> {
  const client = await open();
  await client.call('SET', 'big', Buffer.alloc(40_000_000));
  client.socket.pause();
  client.send(Buffer.concat([request('GET', 'big'), request('GET', 'big')]));
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  servers.later(() => socket.destroy());
  // Half a request.
  socket.write('*3\r\n$3\r\nSET\r\n$1\r\na\r\n$100\r\nxx');
}

it('saves before it waits for clients', async () => {
  const dir = newDirectory();
  const server = await servers.start({ dir, ...POINT, ...PATIENT });
  const client = await servers.open(server);
  await addStuckClient(server.port, () => servers.open(server));
  await client.call('SET', 'a', 1);
  server.signal('SIGTERM');
  // Idle clients are closed while the server waits for the stuck one.
  expect(await client.closed()).toEqual([]);
  expect(existsSync(join(dir, 'dump.rdb'))).toBe(true);
  expect(server.hasExited).toBe(false);
  await server.kill();
  const again = await servers.open(await servers.start({ dir }));
  expect(await again.call('GET', 'a')).toBe('1');
});

it('closes the log before it waits for clients', async () => {
  const dir = newDirectory();
  const log = { dir, appendonly: 'yes', 'log-segment-size': '1mb' };
  const server = await servers.start({ ...log, ...PATIENT });
  const client = await servers.open(server);
  await addStuckClient(server.port, () => servers.open(server));
  await client.call('SET', 'a', 1);
  server.signal('SIGTERM');
  expect(await client.closed()).toEqual([]);
  // The second server can lock the directory only if the log is closed.
  const again = await servers.open(await servers.start(log));
  expect(await again.call('GET', 'a')).toBe('1');
  expect(server.hasExited).toBe(false);
});

it.each(['direct', ...ifThorough('ring')])(
  'saves every acknowledged write under load (dispatch %s)',
  async (dispatch) => {
    const dir = newDirectory();
    const server = await servers.start({ dir, shards: 3, dispatch, ...POINT, 'shutdown-timeout': 60 });
    const clients = await Promise.all(Array.from({ length: 4 }, () => servers.open(server)));
    const change = (who: number, i: number) =>
      i % 10 === 9 ? request('RENAME', `${who}:${i - 1}`, `${who}:${i}`) : request('SET', `${who}:${i}`, i);
    for (const [who, client] of clients.entries()) {
      let next = 0;
      // One write per turn: a loop would not end while the server keeps up.
      const go = () => {
        if (client.isClosed) return;
        if (client.socket.write(Buffer.concat(Array.from({ length: 500 }, () => change(who, next++)))))
          setImmediate(go);
      };
      client.socket.on('drain', go);
      go();
    }
    await waitFor(() => clients.every((client) => client.received > 2000));
    server.signal('SIGTERM');
    expect(await server.exited).toBe(0);
    const reader = await servers.open(await servers.start({ dir, shards: 3 }));
    for (const [who, client] of clients.entries()) {
      const replies = await client.closed();
      expect(new Set(replies)).toEqual(new Set(['OK']));
      // An unacknowledged request may have renamed the last key.
      const keys = replies.slice(0, -1).flatMap((_, i) => (i % 10 === 8 ? [] : [`${who}:${i}`]));
      expect(await reader.callWith(['EXISTS', ...keys])).toBe(keys.length);
    }
  },
);

it('serves reads and holds writes during the final save, and resumes if it fails', async () => {
  const dir = newDirectory();
  const hold = join(dir, 'hold');
  const options = { dir, ...POINT, 'stop-writes-on-bgsave-error': 'no', 'http-port': 'any' };
  const server = await servers.start(options, heldSave(hold));
  const [client, writer, asker] = [await servers.open(server), await servers.open(server), await servers.open(server)];
  await client.call('SET', 'a', 1);
  asker.send(request('SHUTDOWN'));
  await waitFor(async () => String(await client.call('INFO', 'persistence')).includes('rdb_bgsave_in_progress:1'));
  writer.send(request('INCR', 'a'));
  await waitFor(async () => String(await client.call('INFO', 'clients')).includes('blocked_clients:1'));
  expect(await client.call('GET', 'a')).toBe('1');
  server.signal('SIGTERM');
  await waitFor(() => server.output.includes('Received SIGTERM again: the data is being saved'));
  await waitFor(() => existsSync(`${hold}.begun`));
  rmSync(hold);
  expect(await asker.replies(1)).toMatchObject([{ text: 'ERR Errors trying to SHUTDOWN. Check logs.' }]);
  expect(await writer.replies(1)).toEqual([2]);
  expect(server.output).toContain("Error trying to save the DB, can't exit");
  expect(await client.call('SHUTDOWN', 'ABORT')).toBe('-ERR No shutdown in progress.');
  // This time the save succeeds.
  server.signal('SIGTERM');
  expect(await server.exited).toBe(0);
  const again = await servers.open(await servers.start({ dir }));
  expect(await again.call('GET', 'a')).toBe('2');
});

it('exits with an error despite a failed save if shutdown is forced', async () => {
  const dir = newDirectory();
  const server = await servers.start({ dir, ...POINT, 'shutdown-on-sigterm': 'force' });
  await (await servers.open(server)).call('SET', 'a', 1);
  renameSync(dir, `${dir}-away`);
  servers.later(() => rmSync(`${dir}-away`, { recursive: true, force: true }));
  server.signal('SIGTERM');
  expect(await server.exited).toBe(1);
  expect(server.output).toMatch(/The data was not saved: .*no such file/);
});

it('leaves the dump untouched when stopped during startup', async () => {
  const dir = newDirectory();
  const file = join(dir, 'dump.rdb');
  // Loading from a FIFO without a writer never finishes.
  execFileSync('mkfifo', [file]);
  const options = ['--port', '0', '--http-port', '0', '--memcached-port', '0', '--shards', '1', '--save', '3600 1'];
  const server = new ServerProcess([...options, '--dir', dir, '--pidfile', join(dir, 'pid')]);
  servers.later(() => server.kill());
  await waitFor(() => existsSync(join(dir, 'pid')));
  server.signal('SIGTERM');
  expect(await server.exited).toBe(null);
  expect(server.output).toContain('Received SIGTERM while starting');
  expect(execFileSync('ls', ['-F', dir], { encoding: 'utf8' })).toBe('dump.rdb|\n');
});

it('close() does not wait for the rest of an upload', async () => {
  const dir = newDirectory();
  const server = await createServer({ dir, save: POINT.save, httpPort: 'any', shutdownTimeout: 3600 });
  const { port } = new URL(server.httpUrl as string);
  const socket = connect(Number(port), '127.0.0.1').on('error', () => {});
  let answer = '';
  socket.on('data', (text: Buffer) => {
    answer += text.toString();
  });
  socket.write(
    `GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\nPUT /v1/keys/b HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100\r\n\r\nhalf`,
  );
  await waitFor(() => answer.includes('"ok"'));
  const client = server.client();
  const set = client.set('a', 'from this turn');
  await server.close();
  await set;
  expect(answer).toContain('503 Service Unavailable');
  const again = await createServer({ dir });
  expect(await again.client().call('MGET', 'a', 'b')).toEqual(['from this turn', null]);
  await again.close();
});
