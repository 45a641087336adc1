/** Function libraries in files, payloads, the log and transfers. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { library } from '../../support/functions.js';
import { isInstalled, REDIS_PEERS } from '../../support/installed.js';
import { type RawClient, request } from '../../support/raw-client.js';
import { fileIn, transfer, useSavingServers } from '../../support/saving-servers.js';

const { start, startPeer, newDirectory } = useSavingServers();
/** Not UTF-8, and long enough for Redis to compress it. */
const SOURCE = Buffer.from(library('f', "return ('\xff'):byte()", '-- comment\n'.repeat(3000)), 'latin1');

async function expectLibrary({ client }: { readonly client: RawClient }): Promise<void> {
  expect(await client.call('FCALL', 'f', 0)).toBe(255);
}

async function copyByPayload(from: RawClient, to: RawClient): Promise<void> {
  from.send(request('FUNCTION', 'DUMP'));
  expect(await to.call('FUNCTION', 'RESTORE', (await from.reply()) as Buffer, 'FLUSH')).toBe('OK');
}

it('saves libraries, and raises the RDB version only for them', async () => {
  const dir = newDirectory();
  const { client } = await start({ dir });
  await client.call('FUNCTION', 'LOAD', SOURCE);
  expect(await client.call('INFO', 'persistence')).toContain('rdb_changes_since_last_save:1\r');
  await client.call('FLUSHALL');
  expect(await client.call('DEBUG', 'RELOAD')).toBe('OK');
  await expectLibrary({ client });
  expect(readFileSync(fileIn(dir), 'latin1')).toMatch(/^REDIS0010/);
  await client.call('FUNCTION', 'FLUSH');
  await client.call('SAVE');
  expect(readFileSync(fileIn(dir), 'latin1')).toMatch(/^REDIS0009/);
});

it('refuses a file with a library that fails, unless told to skip it', async () => {
  const dir = newDirectory(Buffer.from('REDIS0010\xf5\x01x\xff\0\0\0\0\0\0\0\0', 'latin1'));
  await expect(start({ dir })).rejects.toThrow('a function library fails: Missing library metadata');
  const { client } = await start({ dir, rdbUnknownTypes: 'skip' });
  expect(await client.call('FUNCTION', 'LIST')).toEqual([]);
});

it('replays each call with the library of its time, after the log was turned on', async () => {
  const dir = newDirectory();
  const { client, server } = await start({ dir });
  const appending = (text: string): string => library('add', `return redis.call('APPEND', 'k', '${text}')`);
  await client.call('FUNCTION', 'LOAD', SOURCE);
  await client.call('FUNCTION', 'LOAD', appending('a'));
  expect(await client.call('CONFIG', 'SET', 'appendonly', 'yes')).toBe('OK');
  await client.call('FCALL', 'add', 0);
  await client.call('FUNCTION', 'LOAD', 'REPLACE', appending('b'));
  await copyByPayload(client, client);
  await client.call('FCALL', 'add', 0);
  await client.call('FUNCTION', 'DELETE', 'add');
  await server.close();
  const next = await start({ dir, appendonly: true, shards: 4 });
  expect(await next.client.call('GET', 'k')).toBe('ab');
  expect(await next.client.call('FUNCTION', 'LIST')).toHaveLength(1);
  await expectLibrary(next);
});

it('exports and imports libraries', async () => {
  const [from, to] = [await start(), await start()];
  const file = fileIn(newDirectory());
  await from.client.call('FUNCTION', 'LOAD', SOURCE);
  await transfer('export', from.url, file);
  for (const source of [file, from.url]) {
    await to.client.call('FUNCTION', 'LOAD', 'REPLACE', library('f', 'return 0'));
    await transfer('import', source, to.url);
    await expectLibrary(to);
  }
});

it.for(REDIS_PEERS)('exchanges files and payloads with $program', async (kind, { skip }) => {
  skip(!isInstalled(kind.program));
  const dir = newDirectory();
  const ours = await start({ dir });
  await ours.client.call('FUNCTION', 'LOAD', SOURCE);
  await ours.client.call('SAVE');
  const peerDir = newDirectory(readFileSync(fileIn(dir)));
  const peer = await startPeer(kind, peerDir);
  await copyByPayload(peer.client, ours.client);
  await copyByPayload(ours.client, peer.client);
  await expectLibrary(peer);
  await peer.client.call('SAVE');
  await expectLibrary(await start({ dir: newDirectory(readFileSync(fileIn(peerDir))) }));
});
