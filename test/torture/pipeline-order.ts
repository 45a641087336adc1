/**
 * Pipelines of mixed kinds of requests, and the check that they take effect in their order. Each request has a number,
 * which it writes to its keys, and most report what they found there. No other connection uses these keys.
 */
import { outcomeOfError, UNKNOWN } from '../support/cluster/workload/outcome.js';
import type { Random } from '../support/random.js';
import type { Word } from '../support/raw-client.js';

const SWAP = "local old = redis.call('GET', KEYS[1]) redis.call('SET', KEYS[1], ARGV[1]) return old";
const READ = "return redis.call('GET', KEYS[1])";

export interface Step {
  readonly number: number;
  /** The reply to the last one is the step's. It begins with the values of `reads`. */
  readonly commands: readonly (readonly Word[])[];
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

type Kind = (a: string, b: string, n: number) => Omit<Step, 'number'>;

const KINDS: readonly Kind[] = [
  (a, _, n) => ({ commands: [['SET', a, n]], reads: [], writes: [a] }),
  (a, _, n) => ({ commands: [['SET', a, n, 'GET']], reads: [a], writes: [a] }),
  (a) => ({ commands: [['GET', a]], reads: [a], writes: [] }),
  (a, b) => ({ commands: [['MGET', a, b]], reads: [a, b], writes: [] }),
  (a, b, n) => ({ commands: [['MSET', a, n, b, n]], reads: [], writes: [a, b] }),
  // Unlike MSET, this is not split by key.
  (a, b, n) => ({ commands: [['MSETEX', 2, a, n, b, n]], reads: [], writes: [a, b] }),
  (a, _, n) => ({ commands: [['EVAL', SWAP, 1, a, n]], reads: [a], writes: [a] }),
  (a) => ({ commands: [['EVAL', READ, 1, a]], reads: [a], writes: [] }),
  (a, b, n) => ({ commands: [['MULTI'], ['GET', a], ['SET', b, n], ['EXEC']], reads: [a], writes: [b] }),
  (a, b) => ({ commands: [['MULTI'], ['GET', a], ['GET', b], ['EXEC']], reads: [a, b], writes: [] }),
  (a, _, n) => ({ commands: [['MULTI'], ['EVAL', SWAP, 1, a, n], ['EXEC']], reads: [a], writes: [a] }),
  (a, _, n) => ({ commands: [['PUBLISH', a, n]], reads: [], writes: [] }),
];

export class PipelineOrder {
  readonly #keys: readonly string[];
  /** By key: the last write that is known to be done. */
  readonly #values = new Map<string, number>();
  /** Writes of unknown outcome, as "number key". They may take effect at any later time, but only once. */
  readonly #unknown = new Set<string>();
  #number = 0;

  constructor(keys: readonly string[]) {
    this.#keys = keys;
  }

  draw(random: Random): Step {
    const a = random.pick(this.#keys);
    const b = random.pick(this.#keys.filter((key) => key !== a));
    const number = ++this.#number;
    return { number, ...random.pick(KINDS)(a, b, number) };
  }

  /** Takes the steps' replies in order, and throws at a wrong one. Returns false for one that the cluster has failed. */
  check({ number, commands, reads, writes }: Step, reply: unknown): boolean {
    const values = [reply].flat();
    const wrong = (why: string) => new Error(`step ${number} (${commands.join('; ')}) got ${reply}: ${why}`);
    const error = values.find((value): value is string => typeof value === 'string' && value.startsWith('-'));
    if (error !== undefined) {
      const outcome = outcomeOfError(error.slice(1));
      if (outcome === undefined) throw wrong('that is no error of a cluster');
      if (outcome === UNKNOWN) for (const key of writes) this.#unknown.add(`${number} ${key}`);
      return false;
    }
    for (const [i, key] of reads.entries()) {
      const [found, last] = [Number(values[i]), this.#values.get(key) ?? 0];
      if (found !== last && !this.#unknown.delete(`${found} ${key}`)) throw wrong(`${key} should be ${last}`);
      this.#values.set(key, found);
    }
    for (const key of writes) this.#values.set(key, number);
    return true;
  }
}
