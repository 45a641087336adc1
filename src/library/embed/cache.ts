/** Cached loads and tags (docs/guide/caching.md), over any function that sends a command. It needs no server in the process. */
import { setTimeout as after } from 'node:timers/promises';
import { type Entry, type LeaseRequest, LoadWaiter } from '../../base/leases.js';
import { rememberLast } from '../../base/remember-last.js';
import { isMistake, isReply } from './cache-errors.js';
import { EntryReader, type Send, tagList } from './cache-reads.js';
import { msOf, positiveMs, type Span } from './span.js';

export interface CachedOptions {
  /** How long the value is fresh. By default, until it is invalidated or evicted. */
  readonly ttl?: Span;
  /** How long after that it is still returned, while one caller refreshes it in the background. */
  readonly stale?: Span;
  readonly tags?: readonly string[];
  /** The longest that a load may take. Then another caller takes over, and this value is not stored. Default: 10 s. */
  readonly lease?: Span;
  /** Ends the wait for another caller's load, and rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Gets the errors that no caller does: of the server, of JSON, and of a refresh in the background. */
  readonly onError?: (error: unknown) => void;
}

export interface InvalidateOptions {
  /** Keeps the values, which `cached` returns while it refreshes them. */
  readonly stale?: boolean;
}

/** Counts since the cache was made, and its present state. */
export interface CacheStats {
  /** Calls that got a stored value, also after a wait. */
  readonly hits: number;
  /** The hits that did not leave the process. */
  readonly localHits: number;
  /** The hits whose value was stale. */
  readonly staleHits: number;
  /** Calls that had to load. */
  readonly misses: number;
  /** Misses and refreshes. */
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

/** The way to the server. adapters/guard.ts describes the members. */
export interface Backend {
  readonly errors: number;
  readonly isAvailable: boolean;
  send(words: readonly string[]): Promise<unknown>;
  release(key: string, token: string): Promise<unknown>;
  invalidate(tags: readonly string[], isStale: boolean): Promise<unknown>;
  report(error: unknown): void;
  /** Whether an error of `send` only means that the caller must do without the cache. */
  isTolerable(error: unknown): boolean;
}

export interface LocalValues {
  readonly keys: number;
  readonly bytes: number;
  /** A copy of a fresh value, or undefined. */
  get(key: string, tags: readonly string[]): unknown;
  /** As the backend's, and keeps the values that it reads. */
  send(words: readonly string[]): Promise<unknown>;
}

const LEASE_MS = 10_000;
/** A caller waits for this many loads of others that store nothing. Then it loads without a lease, so no queue forms. */
const LOADS_AWAITED = 2;
const UNLEASED: Entry<string> = ['miss', null, null];
const NO_TAGS: readonly string[] = [];

// Each call checks its options, and parsing them would take longer than a local hit.
const ttlMsOf = rememberLast((ttl: Span) => positiveMs(ttl, 'ttl'));
const leaseMsOf = rememberLast((lease: Span) => positiveMs(lease, 'lease'));
const staleMsOf = rememberLast(msOf);

export function checkOptions({ ttl, stale = 0, lease = LEASE_MS }: CachedOptions): void {
  if (staleMsOf(stale) !== 0 && ttl === undefined) throw new TypeError('stale needs a ttl');
  if (ttl !== undefined) ttlMsOf(ttl);
  leaseMsOf(lease);
}

function expiryWords({ ttl, stale = 0 }: CachedOptions): string[] {
  if (ttl === undefined) return [];
  return ['PX', `${ttlMsOf(ttl)}`, ...(staleMsOf(stale) === 0 ? [] : ['STALE', `${staleMsOf(stale)}`])];
}

/** For a server in this process, which can refuse a command, but is never out of reach. */
export function directBackend(send: Send): Backend {
  return {
    errors: 0,
    isAvailable: true,
    send,
    release: (key, token) => send(['CACHE.RELEASE', key, token]).catch(() => {}),
    invalidate: (tags, isStale) => send([isStale ? 'CACHE.STALE' : 'CACHE.INVALIDATE', ...tags]),
    report: () => {},
    isTolerable: (error) => isReply(error) && !isMistake(error),
  };
}

export class Cache {
  readonly #backend: Backend;
  readonly #local: LocalValues | undefined;
  readonly #reader: EntryReader;
  readonly #waiter = new LoadWaiter(after);
  readonly #counts = { hits: 0, localHits: 0, staleHits: 0, misses: 0, loads: 0, loadErrors: 0 };

  constructor(backend: Backend, local?: LocalValues) {
    this.#backend = backend;
    this.#local = local;
    this.#reader = new EntryReader((words) => (local ?? backend).send(words));
  }

