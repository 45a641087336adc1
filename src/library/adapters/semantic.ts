/**
 * A cache whose keys are embeddings (docs/guide/semantic-cache.md). An entry has two keys. Its answer is a value of
 * `cached`, with that one's leases, tags and TTL. Its embedding is a hash in a search index, and only leads to the
 * answer. So an embedding that outlives its answer does no harm, and is deleted when a search finds it.
 */

import { createHash } from 'node:crypto';
import { Cache, type CacheStats } from '../embed/cache.js';
import { report, tellCaller } from '../embed/cache-backend.js';
import { messageOf } from '../embed/cache-errors.js';
import { type CachedOptions, checkTimes, type Load, type Serializer } from '../embed/cache-options.js';
import { readEntry, tagList } from '../embed/cache-reads.js';
import { checkOptionNames, type OptionNames } from '../embed/option-names.js';
import { defaultSerializer } from '../embed/serializers.js';
import type { ClientSource } from './client.js';
import { type Embedding, EmbeddingIndex, type IndexOptions, type Neighbour } from './embedding-index.js';
import { GUARD_OPTIONS, Guard, type GuardOptions } from './guard.js';

export interface SemanticCacheOptions extends IndexOptions, GuardOptions {
  /** How far a stored embedding may be from the caller's. */
  readonly distance: number;
  /** As for `createCache`. */
  readonly serializer?: Serializer | undefined;
}

export interface Neighbourhood {
  /** Any string. A call gets only answers that were stored with the same. */
  readonly scope: string;
  /** Replaces the cache's `distance`. */
  readonly distance?: number;
}

export interface SemanticCachedOptions extends Neighbourhood, Omit<CachedOptions, 'stale' | 'lease'> {
  /** The longest that a load may take. Then another caller takes over, and this answer is not stored. Default: 2 min. */
  readonly lease?: NonNullable<CachedOptions['lease']>;
}

export interface SemanticMatch<T> {
  readonly value: T;
  readonly distance: number;
}

export type SemanticCacheStats = Omit<CacheStats, 'localHits' | 'localKeys' | 'localBytes'>;

interface Question {
  /** The digest of the scope. */
  readonly scope: string;
  readonly vector: Buffer;
  readonly distance: number;
  /** Names the entry of exactly this embedding. */
  readonly id: string;
}

/** A language model takes longer than a database. */
const LEASE_MS = 120_000;
/** The most embeddings that one search returns. */
const PAGE_MAX = 100;
const NEIGHBOURHOOD: OptionNames<Neighbourhood> = { scope: true, distance: true };

const digestOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex').slice(0, 32);

/** A digest needs no escapes in a query. UTF-8 would make all lone surrogates alike. */
function scopeDigest(scope: string): string {
  if (typeof scope !== 'string') throw new TypeError('scope must be a string');
  return digestOf(Buffer.from(scope, 'utf16le'));
}

function checkedDistance(distance: number): number {
  if (!Number.isFinite(distance) || distance < 0) throw new RangeError('distance must be a number of at least 0');
  return distance;
}

export class SemanticCache {
  readonly #guard: Guard;
  readonly #index: EmbeddingIndex;
  readonly #answers: Cache;
  readonly #distance: number;
  readonly #serializer: Serializer;
  /** The hits that a search has found. `#answers` counts the others. */
  #nearHits = 0;

  constructor(client: ClientSource, options: SemanticCacheOptions) {
    checkOptionNames(options, {
      ...GUARD_OPTIONS,
      name: true,
      dimensions: true,
      distance: true,
      metric: true,
      serializer: true,
    });
    this.#distance = checkedDistance(options.distance);
    this.#guard = new Guard(client, options);
    this.#index = new EmbeddingIndex(this.#guard, options);
    this.#serializer = options.serializer ?? defaultSerializer;
    this.#answers = new Cache(this.#guard, this.#serializer);
  }

