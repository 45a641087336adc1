/** Faults of disks that hang or are slow. */
import type { Cluster } from '../support/cluster/cluster.js';
import { anyNode, type Fault, leaderOrAny } from '../support/cluster/faults.js';
import type { ClusterNode } from '../support/cluster/node.js';
import type { Random } from '../support/random.js';
import { HANGS, SickDisk, type Sickness } from '../support/sick-disk.js';
import { sleep } from '../support/wait.js';

const HANGS_BY_NAME: readonly (readonly [string, Sickness])[] = [
  ['syncs', { syncMs: HANGS }],
  ['writes', { writeMs: HANGS }],
  ['all calls, in place', { syncMs: HANGS, writeMs: HANGS, blocks: true }],
];
const SLOW_SYNCS_MS = [20, 200, 700];
/** Long enough for the server to move its calls to the thread pool. */
const WARNING_MS = 200;
/** The next fault may wait for a node to start or end, which needs its disk. */
const SICK_MAX_MS = 10_000;

export class SickDisks {
  readonly #disks = new Map<ClusterNode, SickDisk>();
  #timer: NodeJS.Timeout | undefined;

  readonly faults: readonly Fault[] = [
    this.#hang("leader's disk hangs", leaderOrAny),
    this.#hang('disk hangs', anyNode),
    {
      name: 'slow disks',
      begin: async ({ nodes }, random) => {
        for (const node of nodes) this.#set(node, { syncMs: random.pick(SLOW_SYNCS_MS) });
        return 'slow disks';
      },
    },
  ];

  /** Call before the nodes start. */
  add({ nodes }: Cluster): void {
    for (const node of nodes) this.#disks.set(node, new SickDisk(node));
  }

  heal(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const disk of this.#disks.values()) disk.heal();
  }

  #hang(name: string, choose: (cluster: Cluster, random: Random) => Promise<ClusterNode>): Fault {
    return {
      name,
      begin: async (cluster, random) => {
        const node = await choose(cluster, random);
        const [what, sickness] = random.pick(HANGS_BY_NAME);
        if (random.chance(0.5)) {
          this.#set(node, { syncMs: 10, writeMs: 10 });
          await sleep(WARNING_MS);
        }
        this.#set(node, sickness);
        return `${name}: ${node.id} (${what})`;
      },
    };
  }

  #set(node: ClusterNode, sickness: Sickness): void {
    this.#disks.get(node)?.set(sickness);
    this.#timer ??= setTimeout(() => this.heal(), SICK_MAX_MS);
  }
}