  /**
   * Returns the key's value, which is stored as JSON. Of all callers that miss it, on any node, only one calls `load`.
   * Undefined is returned, but not stored. If the server is unavailable, each caller loads.
   */
  async cached<T>(key: string, options: CachedOptions, load: () => T | Promise<T>): Promise<T> {
    const { tags = NO_TAGS, signal } = options;
    if (!Array.isArray(tags)) return this.cached(key, { ...options, tags: tagList(tags) }, load);
    checkOptions(options);
    signal?.throwIfAborted();
    const kept = this.#local?.get(key, tags);
    if (kept !== undefined) {
      this.#counts.hits++;
      this.#counts.localHits++;
      return kept as T;
    }
    let entry = UNLEASED;
    try {
      entry = await this.#reader.read(key, tags);
      if (entry[0] !== 'fresh' && entry[0] !== 'refreshing') entry = await this.#leaseOrWait(key, options, entry);
    } catch (error) {
      if (!this.#backend.isTolerable(error)) throw error;
      tellCaller(this.#backend, error, options);
      // A stale value that nobody can refresh is returned only if this is the last time.
      if (entry[0] !== 'stale' || !(await this.#drop(key))) entry = UNLEASED;
    }
    const value = this.#parse(entry[1], options);
    if (value === undefined) {
      if (entry[0] === 'loading') signal?.throwIfAborted();
      this.#counts.misses++;
      return this.#load(key, options, load, entry);
    }
    this.#counts.hits++;
    if (entry[0] !== 'fresh') this.#counts.staleHits++;
    if (entry[2] !== null) this.#load(key, options, load, entry).catch((error) => this.#report(error, options));
    return value as T;
  }

  /** Deletes all keys that have one of the tags, at once. A load that has begun is not stored. */
  async invalidate(tags: string | readonly string[], { stale = false }: InvalidateOptions = {}): Promise<void> {
    const names = tagList(tags);
    if (names.length !== 0) await this.#backend.invalidate(names, stale);
  }

  stats(): CacheStats {
    const { errors, isAvailable } = this.#backend;
    const { keys = 0, bytes = 0 } = this.#local ?? {};
    return { ...this.#counts, errors, isAvailable, localKeys: keys, localBytes: bytes };
  }

  async #leaseOrWait(key: string, options: CachedOptions, read: Entry<string>): Promise<Entry<string>> {
    const { tags = NO_TAGS, lease = LEASE_MS, signal } = options;
    const request: LeaseRequest<string> = {
      id: key,
      read: () => this.#reader.read(key, tags),
      lease: () => this.#reader.lease(key, leaseMsOf(lease), tags),
      leaseEnd: () => this.#backend.send(['PEXPIRETIME', key]).catch(() => undefined),
    };
    const entry = read[0] === 'loading' ? read : await request.lease();
    if (entry[0] !== 'loading' || signal?.aborted) return entry;
    let onAbort = (): void => {};
    const aborted = new Promise<void>((resolve) => {
      onAbort = resolve;
    });
    signal?.addEventListener('abort', onAbort);
    try {
      return await this.#waiter.wait(request, aborted, LOADS_AWAITED);
    } finally {
      signal?.removeEventListener('abort', onAbort);
    }
  }

  /** Returns the value as other callers get it: parsed from its JSON, if it has one. It is stored only under a lease. */
  async #load<T>(key: string, options: CachedOptions, load: () => T | Promise<T>, entry: Entry<string>): Promise<T> {
    let value: T;
    this.#counts.loads++;
    try {
      value = await load();
    } catch (error) {
      this.#counts.loadErrors++;
      if (entry[2] !== null) await this.#backend.release(key, entry[2]);
      throw error;
    }
    let text: string | undefined;
    try {
      text = JSON.stringify(value);
    } catch (error) {
      this.#report(error, options);
    }
    const [, staleText, token] = entry;
    if (token !== null && (text === undefined || !(await this.#store(key, options, text, entry)))) {
      // The load has shown that the stale value is outdated, and the next refresh would not replace it either.
      const isDropped = staleText !== null && (await this.#drop(key));
      if (!isDropped) await this.#backend.release(key, token);
    }
    return text === undefined ? value : JSON.parse(text);
  }

  /** Undefined if there is no text, or another program has stored one that is not JSON. */
  #parse(text: string | null, options: CachedOptions): unknown {
    try {
      return text === null ? undefined : JSON.parse(text);
    } catch (error) {
      this.#report(error, options);
      return undefined;
    }
  }

  /** Returns whether the lease has ended. */
  async #store(
    key: string,
    options: CachedOptions,
    text: string,
    [, staleText, token]: Entry<string>,
  ): Promise<boolean> {
    const { tags = NO_TAGS } = options;
    // After a miss the value gets the lease's tags, with those that other callers need. A refresh sheds them again.
    const tagWords = staleText === null || tags.length === 0 ? [] : ['TAGS', ...tags];
    try {
      await this.#backend.send([
        'CACHE.SET',
        key,
        text,
        ...expiryWords(options),
        'LEASE',
        token as string,
        ...tagWords,
      ]);
      return true;
    } catch (error) {
      if (this.#backend.isTolerable(error)) tellCaller(this.#backend, error, options);
      else this.#report(error, options);
      return false;
    }
  }

  #drop(key: string): Promise<boolean> {
    return this.#backend.send(['UNLINK', key]).then(
      () => true,
      () => false,
    );
  }

  #report(error: unknown, options: CachedOptions): void {
    if (options.onError === undefined) this.#backend.report(error);
    else tellCaller(this.#backend, error, options);
  }
}

/** A handler that fails must neither fail the read, nor end the process from a background refresh. */
export function tellCaller(backend: Backend, error: unknown, options: CachedOptions): void {
  (async () => options.onError?.(error))().catch((failure) => backend.report(failure));
}
