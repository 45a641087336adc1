/** Paxos nodes in one thread. A step takes a millisecond: it delivers the last step's packets and syncs the stores. */
import type { Failure } from '../../src/consensus/paxos/batch.js';
import { type Configuration, NO_CONFIGURATION } from '../../src/consensus/paxos/configuration.js';
import type { Message, Packet } from '../../src/consensus/paxos/message.js';
import { PaxosNode } from '../../src/consensus/paxos/node.js';
import type { Wanted } from '../../src/consensus/paxos/plan.js';
import { type Command, type Reply, TextMachine } from '../simulation/paxos/machine.js';
import { SimulatedStore } from '../simulation/paxos/store.js';
import { Random } from './random.js';

export const TIMEOUT_MS = 3000;

export class PaxosGroup {
  now = 1;
  suspendedMs = 0;
  /** No commands run meanwhile. */
  isSpent = false;
  readonly stores = new Map<string, SimulatedStore>();
  /** Nodes that take no steps, and whose packets are lost. */
  readonly down = new Set<string>();
  /** Every message that was sent, and a filter for their delivery. */
  readonly sent: (Message & { readonly from: string; readonly to: string })[] = [];
  passes = (_message: Message, _to: string): boolean => true;
  configuration: Configuration = NO_CONFIGURATION;
  readonly #nodes = new Map<string, PaxosNode<Command, Reply>>();
  readonly #random = new Random(1);
  #packets: [from: string, to: string, Packet][] = [];

  constructor(voters: readonly string[], spares: readonly string[] = []) {
    for (const id of [...voters, ...spares]) this.start(id);
    this.changeTo({ voters, learners: [] });
  }

  start(id: string, store = new SimulatedStore()): void {
    const node = new PaxosNode({
      id,
      store,
      machine: new TextMachine(
        () => this.now,
        () => this.isSpent,
      ),
      monotonic: () => this.now,
      suspendedMs: () => this.suspendedMs,
      random: () => this.#random.word() / 2 ** 32,
      timeoutMs: TIMEOUT_MS,
      send: (to, packet) => {
        this.sent.push(...packet.messages.map((message) => ({ ...message, from: id, to })));
        this.#packets.push([id, to, packet]);
      },
    });
    node.isWilling = true;
    this.stores.set(id, store);
    this.#nodes.set(id, node);
  }

  node(id: string): PaxosNode<Command, Reply> {
    return this.#nodes.get(id) as PaxosNode<Command, Reply>;
  }

  step(steps = 1): void {
    for (let i = 0; i < steps; i++) {
      this.now++;
      for (const [from, to, packet] of this.#packets.splice(0)) {
        const messages = packet.messages.filter((message) => this.passes(message, to));
        if (!this.down.has(to)) this.node(to).take(from, { ...packet, messages });
      }
      for (const [id, node] of this.#nodes) {
        if (this.down.has(id)) continue;
        node.work();
        this.stores.get(id)?.sync();
        node.work();
      }
    }
  }

  /** Plays the Raft log for a while, with the first voter as its leader. */
  changeTo(wanted: Wanted): void {
    const leader = wanted.voters[0] as string;
    for (let i = 0; i < 100; i++) {
      this.configuration = this.node(leader).lead(wanted) ?? this.configuration;
      for (const [id, node] of this.#nodes) {
        if (this.down.has(id)) continue;
        node.adopt(this.configuration);
        if (id !== leader) node.follow(leader);
      }
      this.step();
    }
  }

  /** Runs a command to its end. */
  run(id: string, key: string, command: Command): { readonly reply: Reply | Failure; readonly ms: number } {
    const began = this.now;
    let reply: Reply | undefined;
    this.node(id).submit(key, command, command.op === 'get', (failure, result) => {
      reply = failure ?? result;
    });
    while (reply === undefined) this.step();
    return { reply, ms: this.now - began };
  }
}
