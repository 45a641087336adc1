/** Redis Cluster clients find the leader and follow a failover without being restarted. */
import { Cluster as IoredisCluster } from 'ioredis';
import { createCluster } from 'redis';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { RedisCli } from '../../support/cluster/redis-cli.js';
import { QUICK_FAILOVER } from '../../support/cluster/tick.js';
import { useCluster } from '../../support/cluster/use-cluster.js';
import { isInstalled } from '../../support/installed.js';
import { sleep, waitFor } from '../../support/wait.js';

const TIMEOUT_MS = 120_000;
const { cluster } = useCluster(3, { ...QUICK_FAILOVER, shards: 2, 'cluster-write-timeout': 1500 });

interface Client {
  set(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<string | null>;
}

/** A busy machine may trigger elections. Only the resulting errors are acceptable before a node is killed. */
function toldByCluster(error: Error): false {
  expect(error.message).toMatch(/\b(CLUSTERDOWN|UNKNOWNOUTCOME) /);
  return false;
}

/** Kills the leader during writes, then checks that every acknowledged write survived. */
async function failOver(name: string, client: Client): Promise<void> {
  const whole = cluster();
  const leader = await whole.leader();
  const acknowledged: string[] = [];
  const write = async (key: string) => {
    await client.set(key, 'written');
    acknowledged.push(key);
    return true;
  };
  const tryToWrite = async (key: string) => {
    try {
      return await write(key);
    } catch {
      // The outcome is not known.
      await sleep(20);
      return false;
    }
  };
  for (let i = 0; i < 50; i++) await waitFor(() => write(`${name}:before:${i}`).catch(toldByCluster), TIMEOUT_MS);
  let isKilled = false;
  const killed = leader.kill().then(() => {
    isKilled = true;
  });
  for (let i = 0; !isKilled; i++) await tryToWrite(`${name}:during:${i}`);
  await killed;
  expect(await whole.leader()).not.toBe(leader);
  await waitFor(() => tryToWrite(`${name}:after`), TIMEOUT_MS);
  for (const key of acknowledged) {
    let value: string | null = null;
    await waitFor(async () => {
      try {
        value = await client.get(key);
        return true;
      } catch {
        return false;
      }
    }, TIMEOUT_MS);
    expect(value, key).toBe('written');
  }
}

/** `nodes` are the client's seed nodes. */
function openIoredis(nodes: readonly ClusterNode[]): Client {
  const client = new IoredisCluster(
    nodes.map(({ ports }) => ({ host: '127.0.0.1', port: ports.client })),
    { clusterRetryStrategy: () => 100 },
  );
  client.on('error', () => {});
  onTestFinished(() => client.disconnect());
  return client;
}

async function openNodeRedis(nodes: readonly ClusterNode[]): Promise<Client> {
  const client = createCluster({
    rootNodes: nodes.map(({ ports }) => ({ url: `redis://127.0.0.1:${ports.client}` })),
  });
  client.on('error', () => {});
  onTestFinished(() => client.destroy());
  await client.connect();
  return client;
}

const CLIENTS = { 'ioredis.Cluster': openIoredis, 'node-redis': openNodeRedis };

describe.each(Object.entries(CLIENTS))('%s', (name, openClient) => {
  it('survives a failover', { timeout: TIMEOUT_MS }, async () => {
    await cluster().leader();
    await failOver(name, await openClient(cluster().nodes));
  });

  it('is eventually served if it connects while there is no leader', { timeout: TIMEOUT_MS }, async () => {
    const whole = cluster();
    const node = await whole.leader();
    for (const link of whole.around(node.id)) link.break();
    await waitFor(async () => (await node.raftInfo())?.leader === '', TIMEOUT_MS);
    const client = await openClient([node]);
    const written = client.set(`${name}:early`, 'written').catch(toldByCluster);
    await whole.heal();
    await written;
    await waitFor(() => client.set(`${name}:early`, 'written').then(() => true, toldByCluster), TIMEOUT_MS);
    await expect.poll(() => client.get(`${name}:early`).catch(toldByCluster)).toBe('written');
  });
});

it.skipIf(!isInstalled('redis-cli'))('redis-cli -c', { timeout: TIMEOUT_MS }, async () => {
  const leader = await cluster().leader();
  const [other] = cluster().others(leader.id) as [ClusterNode];
  const client = new RedisCli(other.ports.client);
  onTestFinished(() => client.end());
  await failOver('redis-cli', client);
});
