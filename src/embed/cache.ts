/** Cached loads and tags (docs/guide/caching.md), over any function that sends a command. It needs no server in the process. */
import { setTimeout as after } from 'node:timers/promises';
import { type Entry, type LeaseRequest, LoadWaiter, readOrLease } from '../base/leases.js';
import { msOf, type Span } from './span.js';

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
  /** Gets the errors that no caller does: of a refresh in the background, and of storing a value. */
  readonly onError?: (error: unknown) => void;
}

export interface InvalidateOptions {
  /** Keeps the values, which `cached` returns while it refreshes them. */
  readonly stale?: boolean;
}

/** Resolves to the reply, with strings as text. */
export type Send = (words: readonly string[]) => Promise<unknown>;

const LEASE_MS = 10_000;

function positiveMs(span: Span, name: string): string {
  const ms = msOf(span);
  if (ms === 0) throw new RangeError(`${name} is at least 1 ms`);
  return String(ms);
}

function expiryWords({ ttl, stale = 0 }: CachedOptions): string[] {
  const staleMs = msOf(stale);
  if (ttl === undefined && staleMs !== 0) throw new TypeError('stale needs a ttl');
  if (ttl === undefined) return [];
  return ['PX', positiveMs(ttl, 'ttl'), ...(staleMs === 0 ? [] : ['STALE', String(staleMs)])];
}

export class Cache {
  readonly #send: Send;
  readonly #waiter = new LoadWaiter(after);

  constructor(send: Send) {
    this.#send = send;
  }

  /**
   * Returns the key's value, which is stored as JSON. Of all callers that miss it, on any node, only one calls `load`.
   * Undefined is returned, but not stored.
   */
  async cached<T>(key: string, options: CachedOptions, load: () => T | Promise<T>): Promise<T> {
    const { tags = [], lease = LEASE_MS, signal, onError = (): void => {} } = options;
    const expiry = expiryWords(options);
    const leaseWords = ['CACHE.LEASE', key, positiveMs(lease, 'lease'), ...tags];
    const request: LeaseRequest<string> = {
      id: key,
      read: () => this.#send(['CACHE.GET', key]) as Promise<Entry<string>>,
      lease: () => this.#send(leaseWords) as Promise<Entry<string>>,
    };
    signal?.throwIfAborted();
    const first = await readOrLease(request);
    const [, text, token] = first[0] === 'loading' ? await this.#wait(request, signal) : first;
    if (token === null) return JSON.parse(text as string);
    const setOptions = [...expiry, 'LEASE', token, ...(tags.length === 0 ? [] : ['TAGS', ...tags])];
    const loading = this.#load(key, token, setOptions, load, onError);
    if (text === null) return loading;
    loading.catch(onError);
    return JSON.parse(text);
  }

  /** Deletes all keys that have one of the tags, at once. A load that has begun is not stored. */
  async invalidate(tags: string | readonly string[], { stale = false }: InvalidateOptions = {}): Promise<void> {
    const names = typeof tags === 'string' ? [tags] : tags;
    if (names.length !== 0) await this.#send([stale ? 'CACHE.STALE' : 'CACHE.INVALIDATE', ...names]);
  }

  async #wait(request: LeaseRequest<string>, signal: AbortSignal | undefined): Promise<Entry<string>> {
    signal?.throwIfAborted();
    let onAbort = (): void => {};
    const aborted = new Promise<void>((resolve) => {
      onAbort = resolve;
    });
    signal?.addEventListener('abort', onAbort);
    try {
      const entry = await this.#waiter.wait(request, aborted);
      if (entry[0] === 'loading') signal?.throwIfAborted();
      return entry;
    } finally {
      signal?.removeEventListener('abort', onAbort);
    }
  }

  /** Returns the value as other callers get it: parsed from its JSON. */
  async #load<T>(
    key: string,
    token: string,
    setOptions: readonly string[],
    load: () => T | Promise<T>,
    onError: (error: unknown) => void,
  ): Promise<T> {
    let isStored = false;
    try {
      const text: string | undefined = JSON.stringify(await load());
      if (text === undefined) return undefined as T;
      isStored = await this.#send(['CACHE.SET', key, text, ...setOptions]).then(
        () => true,
        (error) => {
          onError(error);
          return false;
        },
      );
      return JSON.parse(text);
    } finally {
      if (!isStored) await this.#send(['CACHE.RELEASE', key, token]).catch(onError);
    }
  }
}
