/** The same work for every rung: GET and SET of random keys, as RESP bytes. */
import type { EnginePair } from '../../support/engine-pair.js';
import { Pipeline, Random, valueText } from '../../support/requests.js';

export type Command = 'GET' | 'SET';

export const KEY_PREFIX = 'key:';
export const VALUE_BYTES = 64;
/** Requests prepared per depth: enough that their keys do not fit in the CPU caches. */
const PREPARED = 131_072;
/** Used for a small keyspace, which fits in the CPU caches anyway. */
const PREPARED_OF_FEW = 4096;

/** Pipelines of `depth` requests with random keys, stored contiguously. */
export class Prepared {
  readonly count: number;
  readonly #start: number;
  readonly #size: number;

  /** Overwrites any requests prepared earlier in `pair`. */
  constructor(pair: EnginePair, command: Command, depth: number, keys: number) {
    const random = new Random(7);
    const rest = command === 'SET' ? [valueText(VALUE_BYTES)] : [];
    const prepared = keys < PREPARED ? PREPARED_OF_FEW : PREPARED;
    this.count = prepared / depth;
    const pipeline = new Pipeline(command, { prefix: KEY_PREFIX, count: keys }, rest, prepared);
    for (let i = 0; i < prepared; i++) pipeline.setKey(i, random.below(keys));
    this.#start = pair.place(pipeline.bytes);
    this.#size = pipeline.bytes.byteLength / this.count;
  }

  /** Address of pipeline `n`, wrapping around after the last one. */
  start(n: number): number {
    return this.#start + (n % this.count) * this.#size;
  }

  end(n: number): number {
    return this.start(n) + this.#size;
  }
}
