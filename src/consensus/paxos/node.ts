/**
 * A node of CASPaxos (docs/internals/paxos.md): acceptor, proposer, and the upkeep of both. It has no clock, disk or
 * network of its own. After any input, after a sync of the store, and at `dueAt`, the host calls work().
 */

import type { PaxosCounters } from '../../rings/messages/paxos-counters.js';
import { Acceptor } from './acceptor.js';
import type { Task } from './batch.js';
import { CatchUp } from './catch-up.js';
import { Collector } from './collector.js';
import type { Configuration } from './configuration.js';
import { Coordinator } from './coordinator.js';
import type { Message, Packet } from './message.js';
import { planTakeOver, type Wanted } from './plan.js';
import type { Store } from './ports.js';
import { Post } from './post.js';
import { Proposer } from './proposer.js';
import { Seat } from './seat.js';
import type { Shared } from './shared.js';

export interface PaxosOptions<Command, Reply>
  extends Pick<Shared<Command, Reply>, 'machine' | 'monotonic' | 'suspendedMs' | 'random' | 'timeoutMs'> {
  readonly id: string;
  readonly store: Store;
  readonly send: (node: string, packet: Packet) => void;
}

export class PaxosNode<Command, Reply> {
  readonly #options: PaxosOptions<Command, Reply>;
  readonly #shared: Shared<Command, Reply>;
  readonly #proposer: Proposer<Command, Reply>;
  readonly #catchUp: CatchUp<Command, Reply>;
  readonly #collector: Collector<Command, Reply>;
  readonly #coordinator: Coordinator<Command, Reply>;
  /** Whether this node may ask for a seat. */
  isWilling = false;

  constructor(options: PaxosOptions<Command, Reply>) {
    const { id, store, machine, monotonic, suspendedMs, random, timeoutMs } = options;
    const seat = new Seat(id, store, random);
    const post = new Post(seat, random);
    const acceptor = new Acceptor({
      store,
      seat,
      monotonic,
      send: (to, answer) => post.send(to, answer),
      isBusy: (key) => this.#proposer.isBusy(key),
      accepted: (key) => this.#proposer.resume(key),
    });
    const counters = { fastChanges: 0, slowChanges: 0, leaseReads: 0, quorumReads: 0, conflicts: 0, forgotten: 0 };
    this.#options = options;
    this.#shared = {
      seat,
      post,
      acceptor,
      machine,
      counters,
      monotonic,
      suspendedMs,
      random,
      timeoutMs,
      highest: seat.floor,
    };
    this.#proposer = new Proposer(this.#shared);
    this.#catchUp = new CatchUp(this.#shared, this.#proposer);
    this.#collector = new Collector(this.#shared, this.#proposer, store);
    this.#coordinator = new Coordinator(this.#shared, this.#proposer);
  }

  get configuration(): Configuration {
    return this.#shared.seat.configuration;
  }

  /** 0 while this node is no member. Commands wait meanwhile. */
  get seat(): number {
    return this.#shared.seat.number;
  }

  get counters(): Readonly<PaxosCounters> {
    return this.#shared.counters;
  }

  /** When work() is due if nothing else happens. */
  get dueAt(): number {
    return Math.min(this.#proposer.dueAt, this.#catchUp.dueAt, this.#collector.dueAt, this.#coordinator.dueAt);
  }

  /** Runs a command. Commands on the same key take effect in the order of the calls. */
  submit(key: string, command: Command, isRead: boolean, done: Task<Command, Reply>['done']): void {
    this.#proposer.submit(key, command, isRead, done);
  }

  /** After success, the store has every value that was chosen before the call, or a later one. */
  catchUp(done: (isDone: boolean) => void): void {
    this.#catchUp.add(done);
  }

  take(from: string, packet: Packet): void {
    const { post, seat } = this.#shared;
    if (packet.configuration !== undefined) this.adopt(packet.configuration);
    if (!post.meet(from, packet.epoch)) return;
    if (packet.store !== 0) this.#coordinator.applicants.set(from, packet.store);
    if (seat.number !== 0 && packet.seat !== 0) for (const message of packet.messages) this.#take(packet.seat, message);
  }

  /** Call with each configuration that the Raft log has committed. Older ones are ignored. */
  adopt(configuration: Configuration): void {
    const { seat, post } = this.#shared;
    const { number, configuration: before } = seat;
    if (configuration.epoch <= before.epoch) return;
    seat.adopt(configuration);
    post.reset();
    // Removed nodes get no more of the log.
    for (const { node } of before.members) if (node !== seat.node) post.greet(node);
    this.#coordinator.stop();
    this.#catchUp.restart();
    this.#collector.restart();
    this.#proposer.restart(seat.number !== number);
  }

  /** Call periodically on the Raft leader. Returns a configuration to propose; the log takes the first of each epoch. */
  lead(wanted: Wanted): Configuration | undefined {
    const store = this.#application;
    if (store !== 0) this.#coordinator.applicants.set(this.#options.id, store);
    // The first configuration needs every node to apply, so none is proposed while the leader is unwilling.
    else if (!this.isWilling) this.#coordinator.applicants.delete(this.#options.id);
    return this.#coordinator.lead(wanted);
  }

  /** The configuration in which this node goes on alone. */
  planTakeOver(): Configuration {
    return planTakeOver(this.configuration, this.seat);
  }

  /** Call periodically on other nodes. `leader` is '' if there is none. */
  follow(leader: string): void {
    this.#coordinator.stop();
    if (leader !== '' && this.#application !== 0) this.#shared.post.greet(leader);
  }

  work(): void {
    const { post, acceptor, seat } = this.#shared;
    for (let isBusy = true; isBusy;) {
      acceptor.work();
      this.#coordinator.work();
      this.#catchUp.work();
      this.#collector.work();
      this.#proposer.work();
      const local = post.takeLocal();
      isBusy = local.length !== 0;
      for (const message of local) this.#take(seat.number, message);
    }
    post.flush(this.#application, this.#options.send);
  }

  /** The store with which this node asks for a seat; 0 if it does not. */
  get #application(): number {
    const { number, store, writtenAt } = this.#shared.seat;
    return this.isWilling && number === 0 && writtenAt <= this.#options.store.synced ? store : 0;
  }

  #take(from: number, message: Message): void {
    const shared = this.#shared;
    switch (message.type) {
      case 'done':
      case 'leased':
      case 'refused':
      case 'page':
        shared.post.answer(from, message);
        return;
      case 'prepare':
      case 'accept':
        shared.highest = Math.max(shared.highest, message.ballot + 1);
        this.#collector.noteChange();
    }
    shared.acceptor.take(from, message);
  }
}
