/** Clients that compete for locks on random nodes, and the check that fencing tokens never repeat or fall. */
import { LOCK_SCRIPTS } from '../../src/library/embed/lock.js';
import type { Cluster } from '../support/cluster/cluster.js';
import type { ClusterNode } from '../support/cluster/node.js';
import { Session } from '../support/cluster/workload/session.js';
import type { WorkloadOptions } from '../support/cluster/workload/workload.js';
import { Random } from '../support/random.js';
import { sleep } from '../support/wait.js';

export interface Grant {
  readonly owner: string;
  readonly token: number;
  /** Of the owner's first try. */
  readonly calledAt: number;
  readonly returnedAt: number;
}

const LEASE_MS = 150;
const BACKOFF_MS = 100;
/** Other owners let their lease run out. */
const RELEASE_PROBABILITY = 0.9;
const SWITCH_PROBABILITY = 0.2;

/** Describes the first grant of one lock that breaks the promise, if any does. */
export function brokenFence(grants: readonly Grant[]): string | undefined {
  let lower: Grant | undefined;
  for (const grant of grants.toSorted((a, b) => a.token - b.token)) {
    if (lower?.token === grant.token) return `${lower.owner} and ${grant.owner} both got token ${grant.token}`;
    const later = grants.find(({ token, calledAt }) => token < grant.token && calledAt > grant.returnedAt);
    if (later !== undefined) return `${later.owner} got token ${later.token} after ${grant.owner} had ${grant.token}`;
    lower = grant;
  }
  return undefined;
}

export class Fencing {
  readonly #nodes: readonly ClusterNode[];
  readonly #options: WorkloadOptions;
  /** By lock. */
  readonly #grants = new Map<string, Grant[]>();
  readonly #running: Promise<unknown>;
  #isOver = false;

  /** Starts the clients. */
  constructor({ nodes }: Pick<Cluster, 'nodes'>, options: WorkloadOptions) {
    this.#nodes = nodes;
    this.#options = options;
    for (let i = 0; i < options.keys; i++) this.#grants.set(`${options.prefix}fence${i}`, []);
    this.#running = Promise.all(Array.from({ length: options.clients }, (_, client) => this.#run(client)));
    // `end` reports any error.
    this.#running.catch(() => {});
  }

  async end(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }

  async #run(client: number): Promise<void> {
    const { seed, database, pauseMs } = this.#options;
    const random = new Random(seed - 1 - client);
    let session = new Session(random.pick(this.#nodes), database);
    const move = () => {
      session.close();
      session = new Session(random.pick(this.#nodes), database);
    };
    try {
      for (let turn = 0; !this.#isOver; turn++) {
        const [key, grants] = random.pick([...this.#grants]);
        const [owner, calledAt] = [`${client}.${turn}`, performance.now()];
        const acquire = () => session.resp('EVAL', LOCK_SCRIPTS.acquire, 1, key, owner, LEASE_MS);
        let outcome = await acquire();
        while (outcome.kind !== 'known' && !this.#isOver) {
          await sleep(BACKOFF_MS);
          move();
          outcome = await acquire();
        }
        const token = outcome.kind === 'known' ? Number(outcome.value) : 0;
        if (token !== 0) grants.push({ owner, token, calledAt, returnedAt: performance.now() });
        if (random.chance(SWITCH_PROBABILITY)) move();
        if (token !== 0 && random.chance(RELEASE_PROBABILITY))
          await session.resp('EVAL', LOCK_SCRIPTS.release, 1, key, owner, token);
        await sleep(random.below(pauseMs + 1));
      }
    } finally {
      session.close();
    }
  }

  /** Throws on a violation. Returns the number of grants. All nodes must be running. */
  async verify(): Promise<number> {
    for (const [key, grants] of this.#grants) {
      const problem = brokenFence(grants);
      if (problem !== undefined) throw new Error(`the lock ${key}: ${problem}`);
      const highest = Math.max(0, ...grants.map(({ token }) => token));
      for (const node of this.#nodes) {
        const session = new Session(node, this.#options.database);
        const stored = await session.resp('HGET', key, 'token');
        session.close();
        if (stored.kind !== 'known' || Number(stored.value) < highest)
          throw new Error(
            `the lock ${key} has given token ${highest}, but node ${node.id} says ${JSON.stringify(stored)}`,
          );
      }
    }
    return [...this.#grants.values()].reduce((sum, { length }) => sum + length, 0);
  }
}
