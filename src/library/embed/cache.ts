/** The cache object (docs/guide/caching.md), over any function that sends a command. It needs no server in the process. */

import { setTimeout as after } from 'node:timers/promises';
import { type Entry, type LeaseRequest, LoadWaiter } from '../../base/leases.js';
import { type Backend, drop, report, tellCaller, type Write } from './cache-backend.js';
import { isRefusal } from './cache-errors.js';
import { type CacheEvent, isTraced, traced } from './cache-events.js';
import { Loader } from './cache-loader.js';
import {
  CACHED_OPTIONS,
  type CachedOptions,
  checkTimes,
  ENTRY_OPTIONS,
  type EntryOptions,
  type InvalidateOptions,
  type Load,
  loadedOf,
  NO_TAGS,
  type Serializer,
} from './cache-options.js';
import { checkedKey, readEntry, type Sender, tagList } from './cache-reads.js';
import { PendingWrites } from './cache-writes.js';
import { checkOptionNames } from './option-names.js';
import { defaultSerializer } from './serializers.js';

/** Counts since the cache was made, and its present state. */
export interface CacheStats {
  /** Calls that got a stored value, also after a wait. */
  readonly hits: number;
  /** The hits that did not leave the process. */
  readonly localHits: number;
  /** The hits whose value was stale. */
  readonly staleHits: number;
  /** Calls that got no stored value. */
  readonly misses: number;
  /** The calls of loaders, also in the background. */
  readonly loads: number;
  /** The loads that threw. */
  readonly loadErrors: number;
  /** The errors that the cache's `onError` got. */
  readonly errors: number;
  /** False while the server is not asked. */
  readonly isAvailable: boolean;
  readonly localKeys: number;
  readonly localBytes: number;
}

export interface LocalValues {
  readonly keys: number;
  readonly bytes: number;
  /** A copy of a fresh value, or undefined. */
  get(key: string, tags: readonly string[]): unknown;
  /** As the backend's, and keeps the values that it reads. */
  send(words: readonly string[]): Promise<unknown>;
}

type Outcome = NonNullable<CacheEvent['outcome']>;

/** A caller waits for this many loads of others that store nothing. Then it loads without a lease, so no queue forms. */
const LOADS_AWAITED = 2;
const UNLEASED: Entry<string> = ['miss', null, null];
/** A caller that names this tag misses a value of another format, and so one caller replaces it. */
const REPLACED_TAG = 'ringshard:replaced';

export class Cache {
  readonly #backend: Backend;
  readonly #serializer: Serializer;
  readonly #local: LocalValues | undefined;
  readonly #reader: Sender;
  readonly #loader: Loader;
  readonly #waiter = new LoadWaiter(after);
  readonly #writes = new PendingWrites();
  readonly #counts: Record<Outcome, number> = { local: 0, hit: 0, stale: 0, miss: 0 };

  constructor(backend: Backend, serializer: Serializer = defaultSerializer, local?: LocalValues) {
    if (typeof serializer?.stringify !== 'function' || typeof serializer.parse !== 'function')
      throw new TypeError('serializer must have the methods stringify and parse');
    this.#backend = backend;
    this.#serializer = serializer;
    this.#local = local;
    this.#reader = local ?? backend;
    this.#loader = new Loader(backend, serializer);
  }

  /**
   * Returns the key's value, as the serializer has parsed it. Of all callers that miss it, on any node, only one calls
   * `load`. Undefined is returned, but not stored. If the server is unavailable, each caller loads.
   */
  cached<T>(key: string, options: CachedOptions, load: Load<T>): Promise<T> {
    return isTraced() ? this.#tracedCached(key, options, load) : this.#cached(key, options, load);
  }

  async #tracedCached<T>(key: string, options: CachedOptions, load: Load<T>): Promise<T> {
    checkOptionNames(options, CACHED_OPTIONS);
    const event: CacheEvent = { operation: 'cached', key: checkedKey(key), tags: tagsOf(options) };
    return traced(event, () => this.#cached(key, { ...options, tags: event.tags }, load, event));
  }

