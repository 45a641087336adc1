/** The log has only the request of an SPOP, so a replay must choose the same members. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { plain, type RawClient, request } from '../../support/raw-client.js';
import type { Options } from '../../support/server-process.js';
import { useServers } from '../../support/servers.js';
import { names } from '../../support/values.js';

const servers = useServers();
/** The last key makes its requests too large for a batch. */
const SETS = Object.entries({
  a: names('', 400),
  d: names('m', 120),
  x: names('m', 900),
  ['k'.repeat(300_000)]: names('m', 120),
});

async function membersOf(client: RawClient): Promise<string[][]> {
  client.send(Buffer.concat(SETS.map(([key]) => request('SMEMBERS', key))));
  return (await client.replies(SETS.length)).map((reply) => (plain(reply) as string[]).sort());
}

it('pops the same members with other shards, thresholds and insertion orders', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-pop-'));
  servers.later(() => rmSync(dir, { recursive: true }));
  const start = (options: Options, entries: number) => {
    const limits = { 'set-max-intset-entries': entries, 'set-max-listpack-entries': entries };
    return servers.start({ dir, appendonly: 'yes', 'snapshot-dirname': 'images', ...limits, ...options });
  };
  let server = await start({ shards: 4 }, 512);
  const client = await servers.open(server);
  for (const [key, members] of SETS) await client.call('SADD', key, ...members);
  await client.call('BGREWRITEAOF');
  await expect.poll(() => readdirSync(join(dir, 'images')).some((name) => /^\d+-\d+\.rdb$/.test(name))).toBe(true);
  const pops = [[], [], [5], [70], []].flatMap((count) => SETS.map(([key]) => request('SPOP', key, ...count)));
  client.send(Buffer.concat(pops));
  await client.replies(pops.length);
  const before = await membersOf(client);
  expect(before.map((members) => members.length)).toEqual(SETS.map(([, members]) => members.length - 78));

  for (const [shards, entries] of [
    [1, 0],
    [3, 1000],
  ] as const) {
    await server.kill();
    server = await start({ shards }, entries);
    expect(await membersOf(await servers.open(server))).toEqual(before);
  }
});
