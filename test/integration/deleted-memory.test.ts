/** Once a deletion has been answered, no kind of write gets OOM for the deleted data. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { pipeline, times } from '../support/admission.js';
import type { RawClient } from '../support/raw-client.js';
import type { Options } from '../support/server-process.js';
import { useServers } from '../support/servers.js';
import { waitFor } from '../support/wait.js';

const servers = useServers();
const OOM = "-OOM command not allowed when used memory > 'maxmemory'.";
const VALUE = 'v'.repeat(500);
const WRITES = [['SET new v'], ['MULTI', 'SET new v', 'EXEC'], ["#!lua\nreturn redis.call('set', 'new', 'v')"]];

function directory(): string {
  const path = mkdtempSync(join(tmpdir(), 'ringshard-'));
  servers.later(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

async function fill(client: RawClient, line: string): Promise<void> {
  for (let round = 0; ; round++) {
    await pipeline(client, times(1000, line.replace('%', `${round}:%`)));
    if ((await client.call('SET', 'probe', VALUE.repeat(200))) === OOM) return;
    await client.call('DEL', 'probe');
  }
}

describe.each<[string, Options]>([
  ['without a log', { maxmemory: '8mb' }],
  ['with a log', { maxmemory: '8mb', appendonly: 'yes', appendfsync: 'no' }],
  ['with the limit of a database', { 'database-maxmemory': '0 8mb' }],
  ['with a log and the limit of a database', { 'database-maxmemory': '0 8mb', appendonly: 'yes', appendfsync: 'no' }],
])('%s', (_, options) => {
  it('accepts the next write', async () => {
    const client = await servers.open(await servers.start({ shards: 2, dir: directory(), ...options }));
    for (const [line, deletion] of [
      [`SET k% ${VALUE}`, 'FLUSHALL'],
      [`HSET hash f% ${VALUE}`, 'UNLINK hash'],
    ] as const) {
      for (const write of WRITES) {
        await fill(client, line);
        await pipeline(client, [deletion]);
        expect((await pipeline(client, write)).flat().at(-1), `${deletion}, ${write[0]}`).toBe('OK');
      }
    }
  });
});

it('with a log, accepts a write that follows the deletion in one pipeline', async () => {
  const options = { shards: 2, dir: directory(), maxmemory: '8mb', appendonly: 'yes', appendfsync: 'no' };
  const client = await servers.open(await servers.start(options));
  await fill(client, `HSET hash f% ${VALUE}`);
  expect(await pipeline(client, ['DEL hash', 'SET new v'])).toEqual([1, 'OK']);
});

it('with a log, flushed keys leave room while a save does not advance', async () => {
  const dir = directory();
  const held = join(dir, 'held');
  writeFileSync(held, '');
  const preload = new URL('../support/held-save.mjs', import.meta.url);
  const options = { shards: 1, dir, maxmemory: '16mb', appendonly: 'yes', appendfsync: 'no', save: '' };
  const server = await servers.start(options, { env: { NODE_OPTIONS: `--import=${preload}`, HELD_SAVE: held } });
  const client = await servers.open(server);
  await fill(client, `SET k% ${VALUE}`);
  await client.call('BGSAVE');
  await waitFor(() => existsSync(`${held}.begun`));
  expect(await client.call('FLUSHDB')).toBe('OK');
  for (let round = 0; round < 24; round++)
    expect(new Set(await pipeline(client, times(1000, `SET n${round}:% ${VALUE}`)))).toEqual(new Set(['OK']));
  await fill(client, `SET more% ${VALUE}`);
  expect(Number(await client.call('DBSIZE')) * VALUE.length).toBeLessThan(17 * 1024 ** 2);
  rmSync(held);
});
