/** SET, EVALSHA and BullMQ on three nodes, with the clients at the leader and at a follower. */
import type { Cluster } from '../../test/support/cluster/cluster.js';
import type { ClusterNode } from '../../test/support/cluster/node.js';
import { runBullmq } from '../scripts/bullmq.js';
import type { Metrics } from '../support/metrics.js';
import { matchesFilter } from '../support/options.js';
import type { RunningServer } from '../support/servers.js';
import { runWorkloads } from '../support/throughput.js';
import { type Options, ROLE_REQUESTS, ROLES } from './options.js';
import { buildsOf, startCluster } from './run.js';

export async function measureRoles(options: Options, metrics: Metrics): Promise<void> {
  const clusters = new Map<string, Cluster>();
  try {
    for (const { name, main } of buildsOf(options)) clusters.set(name, await startCluster(main));
    for (const role of ROLES) {
      const servers = await Promise.all([...clusters].map(([name, cluster]) => serverOf(name, cluster, role)));
      const workloads = ROLE_REQUESTS.map((workload) => ({ ...workload, name: `${role}-${workload.name}` })).filter(
        ({ name }) => matchesFilter(options.rows, name),
      );
      if (workloads.length !== 0) await runWorkloads({ options, metrics }, servers, workloads);
      const name = `${role}-BullMQ`;
      if (matchesFilter(options.rows, name)) await runBullmq({ options, metrics }, servers, name);
    }
  } finally {
    await Promise.all([...clusters.values()].map((cluster) => cluster.end()));
  }
}

export async function serverOf(name: string, cluster: Cluster, role: (typeof ROLES)[number]): Promise<RunningServer> {
  const leader = await cluster.leader();
  const node = role === 'leader' ? leader : (cluster.others(leader.id)[0] as ClusterNode);
  return serverAt(name, cluster, node);
}

/** A node whose CPU time is that of its whole cluster. */
export function serverAt(name: string, cluster: Pick<Cluster, 'nodes' | 'end'>, node: ClusterNode): RunningServer {
  return {
    name,
    port: node.ports.client,
    pid: node.process.pid,
    pids: cluster.nodes.map(({ process }) => process.pid),
    readyMs: 0,
    output: () => node.output,
    stop: () => cluster.end(),
  };
}
