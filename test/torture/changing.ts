/** A partitioned cluster under torture whose nodes come by `--join`, and are drained or replaced. */
import type { GroupsDocument } from '../../src/coordinator/partition/document.js';
import type { Link } from '../support/cluster/link.js';
import type { ClusterNode } from '../support/cluster/node.js';
import { settleMoves, statusOf } from '../support/groups.js';
import { addressOf, Growing } from '../support/growing.js';
import type { Options } from '../support/server-process.js';
import { sleep, soon } from '../support/wait.js';
import { Churn, type ChurnCounts } from './churn.js';
import { DOOR_FAULTS, openDoor } from './doors.js';
import { keepMoving, repeat } from './moves.js';
import { type Network, shape } from './network.js';
import type { Subject } from './subject.js';

const CHURN_PAUSE_MS = 100;
/** The limit on a join or a drain once all faults have ended. */
const SETTLE_MS = 120_000;
/** Nodes that are about to change groups wait for a few seconds first, and look settled meanwhile. */
const CALM_MS = 3000;

type NodeFault = readonly [name: string, act: (node: ClusterNode, churn: Churn) => unknown];

const NODE_FAULTS: readonly NodeFault[] = [
  ['killed', (node) => node.kill()],
  [
    'killed and started at once',
    (node, churn) => node.kill().then(() => node.isRunning || !churn.inside.includes(node) || node.start()),
  ],
  ['told to end', (node) => node.terminate()],
  ['stopped', (node) => node.stop()],
];

export async function changingCluster(
  groups: number,
  replicas: number,
  options: Options,
  network: Network,
  counts: ChurnCounts,
): Promise<Subject> {
  const all = new Growing();
  const doors = new Map<ClusterNode, Link>();
  for (let i = 1; i <= groups * replicas + 1; i++) await all.make(`n${i}`);
  const join = all.nodes.map(addressOf).join();
  for (const node of all.nodes) {
    all.configure(node, { ...options, join, replicas, 'replace-after': 0 });
    doors.set(node, await openDoor(node));
  }
  const churn = new Churn(all.nodes, replicas, counts);
  const faults: readonly NodeFault[] = [
    ...NODE_FAULTS,
    ...DOOR_FAULTS.map(({ name, act }): NodeFault => [name, (node) => act(doors.get(node) as Link)]),
  ];
  return {
    isPartitioned: true,
    everyNode: all.nodes,
    get nodes() {
      return churn.inside;
    },
    leader: async () => churn.inside[0] as ClusterNode,
    outputs: () => all.outputs(),
    settle: () => settle(churn),
    async disturb(random) {
      const [name, act] = random.pick(faults);
      const { inside, pending } = churn;
      const changing = inside.filter(({ id }) => pending.startsWith(`node ${id} `));
      const nodes = random.pick([
        inside,
        [random.pick(inside)],
        [random.pick(inside)],
        changing.concat(inside).slice(0, 1),
      ]);
      await Promise.all(nodes.map((node) => act(node, churn)));
      return `${name}: ${nodes.map(({ id }) => id).join(' ')}${pending && ` while ${pending}`}`;
    },
    async heal() {
      for (const door of doors.values()) door.clear();
      shape(doors.values(), network);
      for (const node of churn.inside) {
        node.resume();
        if (!node.isRunning) node.start();
      }
      await Promise.all(
        churn.inside.map((node) => node.ready().catch((error) => churn.inside.includes(node) && Promise.reject(error))),
      );
    },
    accompany(workload, random) {
      const endMoves = keepMoving(all.nodes, workload, random);
      // A round begins with complete groups. Those of three can lose a node.
      let replaces = replicas >= 3 && churn.inside.length < all.nodes.length;
      const begin = async (): Promise<void> => {
        await (replaces ? churn.replace(random) : churn.begin(random));
        replaces = false;
      };
      const endChurn = repeat(async () => (churn.pending === '' ? begin() : churn.advance()), CHURN_PAUSE_MS);
      return async () => void (await Promise.all([endMoves(), endChurn()]));
    },
    async end() {
      for (const door of doors.values()) door.close();
      await all.end();
    },
  };
}

/** Waits until the pending change has ended, and the groups are as they will stay. */
async function settle(churn: Churn): Promise<void> {
  let [last, since] = ['', 0];
  for (const end = Date.now() + SETTLE_MS; ; await sleep(CHURN_PAUSE_MS)) {
    const problem = await churn.advance().then(() => churn.pending, String);
    const views = await soon(Promise.all(churn.inside.map(statusOf)), CALM_MS).catch(() => []);
    const now = JSON.stringify(
      views.map(({ groups }) => groups.map(({ nodes }) => nodes.map(({ name, role }) => `${name} ${role}`))),
    );
    const isCalm = problem === '' && views.length !== 0 && views.every((view) => isSeated(view, churn.inside.length));
    if (!isCalm || now !== last) [last, since] = [now, Date.now()];
    else if (Date.now() > since + CALM_MS) return settleMoves(churn.inside);
    if (Date.now() > end) throw new Error(`the cluster does not settle: ${problem}; ${JSON.stringify(views)}`);
  }
}

/** Whether all `count` nodes are connected, and every group with keys is complete. */
function isSeated({ groups, replicas, isSeating }: GroupsDocument, count: number): boolean {
  const nodes = groups.flatMap((group) => group.nodes);
  return (
    !isSeating &&
    new Set(nodes.map(({ name }) => name)).size === count &&
    nodes.every(({ isConnected, isDraining }) => isConnected && !isDraining) &&
    groups.every(
      ({ bins, nodes }) => bins.length === 0 || nodes.filter(({ role }) => role !== 'learner').length === replicas,
    )
  );
}
