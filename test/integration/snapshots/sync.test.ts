/** SYNC and PSYNC send a snapshot, and refuse replicas. */

import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer } from 'ringshard';
import { expect, it } from 'vitest';
import { library } from '../../support/functions.js';
import { RawClient } from '../../support/raw-client.js';
import { useServers } from '../../support/servers.js';
import { codecEngine, decodeFile } from '../../support/snapshot.js';

const { later } = useServers();

async function start(options: Parameters<typeof createServer>[0] = {}) {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-sync-'));
  later(() => rmSync(dir, { recursive: true, force: true }));
  const server = await createServer({ dir, ...options });
  later(() => server.close());
  const client = await RawClient.open(server.port);
  later(() => client.close());
  return { dir, port: server.port, client };
}

/** Reads until the server closes the connection. */
async function download(port: number, requests: string): Promise<{ before: string; keys: number; libraries: number }> {
  const socket = connect(port, '127.0.0.1');
  socket.write(requests);
  const bytes = Buffer.concat(await socket.toArray());
  const [head = '', before = '', length] = /^([^$]*)\$(\d+)\r\n/.exec(bytes.toString('latin1')) ?? [];
  expect(bytes.length - head.length).toBe(Number(length));
  const { keys, decoder } = decodeFile(codecEngine(), bytes.subarray(head.length));
  return { before: before.trim(), keys: keys.length, libraries: decoder.libraries.length };
}

it.each([{ shards: 1 }, { shards: 4, appendonly: true }])('sends snapshots during a save: %j', async (options) => {
  const { dir, port, client } = await start(options);
  await client.callWith(['MSET', 'big', Buffer.alloc(8_000_000), ...Array.from({ length: 200 }, (_, i) => i)]);
  await client.call('FUNCTION', 'LOAD', library('f', ''));
  const results = await Promise.all([
    client.call('SAVE'),
    download(port, 'SYNC\r\nPING\r\n'),
    download(port, 'REPLCONF capa eof rdb-only 1\r\nPSYNC ? -1\r\n'),
    download(port, 'REPLCONF rdb-filter-only functions\r\nSYNC\r\n'),
  ]);
  expect(results).toEqual([
    'OK',
    { before: '', keys: 101, libraries: 1 },
    { before: expect.stringMatching(/^\+OK\s+\+FULLRESYNC \w{40} 0$/), keys: 101, libraries: 1 },
    { before: '+OK', keys: 0, libraries: 1 },
  ]);
  expect(readdirSync(dir).filter((name) => name.startsWith('dump'))).toEqual(['dump.rdb']);
});

it('reports a snapshot that failed, and refuses a replica', async () => {
  const { dir, port, client } = await start();
  rmSync(dir, { recursive: true });
  const socket = connect(port, '127.0.0.1');
  socket.write('SYNC\r\nQUIT\r\n');
  expect((await socket.toArray()).join('')).toMatch(/^\n*-ERR .*ENOENT/);
  expect(await client.call('REPLCONF', 'no', 1)).toBe('-ERR Unrecognized REPLCONF option: no');
  expect(await client.call('PSYNC', '?', -1)).toMatch(/cannot have Redis replicas/);
  expect(await client.call('REPLCONF', 'listening-port', 1)).toBe('OK');
  expect(await client.call('SYNC')).toMatch(/cannot have Redis replicas/);
});
