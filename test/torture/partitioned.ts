/** A partitioned cluster under torture: the bins that clients use move all the time. */
import type { Cluster } from '../support/cluster/cluster.js';
import { FAULTS, type Fault } from '../support/cluster/faults.js';
import { unmount } from '../support/cluster/full-disk.js';
import type { Link } from '../support/cluster/link.js';
import { Groups } from '../support/groups.js';
import type { Options } from '../support/server-process.js';
import { DiskFault } from './disk-fault.js';
import { DOOR_FAULTS, openDoor } from './doors.js';
import { keepMoving } from './moves.js';
import { healGroup, type Network, shape } from './network.js';
import { SickDisks } from './sick-disks.js';
import { describeDisk, type Subject, varyNodes } from './subject.js';

/** The faults that need no second node in the group. */
const OF_ONE_NODE = /^(leader killed|leader stopped|killed|all killed|all told)/;

export async function severalGroups(
  count: number,
  replicas: number,
  options: Options,
  network: Network,
  say: (line: string) => void,
): Promise<Subject> {
  const doors = new Map<Cluster, Link[]>();
  const sick = new SickDisks();
  let disk: DiskFault | undefined;
  const cluster = await Groups.start(count, {
    replicas,
    options: { ...options, 'replace-after': 0 },
    hasProxies: true,
    async prepare(group, position) {
      doors.set(group, await Promise.all(group.nodes.map(openDoor)));
      sick.add(group);
      varyNodes(group);
      if (position !== 0) return;
      disk = new DiskFault(group);
      say(describeDisk(disk));
    },
  });
  const atDoors = ({ name, act }: (typeof DOOR_FAULTS)[number]): Fault => ({
    name,
    async begin(group) {
      doors.get(group)?.forEach(act);
      return `${name}: ${group.nodes[0]?.id}`;
    },
  });
  const faults = [
    ...FAULTS.filter(({ name }) => replicas > 1 || OF_ONE_NODE.test(name)),
    ...sick.faults,
    ...DOOR_FAULTS.map(atDoors),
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
    async heal(goesOn = false) {
      sick.heal();
      if (disk?.isPossible) await disk.end();
      for (const link of [...doors.values()].flat()) link.clear();
      shape([...doors.values()].flat(), network);
      await all((group) => healGroup(group, network, goesOn));
    },
    accompany: (workload, random) => keepMoving(cluster.nodes, workload, random),
    async end() {
      sick.heal();
      for (const link of [...doors.values()].flat()) link.close();
      await cluster.end((group) => disk?.isPossible && group.nodes.includes(disk.node) && unmount(disk.node.directory));
    },
  };
}
