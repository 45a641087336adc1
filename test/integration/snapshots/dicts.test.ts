/** Hashes and sets through files, the log, import and export. */
import { copyFileSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { SnapshotKey } from '../../../src/lifecycle/snapshot/rdb/snapshot-key.js';
import { dict, fetchDicts, largeDicts, linesOf, requestsFor, smallDicts } from '../../support/dicts.js';
import { isInstalled, REDIS_PEERS } from '../../support/installed.js';
import type { RawClient } from '../../support/raw-client.js';
import { copyByDump, fileIn, transfer, useSavingServers } from '../../support/saving-servers.js';
import { codecEngine, decodeFile, encodeFile } from '../../support/snapshot.js';
import { names } from '../../support/values.js';
import { waitFor } from '../../support/wait.js';

const { newDirectory, start, startPeer } = useSavingServers();
const codec = codecEngine();
const samples = (withFieldExpiry: boolean) => [...smallDicts(withFieldExpiry), ...largeDicts(withFieldExpiry)];
const KEYS = samples(true);
/** Import and export carry TTLs, so times may drift. */
const HOUR = 3_600_000;

const directoryWith = (keys?: readonly SnapshotKey[]) => newDirectory(keys && encodeFile(codec, keys).file);

async function expectKeys(client: RawClient, keys: readonly SnapshotKey[], precision = 1): Promise<void> {
  expect(linesOf(await fetchDicts(client), precision)).toEqual(linesOf(keys, precision));
}

it('loads, saves and reloads them', async () => {
  const dir = directoryWith(KEYS);
  const { client } = await start({ dir, shards: 4 });
  await client.call('CONFIG', 'SET', 'set-max-intset-entries', 1);
  expect(await client.call('DEBUG', 'RELOAD')).toBe('OK');
  expect(await client.call('OBJECT', 'ENCODING', 'int16')).not.toBe('intset');
  await expectKeys(client, KEYS);
  expect(await client.call('HKEYS', 'ordered')).toEqual(['z', '', 'm', 'a']);
});

it('seeds a log with them, compacts it, and starts from it with other shards', async () => {
  const dir = directoryWith(KEYS);
  const { server, client } = await start({ dir, appendonly: true, shards: 1 });
  expect(await client.call('DEBUG', 'RELOAD')).toMatch(/^-ERR.*only the log/);
  await client.call('SADD', 'later', 'a');
  await client.call('BGREWRITEAOF');
  await waitFor(() => readdirSync(join(dir, 'snapshotdir')).filter((name) => name.endsWith('.rdb')).length === 2);
  await copyByDump(client, client);
  await server.close();
  rmSync(fileIn(dir));
  await expectKeys((await start({ dir, appendonly: true, shards: 3 })).client, [...KEYS, dict('set', 'later', ['a'])]);
});

it.each([1, 2])('loads its own file when it is full and may not evict (%i shards)', async (shards) => {
  const options = { dir: directoryWith(), shards, maxmemory: '8mb' };
  const { server, client } = await start(options);
  const pairs = names('f', 100).flatMap((name, i) => [name, 'v'.repeat(100 + i)]);
  let keys = 0;
  while ((await client.call('HSET', keys, ...pairs)) === 100) keys++;
  await client.call('SAVE');
  await server.close();
  const again = (await start(options)).client;
  expect(await again.call('DBSIZE')).toBe(keys);
  expect(await again.call('SET', 'more', Buffer.alloc(1_000_000))).toMatch(/^-OOM/);
});

it('takes the last of duplicate keys, and refuses duplicate elements', async () => {
  const [first, last] = [dict('set', 'k', names('a', 4000)), dict('hash', 'k', names('b', 4000))];
  await expectKeys((await start({ dir: directoryWith([first, last]) })).client, [last]);
  const dir = directoryWith([dict('set', 'k', [...names('a', 4000), ...names('a', 4000)])]);
  await expect(start({ dir })).rejects.toThrow("can't be loaded: it is damaged: a hash or set has an element twice");
});

it('imports them from a file and a server, and exports them with RINGSHARD_PASSWORD', async () => {
  const [first, second] = [await start({ shards: 2 }), await start({ requirepass: 'secret' })];
  await first.client.call('SADD', 'members', 'replaced');
  await transfer('import', fileIn(directoryWith(KEYS)), first.url);
  await transfer('import', first.url, second.url, { RINGSHARD_PASSWORD: 'secret' });
  const path = fileIn(directoryWith());
  await transfer('export', second.url, path, { RINGSHARD_PASSWORD: 'secret' });
  expect(linesOf(decodeFile(codec, readFileSync(path)).keys, HOUR)).toEqual(linesOf(KEYS, HOUR));
});

for (const kind of REDIS_PEERS) {
  const { program } = kind;
  it.skipIf(!isInstalled(program))(`exchanges files and payloads with ${program}`, async () => {
    const [theirs, ours] = [directoryWith(), directoryWith()];
    // Large listpacks, which are compressed as a whole.
    const options = ['--hash-max-listpack-entries', '500', '--hash-max-listpack-value', '200000'];
    const { client: peer, url: peerUrl } = await startPeer(kind, theirs, ...options);
    // Of the servers with field expiry, only Redis reads RDB 12.
    const keys = samples(/redis_version:(7\.4|[89])/.test(String(await peer.call('INFO', 'server'))));
    for (const words of keys.flatMap(requestsFor)) await peer.callWith(words);
    await peer.call('SAVE');
    copyFileSync(fileIn(theirs), fileIn(ours));
    const { client, url } = await start({ dir: ours, shards: 4 });
    await client.call('SAVE');
    copyFileSync(fileIn(ours), fileIn(theirs));
    expect(await peer.call('DEBUG', 'RELOAD', 'NOSAVE')).toBe('OK');
    await copyByDump(peer, client);
    await copyByDump(client, peer);
    await expectKeys(peer, keys);
    await client.call('FLUSHALL');
    await transfer('import', peerUrl, url);
    await expectKeys(client, keys, HOUR);
  });
}
