/** Hashes that are compressed in memory stay compressed in files. */
import { readFileSync, statSync } from 'node:fs';
import { expect, it } from 'vitest';
import { isInstalled, REDIS_PEERS } from '../../support/installed.js';
import { type RawClient, request } from '../../support/raw-client.js';
import { fileIn, useSavingServers } from '../../support/saving-servers.js';
import { textOf } from '../../support/texts.js';

const MIB = 1024 ** 2;
const LIMIT = 16 * MIB;
const BATCH = 50;
/** Around the writer's piece of 16 KiB, in plain and in compressed form, and around the longest without blocks. */
const SIZES = [300, 16_384, 16_385, 20_000, 100_000, 130_000, MIB, MIB + 1];

const { start, startPeer, newDirectory } = useSavingServers();

async function info(client: RawClient, field: string): Promise<number> {
  return Number(new RegExp(`^${field}:(\\d+)`, 'm').exec(`${await client.call('INFO', 'memory', 'stats')}`)?.[1]);
}

it.each([1, 3])('the file of a full cache fits its limit, and a restart keeps all keys (%i shards)', async (shards) => {
  const options = { maxmemory: LIMIT, maxmemoryPolicy: 'allkeys-lfu', shards, dir: newDirectory() } as const;
  const first = await start(options);
  for (let key = 0; (await info(first.client, 'evicted_keys')) === 0;) {
    for (let i = 0; i < BATCH; i++, key++) first.client.send(request('HSET', `${key}`, 'data', textOf(key, 20_000)));
    for (let i = 0; i < BATCH; i++) await first.client.reply();
  }
  await first.client.call('SAVE');
  const keys = (await first.client.call('KEYS', '*')) as string[];
  await first.server.close();
  expect(keys.length * 20_000).toBeGreaterThan(3 * LIMIT);
  expect(statSync(fileIn(options.dir)).size).toBeLessThan(LIMIT);

  const { client } = await start(options);
  for (const key of keys.slice(0, BATCH))
    expect((await client.call('HGET', key, 'data')) === textOf(Number(key), 20_000), key).toBe(true);
  expect(await client.call('DBSIZE')).toBe(keys.length);
});

/** Returns a file with one hash, and the digest of that data. */
async function saveHash(expires: boolean): Promise<{ file: Buffer; digest: unknown }> {
  const dir = newDirectory();
  const { client } = await start({ dir, debugCompressAll: true });
  for (const size of SIZES) await client.call('HSET', 'hash', size, textOf(size, size));
  if (expires) await client.call('HEXPIRE', 'hash', 1000, 'FIELDS', 2, 20_000, MIB);
  await expect.poll(() => info(client, 'compressed_values')).toBe(SIZES.length);
  await client.call('SAVE');
  return { file: readFileSync(fileIn(dir)), digest: await client.call('DEBUG', 'DIGEST') };
}

async function expectHash(client: RawClient): Promise<void> {
  for (const size of SIZES)
    expect((await client.call('HGET', 'hash', size)) === textOf(size, size), `${size}`).toBe(true);
}

it.each([false, true])('values of all lengths are written compressed (fields expire: %s)', async (expires) => {
  const { file, digest } = await saveHash(expires);
  expect(file.length).toBeLessThan(SIZES.reduce((sum, size) => sum + size) / 4);
  const { client } = await start({ dir: newDirectory(file) });
  await expectHash(client);
  expect(await client.call('DEBUG', 'DIGEST')).toBe(digest);
});

for (const peer of REDIS_PEERS) {
  it.skipIf(!isInstalled(peer.program))(`${peer.program} reads them`, async () => {
    const { client } = await startPeer(peer, newDirectory((await saveHash(false)).file));
    await expectHash(client);
  });
}

it('a string of megabytes is written compressed too, with the digest of its plain bytes', async () => {
  const [dir, page] = [newDirectory(), textOf(0, 5 * MIB + 3)];
  const first = await start({ dir, debugCompressAll: true });
  await first.client.call('SET', 'page', page);
  await expect.poll(() => info(first.client, 'compressed_values')).toBe(1);
  await first.client.call('SAVE');
  const file = readFileSync(fileIn(dir));
  expect(file.length).toBeLessThan(2 * MIB);
  const { client } = await start({ dir: newDirectory(file) });
  expect((await client.call('GET', 'page')) === page).toBe(true);
  expect(await client.call('DEBUG', 'DIGEST')).toBe(await first.client.call('DEBUG', 'DIGEST'));
});
