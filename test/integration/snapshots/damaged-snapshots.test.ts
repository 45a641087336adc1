/** Startup from snapshots that contain duplicate keys. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Client, type CreateServerOptions, createServer, type EmbeddedServer } from 'ringshard';
import { expect, it } from 'vitest';
import { SURE_FIELD } from '../../../src/consensus/apply/shared-state.js';
import type { SnapshotKey } from '../../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { useServers } from '../../support/servers.js';
import { codecEngine, decodeFile, encodeFile } from '../../support/snapshot.js';

const servers = useServers();

interface Started {
  readonly server: EmbeddedServer;
  readonly client: Client;
  readonly log: readonly string[];
}

async function start(options: CreateServerOptions): Promise<Started> {
  const log: string[] = [];
  const server = await createServer({ shards: 2, ...options, onLog: (line) => log.push(line) });
  servers.later(() => server.close());
  return { server, client: server.client(), log };
}

function directory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-damaged-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

function record(key: string, value: string, cas?: bigint): SnapshotKey {
  const extension = cas === undefined ? {} : { extension: { cas, flags: 0, marks: 0 } };
  return { database: 0, key: Buffer.from(key), value: Buffer.from(value), expiry: 0, ...extension };
}

/** Rewrites the snapshots as if the server that took them had failed to find a key and stored it twice. */
function damageSnapshots(dir: string): void {
  const snapshots = join(dir, 'snapshotdir');
  for (const name of readdirSync(snapshots)) {
    const path = join(snapshots, name);
    const engine = codecEngine();
    const { keys, decoder } = decodeFile(engine, readFileSync(path));
    const { [SURE_FIELD]: sure, ...aux } = decoder.aux;
    expect(sure).toBeDefined();
    const twice = [record('twice', 'newer', 9n), ...keys, record('twice', 'older', 5n), record('only here', 'x')];
    writeFileSync(path, encodeFile(engine, twice, aux).file);
  }
}

it('keeps the last duplicate in a plain dump.rdb, whatever its size', async () => {
  const dir = directory();
  const others = Array.from({ length: 100 }, (_, i) => record(`other:${i}`, 'x'));
  const long = 'long'.repeat(50_000);
  const keys = [record('a', long), record('b', '1'), record('a', 'short'), ...others, record('b', long)];
  writeFileSync(join(dir, 'dump.rdb'), encodeFile(codecEngine(), keys).file);
  const { client, log } = await start({ dir });
  expect(await client.call('DBSIZE')).toBe(102);
  expect([await client.call('STRLEN', 'a'), await client.call('STRLEN', 'b')]).toEqual([5, long.length]);
  expect(log.join('')).toMatch(/Keys were in a file twice.*keys=2/);
  expect(log.join('')).toMatch(/DB loaded from disk keys=102/);
});

it('rebuilds the data from the log if the log is complete', async () => {
  const options = { dir: directory(), appendonly: true };
  const { server, client } = await start(options);
  for (const value of ['first', 'right']) await client.call('SET', 'twice', value);
  expect(await client.call('RAFT', 'SNAPSHOT')).toBe('OK');
  await client.call('SET', 'later', 'x');
  await server.close();
  damageSnapshots(options.dir);
  const again = await start(options);
  expect(again.log.join('')).toContain('the data is made anew from the log');
  expect(await again.client.call('MGET', 'twice', 'later', 'only here')).toEqual(['right', 'x', null]);
  // The next start has a snapshot that it can trust.
  expect(await again.client.call('RAFT', 'SNAPSHOT')).toBe('OK');
  await again.server.close();
  expect((await start(options)).log.join('')).toContain('data was loaded from a snapshot');
});

it('deduplicates keys and logs their count if the log was compacted', async () => {
  const options = { dir: directory(), appendonly: true, logSegmentSize: 2 ** 20, logKeepSize: 0 };
  const { server, client } = await start(options);
  for (let i = 0; i < 3; i++) {
    for (let j = 0; j < 3; j++) await client.call('SET', 'large', String(j).repeat(2 ** 20));
    expect(await client.call('RAFT', 'SNAPSHOT')).toBe('OK');
  }
  await client.call('SET', 'later', 'x');
  await server.close();
  damageSnapshots(options.dir);
  const again = await start(options);
  expect(again.log.join('')).toContain('it has 1 keys twice');
  expect(again.log.join('')).toMatch(/Keys were in a file twice.*keys=1/);
  expect(await again.client.call('MGET', 'twice', 'later', 'only here')).toEqual(['newer', 'x', 'x']);
  expect(await again.client.call('DBSIZE')).toBe(4);
});