  async #cached<T>(name: string, given: CachedOptions, load: Load<T>, event?: CacheEvent): Promise<T> {
    checkOptionNames(given, CACHED_OPTIONS);
    const [key, tags] = [checkedKey(name), tagsOf(given)];
    const options = tags === (given.tags ?? NO_TAGS) ? given : { ...given, tags };
    checkTimes(options);
    options.signal?.throwIfAborted();
    const kept = this.#local?.get(key, tags);
    if (kept !== undefined) return this.#count('local', event, kept as T);
    if (this.#writes.has(key)) await this.#writes.endOf(key);
    let entry = UNLEASED;
    try {
      entry = await readEntry(this.#reader, key, tags);
      if (entry[0] !== 'fresh' && entry[0] !== 'refreshing') entry = await this.#leaseOrWait(key, options, entry);
    } catch (error) {
      this.#tolerate(error, options);
      // A stale value that nobody can refresh is returned only if this is the last time.
      if (entry[0] !== 'stale' || !(await drop(this.#backend, key))) entry = UNLEASED;
    }
    const value = this.#parse(entry[1], options);
    if (value !== undefined) {
      if (entry[2] !== null)
        this.#loader.run({ key, options, load }, entry).catch((error) => report(this.#backend, error, options));
      return this.#count(entry[0] === 'fresh' ? 'hit' : 'stale', event, value as T);
    }
    const readsJson = this.#serializer === defaultSerializer || this.#serializer === JSON;
    // With another serializer, such a text is most likely the JSON of an earlier release of the program.
    if (entry[0] === 'fresh' && !readsJson && !tags.includes(REPLACED_TAG))
      return this.#cached(key, { ...options, tags: [...tags, REPLACED_TAG] }, load, event);
    if (entry[0] === 'loading') options.signal?.throwIfAborted();
    this.#count('miss', event, undefined);
    return this.#loader.run({ key, options, load }, entry);
  }

  /** Returns the key's value if it is fresh and has the tags. If the server is unavailable, there is none. */
  async get<T = unknown>(key: string, options: Pick<CachedOptions, 'tags'> = {}): Promise<T | undefined> {
    checkOptionNames(options, { tags: true });
    const [name, tags] = [checkedKey(key), tagsOf(options)];
    const event: CacheEvent = { operation: 'get', key: name, tags };
    return traced(event, async () => {
      const kept = this.#local?.get(name, tags);
      if (kept !== undefined) return this.#count('local', event, kept as T);
      if (this.#writes.has(name)) await this.#writes.endOf(name);
      const entry = await readEntry(this.#reader, name, tags).catch((error) => this.#tolerate(error, {}));
      const value = entry?.[0] === 'fresh' ? this.#parse(entry[1], {}) : undefined;
      return this.#count(value === undefined ? 'miss' : 'hit', event, value as T | undefined);
    });
  }

  /**
   * Replaces the key's value, and ends a load that has begun. Returns false if another change overtakes it. If the server
   * or the serializer refuses the value, this rejects, and the old value stays. If the server is unavailable, this acts
   * as `delete` does, and returns false.
   */
  async set(key: string, value: unknown, options: EntryOptions = {}): Promise<boolean> {
    checkOptionNames(options, ENTRY_OPTIONS);
    checkTimes(options);
    const loaded = loadedOf(value, options);
    const [name, tags] = [checkedKey(key), [...tagsOf(options), ...loaded.addedTags]];
    return traced({ operation: 'set', key: name, tags }, async () => {
      const [text] = this.#loader.roundTrip(loaded.value);
      if (text === undefined || loaded.expiry === undefined) return this.#backend.delete(name).then(() => false);
      return this.#overwrite({ key: name, text, expiry: loaded.expiry, tags });
    });
  }

  async #overwrite(write: Write): Promise<boolean> {
    let deleted: Promise<boolean> | undefined;
    const written = this.#backend.overwrite(write).catch((error: unknown) => {
      if (isRefusal(error) || !this.#backend.isTolerable(error)) throw error;
      deleted = this.#backend.delete(write.key);
      // Only the caller waits for the deletion, not the reads of the key.
      deleted.catch(() => {});
      return false;
    });
    return this.#writes.add(write.key, written).finally(() => deleted);
  }

  /** Deletes a key, like an invalidation. Returns whether it had a value, or was being loaded. */
  async delete(key: string): Promise<boolean> {
    const name = checkedKey(key);
    return traced({ operation: 'delete', key: name, tags: NO_TAGS }, () => this.#backend.delete(name));
  }

  /** Deletes all keys that have one of the tags, at once. A load that has begun is not stored. */
  async invalidate(tags: string | readonly string[], options: InvalidateOptions = {}): Promise<void> {
    if (typeof options === 'string') throw new TypeError('expected several tags in an array');
    checkOptionNames(options, { stale: true });
    const [names, { stale = false }] = [tagList(tags), options];
    if (names.length === 0) return;
    await traced({ operation: 'invalidate', key: undefined, tags: names }, async () => {
      await this.#backend.invalidate(names, stale);
    });
  }

  stats(): CacheStats {
    const { local, hit, stale, miss } = this.#counts;
    const [{ loads, loadErrors }, { errors, isAvailable }] = [this.#loader, this.#backend];
    const { keys = 0, bytes = 0 } = this.#local ?? {};
    const calls = { hits: local + hit + stale, localHits: local, staleHits: stale, misses: miss };
    return { ...calls, loads, loadErrors, errors, isAvailable, localKeys: keys, localBytes: bytes };
  }

  #count<T>(outcome: Outcome, event: CacheEvent | undefined, value: T): T {
    this.#counts[outcome]++;
    if (event !== undefined) event.outcome = outcome;
    return value;
  }

  async #leaseOrWait(key: string, options: CachedOptions, read: Entry<string>): Promise<Entry<string>> {
    const { tags = NO_TAGS, signal } = options;
    const request: LeaseRequest<string> = {
      id: key,
      read: () => readEntry(this.#reader, key, tags),
      lease: () => this.#loader.lease(key, options),
      leaseEnd: () => this.#backend.send(['PEXPIRETIME', key]),
    };
    const entry = read[0] === 'loading' ? read : await request.lease();
    if (entry[0] !== 'loading' || signal?.aborted) return entry;
    const { promise: aborted, resolve: onAbort } = Promise.withResolvers<unknown>();
    signal?.addEventListener('abort', onAbort);
    try {
      return await this.#waiter.wait(request, aborted, LOADS_AWAITED);
    } finally {
      signal?.removeEventListener('abort', onAbort);
    }
  }

  /** Undefined if there is no text, or another program has stored one in another format. */
  #parse(text: string | null, options: CachedOptions): unknown {
    try {
      return text === null ? undefined : this.#serializer.parse(text);
    } catch (error) {
      report(this.#backend, error, options);
      return undefined;
    }
  }

  #tolerate(error: unknown, options: CachedOptions): undefined {
    if (!this.#backend.isTolerable(error)) throw error;
    tellCaller(this.#backend, error, options);
  }
}

const tagsOf = ({ tags = NO_TAGS }: EntryOptions): readonly string[] => tagList(tags);
