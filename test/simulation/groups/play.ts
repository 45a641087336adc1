/** One run of a partitioned cluster: writes, moves, joins, retirements and faults, all from one seed. */
import { setImmediate as drained } from 'node:timers/promises';
import { binsOf, findGroup } from '../../../src/coordinator/partition/protocol/map.js';
import { SimulatedCluster } from './cluster.js';
import type { Group } from './group.js';
import { type GroupCanary, KEYS, USED_BINS, World } from './world.js';

const FAULTS_MS = 1500;
/** After the faults, everything must have settled within this time. */
const SETTLE_MS = 5000;
const REVIEW_MS = 40;
const GROUPS_MAX = 4;

export class GroupsFailure extends Error {}

export async function playGroups(seed: number, canary?: GroupCanary): Promise<SimulatedCluster['counts']> {
  const world = new World(seed, canary);
  const { timeline, random } = world;
  const cluster = new SimulatedCluster(world, random.pick([1, 3]));
  cluster.addGroup();
  const isCalm = () => timeline.now >= FAULTS_MS;
  let isSettled = false;
  const every = (most: number, act: () => unknown, until = isCalm) => {
    timeline.after(random.between(1, most), () => {
      if (until()) return;
      Promise.resolve(act()).catch(() => {});
      every(most, act, until);
    });
  };
  let value = 0;
  every(12, () => write(cluster, random.chance(0.25) ? 0 : ++value));
  every(50, () => move(cluster));
  every(400, () => changeGroups(cluster));
  every(random.pick([80, 400]), () => disturb(cluster));
  every(
    2 * REVIEW_MS,
    () => review(cluster),
    () => isSettled,
  );
  timeline.after(FAULTS_MS, () => heal(cluster));
  const check = () => {
    const { unsettled } = cluster;
    isSettled = unsettled === undefined;
    if (!isSettled && timeline.now > FAULTS_MS + SETTLE_MS) throw new Error(unsettled);
    if (!isSettled) timeline.after(5 * REVIEW_MS, check);
  };
  // Late messages have arrived by then.
  timeline.after(FAULTS_MS + 700, check);
  try {
    while (timeline.step()) await drained();
  } catch (error) {
    const replay = `npm run simulate -- --groups --seed ${seed} --runs 1${canary ? ` --canary ${canary}` : ''}`;
    throw new GroupsFailure(`seed ${seed}, at ${timeline.now} ms: ${(error as Error).message}\n${replay}`);
  }
  return cluster.counts;
}

/** Any node that believes that its group has the key may propose a write. */
function write({ world: { random }, groups }: SimulatedCluster, value: number): Promise<void> | undefined {
  const key = random.below(KEYS);
  const nodes = groups.map((group) => random.pick(group.nodes)).filter((node) => node.routesHere(key % USED_BINS));
  return nodes.length === 0 ? undefined : random.pick(nodes).run({ kind: 'write', key, value });
}

function move(cluster: SimulatedCluster): Promise<number> | undefined {
  const { random } = cluster.world;
  const { leading, id } = random.pick(cluster.live);
  const bins = binsOf(leading.state.map, id).filter(() => random.chance(0.6));
  const others = cluster.groups.filter((group) => group.id !== id);
  return bins.length === 0 ? undefined : leading.mover.start(random.pick(others).id, bins, 0);
}

function changeGroups(cluster: SimulatedCluster): Promise<void> | undefined {
  const { random } = cluster.world;
  if (cluster.live.length > 2 && random.chance(0.6))
    return random.pick(cluster.live).leading.propose({ type: 'retire' });
  if (cluster.live.length < GROUPS_MAX) cluster.addGroup();
  return undefined;
}

function disturb({ world, live }: SimulatedCluster): unknown {
  const { random, timeline } = world;
  const group = random.pick(live);
  const node = random.pick(group.nodes);
  const { incoming, outgoing } = node.state;
  return random.pick<() => unknown>([
    () => group.restart(group.leader),
    () => group.restart(random.below(group.nodes.length)),
    // The old leader goes on with its move.
    () => Object.assign(group, { leader: random.below(group.nodes.length) }),
    () => {
      group.isDown = true;
      timeline.after(random.between(10, 300), () => Object.assign(group, { isDown: false }));
    },
    () => Object.assign(world, { loss: random.pick([0, 0, 0.02, 0.1]), lateness: random.pick([0, 0.02, 0.1]) }),
    () => incoming && node.importer.decide(incoming, false),
    () => outgoing && node.propose({ type: 'cancel', number: outgoing.number }),
  ])();
}

function heal({ world, live }: SimulatedCluster): void {
  Object.assign(world, { loss: 0, lateness: 0 });
  for (const group of live) group.isDown = false;
}

/** Heartbeats, gossip and the leaders' duties. A retired group leaves once another has stored that. */
function review(cluster: SimulatedCluster): void {
  const { world, groups, live } = cluster;
  const hasLeft = ({ id }: Group) => live.some(({ truth }) => truth.state && findGroup(truth.state.map, id)?.isRetired);
  for (const group of groups) {
    if (hasLeft(group)) group.isDown = true;
    if (group.isDown) continue;
    for (const node of group.nodes) node.catchUp(group.log.length);
    group.leading.review();
    const [{ map }, other] = [world.random.pick(group.nodes), world.random.pick(live)];
    world.send(() => world.random.pick(other.nodes).hear(map));
  }
}
