/** An operator's steps among the faults of a cluster with a roster. They keep to the rules of the manual. */
import { must } from '../failure.js';
import type { RosterProcess } from './roster.js';
import type { World } from './world.js';

const ADDRESSES = 'abcdefghijklmnopqrstuvwxyz';
/** A name that DNS does not find counts as a further node. */
const UNKNOWN_NAME = '?';

export class Operator {
  readonly #world: World;
  /** By address, the names of the nodes that have replaced others. */
  readonly nodeIds = new Map<string, string>();
  /** By address: what its node's list has besides the present nodes. */
  readonly #stale = new Map<string, string[]>();

  constructor(world: World) {
    this.#world = world;
  }

  listOf(address: string): string[] {
    return [...this.#world.names, ...(this.#stale.get(address) ?? [])];
  }

  #at(address: string): RosterProcess {
    return this.#world.processes.get(address) as RosterProcess;
  }

  get #isWhole(): boolean {
    const { names } = this.#world;
    const isIn = ({ isDead, isStopping, keeper: { incarnation } }: RosterProcess) =>
      !isDead && !isStopping && incarnation.hasLease && incarnation.roster?.members.length === names.length;
    return names.every((address) => isIn(this.#at(address)));
  }

  act(): void {
    const world = this.#world;
    const { random, names } = world;
    const address = random.pick(names);
    const mayChange = this.#isWhole && names.length >= 3;
    world.counts.steps++;
    random.pick([
      () => this.#at(address).stop(() => world.restartLater(address)),
      () => mayChange && names.length < 5 && this.#add(),
      () => mayChange && names.length > 3 && this.#remove(address),
      () => mayChange && this.#remove(address, () => this.#add(this.nodeIds.get(address) ?? address)),
      () => mayChange && names.length === 5 && this.#bringBackApart(),
      () => this.#stale.set(address, random.pick([[], [UNKNOWN_NAME]])),
    ])();
  }

  #add(nodeId?: string): void {
    const address = ADDRESSES[this.#world.processes.size] as string;
    this.nodeIds.set(address, nodeId ?? address);
    this.#world.names.push(address);
    this.#world.restart(address);
  }

  /** The lists keep its address for a while, unless a successor takes its place there. */
  #remove(address: string, replace?: () => void): void {
    const { names } = this.#world;
    this.#at(address).stop(() => {
      names.splice(names.indexOf(address), 1);
      if (replace !== undefined) replace();
      else for (const other of names) this.#stale.set(other, [...(this.#stale.get(other) ?? []), address]);
    });
  }

  /** Two of five nodes stop, so that the quorum falls. They return with a third, cut off from the two that are left. */
  #bringBackApart(): void {
    const world = this.#world;
    const [first, second, third] = world.names as [string, string, string];
    const comeBack = () => {
      if (!world.isCalm) world.cut([first, second, third], () => false);
      world.kill(third);
      for (const address of [first, second, third]) world.restart(address);
    };
    const stopSecond = () => this.#at(second).stop(() => world.timeline.after(2000, comeBack));
    this.#at(first).stop(() => world.timeline.after(2000, stopSecond));
    // Other faults would end the cut before the three have run out of patience.
    world.undisturbedUntil = world.timeline.now + 25_000;
  }

  mendLists(): void {
    this.#stale.clear();
  }

  /** Whether every node says that the cluster survives a failure, if it has the nodes for that. */
  get isSettled(): boolean {
    const { names } = this.#world;
    const isReady = ({ keeper, group }: RosterProcess) => keeper.toleratedFailures > 0 && group !== undefined;
    return names.length < 3 || (this.#isWhole && names.every((address) => isReady(this.#at(address))));
  }

  /** Kills a node for good. Returns a check that the others are still the same incarnations. */
  killOneMore(): () => void {
    const { names, random } = this.#world;
    if (names.length >= 3) this.#at(random.pick(names)).isDead = true;
    const others = names.length < 3 ? [] : names.map((address) => this.#at(address).keeper.incarnation);
    return () =>
      must(
        others.every(({ hasEnded }) => !hasEnded),
        () => 'the cluster has not survived one more failure',
      );
  }
}
