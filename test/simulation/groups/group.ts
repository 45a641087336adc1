/**
 * A group and its nodes. The log is what Raft promises, and ../host.ts checks: a proposal is committed at most once, at
 * any later time, and replicas apply the log with any delay. The nodes run the real Mover and Importer.
 */

import type { Change } from '../../../src/coordinator/partition/protocol/changes.js';
import { Importer, isAbandoned } from '../../../src/coordinator/partition/protocol/importer.js';
import { type ClusterMap, mergeMaps } from '../../../src/coordinator/partition/protocol/map.js';
import { Mover } from '../../../src/coordinator/partition/protocol/mover.js';
import type { GroupLog, Target } from '../../../src/coordinator/partition/protocol/ports.js';
import { binRoutes, type GroupState } from '../../../src/coordinator/partition/protocol/state.js';
import { ROUTE_HERE } from '../../../src/engine/layout/bins.js';
import { type Entry, Machine } from './machine.js';
import { USED_BINS, type World } from './world.js';

export interface Surroundings {
  readonly world: World;
  readonly find: (id: string) => Group;
  /** Applies a committed entry to the group's `truth`, and checks the cluster. */
  readonly commit: (group: Group, entry: Entry) => void;
  readonly onMoveEnd: (phase: string) => void;
}

const ALL_BINS = Array.from({ length: USED_BINS }, (_, bin) => bin);

export class Group {
  readonly id: string;
  readonly log: Entry[] = [];
  /** The state at the commit index. */
  readonly truth: Machine;
  readonly nodes: Node[];
  leader = 0;
  /** The group has no quorum, or its nodes have left after it retired. */
  isDown = false;
  readonly around: Surroundings;

  constructor(around: Surroundings, id: string, map: ClusterMap, replicas: number) {
    this.id = id;
    this.around = around;
    this.truth = new Machine(around.world);
    this.log.push({ kind: 'change', change: { type: 'enter', id, map } });
    this.truth.apply(this.log[0] as Entry);
    this.nodes = Array.from({ length: replicas }, () => new Node(this));
  }

  get leading(): Node {
    return this.nodes[this.leader] as Node;
  }

  commit(entry: Entry): void {
    if (this.isDown) return;
    const length = this.log.push(entry);
    this.around.commit(this, entry);
    for (const node of this.nodes) this.around.world.send(() => node.catchUp(length));
  }

  /** The node loses all that is not in the log. */
  restart(position: number): void {
    (this.nodes[position] as Node).isDead = true;
    this.nodes[position] = new Node(this);
  }
}

export class Node implements GroupLog {
  readonly machine: Machine;
  readonly mover: Mover;
  readonly importer: Importer;
  isDead = false;
  readonly #group: Group;
  readonly #world: World;
  readonly #proposed = new Map<Entry, (error: string | undefined) => void>();
  #applied = 0;
  #heard: ClusterMap | undefined;

  constructor(group: Group) {
    const { world, onMoveEnd } = group.around;
    this.#group = group;
    this.#world = world;
    this.machine = new Machine(world);
    const now = () => world.timeline.now;
    let lockFreeSections = 0;
    this.mover = new Mover({
      log: this,
      clock: { elapsed: now, wall: now, sleep: (ms) => world.sleep(ms) },
      target: (id) => this.#target(id),
      export: async (bins) => this.machine.export(bins),
      withoutLocks: (close) => {
        lockFreeSections++;
        return close().finally(() => lockFreeSections--);
      },
      settle: () => {
        if (lockFreeSections === 0) throw new Error('slots may be locked while a move waits for requests in flight');
        return world.sleep(world.random.below(5));
      },
      rate: () => 4000,
      isQuiet: () => false,
      onEnd: ({ phase }) => onMoveEnd(phase),
    });
    this.importer = new Importer({
      log: this,
      load: (token, chunk) => (chunk.length === 0 ? this.#check(token) : this.run({ kind: 'load', token, chunk })),
      purge: (bins, token) => this.run({ kind: 'purge', bins, token }),
    });
    this.catchUp(group.log.length);
  }

  get state(): GroupState {
    return this.machine.state as GroupState;
  }

  get map(): ClusterMap {
    return this.#heard === undefined ? this.state.map : mergeMaps(this.state.map, this.#heard);
  }

  hear(map: ClusterMap): void {
    this.#heard = mergeMaps(this.map, map);
  }

  routesHere(bin: number): boolean {
    return binRoutes(this.state, this.map)[bin] === ROUTE_HERE;
  }

  catchUp(length: number): void {
    while (this.#applied < length && !this.isDead) {
      const entry = this.#group.log[this.#applied++] as Entry;
      const error = this.machine.apply(entry);
      this.#proposed.get(entry)?.(error);
      this.#proposed.delete(entry);
    }
  }

  propose(change: Change): Promise<void> {
    return this.run({ kind: 'change', change });
  }

  run(entry: Entry): Promise<void> {
    return this.#world.timed((resolve, reject) => {
      if (this.isDead) return;
      this.#proposed.set(entry, (error) => (error === undefined ? resolve() : reject(new Error(error))));
      this.#world.send(() => this.#group.commit(entry));
    });
  }

  /** A linearizable read: it sees the commit index of some moment, and needs a quorum. */
  #check(token: number): Promise<void> {
    const group = this.#group;
    return this.#world.timed((resolve, reject) =>
      this.#world.send(() => {
        if (this.isDead || group.isDown) return;
        if (group.truth.state?.incoming?.token === token) resolve();
        else reject(new Error('an old token'));
      }),
    );
  }

  /** A leader's periodic work, as in src/coordinator/partition. */
  review(): void {
    const { state, map } = this;
    this.mover.review();
    const work: Promise<unknown>[] = [];
    if (mergeMaps(state.map, map) !== state.map) work.push(this.propose({ type: 'learn', map }));
    const isGarbage = (key: number) => state.map.claims[key % USED_BINS]?.owner !== state.id;
    if ([...this.machine.values.keys()].some(isGarbage))
      work.push(this.run({ kind: 'purge', bins: ALL_BINS, token: 0 }));
    if (state.incoming !== undefined) {
      const source = this.#group.around.find(state.incoming.from);
      const { exports, outgoing } = source.leading.state;
      if (source.isDown || isAbandoned(state.incoming, { exports, isExporting: outgoing !== undefined }))
        work.push(this.importer.decide(state.incoming, false));
    }
    void Promise.allSettled(work);
  }

  #target(id: string): Target {
    const world = this.#world;
    const call = <T>(serve: (target: Target) => Promise<T>): Promise<T> => {
      if (this.isDead) return new Promise(() => {});
      return world.call(() => serve(world.random.pick(this.#group.around.find(id).nodes).importer));
    };
    /** One connection: in order, and all fail after the first. */
    let stored = Promise.resolve();
    return {
      begin: (move) => call((target) => target.begin(move)),
      load: (token, chunk) => {
        stored = stored.then(() => call((target) => target.load(token, chunk)));
        stored.catch(() => {});
        const isEarly = chunk.length !== 0 || world.canary === 'confirm-before-stored';
        return isEarly ? world.sleep(world.random.below(10)) : stored;
      },
      decide: async (move, accepts) =>
        !accepts && world.canary === 'reopen-without-refusal'
          ? this.map
          : call((target) => target.decide(move, accepts)),
    };
  }
}
