/** The simulated cluster, and the properties that must hold after every commit and at the end. */
import { firstMap } from '../../../src/coordinator/partition/protocol/map.js';
import type { GroupState } from '../../../src/coordinator/partition/protocol/state.js';
import { must } from '../failure.js';
import { Group, type Surroundings } from './group.js';
import type { Entry } from './machine.js';
import { KEYS, USED_BINS, type World } from './world.js';

export class SimulatedCluster implements Surroundings {
  readonly world: World;
  readonly groups: Group[] = [];
  readonly counts = { writes: 0, done: 0, failed: 0, retired: 0 };
  /**
   * The value of each key after all writes that any group has applied. A write takes effect at its commit, which lies
   * between its request and its reply. So the keys are linearizable if their owner always has these values.
   */
  readonly #expected = new Map<number, number>();
  readonly #epochs = new Array<number>(USED_BINS).fill(0);
  readonly #replicas: number;

  constructor(world: World, replicas: number) {
    this.world = world;
    this.#replicas = replicas;
    const map = firstMap('c', replicas, 'g0');
    this.groups.push(new Group(this, 'g0', { ...map, claims: map.claims.slice(0, USED_BINS) }, replicas));
  }

  get live(): Group[] {
    return this.groups.filter(({ truth, id }) => !truth.state?.map.groups.find((one) => one.id === id)?.isRetired);
  }

  readonly find = (id: string): Group => this.groups.find((group) => group.id === id) as Group;

  readonly onMoveEnd = (phase: string): void => {
    this.counts[phase === 'done' ? 'done' : 'failed']++;
  };

  addGroup(): void {
    const { map } = this.world.random.pick(this.world.random.pick(this.live).nodes);
    this.groups.push(new Group(this, `g${this.groups.length}`, map, this.#replicas));
  }

  readonly commit = (group: Group, entry: Entry): void => {
    if (group.truth.apply(entry) !== undefined) return;
    if (entry.kind === 'write') {
      this.counts.writes++;
      this.#expected.set(entry.key, entry.value);
    }
    if (entry.kind === 'change' && entry.change.type === 'retire') this.counts.retired++;
    for (let bin = 0; bin < USED_BINS; bin++) this.#checkBin(bin);
  };

  #checkBin(bin: number): void {
    const [owner, second] = this.groups.filter(({ truth }) => truth.serves(bin));
    must(second === undefined, () => `bin ${bin} is owned by ${owner?.id} and ${second?.id}`);
    if (owner === undefined) return;
    const epoch = owner.truth.state?.map.claims[bin]?.epoch ?? 0;
    must(epoch >= (this.#epochs[bin] as number), () => `the epoch of bin ${bin} has fallen to ${epoch}`);
    this.#epochs[bin] = epoch;
    for (let key = bin; key < KEYS; key += USED_BINS) {
      const [value, expected] = [owner.truth.values.get(key) ?? 0, this.#expected.get(key) ?? 0];
      must(value === expected, () => `${owner.id} has ${value} for key ${key}, and not ${expected}`);
    }
  }

  /** What is not yet as it must be once the faults have ended, or undefined. */
  get unsettled(): string | undefined {
    for (let bin = 0; bin < USED_BINS; bin++) {
      const owner = this.live.find(({ truth }) => truth.serves(bin));
      if (owner === undefined) return `bin ${bin} has no owner`;
      const stale = this.live.find(({ nodes }) => nodes.some(({ map }) => map.claims[bin]?.owner !== owner.id));
      if (stale !== undefined) return `${stale.id} does not know the owner of bin ${bin}`;
    }
    for (const { id, truth, nodes } of this.live) {
      const { incoming, outgoing } = truth.state as GroupState;
      if (incoming !== undefined || outgoing !== undefined) return `a move of ${id} does not end`;
      const hasGarbage = [...truth.values.keys()].some((key) => !truth.serves(key % USED_BINS));
      if (hasGarbage && this.world.canary === undefined) return `${id} keeps keys of other groups`;
      const text = JSON.stringify([truth.state, [...truth.values]]);
      if (nodes.some(({ machine }) => JSON.stringify([machine.state, [...machine.values]]) !== text))
        return `the replicas of ${id} differ`;
    }
    return undefined;
  }
}
