/** Hash fields keep their expiry through a snapshot and a replay of the log. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { RawClient } from '../../support/raw-client.js';
import { startServer } from '../../support/server-process.js';
import { SystemClock } from '../../support/system-clock.js';
import { names } from '../../support/values.js';
import { waitFor } from '../../support/wait.js';

const HOUR = 3600;

it('replays writes at their own time, and expires loaded fields by the time of the log', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const clock = new SystemClock(0);
  onTestFinished(() => clock.remove());
  const start = async (shards: number) => {
    const server = await startServer({ appendonly: 'yes', dir, shards, 'log-segment-size': '4mb' }, clock);
    onTestFinished(() => server.kill());
    return { server, client: await RawClient.open(server.port) };
  };
  const first = await start(1);
  for (const [key, size] of Object.entries({ small: 3, large: 2000, untouched: 2000 })) {
    await first.client.call('HSETEX', key, 'EX', HOUR, 'FIELDS', size, ...names('f', size).flatMap((f) => [f, '1']));
  }
  await first.client.call('BGREWRITEAOF');
  const info = async (client: RawClient) => String(await client.call('INFO'));
  await waitFor(async () => /aof_base_size:[1-9]\d{4}/.test(await info(first.client)));
  expect(await first.client.call('HINCRBY', 'small', 'f0', 1)).toBe(2);
  await first.client.call('HPERSIST', 'small', 'FIELDS', 1, 'f0');
  await first.client.call('HEXPIRE', 'large', 9 * HOUR, 'FIELDS', 500, ...names('f', 500));
  await first.server.kill();

  clock.set(2 * HOUR * 1000);
  const { client } = await start(4);
  await waitFor(async () => (await info(client)).includes('expired_subkeys:3502\r'));
  expect(await client.call('DBSIZE')).toBe(2);
  expect(await client.call('HGETALL', 'small')).toEqual(['f0', '2']);
  expect(await client.call('HLEN', 'large')).toBe(500);
});
