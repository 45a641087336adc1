/** Three processes of ringshard or Redis for each kind of storage. The first node leads, if any does. */
import { Diskless } from '../../../test/support/diskless.js';
import type { RedisPeer } from '../../../test/support/installed.js';
import { joinCluster } from '../../../test/support/load/real-servers.js';
import type { StorageKind } from '../../figures/rows.js';
import { type RunningServer, redisCommand, startServer, withLog } from '../../support/servers.js';
import { replicated, trioOf } from '../replicated/contestants.js';
import { serverAt } from '../run.js';

const limitOf = (mebibytes: number, policy = 'allkeys-lfu'): Record<string, string> => ({
  maxmemory: `${mebibytes}mb`,
  'maxmemory-policy': policy,
});

export async function startNodes(
  { storage, copies }: StorageKind,
  mebibytes: number,
  main: string,
  policy?: string,
): Promise<Diskless> {
  const options = { ...limitOf(mebibytes, policy), 'cluster-storage': storage, 'log-segment-size': '64mb' };
  const cluster = await Diskless.make(3, storage === 'disk' ? 'peers' : copies, options);
  for (const node of cluster.nodes) node.main = main;
  try {
    await cluster.heal();
    return await cluster.settle();
  } catch (error) {
    await cluster.end();
    throw error;
  }
}

export async function startOurs(
  name: string,
  kind: StorageKind,
  mebibytes: number,
  main: string,
): Promise<RunningServer> {
  const cluster = await startNodes(kind, mebibytes, main);
  return serverAt(name, cluster, await cluster.leader());
}

/** A Redis Cluster for one copy, and else a primary with two replicas. */
export async function startRedis(
  peer: RedisPeer,
  { storage, copies }: StorageKind,
  mebibytes: number,
): Promise<RunningServer> {
  const limit = Object.entries(limitOf(mebibytes)).flatMap(([name, value]) => [`--${name}`, value]);
  const start = (...options: string[]): Promise<RunningServer> => {
    const command = redisCommand(peer, [...limit, '--repl-diskless-sync-delay', '0', ...options]);
    return startServer(storage === 'disk' ? withLog(command) : command);
  };
  if (copies === 1) {
    const startNode = (): Promise<RunningServer> => start('--cluster-enabled', 'yes');
    const nodes = [await startNode(), await startNode(), await startNode()] as const;
    await joinCluster(nodes);
    return trioOf(...nodes).leader;
  }
  const primary = await start();
  const startReplica = (): Promise<RunningServer> => start('--replicaof', '127.0.0.1', String(primary.port));
  const trio = trioOf(primary, await startReplica(), await startReplica());
  await replicated(trio);
  return trio.leader;
}
