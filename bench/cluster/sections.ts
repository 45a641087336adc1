/** The comparisons of bench:cluster. The server order rotates each round. */

import type { RedisPeer } from '../../test/support/installed.js';
import type { Unit } from '../support/format.js';
import type { Metrics } from '../support/metrics.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, redisCommand, ringshardCommand, startServer, withServers } from '../support/servers.js';
import { EtcdCluster } from './etcd-cluster.js';
import { putToEtcd } from './etcd-load.js';
import type { Options } from './options.js';
import { loadRedis, type Run, serverOf, startCluster } from './run.js';

const PIPELINES = [16, 1] as const;
/** Concurrency levels tried on etcd. Its own benchmark uses 1000 clients on 100 connections. */
const ETCD_LOADS = [
  { clients: 100, connections: 10 },
  { clients: 300, connections: 30 },
  { clients: 1000, connections: 100 },
] as const;
const ETCD_FIFTY = { clients: 50, connections: 50 };
const SMOKE_LOAD = { clients: 10, connections: 2 };
const SHARDS = ['--shards', '1'];

/** A workload, with one runner per column name. */
interface Case {
  readonly id: string;
  readonly group: string;
  readonly label: string;
  readonly p99?: boolean;
  readonly runs: Readonly<Record<string, () => Promise<Run>>>;
}

async function measure(metrics: Metrics, round: number, { id, group, label, p99, runs }: Case): Promise<void> {
  for (const [name, run] of rotated(Object.entries(runs), round)) {
    await metrics.attempt(`${id}, ${name}`, async () => {
      const { perSecond, p99Us } = await run();
      const add = (quantity: string, text: string, unit: Unit, value: number | undefined) =>
        metrics.add({ id: `${id}/${quantity}`, group, label: text, unit }, name, round, value);
      add('per-second', label, 'per second', perSecond);
      if (p99) add('p99', `${label}: p99`, 'us', p99Us);
    });
  }
}

/** Compares a three-node leader's writes with etcd, and its reads with a server that has no log. */
export async function measureClusters(options: Options, hasEtcd: boolean, metrics: Metrics): Promise<void> {
  const cluster = await startCluster();
  let etcd: EtcdCluster | undefined;
  let alone: RunningServer | undefined;
  try {
    etcd = hasEtcd ? await EtcdCluster.start() : undefined;
    alone = await startServer(ringshardCommand('unreplicated', [...SHARDS, '--http-port', '0']));
    const leader = await cluster.leader();
    const own = { port: leader.ports.client, pid: leader.process.pid };
    const follower = await serverOf('follower', cluster, 'follower');
    const other = { port: alone.port, pid: alone.pid };
    for (let round = 0; round < options.rounds; round++) {
      for (const one of [...writes(options, own, follower, etcd), ...reads(options, own, other)]) {
        await measure(metrics, round, one);
      }
      printProgress('.');
    }
  } finally {
    await Promise.all([cluster.end(), etcd?.stop(), alone?.stop()]);
  }
}

type Target = Pick<RunningServer, 'port' | 'pid'>;

const WRITES = 'Writes synced by a quorum of three nodes';

function writes(options: Options, own: Target, follower: Target, etcd: EtcdCluster | undefined): Case[] {
  return PIPELINES.map((pipeline) => {
    const loads = options.smoke ? [SMOKE_LOAD] : pipeline === 1 ? [ETCD_FIFTY] : ETCD_LOADS;
    return {
      id: `set-p${pipeline}`,
      group: WRITES,
      label: `SET, pipeline ${pipeline}${pipeline === 1 ? '' : ' (etcd: best of 100 to 1000 clients)'}`,
      p99: pipeline === 1,
      runs: {
        nodes: () => loadRedis({ ...own, command: 'SET', pipeline }, options),
        follower: () => loadRedis({ ...follower, command: 'SET', pipeline }, options),
        ...(etcd !== undefined && { etcd: () => bestOfEtcd(options, etcd, loads) }),
      },
    };
  });
}

function reads(options: Options, own: Target, alone: Target): Case[] {
  return PIPELINES.map((pipeline) => ({
    id: `get-p${pipeline}`,
    group: 'Linearizable reads on the leader',
    label: `GET, pipeline ${pipeline}`,
    runs: {
      nodes: () => loadRedis({ ...own, command: 'GET', pipeline }, options),
      alone: () => loadRedis({ ...alone, command: 'GET', pipeline }, options),
    },
  }));
}

async function bestOfEtcd(
  options: Options,
  etcd: EtcdCluster,
  loads: readonly { readonly clients: number; readonly connections: number }[],
): Promise<Run> {
  const runs: Run[] = [];
  for (const load of loads) runs.push(await putToEtcd({ ...options, ...load, port: etcd.leader.port }));
  return runs.reduce((best, run) => (run.perSecond > best.perSecond ? run : best));
}

/** Compares a single node with Redis and Valkey, all with `appendfsync always`. */
export async function measureSingle(options: Options, peers: readonly RedisPeer[], metrics: Metrics): Promise<void> {
  const always = ['--appendonly', 'yes', '--appendfsync', 'always'];
  const single = ringshardCommand('single', [...SHARDS, ...always, '--http-port', '0', '--dir', '{dir}']);
  await withServers([...peers.map((peer) => redisCommand(peer, always)), single], async (servers) => {
    for (let round = 0; round < options.rounds; round++) {
      for (const pipeline of PIPELINES) {
        const runs = servers.map(
          ({ name, port, pid }) => [name, () => loadRedis({ port, pid, command: 'SET', pipeline }, options)] as const,
        );
        await measure(metrics, round, {
          id: `single-p${pipeline}`,
          group: 'Synced writes on one node',
          label: `SET, pipeline ${pipeline}`,
          runs: Object.fromEntries(runs),
        });
      }
      printProgress('.');
    }
  });
}
