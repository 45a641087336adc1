/** A partitioned cluster under torture: the bins that clients use move all the time. */
import type { Cluster } from '../support/cluster/cluster.js';
import { FAULTS, type Fault } from '../support/cluster/faults.js';
import { unmount } from '../support/cluster/full-disk.js';
import { Link } from '../support/cluster/link.js';
import type { Workload } from '../support/cluster/workload/workload.js';
import { ask, binOfKey, Groups, statusOf } from '../support/groups.js';
import type { Random } from '../support/random.js';
import type { Options } from '../support/server-process.js';
import { sleep, soon } from '../support/wait.js';
import { DiskFault } from './disk-fault.js';
import { describeDisk, type Subject } from './subject.js';

const MOVE_PAUSE_MS = 60;
const ANSWER_MS = 1000;
/** The faults that need no second node in the group. */
const OF_ONE_NODE = /^(leader killed|leader stopped|killed|all killed|all told)/;

export async function severalGroups(
  count: number,
  replicas: number,
  options: Options,
  say: (line: string) => void,
): Promise<Subject> {
  /** Other groups reach each node through a proxy, and clients directly. */
  const doors = new Map<Cluster, Link[]>();
  let disk: DiskFault | undefined;
  const cluster = await Groups.start(count, {
    replicas,
    options: { ...options, 'replace-after': 0 },
    hasProxies: true,
    async prepare(group, position) {
      const links = await Promise.all(group.nodes.map(({ id, ports }) => Link.open('', id, ports.client)));
      for (const { to, port } of links) group.node(to).override({ 'cluster-announce-port': port });
      doors.set(group, links);
      if (position !== 0) return;
      disk = new DiskFault(group);
      say(describeDisk(disk));
    },
  });
  const atDoors = (name: string, act: (link: Link) => void): Fault => ({
    name,
    async begin(group) {
      doors.get(group)?.forEach(act);
      return `${name}: ${group.nodes[0]?.id}`;
    },
  });
  const faults = [
    ...FAULTS.filter(({ name }) => replicas > 1 || OF_ONE_NODE.test(name)),
    atDoors('held off from other groups', (link) => link.hold()),
    atDoors('broken off from other groups', (link) => link.break()),
    atDoors('far from other groups', (link) => link.slow({ delayMs: 100 })),
    ...(disk?.isPossible ? [disk] : []),
  ];
  const all = (act: (group: Cluster) => Promise<void>) => Promise.all(cluster.groups.map(act));
  return {
    isPartitioned: true,
    nodes: cluster.nodes,
    leader: () => cluster.leader(0),
    outputs: () => cluster.outputs(),
    async settle() {
      await all((group) => group.settle());
      await cluster.settle();
    },
    disturb: (random) => random.pick(faults).begin(random.pick(cluster.groups), random),
    async heal() {
      if (disk?.isPossible) disk.end();
      for (const link of [...doors.values()].flat()) link.clear();
      await all((group) => group.heal());
    },
    accompany: (workload, random) => keepMoving(cluster, workload, random),
    async end() {
      for (const link of [...doors.values()].flat()) link.close();
      await cluster.end((group) => disk?.isPossible && group.nodes.includes(disk.node) && unmount(disk.node.directory));
    },
  };
}

function keepMoving(cluster: Groups, workload: Workload, random: Random): () => Promise<void> {
  const keys = [...(['r', 'g', 'c', 's'] as const).flatMap((kind) => workload.keysOf(kind)), 'ballast:0'];
  const used = [...keys, `{${workload.options.prefix}}`].map(binOfKey);
  const moveSome = async () => {
    const node = random.pick(cluster.nodes);
    const { groups, group: own } = await statusOf(node);
    const bins = groups
      .find(({ id }) => id === own)
      ?.bins.filter((bin) => random.chance(used.includes(bin) ? 0.6 : 0.1));
    await ask(node, 'GROUP', 'MOVE', random.pick(cluster.ids.filter((id) => id !== own)), ...(bins ?? []).map(String));
  };
  let isOver = false;
  const moving = (async () => {
    // Most attempts are refused: the node is down, does not lead, or is busy.
    for (; !isOver; await sleep(MOVE_PAUSE_MS)) await soon(moveSome(), ANSWER_MS).catch(() => {});
  })();
  return () => {
    isOver = true;
    return moving;
  };
}
