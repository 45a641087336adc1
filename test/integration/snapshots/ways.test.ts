/** Every kind of key and of search index, along every way that data travels. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CreateServerOptions } from 'ringshard';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { binOfKey, Groups } from '../../support/groups.js';
import { fileOf, isInstalled, REDIS } from '../../support/installed.js';
import {
  faultsOfKind,
  INDEX_KINDS,
  KEY_KINDS,
  type KeyKind,
  LEASE,
  searchKind,
  writeKind,
} from '../../support/key-kinds.js';
import { type RawClient, request } from '../../support/raw-client.js';
import { copyByDump, fileIn, runTool, useSavingServers } from '../../support/saving-servers.js';
import { ifThorough } from '../../support/seed.js';

const { start, startPeer, newDirectory } = useSavingServers();
const ALL = [...KEY_KINDS, LEASE];
const STRINGS = KEY_KINDS.filter(({ covers }) => covers.includes('TYPE_STRING'));
const WITHOUT_LEASE = new RegExp(
  `^0 .*ed ${KEY_KINDS.length} keys.*; left out: 1 key \\(with a lease but no value\\)\n$`,
  's',
);

async function fill(client: RawClient, kinds: readonly KeyKind[] = ALL): Promise<void> {
  for (const kind of kinds) await writeKind((...words) => client.call(...words), kind);
  if (kinds === ALL) for (const { source } of INDEX_KINDS) expect(await client.call('FT.CREATE', ...source)).toBe('OK');
}

async function filled(options: CreateServerOptions = {}) {
  const started = await start({ shards: 2, ...options });
  await expect.poll(() => started.client.call('DEL', 'k')).toBe(0);
  await fill(started.client);
  return started;
}

async function expectKinds({ client }: { client: RawClient }, kinds = KEY_KINDS): Promise<void> {
  const faults: string[] = [];
  for (const kind of kinds) faults.push(...(await faultsOfKind((...words) => client.call(...words), kind)));
  expect(faults).toEqual([]);
  // A way that takes all kinds of keys takes the indexes too.
  if (kinds.length < KEY_KINDS.length) return;
  expect(await client.call('FT._DEFINITIONS')).toEqual(INDEX_KINDS.map(({ source }) => source));
  for (const index of INDEX_KINDS)
    expect(await searchKind((...words) => client.call(...words), index)).toEqual(index.matches);
}

/** The second patch takes back the first. */
async function patchStrings(url: string | undefined, client: RawClient, kinds = STRINGS): Promise<void> {
  const headers = { 'content-type': 'application/merge-patch+json' };
  for (const { name } of kinds) {
    for (const b of [2, null]) {
      const body = JSON.stringify({ b });
      expect((await fetch(`${url}/v1/keys/${name}`, { method: 'PATCH', headers, body })).status).toBe(204);
      expect(JSON.parse(String(await client.call('GET', name))).b ?? null).toBe(b);
    }
  }
}

async function rewriteLog(client: RawClient): Promise<void> {
  await client.call('BGREWRITEAOF');
  await expect.poll(() => client.call('INFO', 'persistence')).toMatch(/aof_rewrite_in_progress:0/);
}

