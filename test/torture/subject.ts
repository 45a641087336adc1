/** What a torture run needs of a cluster, and the form of it that has one group. */
import { Cluster } from '../support/cluster/cluster.js';
import { FAULTS, FAULTS_OF_ONE, type Fault } from '../support/cluster/faults.js';
import { unmount } from '../support/cluster/full-disk.js';
import type { Workload } from '../support/cluster/workload/workload.js';
import type { Random } from '../support/random.js';
import type { Options } from '../support/server-process.js';
import { ClockFault } from './clock-fault.js';
import { DiskFault } from './disk-fault.js';
import { LostDisk } from './lost-disk.js';
import { healGroup, type Network } from './network.js';
import { SecondProcess } from './second-process.js';
import { SickDisks } from './sick-disks.js';

export interface Subject extends Pick<Cluster, 'nodes' | 'leader' | 'settle' | 'outputs'> {
  readonly isPartitioned: boolean;
  /** The nodes that clients try, if some of them may be outside the cluster. `nodes` are those in it after `settle`. */
  readonly everyNode?: Cluster['nodes'];
  /** Injects a random fault and describes it. */
  disturb(random: Random): Promise<string>;
  /** `goesOn`: more faults follow before the checks. */
  heal(goesOn?: boolean): Promise<void>;
  /** How far clock faults may have moved expiry times. */
  skewMs?(): number;
  /** Starts what goes on beside a round's clients. The result ends it. */
  accompany(workload: Workload, random: Random): () => Promise<void>;
  end(): Promise<void>;
}

/** How most single servers are run. No fault ends the kernel, so nothing may be lost between two syncs either. */
const STANDALONE = { 'cluster-enabled': 'no', peers: '', appendonly: 'yes', appendfsync: 'everysec' };

export function describeDisk(disk: DiskFault): string {
  return disk.isPossible ? `the disk of node ${disk.node.id} can be made full` : `no full disk: ${disk.problem}`;
}

/** One node compresses every string, and one has threads for its shards. All must still have the same data. */
export function varyNodes({ nodes }: Cluster): void {
  nodes.at(-1)?.override({ 'debug-compress-all': 'yes' });
  nodes[0]?.override({ 'debug-shard-threads': 'yes' });
}

export async function oneGroup(
  nodes: number,
  options: Options,
  network: Network,
  say: (line: string) => void,
): Promise<Subject> {
  const cluster = await Cluster.make(nodes, nodes === 1 ? { ...options, ...STANDALONE } : options);
  varyNodes(cluster);
  const disk = new DiskFault(cluster);
  say(describeDisk(disk));
  const clocks = new ClockFault(cluster);
  const sick = new SickDisks();
  sick.add(cluster);
  const second = new SecondProcess();
  const ofNodes = nodes === 1 ? FAULTS_OF_ONE : [...FAULTS, new LostDisk()];
  const faults: Fault[] = [...ofNodes, ...sick.faults, clocks, second, ...(disk.isPossible ? [disk] : [])];
  return {
    isPartitioned: false,
    nodes: cluster.nodes,
    leader: () => cluster.leader(),
    settle: () => cluster.settle(),
    outputs: () => cluster.outputs(),
    disturb: (random) => random.pick(faults).begin(cluster, random),
    skewMs: () => clocks.skewMs,
    async heal(goesOn = false) {
      sick.heal();
      for (const fault of faults) await fault.end?.();
      await healGroup(cluster, network, goesOn);
    },
    accompany: () => async () => {},
    async end() {
      sick.heal();
      await second.end();
      await cluster.end(() => {
        if (disk.isPossible) unmount(disk.node.directory);
      });
      clocks.remove();
    },
  };
}
