/** Long JSON commands in real servers, which are killed, save, or lose a thread while the commands run. */

import { expect, it } from 'vitest';
import { type RawClient, request } from '../support/raw-client.js';
import { useSavingServers } from '../support/saving-servers.js';
import { ifThorough } from '../support/seed.js';
import { useServers } from '../support/servers.js';
import { names } from '../support/values.js';
import { waitFor } from '../support/wait.js';

const { newDirectory, start } = useSavingServers();
const servers = useServers();

const COUNTERS = JSON.stringify(names('counter', 20_000).map((name) => ({ name, n: 0 })));
const KEYS = names('key', 9000);
const INCREMENT = ['JSON.NUMINCRBY', 'doc', '..n', 1];
const msetOf = (round: number) => ['JSON.MSET', ...KEYS.flatMap((key) => [key, '$', round])];

/** The rounds that the document and the keys have reached. Each must have reached one as a whole. */
async function roundsOf(client: RawClient): Promise<number[]> {
  const counts = new Set<number>(JSON.parse(String(await client.call('JSON.GET', 'doc', '$..n'))));
  const values = new Set(((await client.call('JSON.MGET', ...KEYS, '.')) as string[]).map(Number));
  expect([counts.size, values.size]).toEqual([1, 1]);
  return [...counts, ...values];
}

async function sendRounds(client: RawClient, rounds: number): Promise<void> {
  await client.call('JSON.SET', 'doc', '$', COUNTERS);
  for (let round = 1; round <= rounds; round++)
    client.send(Buffer.concat([request(...INCREMENT), request(...msetOf(round))]));
}

it.each([
  { shards: 3, appendonly: 'yes' },
  { shards: 1, appendonly: 'no' },
  ...ifThorough({ shards: 1, appendonly: 'yes' }, { shards: 3, appendonly: 'no' }),
])('each is whole after a snapshot and kill -9 among them: %j', async (mode) => {
  const options = { ...mode, dir: newDirectory() };
  const hasLog = mode.appendonly === 'yes';
  const first = await servers.start(options);
  const [writer, admin] = [await servers.open(first), await servers.open(first)];
  await sendRounds(writer, 12);
  await writer.replies(3);
  // The server takes a snapshot by itself once its entries have taken long enough.
  expect(await admin.call(hasLog ? 'BGREWRITEAOF' : 'SAVE')).toMatch(/^[^-]|already in progress/);
  await writer.replies(9);
  await first.kill();
  const again = await servers.open(await servers.start({ ...options, shards: 2 }));
  const [counted = 0, set = 0] = await roundsOf(again);
  expect(set).toBeGreaterThanOrEqual(hasLog ? 6 : 1);
  expect([0, 1]).toContain(counted - set);
});

it.each([1, 2])("they go on when a shard's thread is replaced (%i shards)", async (shards) => {
  const server = await servers.start({
    shards,
    'debug-shard-threads': 'yes',
    'enable-debug-command': 'yes',
    'restart-limit': 100,
  });
  const [writer, admin] = [await servers.open(server), await servers.open(server)];
  await sendRounds(writer, 12);
  for (let restarts = 1; restarts <= 4; restarts++) {
    expect(await admin.call('DEBUG', 'SHARD', restarts % shards, 'THROW')).toBe('OK');
    await waitFor(async () => String(await admin.call('INFO', 'ringshard')).includes(`shard_restarts:${restarts}`));
  }
  await writer.replies(24);
  expect(await roundsOf(admin)).toEqual([12, 12]);
});

it.each([
  { shards: 1, appendonly: false },
  ...ifThorough({ shards: 3, appendonly: false }),
  { shards: 3, appendonly: true },
])('they run in a transaction, and are rolled back with a script: %j', async (mode) => {
  const { client } = await start({ ...mode, dir: newDirectory() });
  for (const words of [['MULTI'], ['JSON.SET', 'doc', '$', COUNTERS], INCREMENT, msetOf(1)])
    await client.call(...words);
  expect(await client.call('EXEC')).toEqual(['OK', '1', 'OK']);
  const reads = "return {#redis.call('json.resp', 'doc'), #redis.call('json.mget', 'key1', 'doc', '.')[2]}";
  expect(await client.call('EVAL', reads, 2, 'doc', 'key1')).toEqual([20_001, COUNTERS.length]);

  await client.call('CONFIG', 'SET', 'script-max-memory', '1mb');
  const script = `redis.call('json.mset', 'key1', '$', 5, 'doc', '$..n', 5) redis.call('json.del', 'doc', '$..n')
    local t = {} while true do t[#t + 1] = {} end`;
  expect(await client.call('EVAL', script, 2, 'doc', 'key1')).toMatch(/^-.*memory/);
  expect(await roundsOf(client)).toEqual([1, 1]);
});