  /**
   * Returns the answer of the scope's nearest embedding within the distance, or else loads one and stores it. Of all
   * callers that miss with equal embeddings, only one calls `load`. If the server is unavailable, each caller loads.
   */
  async cached<T>(embedding: Embedding, options: SemanticCachedOptions, load: Load<T>): Promise<T> {
    checkOptionNames(options, { ...NEIGHBOURHOOD, ttl: true, tags: true, lease: true, signal: true, onError: true });
    const question = this.#questionOf(embedding, options);
    const tags = [this.#tagOf(question.scope), ...tagList(options.tags ?? [])];
    const { scope: _scope, distance: _distance, lease = LEASE_MS, ...shared } = options;
    const forAnswer = { ...shared, tags, lease };
    checkTimes(forAnswer);
    options.signal?.throwIfAborted();
    const match = await this.#nearest<T>(question, tags, options).catch((error) => this.#tolerate(error, options));
    if (match !== undefined) {
      this.#nearHits++;
      return match.value;
    }
    let hasLoaded = false;
    const value = await this.#answers.cached(this.#keyOf(question.id), forAnswer, () => {
      hasLoaded = true;
      return load();
    });
    if (value === undefined || !this.#guard.isAvailable) return value;
    try {
      // The embedding of a stored answer is missing if it has been evicted, or its writer has failed.
      if (hasLoaded || !(await this.#index.touch(question.id)))
        await this.#index.add(question, this.#keyOf(question.id));
    } catch (error) {
      if (!this.#guard.isTolerable(error)) this.#guard.report(error);
      tellCaller(this.#guard, error, options);
    }
    return value;
  }

  /** Returns the nearest stored answer with its distance, and never loads. During an outage there is none. */
  async find<T = unknown>(
    embedding: Embedding,
    options: Neighbourhood & Pick<CachedOptions, 'tags'>,
  ): Promise<SemanticMatch<T> | undefined> {
    checkOptionNames(options, { ...NEIGHBOURHOOD, tags: true });
    const question = this.#questionOf(embedding, options);
    return this.#nearest<T>(question, tagList(options.tags ?? []), {}).catch((error) => this.#tolerate(error, {}));
  }

  /** Deletes all answers within the distance, and returns their number. Rejects if the server is unavailable. */
  async forget(embedding: Embedding, options: Neighbourhood): Promise<number> {
    checkOptionNames(options, NEIGHBOURHOOD);
    const question = this.#questionOf(embedding, options);
    let count = 0;
    const remove = async (id: string): Promise<void> => {
      if (await this.#guard.delete(this.#keyOf(id))) count++;
      await this.#index.remove(id);
    };
    try {
      // A search would miss this entry while it is being loaded.
      await remove(question.id);
      await inPages(async () => (await this.#index.near(question, PAGE_MAX)).map(({ id }) => id), remove);
    } catch (error) {
      if (!this.#guard.isTolerable(error)) throw error;
      // The guard's error promises a repetition, but only of one deletion.
      const cause = (error as Error).cause ?? error;
      throw new Error(`${messageOf(cause)} (forget has failed, and will not be repeated)`, { cause });
    }
    return count;
  }

  /** Deletes all answers of a scope at once, and then their embeddings. A load that has begun is not stored. */
  async clear(scope: string): Promise<void> {
    const digest = scopeDigest(scope);
    await this.#answers.invalidate(this.#tagOf(digest));
    await inPages(
      () => this.#index.inScope(digest, PAGE_MAX),
      (id) => this.#index.remove(id),
    );
  }

  /** Deletes the answers that have one of the tags, in all scopes, like `invalidate` of any other cache. */
  invalidate(tags: string | readonly string[]): Promise<void> {
    return this.#answers.invalidate(tags);
  }

  stats(): SemanticCacheStats {
    const { hits, staleHits, misses, loads, loadErrors, errors, isAvailable } = this.#answers.stats();
    return { hits: hits + this.#nearHits, staleHits, misses, loads, loadErrors, errors, isAvailable };
  }

  #questionOf(embedding: Embedding, { scope, distance = this.#distance }: Neighbourhood): Question {
    const [digest, vector] = [scopeDigest(scope), this.#index.encode(embedding)];
    return { scope: digest, vector, distance: checkedDistance(distance), id: `${digest}:${digestOf(vector)}` };
  }

  #keyOf(id: string): string {
    return `${this.#index.name}:answer:${id}`;
  }

  #tagOf(scope: string): string {
    return `${this.#index.name}:${scope}`;
  }

  /** The nearest embedding usually has the answer. Those after it are read in ever longer pages. */
  async #nearest<T>(
    question: Question,
    tags: readonly string[],
    options: CachedOptions,
  ): Promise<SemanticMatch<T> | undefined> {
    for (let limit = 1, offset = 0; ; limit = Math.min(10 * limit, PAGE_MAX)) {
      const page = await this.#index.near(question, limit, offset);
      const answers = await Promise.all(page.map((neighbour) => this.#answerOf<T>(neighbour, tags, options)));
      const match = answers.find((answer) => typeof answer === 'object');
      if (match !== undefined) return match;
      if (page.length < limit) return undefined;
      offset += answers.filter((answer) => answer === 'skipped').length;
    }
  }

  async #answerOf<T>(
    { id, distance }: Neighbour,
    tags: readonly string[],
    options: CachedOptions,
  ): Promise<SemanticMatch<T> | 'skipped' | 'removed'> {
    const key = this.#keyOf(id);
    // A search counts as no access, so the embedding of a popular answer would be evicted early.
    const [[state, text]] = await Promise.all([readEntry(this.#guard, key, tags), this.#index.touch(id)]);
    try {
      if (state === 'fresh') return { value: this.#serializer.parse(text as string) as T, distance };
    } catch (error) {
      report(this.#guard, error, options);
    }
    // An answer that only lacks a tag still serves other callers.
    if (state !== 'miss' || Number(await this.#guard.send(['EXISTS', key])) !== 0) return 'skipped';
    // The user may have no right to write. The guard reports that.
    return this.#index.remove(id).then(
      () => 'removed',
      () => 'skipped',
    );
  }

  #tolerate(error: unknown, options: CachedOptions): undefined {
    if (!this.#guard.isTolerable(error)) throw error;
    tellCaller(this.#guard, error, options);
    return undefined;
  }
}

/** Each page is the first, because the one before has been removed. */
async function inPages(firstPage: () => Promise<string[]>, remove: (id: string) => Promise<unknown>): Promise<void> {
  let ids: string[];
  do {
    ids = await firstPage();
    await Promise.all(ids.map(remove));
  } while (ids.length === PAGE_MAX);
}
