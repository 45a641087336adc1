/** Paxos on one simulated machine. Its configuration is a key of the Raft state machine. */
import type { Failure } from '../../../src/consensus/paxos/batch.js';
import { type Configuration, NO_CONFIGURATION } from '../../../src/consensus/paxos/configuration.js';
import { PaxosNode } from '../../../src/consensus/paxos/node.js';
import { hasValue, readRegister, writeRegister } from '../../../src/consensus/paxos/register.js';
import { readPacket, writePacket } from '../../../src/consensus/paxos/wire.js';
import type { RaftNode } from '../../../src/consensus/raft/node.js';
import type { PaxosCounters } from '../../../src/rings/messages/paxos-counters.js';
import type { Cluster } from '../cluster.js';
import type { Companion, CompanionPacket } from '../companion.js';
import type { Host } from '../host.js';
import { encodeCommand } from '../machine.js';
import { misread, type PaxosCanary } from './canaries.js';
import { type Command, type Reply, TextMachine } from './machine.js';
import { SimulatedStore } from './store.js';

const CONFIGURATION_KEY = 'acceptors';
/** In simulation milliseconds. */
const TIMEOUT_MS = 400;
const DUTIES_MS = 20;
const SKEW_MS = 50;

type Done = (failure: Failure | undefined, reply?: Reply) => void;

export class PaxosHost implements Companion {
  readonly host: Host;
  store = new SimulatedStore();
  /** Undefined while the machine is down. */
  node: PaxosNode<Command, Reply> | undefined;
  /** Of each life. */
  readonly counters: Readonly<PaxosCounters>[] = [];
  readonly #cluster: Cluster;
  /** How much faster the core's periods pass, so that short runs meet its slow upkeep too. */
  readonly #speed: number;
  readonly #canary: PaxosCanary | undefined;
  readonly #running = new Set<Done>();
  #logged: string | null = null;
  #isSyncing = false;
  #timerAt = Number.POSITIVE_INFINITY;
  #dutiesAt = 0;

  constructor(cluster: Cluster, host: Host, speed: number, canary: PaxosCanary | undefined) {
    this.#cluster = cluster;
    this.host = host;
    this.#speed = speed;
    this.#canary = canary;
  }

  /** As far as this node's Raft has applied it. */
  get logged(): Configuration {
    return this.#logged === null ? NO_CONFIGURATION : JSON.parse(this.#logged);
  }

  start(): void {
    const { random, network, timeline } = this.#cluster;
    const { id, clock } = this.host;
    const skew = random.below(SKEW_MS);
    this.store.lies = this.#canary === 'answer-before-sync';
    this.node = new PaxosNode({
      id,
      store: this.store,
      machine: new TextMachine(() => timeline.now + skew),
      monotonic: () => clock.steady * this.#speed,
      random: () => random.word() / 2 ** 32,
      timeoutMs: TIMEOUT_MS * this.#speed,
      send: (to, packet) => {
        for (const bytes of writePacket(packet)) network.send({ type: 'companion', from: id, to, bytes });
      },
    });
    this.node.isWilling = true;
    this.counters.push(this.node.counters);
    this.#logged = null;
    this.#isSyncing = false;
    this.#timerAt = Number.POSITIVE_INFINITY;
  }

  crash(): void {
    this.node = undefined;
    const { store } = this;
    store.sync(this.#cluster.random.below(store.unsynced + 1));
    if (this.#canary === 'promise-forgotten') {
      for (const [key, bytes] of store.durable.registers) {
        const register = readRegister(bytes);
        store.durable.registers.set(key, writeRegister({ ...register, promised: register.accepted }));
      }
    }
    store.crash(0);
    for (const done of this.#running) done('unknown');
  }

  lose(): void {
    const { state } = this.store;
    this.store = new SimulatedStore();
    if (this.#canary !== 'empty-disk-accepts') return;
    this.store.setState(state);
    this.store.sync();
  }

  take({ from, bytes }: CompanionPacket): void {
    const packet = readPacket(bytes);
    const accepted = (key: string): number => readRegister(this.store.get(key) ?? Uint8Array.of(0, 0)).accepted;
    this.node?.take(from, { ...packet, messages: packet.messages.map((one) => misread(this.#canary, one, accepted)) });
  }

  /** Calls `done` once, also after a crash. */
  submit(key: string, command: Command, done: Done): void {
    if (this.node === undefined) {
      done('unavailable');
      return;
    }
    const once: Done = (failure, reply) => {
      if (this.#running.delete(once)) done(failure, reply);
    };
    this.#running.add(once);
    this.host.run(() => this.node?.submit(key, command, command.op === 'get', once));
  }

  work(raft: RaftNode): void {
    const node = this.node as PaxosNode<Command, Reply>;
    const logged = this.host.machine.read(CONFIGURATION_KEY);
    if (logged !== this.#logged) {
      this.#logged = logged;
      node.adopt(this.logged);
    }
    if (this.#cluster.timeline.now >= this.#dutiesAt) this.#doDuties(node, raft);
    node.work();
    this.#sync(node);
    this.#setTimer(node);
  }

  #doDuties(node: PaxosNode<Command, Reply>, raft: RaftNode): void {
    this.#dutiesAt = this.#cluster.timeline.now + DUTIES_MS;
    if (this.#canary === 'tombstone-goes-early') {
      for (const [key, bytes] of this.store.registers) {
        const register = readRegister(bytes);
        if (!hasValue(register) && register.promised === register.accepted + 1) this.store.delete(key);
      }
    }
    if (raft.role !== 'leader') {
      node.follow(raft.leader);
      return;
    }
    const { membership, isMembershipCommitted } = raft.status;
    const next = isMembershipCommitted ? node.lead(membership) : undefined;
    if (next?.epoch !== this.logged.epoch + 1) return;
    const input = { op: 'cas', expected: this.#logged, value: JSON.stringify(next) } as const;
    raft.propose([encodeCommand({ key: CONFIGURATION_KEY, input })]);
  }

  #sync(node: PaxosNode<Command, Reply>): void {
    const count = this.store.unsynced;
    if (this.#isSyncing || count === 0) return;
    const { timeline, random } = this.#cluster;
    this.#isSyncing = true;
    timeline.after(0.1 + random.below(1000) * 0.001 * this.host.disk.slowness, () => {
      if (this.node !== node) return;
      this.#isSyncing = false;
      this.store.sync(count);
      this.host.run(() => {});
    });
  }

  #setTimer(node: PaxosNode<Command, Reply>): void {
    const { timeline } = this.#cluster;
    const pause = Math.max(0.01, node.dueAt / this.#speed - this.host.clock.steady);
    const at = timeline.now + pause;
    if (at >= this.#timerAt) return;
    this.#timerAt = at;
    timeline.after(pause, () => {
      if (this.node !== node || this.#timerAt !== at) return;
      this.#timerAt = Number.POSITIVE_INFINITY;
      this.host.run(() => {});
    });
  }
}
