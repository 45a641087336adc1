/** What clients see of a partitioned cluster, and the commands that concern all groups. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Cluster as IoredisCluster } from 'ioredis';
import { createCluster } from 'redis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { isInstalled } from '../../support/load/real-servers.js';
import { waitFor } from '../../support/wait.js';

let cluster: Groups;
let first: ClusterNode;
beforeAll(async () => {
  cluster = await Groups.start(2, { replicas: 2, options: { shards: 2 } });
  first = await cluster.leader(0);
});
afterAll(() => cluster?.end());

/** Even bins are in the first group. */
const KEYS = [0, 1, 2, 3].map((bin) => `${tagIn(bin)}key`);

async function redisCli(...words: string[]): Promise<string> {
  return (await promisify(execFile)('redis-cli', words)).stdout;
}

describe('the topology', () => {
  it.skipIf(!isInstalled('redis-cli'))('passes the checks of redis-cli', async () => {
    const text = await redisCli('--cluster', 'check', `127.0.0.1:${first.ports.client}`);
    expect(text).toContain('All nodes agree about slots configuration');
    expect(text).toContain('All 16384 slots covered');
    expect(text.match(/8192 slots \| 1 slaves/g)).toHaveLength(2);
  });

  it.each(['master', 'slave', 'all'] as const)('serves ioredis with scaleReads %s', async (scaleReads) => {
    const client = new IoredisCluster([{ host: '127.0.0.1', port: first.ports.client }], { scaleReads });
    onTestFinished(() => client.disconnect());
    for (const key of KEYS) await client.set(key, scaleReads);
    for (const key of KEYS) await waitFor(async () => (await client.get(key)) === scaleReads);
    expect([client.nodes('master').length, client.nodes('all').length]).toEqual([2, 4]);
  });

  it.each([false, true])('serves node-redis with useReplicas %s', async (useReplicas) => {
    const client = createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${first.ports.client}` }], useReplicas });
    await client.connect();
    onTestFinished(() => client.destroy());
    for (const key of KEYS) await client.set(key, `${useReplicas}`);
    for (const key of KEYS) await waitFor(async () => (await client.get(key)) === `${useReplicas}`);
  });

  it('lists the replicas and links of other groups', async () => {
    const other = String(await ask(await cluster.leader(1), 'CLUSTER', 'MYID'));
    expect(await ask(first, 'CLUSTER', 'REPLICAS', other)).toEqual([expect.stringContaining(`slave ${other}`)]);
    expect(await ask(first, 'CLUSTER', 'LINKS')).toEqual([expect.any(Array), expect.any(Array)]);
    expect(await ask(first, 'INFO', 'cluster')).toContain('cluster_groups:2');
    await expect(ask(first, 'CLUSTER', 'ADDSLOTS', '1')).rejects.toThrow('it assigns slots itself');
  });
});
