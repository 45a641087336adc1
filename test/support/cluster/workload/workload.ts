/**
 * Clients that run random operations on random nodes, one at a time each, and record the results. They use registers
 * (over all protocols), counters, append-only strings and write-once keys ("notes"). Each workload has its own keys.
 */

import {
  type AppendInput,
  appendString,
  type CounterInput,
  counter,
  type RegisterInput,
  type RegisterOutput,
  register,
} from '../../linearizable/models.js';
import { Random } from '../../random.js';
import { sleep } from '../../wait.js';
import type { Cluster } from '../cluster.js';
import type { ClusterNode } from '../node.js';
import { groupOperation, readGroup } from './group-operations.js';
import { mapped } from './outcome.js';
import type { Queues } from './queues.js';
import { Recorder } from './recorder.js';
import { readRegister, registerOperation } from './register-operations.js';
import { Session } from './session.js';

export interface WorkloadOptions {
  readonly seed: number;
  /** Prefix of all its keys. */
  readonly prefix: string;
  readonly clients: number;
  /** Objects of each kind. */
  readonly keys: number;
  /** Longest pause between a client's operations. */
  readonly pauseMs: number;
  /** The nodes to use. Default: all. */
  readonly nodes?: readonly ClusterNode[];
  /** Default: 0. In any other, the clients speak only RESP. */
  readonly database?: number;
  /** If given, as many clients again push and pop. */
  readonly queues?: Queues;
  /** Whether half of the operations are transactions and scripts (group-operations.ts). */
  readonly hasGroups?: boolean;
  /** Whether the three keys of a group share a hash tag, as a partitioned cluster requires. */
  readonly isTagged?: boolean;
}

/** Probability of switching nodes after a successful operation. */
const SWITCH_PROBABILITY = 0.05;
/** Pause after a failed operation, which keeps histories short during an outage. */
const BACKOFF_MS = 100;

export class Workload {
  readonly registers = new Recorder<RegisterInput, RegisterOutput>();
  readonly groups = new Recorder<RegisterInput, RegisterOutput>();
  readonly counters = new Recorder<CounterInput, number>();
  readonly strings = new Recorder<AppendInput, string | number>();
  /** Notes that were acknowledged. */
  readonly noted: string[] = [];
  readonly options: WorkloadOptions;
  readonly #nodes: readonly ClusterNode[];
  readonly #running: Promise<void>[];
  #isOver = false;

  /** Starts the clients. */
  constructor(cluster: Pick<Cluster, 'nodes'>, options: WorkloadOptions) {
    this.options = options;
    this.#nodes = options.nodes ?? cluster.nodes;
    const clients = Array.from({ length: this.clients }, (_, i) => i);
    this.#running = clients.map((client) => this.#run(client, new Random(options.seed + client)));
    // `end` reports any error.
    for (const one of this.#running) one.catch(() => {});
  }

  get clients(): number {
    return this.options.clients * (this.options.queues === undefined ? 1 : 2);
  }

  /** Outcome counts over all kinds of object. */
  get counts(): { readonly known: number; readonly unknown: number; readonly refused: number } {
    const all = [this.registers, this.groups, this.counters, this.strings, this.options.queues?.recorder].flatMap(
      (one) => one?.counts ?? [],
    );
    const sum = (name: 'known' | 'unknown' | 'refused') => all.reduce((total, one) => total + one[name], 0);
    return { known: sum('known'), unknown: sum('unknown'), refused: sum('refused') };
  }

  /** The keys of the registers, groups, counters or strings. */
  keysOf(kind: 'r' | 'g' | 'c' | 's'): string[] {
    if (kind === 'g' && this.options.hasGroups !== true) return [];
    const keys = Array.from({ length: this.options.keys }, (_, i) => `${this.options.prefix}${kind}${i}`);
    return kind === 'g' && this.options.isTagged === true ? keys.map((key) => `{${key}}`) : keys;
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
  }

  async #run(client: number, random: Random): Promise<void> {
    let session = new Session(random.pick(this.#nodes), this.options.database);
    try {
      for (let turn = 0; !this.#isOver; turn++) {
        const wasAnswered = await this.#step(client, turn, random, session);
        if (!wasAnswered || random.chance(SWITCH_PROBABILITY)) {
          session.close();
          session = new Session(random.pick(this.#nodes), this.options.database);
        }
        await sleep(wasAnswered ? random.below(this.options.pauseMs + 1) : BACKOFF_MS);
      }
    } finally {
      session.close();
    }
  }

  async #step(client: number, turn: number, random: Random, session: Session): Promise<boolean> {
    const { queues, clients } = this.options;
    if (queues !== undefined && client >= clients) return queues.step(client, turn, random, session);
    if (this.options.hasGroups === true && random.chance(0.5)) {
      const key = random.pick(this.keysOf('g'));
      const { input, perform } = await groupOperation(random, session, key, `${client}.${turn}`);
      return this.groups.record({ session, client, key, input, isRead: input.op === 'get' }, perform);
    }
    const kind = random.below(8);
    if (kind < 4) {
      const key = random.pick(this.keysOf('r'));
      const { input, perform } = await registerOperation(random, session, key, `${client}.${turn}`);
      return this.registers.record({ session, client, key, input, isRead: input.op === 'get' }, perform);
    }
    if (kind < 6) {
      const key = random.pick(this.keysOf('c'));
      return random.chance(0.5) ? this.readCounter(client, key, session) : this.#add(client, key, random, session);
    }
    if (kind === 6) {
      const key = random.pick(this.keysOf('s'));
      if (random.chance(0.3)) return this.readString(client, key, session);
      const text = `${client}.${turn},`;
      return this.strings.record({ session, client, key, input: { op: 'append', text }, isRead: false }, async () =>
        mapped(await session.resp('APPEND', key, text), Number),
      );
    }
    const note = `${this.options.prefix}note:${client}.${turn}`;
    const { kind: outcome } = await session.resp('SET', note, 'noted');
    if (outcome === 'known') this.noted.push(note);
    return outcome === 'known';
  }

  #add(client: number, key: string, random: Random, session: Session): Promise<boolean> {
    const amount = random.between(1, 5);
    return this.counters.record({ session, client, key, input: { op: 'add', amount }, isRead: false }, async () =>
      mapped(await session.resp('INCRBY', key, amount), Number),
    );
  }

  readRegister(client: number, key: string, session: Session): Promise<boolean> {
    return this.registers.record({ session, client, key, input: { op: 'get' }, isRead: true }, () =>
      readRegister(session, key),
    );
  }

  readGroup(client: number, key: string, session: Session): Promise<boolean> {
    return this.groups.record({ session, client, key, input: { op: 'get' }, isRead: true }, () =>
      readGroup(session, key),
    );
  }

  readCounter(client: number, key: string, session: Session): Promise<boolean> {
    return this.counters.record({ session, client, key, input: { op: 'get' }, isRead: true }, async () =>
      mapped(await session.resp('GET', key), Number),
    );
  }

  readString(client: number, key: string, session: Session): Promise<boolean> {
    return this.strings.record({ session, client, key, input: { op: 'get' }, isRead: true }, async () =>
      mapped(await session.resp('GET', key), (reply) => reply ?? ''),
    );
  }
}

/** The sequential model of each kind of object. */
export const MODELS = { registers: register, counters: counter, strings: appendString } as const;
