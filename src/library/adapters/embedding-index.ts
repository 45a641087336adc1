/** The embeddings of a semantic cache: hashes with a scope and a vector, and the search index over them. */

import { DIMENSIONS_MAX } from '../../engine/layout/search.js';
import { Mistake, messageOf } from '../embed/cache-errors.js';
import type { Guard } from './guard.js';

export type Embedding = readonly number[] | Float32Array | Float64Array;

export interface IndexOptions {
  /** Letters, digits, `_`, `.` and `-`. Caches of one name share their entries, so each model needs its own. */
  readonly name: string;
  /** The length of every embedding. */
  readonly dimensions: number;
  /** The distance is 1 - cosine, 1 - the inner product, or the square of the Euclidean distance. Default: `cosine`. */
  readonly metric?: 'cosine' | 'ip' | 'l2' | undefined;
}

interface Point {
  readonly id: string;
  readonly scope: string;
  readonly vector: Buffer;
}

export interface Neighbour {
  readonly id: string;
  readonly distance: number;
}

type Words = readonly (string | Buffer)[];

const METRICS = ['cosine', 'ip', 'l2'];
const NO_EXPIRY = -1;

/** The strings and numbers of a reply, in order. Clients give a map of RESP3 as an array, an object or a Map. */
function leavesOf(reply: unknown): string[] {
  if (typeof reply !== 'object' || reply === null) return [String(reply)];
  return (Array.isArray(reply) || reply instanceof Map ? [...reply] : Object.entries(reply)).flatMap(leavesOf);
}

export class EmbeddingIndex {
  /** Of the index. All keys and tags of the cache begin with it. */
  readonly name: string;
  readonly #guard: Guard;
  readonly #dimensions: number;
  readonly #metric: string;
  readonly #keyStart: string;
  /** The vector's field is named after its shape, so that every search fails in an index of another shape. */
  readonly #field: string;

  constructor(guard: Guard, { name, dimensions, metric = 'cosine' }: IndexOptions) {
    if (typeof name !== 'string' || !/^[\w.-]+$/.test(name))
      throw new TypeError('name must consist of letters, digits, "_", "." and "-"');
    if (!Number.isInteger(dimensions) || dimensions < 1 || dimensions > DIMENSIONS_MAX)
      throw new RangeError(`dimensions must be an integer from 1 to ${DIMENSIONS_MAX}`);
    if (!METRICS.includes(metric)) throw new TypeError(`metric must be one of ${METRICS.join(', ')}`);
    this.name = `semantic:${name}`;
    this.#guard = guard;
    this.#dimensions = dimensions;
    this.#metric = metric;
    this.#keyStart = `${this.name}:embedding:`;
    this.#field = `${metric}_${dimensions}`;
  }

  /** Checks an embedding, and returns it as float32 numbers. */
  encode(embedding: Embedding): Buffer {
    if (embedding?.length !== this.#dimensions)
      throw new TypeError(
        `expected an embedding of ${this.#dimensions} numbers, but its length is ${embedding?.length}`,
      );
    const floats = new Float32Array(embedding.length);
    for (let i = 0; i < floats.length; i++) {
      const number = embedding[i];
      floats[i] = typeof number === 'number' ? number : Number.NaN;
      if (!Number.isFinite(floats[i])) throw new TypeError(`element ${i} of the embedding is no finite float32 number`);
    }
    if (this.#metric === 'cosine' && floats.every((number) => number === 0))
      throw new TypeError('an embedding of zeros has no cosine distance');
    return Buffer.from(floats.buffer);
  }

  /**
   * Stores an embedding for as long as its answer lives, which may be another caller's, or gone. The answer is checked
   * last, so that a `clear` either has deleted it by then, or finds the embedding.
   */
  async add({ id, scope, vector }: Point, answerKey: string): Promise<void> {
    const key = this.#keyStart + id;
    await this.#guard.send(['HSET', key, 'scope', scope, this.#field, vector] as string[]);
    const end = Number(await this.#guard.send(['PEXPIRETIME', answerKey]));
    await this.#guard.send(end >= 0 ? ['PEXPIREAT', key, `${end}`] : [end === NO_EXPIRY ? 'PERSIST' : 'UNLINK', key]);
  }

  /** Counts as an access for eviction. Returns whether the embedding exists. */
  async touch(id: string): Promise<boolean> {
    return Number(await this.#guard.send(['TOUCH', this.#keyStart + id])) === 1;
  }

  remove(id: string): Promise<unknown> {
    return this.#guard.send(['UNLINK', this.#keyStart + id]);
  }

  /** The nearest come first. */
  async near(around: Point & { distance: number }, limit: number, offset = 0): Promise<Neighbour[]> {
    const range = `@${this.#field}:[VECTOR_RANGE $radius $vector]=>{$YIELD_DISTANCE_AS: distance}`;
    const parameters = ['PARAMS', '4', 'radius', `${around.distance}`, 'vector', around.vector];
    const results = ['RETURN', '1', 'distance', 'SORTBY', 'distance'];
    const leaves = await this.#search([`@scope:{${around.scope}} ${range}`, ...parameters, ...results], limit, offset);
    const distances = leaves.filter((_, i) => leaves[i - 1] === 'distance');
    return this.#idsIn(leaves).map((id, i) => ({ id, distance: Number(distances[i]) }));
  }

  async inScope(scope: string, limit: number): Promise<string[]> {
    return this.#idsIn(await this.#search([`@scope:{${scope}}`, 'NOCONTENT'], limit));
  }

  #idsIn(leaves: readonly string[]): string[] {
    const start = this.#keyStart;
    return leaves.filter((leaf) => leaf.includes(start)).map((key) => key.slice(key.lastIndexOf(start) + start.length));
  }

  /** The index is missing at the first use, and after a flush. */
  async #search(query: Words, limit: number, offset = 0): Promise<string[]> {
    const words = ['FT.SEARCH', this.name, ...query, 'LIMIT', `${offset}`, `${limit}`, 'DIALECT', '2'];
    const search = (): Promise<unknown> => this.#send(words, /no such index/);
    return leavesOf((await search()) ?? (await this.#create().then(search)));
  }

  async #create(): Promise<void> {
    const { prefix } = await this.#guard.connection();
    const vector = ['TYPE', 'FLOAT32', 'DIM', `${this.#dimensions}`, 'DISTANCE_METRIC', this.#metric.toUpperCase()];
    const schema = ['SCHEMA', 'scope', 'TAG', this.#field, 'VECTOR', 'FLAT', `${vector.length}`, ...vector];
    const keys = ['ON', 'HASH', 'PREFIX', '1', prefix + this.#keyStart];
    await this.#send(['FT.CREATE', this.name, ...keys, ...schema], /Index already exists/);
  }

  /** Resolves to undefined for the expected error. The errors of search have no code, and would count as an outage. */
  #send(words: Words, expected: RegExp): Promise<unknown> {
    return this.#guard.send(words as string[], async (same) => {
      try {
        return await (await this.#guard.connection()).send(same);
      } catch (error) {
        if (expected.test(messageOf(error))) return undefined;
        throw this.#explained(error);
      }
    });
  }

  #explained(cause: unknown): unknown {
    if (!/Unknown field/.test(messageOf(cause))) return cause;
    const problem = `the index ${this.name} was not made for ${this.#dimensions} dimensions and the metric ${this.#metric}`;
    return new Mistake(`${problem}: give this cache another name, or drop the index with FT.DROPINDEX`, { cause });
  }
}