describe.each([
  { appendonly: false, debugCompressAll: false },
  ...ifThorough({ appendonly: true, debugCompressAll: false }),
  { appendonly: true, debugCompressAll: true },
])('appendonly $appendonly, strings compressed $debugCompressAll', ({ appendonly, debugCompressAll }) => {
  const mode = () => ({ appendonly, debugCompressAll, dir: newDirectory() });

  it('a restart, also from a snapshot', async () => {
    const options = mode();
    const first = await filled(options);
    if (!appendonly) await first.client.call('SAVE');
    await first.server.close();
    const second = await start({ ...options, shards: 3 });
    await expectKinds(second, ALL);
    if (!appendonly) return;
    await rewriteLog(second.client);
    await second.server.close();
    await expectKinds(await start(options), ALL);
  });

  it('backup and restore', async () => {
    const [from, to, directory] = [await filled(mode()), await start(mode()), newDirectory()];
    expect(await runTool('backup', from.url, directory)).toContain(`0 backed up ${ALL.length} keys`);
    expect(await runTool('restore', directory, to.url)).toMatch(WITHOUT_LEASE);
    await expectKinds(to);
  });

  it('backup and restore agree with the server about keys that are empty or only await their removal', async () => {
    const [{ client, server, url }, directory] = [await start(mode()), newDirectory()];
    await server.clock.freeze();
    expect(await client.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0)).toBe('OK');
    await client.call('XGROUP', 'CREATE', 'empty', 'g', 0, 'MKSTREAM');
    await client.call('CACHE.SET', 'invalid', 'v', 'TAGS', 't');
    await client.call('CACHE.INVALIDATE', 't');
    await client.call('SET', 'due', 'v', 'PX', 1);
    for (const count of [1, 2000]) {
      const pairs = Array.from({ length: 2 * count }, (_, i) => i);
      expect(await client.call('HSETEX', `hash${count}`, 'PX', 1, 'FIELDS', count, ...pairs)).toBe(1);
    }
    await server.clock.advance(10);
    expect(await runTool('backup', url, directory)).toMatch(/^0 /);
    expect(await runTool('restore', directory, url, '--replace')).toMatch(/^0 /);
    expect(await client.call('KEYS', '*')).toEqual(['empty']);
  });

  it('export, and import of the file or a start on it', async () => {
    const [from, to, dir] = [await filled(mode()), await start(mode()), newDirectory()];
    const said = await runTool('export', from.url, fileIn(dir));
    expect(said).toMatch(WITHOUT_LEASE);
    expect(said).toMatch(/Redis cannot load this file.*4 JSON documents.*--for redis/);
    expect(await runTool('import', fileIn(dir), to.url)).toMatch(/^0 [^;]*$/);
    await expectKinds(to);
    await expectKinds(await start({ dir }));
  });

  it('import from a server, after which tags still invalidate', async () => {
    const [from, to] = [await filled(mode()), await start(mode())];
    expect(await runTool('import', from.url, to.url)).toMatch(WITHOUT_LEASE);
    await expectKinds(to);
    await to.client.call('CACHE.INVALIDATE', 'all');
    expect(await to.client.call('EXISTS', 'tagged', 'long-flagged-tagged')).toBe(0);
  });

  it("DUMP and RESTORE, in which a string is Redis's whatever its attributes", async () => {
    const [from, to] = [await filled(mode()), await start(mode())];
    await copyByDump(from.client, to.client);
    await expectKinds(
      to,
      KEY_KINDS.filter((kind) => !STRINGS.includes(kind) || kind.name.includes('string')),
    );
    for (const { name } of STRINGS.filter((kind) => !kind.name.startsWith('varied'))) {
      from.client.send(
        Buffer.concat([request('DUMP', name), request('DUMP', name.startsWith('long') ? 'long-string' : 'string')]),
      );
      const [own, plain] = (await from.client.replies(2)) as [Buffer, Buffer];
      expect(own.equals(plain), name).toBe(true);
    }
  });

  it('server.snapshot()', async () => {
    const one = await filled(mode());
    await one.server.clock.freeze();
    const snapshot = await one.server.snapshot();
    await one.client.call('FLUSHALL');
    await one.server.restore(snapshot);
    await expectKinds(one);
  });

  it("HTTP's PATCH", async () => {
    const one = await filled({ ...mode(), httpPort: 'any' });
    await patchStrings(one.server.httpUrl, one.client);
    await expectKinds(one, ALL);
  });

  it("a script's rollback", async () => {
    const one = await filled({ ...mode(), scriptMaxMemory: '32mb' });
    for (const write of ["'DEL', key", "'SET', key, 'x'", "'EXPIRE', key, 99", "'APPEND', key, 'x'"]) {
      const script = `for _, key in ipairs(KEYS) do redis.pcall(${write}) end return string.rep('x', 1e8)`;
      expect(await one.client.call('EVAL', script, ALL.length, ...ALL.map(({ name }) => name))).toMatch(/^-.*memory/);
      await expectKinds(one, ALL);
    }
  });
});

it('a joining node', async () => {
  const member = async (nodeId: string) => ({
    nodeId,
    dir: newDirectory(),
    clusterPort: await freePort(),
  });
  const first = await filled({ ...(await member('a')), replicas: 2, logKeepSize: 0, debugCompressAll: true });
  await rewriteLog(first.client);
  const second = await start({ ...(await member('b')), join: new URL(first.url).host });
  // INFO counts the node's own keys, whereas a read could be passed on.
  await expect.poll(() => second.client.call('INFO', 'keyspace')).toContain(`db0:keys=${ALL.length},`);
  await expect.poll(() => second.client.call('DBSIZE')).toBe(ALL.length);
  await expectKinds(second, ALL);
});

