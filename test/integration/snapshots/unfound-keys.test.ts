/** Full scans detect and report keys that lookups cannot find. A Raft snapshot with such keys is discarded. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Logger } from '../../../dist/base/logger/index.js';
import { configOf, LiveConfig } from '../../../dist/config/index.js';
import { Server } from '../../../dist/lifecycle/server.js';
import { RawClient } from '../../support/raw-client.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const servers = useServers();
const KEYS = 3000;

interface Started {
  readonly server: Server;
  readonly client: RawClient;
  readonly log: readonly string[];
}

async function start(options: Readonly<Record<string, unknown>>): Promise<Started> {
  const log: string[] = [];
  const ports = { port: 0, httpPort: 0, memcachedPort: 0, bind: ['127.0.0.1'], shards: 2 };
  const config = new LiveConfig(configOf({ ...ports, ...options }).config);
  const server = await Server.start({ config, log: new Logger({ write: (line) => log.push(line) }) });
  servers.later(() => server.stop());
  const client = await RawClient.open(server.listeners.addresses[0]?.port as number);
  servers.later(() => client.close());
  return { server, client, log };
}

/** Sets keys while the shards use a different hash key from the rest of the server. */
async function setWrongly({ server, client }: Started): Promise<void> {
  const { ports } = server.parts;
  const [right] = ports.map(({ engine }) => engine.hashKey);
  for (const { engine } of ports) engine.exports.setHashKey(1n, 2n);
  for (let i = 0; i < KEYS; i++) await client.call('SET', `key:${i}`, i);
  for (const { engine } of ports) engine.exports.setHashKey(...(right as [bigint, bigint]));
}

async function found(client: RawClient): Promise<number> {
  return Number(await client.call('EXISTS', ...Array.from({ length: KEYS }, (_, i) => `key:${i}`)));
}

function directory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-unfound-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

it('with a log: the consistency check reports them, snapshots fail, and a restart repairs them', async () => {
  const options = { dir: directory(), appendonly: true, clusterCompareInterval: 1 };
  const started = await start(options);
  const { client, log } = started;
  await setWrongly(started);
  expect(await found(client)).toBeLessThan(KEYS);
  expect(String(await client.call('RAFT', 'SNAPSHOT'))).toMatch(/^-ERR \d+ keys can't be found by their names/);
  expect(readdirSync(join(options.dir, 'snapshotdir')).filter((name) => name.startsWith('0'))).toEqual([]);
  await waitFor(async () => String(await client.call('INFO', 'raft')).includes('own=keys not found'));
  expect(log.join('')).toContain('Clients do not find all keys that there are');
  client.close();
  await started.server.stop();
  expect(await found((await start(options)).client)).toBe(KEYS);
});

it('without a log: SAVE writes all keys and warns', async () => {
  const options = { dir: directory() };
  const started = await start(options);
  await setWrongly(started);
  expect(await started.client.call('SAVE')).toBe('OK');
  expect(started.log.join('')).toContain('Clients do not find all keys that there are');
  started.client.close();
  await started.server.stop();
  expect(await found((await start(options)).client)).toBe(KEYS);
});
