/** The result type of one measurement, the RESP workload, and the clusters that it runs on. */
import { resolve } from 'node:path';
import { Cluster } from '../../test/support/cluster/cluster.js';
import type { ClusterNode } from '../../test/support/cluster/node.js';
import { lengthArgs, runLoad } from '../support/load.js';
import { MAIN, type RunningServer } from '../support/servers.js';
import type { Options } from './options.js';

export interface Run {
  readonly perSecond: number;
  readonly p99Us: number | undefined;
}

export interface RedisLoad {
  readonly port: number;
  readonly pid: number;
  readonly command: 'GET' | 'SET';
  readonly pipeline: number;
}

const CONNECTIONS = 50;
const KEYS = 10_000;

export async function loadRedis({ port, pid, command, pipeline }: RedisLoad, options: Options): Promise<Run> {
  const { result } = await runLoad(
    [
      ...[`redis://127.0.0.1:${port}`, '--ratio', command === 'SET' ? '1:0' : '0:1', '-r', `${KEYS}`, '-d', '64'],
      ...['-c', `${CONNECTIONS}`, '-P', `${pipeline}`, ...lengthArgs(options)],
    ],
    pid,
  );
  return { perSecond: result.totals.throughput, p99Us: result.totals.latency.p99 };
}

/** The builds to measure, by column, each with its entry point. */
export function buildsOf({ baseline }: Options, name = 'nodes'): { readonly name: string; readonly main: string }[] {
  const ours = { name, main: MAIN };
  return baseline === undefined ? [ours] : [{ name: 'baseline', main: resolve(baseline, 'dist/main.js') }, ours];
}

export async function startCluster(
  main = MAIN,
  hasProxies = false,
  options: Record<string, string> = {},
): Promise<Cluster> {
  const cluster = await Cluster.make(3, { shards: 1, 'log-segment-size': '64mb', ...options }, hasProxies);
  for (const node of cluster.nodes) node.main = main;
  return cluster.begin();
}

export async function serverOf(name: string, cluster: Cluster, role: 'leader' | 'follower'): Promise<RunningServer> {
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
