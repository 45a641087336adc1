/**
 * Paxos alone, in orders that no plausible network gives. Links and disks stop and start in phases, and what has waited
 * for them arrives seconds later. With two keys, lost disks and ever new voters, this reaches the races of deletion and
 * membership, which are too rare beside Raft. An oracle stands in for the Raft log.
 */
import { type Configuration, NO_CONFIGURATION } from '../../../src/consensus/paxos/configuration.js';
import type { Packet } from '../../../src/consensus/paxos/message.js';
import { PaxosNode } from '../../../src/consensus/paxos/node.js';
import type { Wanted } from '../../../src/consensus/paxos/plan.js';
import { NEVER, type Operation } from '../../support/linearizable/history.js';
import { Random } from '../../support/random.js';
import { checkHistory } from './history.js';
import { type Command, type Reply, TextMachine } from './machine.js';
import { SimulatedStore } from './store.js';

const IDS = ['a', 'b', 'c', 'd', 'e'];
const PHASES = 250;
/** Each phase has up to this many steps, in which everything moves on that can. */
const STEPS = 7;
const PAUSES_MS = [0, 0, 1, 10, 30, 250, 1100, 2500];
const TIMEOUT_MS = 20_000;

interface Host {
  readonly id: string;
  store: SimulatedStore;
  node: PaxosNode<Command, Reply>;
}

export interface TangleOutcome {
  readonly commands: number;
  readonly forgotten: number;
  readonly epochs: number;
  readonly undecidedKeys: number;
}

class Tangle {
  readonly #random: Random;
  readonly #hosts: Host[];
  /** Packets under way, by link. */
  readonly #links = new Map<string, { readonly from: Host; readonly to: Host; packets: Packet[] }>();
  readonly #history: Operation<Command, Reply>[] = [];
  readonly #running = new Set<Operation<Command, Reply>>();
  #now = 1;
  /** The history's time. Unlike `#now`, it orders all events. */
  #events = 0;
  #configuration: Configuration = NO_CONFIGURATION;
  #wanted: Wanted = { voters: IDS.slice(0, 3), learners: [] };
  #forgotten = 0;

  constructor(seed: number) {
    this.#random = new Random(seed);
    this.#hosts = IDS.map((id) => {
      const store = new SimulatedStore();
      return { id, store, node: this.#start(id, store) };
    });
    for (const from of this.#hosts)
      for (const to of this.#hosts) this.#links.set(from.id + to.id, { from, to, packets: [] });
  }

  play(): TangleOutcome {
    const random = this.#random;
    const changes = random.pick([0, 0.03, 0.15]);
    const losses = random.pick([0, 0.015]);
    const commands = random.pick([0.15, 0.4]);
    for (let phase = 0; phase < PHASES; phase++) {
      if (random.chance(changes)) this.#drawWanted();
      if (random.chance(0.03)) this.#restart(random.pick(this.#hosts));
      if (random.chance(losses)) this.#restart(random.pick(this.#hosts), true);
      while (random.chance(commands)) this.#submit();
      this.#phase();
      this.#now += random.pick(PAUSES_MS);
    }
    const unknown = [...this.#running].filter(({ input }) => input.op !== 'get');
    return {
      commands: this.#history.length,
      forgotten: this.#hosts.reduce((sum, { node }) => sum + node.counters.forgotten, this.#forgotten),
      epochs: this.#configuration.epoch,
      undecidedKeys: checkHistory([...this.#history, ...unknown]),
    };
  }

  #start(id: string, store: SimulatedStore): PaxosNode<Command, Reply> {
    const node = new PaxosNode({
      id,
      store,
      machine: new TextMachine(
        () => this.#now,
        () => this.#random.chance(0.1),
      ),
      monotonic: () => this.#now,
      random: () => this.#random.word() / 2 ** 32,
      timeoutMs: TIMEOUT_MS,
      send: (to, packet) => this.#links.get(id + to)?.packets.push(packet),
    });
    node.isWilling = true;
    return node;
  }

  /** The loss of too many disks may stop the cluster, but never make it forget. */
  #restart(host: Host, losesDisk = false): void {
    this.#forgotten += host.node.counters.forgotten;
    host.store.crash(this.#random.below(host.store.unsynced + 1));
    if (losesDisk) host.store = new SimulatedStore();
    host.node = this.#start(host.id, host.store);
  }

  #drawWanted(): void {
    const random = this.#random;
    const voters = IDS.filter(() => random.chance(0.55));
    const learners = IDS.filter((id) => !voters.includes(id) && random.chance(0.2));
    if (voters.length > 0) this.#wanted = { voters, learners };
  }

  #submit(): void {
    const random = this.#random;
    const { node } = random.pick(this.#hosts);
    if (node.seat === 0) return;
    const calledAt = ++this.#events;
    const input = random.pick<Command>([{ op: 'get' }, { op: 'delete' }, { op: 'append', word: String(calledAt) }]);
    const call = { client: 0, key: random.pick(['x', 'x', 'y']), input, calledAt, returnedAt: NEVER };
    this.#running.add(call);
    node.submit(call.key, input, input.op === 'get', (failure, output) => {
      if (failure !== 'unknown') this.#running.delete(call);
      if (output !== undefined) this.#history.push({ ...call, returnedAt: ++this.#events, output });
    });
  }

  #phase(): void {
    const random = this.#random;
    const share = random.pick([1, 1, 0.8, 0.5]);
    const awake = this.#hosts.filter(() => random.chance(Math.max(share, 0.8)));
    const links = [...this.#links.values()].filter(({ to }) => awake.includes(to) && random.chance(share));
    const leader = random.chance(0.9) ? this.#hosts.find(({ id }) => id === this.#wanted.voters[0]) : undefined;
    for (let steps = random.between(1, STEPS); steps > 0; steps--) {
      for (const link of links) {
        const { from, to, packets } = link;
        link.packets = packets.filter(() => random.chance(0.02));
        for (const packet of packets) if (!random.chance(0.06)) to.node.take(from.id, packet);
      }
      for (const host of awake) this.#step(host, leader);
    }
  }

  #step(host: Host, leader: Host | undefined): void {
    const { node, store } = host;
    if (this.#random.chance(0.3)) node.adopt(this.#configuration);
    const next = host === leader ? node.lead(this.#wanted) : undefined;
    if (next !== undefined && next.epoch > this.#configuration.epoch) this.#configuration = next;
    if (host !== leader && leader !== undefined) node.follow(leader.id);
    node.work();
    if (!this.#random.chance(0.9)) return;
    store.sync();
    node.work();
  }
}

/** Throws if a history is not linearizable. */
export function playTangle(seed: number): TangleOutcome {
  try {
    return new Tangle(seed).play();
  } catch (error) {
    throw new Error(`seed ${seed}: ${(error as Error).message}\nnpm run simulate -- --tangle --seed ${seed} --runs 1`);
  }
}