it('a move, PATCH through another group, and backups between one group and two', async () => {
  const groups = await Groups.start(2, { isUnspread: true, options: { shards: 1 } });
  onTestFinished(() => groups.end());
  const node = await groups.leader(0);
  const cluster = { client: await node.open(), url: `redis://127.0.0.1:${node.ports.client}` };
  onTestFinished(() => cluster.client.close());
  // The keys leave this group compressed, and come back from the other in plain form.
  expect(await cluster.client.call('CONFIG', 'SET', 'debug-compress-all', 'yes')).toBe('OK');
  await fill(cluster.client);
  const bins = [...new Set(ALL.map(({ name }) => binOfKey(name)))];
  await groups.move(0, 1, bins);
  await groups.move(
    1,
    0,
    bins.filter((bin) => bin % 2 === 0),
  );
  await patchStrings(`http://127.0.0.1:${node.ports.http}`, cluster.client);
  await expectKinds(cluster, ALL);
  const single = await start();
  for (const [from, to] of [
    [cluster, single],
    [cluster, cluster],
    [single, cluster],
  ] as const) {
    const directory = newDirectory();
    expect(await runTool('backup', from.url, directory)).toMatch(/^0 /);
    expect(await runTool('restore', directory, to.url, '--replace')).toContain(`0 restored ${KEY_KINDS.length} keys`);
    await expectKinds(to);
  }
});

it('restore changes nothing if it finds fewer keys than the server counted', async () => {
  const [from, directory] = [await filled(), newDirectory()];
  await runTool('backup', from.url, directory);
  const file = readFileSync(fileIn(directory), 'latin1').replace('\0\x06string\x07{"a":1}', '');
  writeFileSync(fileIn(directory), file.slice(0, -8) + '\0'.repeat(8), 'latin1');
  const manifest = join(directory, 'backup.json');
  writeFileSync(manifest, readFileSync(manifest, 'utf8').replace(/(?<="checksum":")\w+/, '0'.repeat(16)));
  expect(await runTool('restore', directory, from.url, '--replace')).toContain(
    `1 ringshard restore: the server saved ${ALL.length} keys in dump.rdb, but ${ALL.length - 1} are found`,
  );
  await expectKinds(from, ALL);
});

it("export --for redis-json gives documents Redis's form", async () => {
  const dir = newDirectory();
  const said = await runTool('export', (await filled()).url, fileIn(dir), '--for', 'redis-json');
  expect(said).toMatch(/^0 warning: Redis before 8.8 .*\n.*left out: 2 search indexes.*2 Bloom filters/);
  await expectKinds(
    await start({ dir }),
    KEY_KINDS.filter(({ name }) => !name.includes('bloom')),
  );
});

it.skipIf(!isInstalled(fileOf(REDIS)))('Redis loads a saved file that has search indexes', async () => {
  const dir = newDirectory();
  const { client } = await start({ dir });
  for (const { source } of INDEX_KINDS) await client.call('FT.CREATE', ...source);
  await client.call('HSET', 'hash', 'g', 2);
  await client.call('SAVE');
  expect(await (await startPeer(REDIS, dir)).client.call('HGET', 'hash', 'g')).toBe('2');
});

it.skipIf(!isInstalled(fileOf(REDIS)))('Redis loads an export for it, and takes an import', async () => {
  const kinds = KEY_KINDS.filter(({ name }) => !/producer|released/.test(name));
  const [from, dir] = [await start(), newDirectory()];
  await fill(from.client, kinds);
  const common = kinds.filter(({ covers }) => !/TYPE_(STRING|MODULE)/.test(covers));
  expect(await runTool('export', from.url, fileIn(dir), '--for', 'redis')).toMatch(
    /^0 .*left out: .*4 JSON documents/s,
  );
  const redis = await startPeer(REDIS, dir);
  await expectKinds(redis, common);
  expect(await redis.client.call('DBSIZE')).toBe(common.length + STRINGS.length);
  for (const source of [fileIn(dir), from.url]) {
    await redis.client.call('FLUSHALL');
    expect(await runTool('import', source, redis.url)).toMatch(/^1 .*5 tag lists.*--skip-unknown/);
    const said = await runTool('import', source, redis.url, '--skip-unknown');
    for (const part of ['0 imported', '4 stale values', '5 tag lists', '2 stale periods', '4 memcached flag values'])
      expect(said).toContain(part);
    await expectKinds(redis, common);
    expect(await redis.client.call('GET', 'tagged')).toBe('{"a":1}');
  }
});
