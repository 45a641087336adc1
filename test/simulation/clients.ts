/** Simulated clients. Each issues one operation at a time to some node, and records the result and its timing. */

import { NEVER, type Operation } from '../support/linearizable/history.js';
import type { RegisterInput, RegisterOutput } from '../support/linearizable/models.js';
import type { Cluster } from './cluster.js';
import type { Host } from './host.js';
import { encodeCommand } from './machine.js';

const CLIENTS = 6;
const KEYS = ['a', 'b', 'c'];
/** A client's timeout in milliseconds. */
const TIMEOUT_MS = 300;
const PAUSE = 20;

export type Recorded = Operation<RegisterInput, RegisterOutput>;

export class Clients {
  readonly history: Recorded[] = [];
  /** The commands whose outcome is unknown, in order. */
  readonly #unknown: string[] = [];
  readonly #cluster: Cluster;
  /** How many operations to record. Refused ones do not count. */
  readonly #operations: number;
  #busy = CLIENTS;
  #values = 0;
  #requests = 0;

  constructor(cluster: Cluster, operations: number) {
    this.#cluster = cluster;
    this.#operations = operations;
    for (let client = 0; client < CLIENTS; client++) this.#next(client);
  }

  get isDone(): boolean {
    return this.#busy === 0;
  }

  /**
   * Returns the history with unknown outcomes resolved, after the nodes have converged. A write that was never applied
   * is dropped, and any other must have taken effect by its first apply. Clients could not know this, but it shrinks
   * the checker's search and hides no violation.
   */
  settle(appliedAt: ReadonlyMap<string, number>): Recorded[] {
    const settled: Recorded[] = [];
    let place = 0;
    for (const operation of this.history) {
      const isUnknown = operation.returnedAt === NEVER;
      const returnedAt = isUnknown ? appliedAt.get(this.#unknown[place++] as string) : operation.returnedAt;
      if (returnedAt !== undefined) settled.push({ ...operation, returnedAt });
    }
    return settled;
  }

  #next(client: number): void {
    const { timeline, random } = this.#cluster;
    if (this.history.length >= this.#operations) {
      this.#busy--;
      return;
    }
    timeline.after(random.below(PAUSE), () => {
      const key = random.pick(KEYS);
      if (random.chance(0.5)) this.#read(client, key);
      else this.#write(client, key);
    });
  }

  /** Usually the leader. Otherwise any node, which may be a deposed leader. */
  #pickHost(): Host {
    const { random, leader, hosts } = this.#cluster;
    return leader !== undefined && random.chance(0.6) ? leader : random.pick(hosts);
  }

  /** Calls either `onAnswer` or, after the timeout, `onSilence`, exactly once. */
  #once<T>(onAnswer: (answer: T) => void, onSilence: () => void): (answer: T) => void {
    let isOver = false;
    this.#cluster.timeline.after(TIMEOUT_MS, () => {
      if (isOver) return;
      isOver = true;
      onSilence();
    });
    return (answer) => {
      if (isOver) return;
      isOver = true;
      onAnswer(answer);
    };
  }

  #read(client: number, key: string): void {
    const { timeline } = this.#cluster;
    const calledAt = timeline.now;
    const input = { op: 'get' } as const;
    const done = this.#once<string | null | undefined>(
      (output) => {
        if (output !== undefined) this.history.push({ client, key, input, calledAt, returnedAt: timeline.now, output });
        this.#next(client);
      },
      () => this.#next(client),
    );
    this.#pickHost().read(key, ++this.#requests, done);
  }

  #write(client: number, key: string): void {
    const { timeline } = this.#cluster;
    const calledAt = timeline.now;
    const input = this.#drawWrite();
    const data = encodeCommand({ key, input });
    const unknown = (): void => {
      this.history.push({ client, key, input, calledAt, returnedAt: NEVER });
      this.#unknown.push(Buffer.from(data).toString());
      this.#next(client);
    };
    const done = this.#once<{ readonly output: RegisterOutput } | 'lost' | 'refused' | undefined>((outcome) => {
      if (outcome === undefined) {
        unknown();
        return;
      }
      // A lost or refused write has certainly not happened.
      if (typeof outcome === 'object') {
        const { output } = outcome;
        this.history.push({ client, key, input, calledAt, returnedAt: timeline.now, output });
      }
      this.#next(client);
    }, unknown);
    this.#pickHost().write(data, done, () => done('refused'));
  }

  #drawWrite(): RegisterInput {
    const { random } = this.#cluster;
    const value = String(++this.#values);
    if (random.chance(0.7)) return { op: 'set', value };
    return { op: 'cas', expected: String(Math.max(1, this.#values - random.between(1, 8))), value };
  }
}
