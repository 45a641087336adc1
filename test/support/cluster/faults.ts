/** Faults to inject into a cluster. Each lasts until the cluster is healed. All randomness comes from the caller. */
import type { Random } from '../random.js';
import type { Cluster } from './cluster.js';
import type { ClusterNode } from './node.js';

export interface Fault {
  readonly name: string;
  /** Injects the fault and returns a description. */
  begin(cluster: Cluster, random: Random): Promise<string>;
  /** Undoes anything that `Cluster.heal` cannot. Called before it. */
  end?(): void | Promise<void>;
}

/**
 * Delays that disturb heartbeats but stay under the election timeout, and a rate that a few hundred entries saturate.
 */
const DELAYS_MS = [20, 100, 400];
const BYTES_PER_SECOND = 20_000;
const FAR_ROUND_TRIPS_MS = [60, 250];
const FAR_MEGABITS = [2, 10, 100];

export async function leaderOrAny(cluster: Cluster, random: Random): Promise<ClusterNode> {
  const infos = await Promise.all(cluster.nodes.map((node) => node.raftInfo()));
  return cluster.nodes.find((_, i) => infos[i]?.role === 'leader') ?? random.pick(cluster.nodes);
}

export function anyNode(cluster: Cluster, random: Random): Promise<ClusterNode> {
  return Promise.resolve(random.pick(cluster.nodes));
}

async function follower(cluster: Cluster, random: Random): Promise<ClusterNode> {
  const leader = await leaderOrAny(cluster, random);
  return random.pick(cluster.others(leader.id));
}

type Choice = (cluster: Cluster, random: Random) => Promise<ClusterNode>;

/** A fault of one node. */
function ofNode(
  name: string,
  choose: Choice,
  act: (node: ClusterNode, cluster: Cluster, random: Random) => unknown,
): Fault {
  return {
    name,
    async begin(cluster, random) {
      const node = await choose(cluster, random);
      await act(node, cluster, random);
      return `${name}: ${node.id}`;
    },
  };
}

const killed = (node: ClusterNode) => node.kill();
const stopped = (node: ClusterNode) => node.stop();

const LEADER_STOPPED = ofNode('leader stopped', leaderOrAny, stopped);
const RESTARTS: readonly Fault[] = [
  ofNode('killed and started at once', anyNode, async (node) => {
    await node.kill();
    node.start();
  }),
  ofNode('killed again and again', anyNode, async (node) => {
    for (let i = 0; i < 3; i++) {
      await node.kill();
      node.start();
      await Promise.race([node.ready().catch(() => {}), new Promise((resolve) => setTimeout(resolve, 700))]);
    }
  }),
];
const OF_ALL: readonly Fault[] = [
  {
    name: 'all killed',
    async begin(cluster) {
      await Promise.all(cluster.nodes.map(killed));
      return 'all killed';
    },
  },
  {
    name: 'all told to end, and started again',
    async begin(cluster) {
      await Promise.all(
        cluster.nodes.map(async (node) => {
          await node.terminate();
          node.start();
        }),
      );
      return 'all told to end, and started again';
    },
  },
];

/** For a node without peers. */
export const FAULTS_OF_ONE: readonly Fault[] = [...RESTARTS, LEADER_STOPPED, ...OF_ALL];

export const FAULTS: readonly Fault[] = [
  ofNode('leader killed', leaderOrAny, killed),
  ofNode('follower killed', follower, killed),
  ...RESTARTS,
  LEADER_STOPPED,
  ofNode('follower stopped', follower, stopped),
  ofNode('leader held off', leaderOrAny, ({ id }, cluster) => {
    for (const link of cluster.around(id)) link.hold();
  }),
  ofNode('node broken off', anyNode, ({ id }, cluster) => {
    for (const link of cluster.around(id)) link.break();
  }),
  ofNode('leader hears nothing', leaderOrAny, ({ id }, cluster) => {
    for (const link of cluster.links) if (link.to === id) link.hold();
  }),
  ofNode('leader is not heard', leaderOrAny, ({ id }, cluster) => {
    for (const link of cluster.links) if (link.from === id) link.hold();
  }),
  ofNode('follower hears nothing', follower, ({ id }, cluster) => {
    for (const other of cluster.others(id)) cluster.cut([other.id], [id]);
  }),
  ofNode('follower is not heard', follower, ({ id }, cluster) => {
    for (const other of cluster.others(id)) cluster.cut([id], [other.id]);
  }),
  ofNode('not heard by one', anyNode, ({ id }, cluster, random) =>
    cluster.cut([id], [random.pick(cluster.others(id)).id]),
  ),
  ofNode('far away', anyNode, ({ id }, cluster, random) =>
    cluster.distance(random.pick(FAR_ROUND_TRIPS_MS), random.pick(FAR_MEGABITS), cluster.around(id)),
  ),
  {
    name: 'two do not see each other',
    async begin(cluster, random) {
      const first = await leaderOrAny(cluster, random);
      const second = random.pick(cluster.others(first.id));
      for (const link of cluster.between([first.id, second.id], [first.id, second.id])) link.hold();
      return `two do not see each other: ${first.id}, ${second.id}`;
    },
  },
  {
    name: 'all cut off from each other',
    async begin(cluster) {
      for (const link of cluster.links) link.break();
      return 'all cut off from each other';
    },
  },
  {
    name: 'slow links',
    async begin(cluster, random) {
      for (const link of cluster.links) link.slow({ delayMs: random.pick(DELAYS_MS) });
      return 'slow links';
    },
  },
  ofNode('narrow links', anyNode, ({ id }, cluster) => {
    for (const link of cluster.around(id)) link.slow({ bytesPerSecond: BYTES_PER_SECOND });
  }),
  ...OF_ALL,
];
