/** Lists, sorted sets and streams through files, the log, import and export. */
import { copyFileSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isInstalled, REDIS_PEERS } from '../../support/installed.js';
import { type RawClient, request, type Word } from '../../support/raw-client.js';
import { ReplyError } from '../../support/reply-reader.js';
import { fetchTrees, largeTrees, NEWER_STREAMS, SMALL_TREES } from '../../support/saved-trees.js';
import { copyByDump, fileIn, transfer, useSavingServers } from '../../support/saving-servers.js';
import { names } from '../../support/values.js';
import { waitFor } from '../../support/wait.js';

const { newDirectory, start, startPeer } = useSavingServers();
const COMMON = [...SMALL_TREES, ...largeTrees()];
const ALL = [...COMMON, ...NEWER_STREAMS];

/** Runs the requests, and returns the contents. */
async function fill(client: RawClient, requests: readonly Word[][]): ReturnType<typeof fetchTrees> {
  client.send(Buffer.concat(requests.map((words) => request(...words))));
  expect((await client.replies(requests.length)).filter((reply) => reply instanceof ReplyError)).toEqual([]);
  return fetchTrees(client);
}

it('saves them, seeds a log with the file, compacts it, and starts from it with other shards', async () => {
  const dir = newDirectory();
  const first = await start({ dir, shards: 4 });
  const expected = await fill(first.client, ALL);
  await first.client.call('SAVE');
  await first.server.close();
  const { server, client } = await start({ dir, appendonly: true, shards: 1 });
  await client.call('DEL', 'missing');
  await client.call('BGREWRITEAOF');
  await waitFor(() => readdirSync(join(dir, 'snapshotdir')).filter((name) => name.endsWith('.rdb')).length === 2);
  await copyByDump(client, client);
  await server.close();
  rmSync(fileIn(dir));
  expect(await fetchTrees((await start({ dir, appendonly: true, shards: 3 })).client)).toEqual(expected);
});

it('imports them from a server and a file, and exports them', async () => {
  const [first, second] = [await start({ shards: 2 }), await start()];
  const expected = await fill(first.client, ALL);
  await second.client.call('RPUSH', 'list', 'replaced');
  await transfer('import', first.url, second.url);
  const path = fileIn(newDirectory());
  await transfer('export', second.url, path);
  await first.client.call('FLUSHALL');
  await first.client.call('RPUSH', 'list', 'replaced');
  await transfer('import', path, first.url);
  expect(await fetchTrees(first.client)).toEqual(expected);
});

/** Returns the stream's description. The groups and consumers are not created in the order of their names. */
async function addIdleConsumers(client: RawClient): Promise<unknown> {
  const requests = ['z', 'empty', 'a'].map((group): Word[] => ['XGROUP', 'CREATE', 's', group, 0, 'MKSTREAM']);
  for (let i = 0; i < 150; i++) {
    if (i % 7 === 0) requests.push(['XADD', 's', '*', 'n', i]);
    requests.push(['XREADGROUP', 'GROUP', i % 3 === 0 ? 'a' : 'z', i, 'STREAMS', 's', '>']);
  }
  await fill(client, requests);
  return client.call('XINFO', 'STREAM', 's', 'FULL');
}

it('keeps the active times of consumers in files of version 10', async () => {
  const first = await start({ dir: newDirectory() });
  const expected = await addIdleConsumers(first.client);
  const dir = newDirectory();
  await transfer('export', first.url, fileIn(dir));
  await (await start({ dir })).client.call('SAVE');
  expect(readFileSync(fileIn(dir), 'latin1').slice(0, 9)).toBe('REDIS0010');
  await first.client.call('FLUSHALL');
  await transfer('import', fileIn(dir), first.url);
  expect(await first.client.call('XINFO', 'STREAM', 's', 'FULL')).toEqual(expected);
});

it('loads its own file when it is full and may not evict', async () => {
  const options = { dir: newDirectory(), shards: 1, maxmemory: '8mb' };
  const { server, client } = await start(options);
  const pairs = names('', 150).flatMap((i) => [(Number(i) * 7) % 150, `${i}${'v'.repeat(100)}`]);
  const writeOf = (i: number) =>
    [
      ['RPUSH', i],
      ['ZADD', i],
      ['XADD', i, '*'],
    ][i % 3] as Word[];
  let keys = 0;
  while (!String(await client.call(...writeOf(keys), ...pairs)).startsWith('-OOM')) keys++;
  await client.call('SAVE');
  await server.close();
  expect(await (await start(options)).client.call('DBSIZE')).toBe(keys);
});

for (const kind of REDIS_PEERS) {
  const { program } = kind;
  it.skipIf(!isInstalled(program))(`gives ${program} a stream with idle consumers`, async () => {
    const dir = newDirectory();
    const { client } = await start({ dir });
    await addIdleConsumers(client);
    await client.call('SAVE');
    const peer = await startPeer(kind, newDirectory(readFileSync(fileIn(dir))), '--sanitize-dump-payload', 'yes');
    expect(await fetchTrees(peer.client)).toEqual(await fetchTrees(client));
    await peer.client.call('FLUSHALL');
    await copyByDump(client, peer.client);
    expect(await fetchTrees(peer.client)).toEqual(await fetchTrees(client));
  });

  it.skipIf(!isInstalled(program))(`exchanges files and payloads with ${program}`, async () => {
    const theirs = newDirectory();
    const peer = await startPeer(kind, theirs, '--sanitize-dump-payload', 'yes', '--list-compress-depth', '1');
    const isOlder = String(await peer.client.call('XNACK')).includes('unknown command');
    // Redis 7 packs strings of these lengths otherwise, and can't read ours.
    const disputed = [16_378, 2_097_146].map((length) => ['XADD', 'disputed', '*', 'f', 'z'.repeat(length)]);
    let expected = await fill(peer.client, [...(isOlder ? COMMON : ALL), ...disputed]);
    await peer.client.call('SAVE');
    const ours = newDirectory(readFileSync(fileIn(theirs)));
    const { client, url } = await start({ dir: ours, shards: 4 });
    expect(await fetchTrees(client)).toEqual(expected);
    if (isOlder && kind.name === 'redis') {
      await client.call('DEL', 'disputed');
      expected = await fill(peer.client, [['DEL', 'disputed']]);
    }
    await client.call('SAVE');
    copyFileSync(fileIn(ours), fileIn(theirs));
    expect(await peer.client.call('DEBUG', 'RELOAD', 'NOSAVE')).toBe('OK');
    await copyByDump(peer.client, client);
    await copyByDump(client, peer.client);
    await transfer('export', peer.url, fileIn(theirs));
    expect(await peer.client.call('DEBUG', 'RELOAD', 'NOSAVE')).toBe('OK');
    expect(await fetchTrees(peer.client)).toEqual(expected);
    await client.call('FLUSHALL');
    await transfer('import', peer.url, url);
    expect(await fetchTrees(client)).toEqual(expected);
  });
}
