/**
 * Takes leases, runs loads, and stores their values.
 *
 * An invalidation ends only the leases that have its tag. So a value is stored only if its lease has had all its tags
 * since before the load began. If a loader adds others, it runs again under a lease that has them.
 */
import { performance } from 'node:perf_hooks';
import type { Entry } from '../../base/leases.js';
import { type Backend, drop, report, tellCaller } from './cache-backend.js';
import { isMistake } from './cache-errors.js';
import { traced } from './cache-events.js';
import {
  type CachedOptions,
  type Load,
  type Loaded,
  leaseMsOf,
  loadedOf,
  NO_TAGS,
  type Serializer,
} from './cache-options.js';
import { leaseEntry } from './cache-reads.js';

type Tags = readonly string[];

export interface Call<T> {
  readonly key: string;
  readonly options: CachedOptions;
  readonly load: Load<T>;
}

const REMEMBERED_TAGS_MAX = 50_000;

const hasAll = (own: Tags, tags: Tags): boolean => tags.every((tag) => own.includes(String(tag)));

export class Loader {
  loads = 0;
  loadErrors = 0;
  readonly #backend: Backend;
  readonly #serializer: Serializer;
  /** By key, oldest first: the tags that its last load has added. The next lease gets them, which saves a load. */
  readonly #addedTags = new Map<string, Tags>();
  #rememberedTags = 0;

  constructor(backend: Backend, serializer: Serializer) {
    this.#backend = backend;
    this.#serializer = serializer;
  }

  lease(key: string, options: CachedOptions): Promise<Entry<string>> {
    const added = this.#addedTags.get(key);
    if (added === undefined) return this.#lease(key, options, NO_TAGS);
    return this.#lease(key, options, added).catch((error: unknown) => {
      // With this call's tags they may be too many.
      if (!isMistake(error)) throw error;
      this.#remember(key, NO_TAGS);
      return this.#lease(key, options, NO_TAGS);
    });
  }

  #lease(key: string, options: CachedOptions, added: Tags): Promise<Entry<string>> {
    return leaseEntry(this.#backend, key, leaseMsOf(options), [...(options.tags ?? NO_TAGS), ...added]);
  }

  /** The value's text, and the value as other callers will get it. Without a text, the value is returned as it is. */
  roundTrip<T>(value: T): [text: string | undefined, value: T] {
    const text = value === undefined ? undefined : this.#serializer.stringify(value);
    if (typeof text === 'string') return [text, this.#serializer.parse(text) as T];
    if (text !== undefined) throw new TypeError("the serializer's stringify must return a string");
    return [undefined, value];
  }

  #serialize<T>(value: T, options: CachedOptions): [text: string | undefined, value: T] {
    try {
      return this.roundTrip(value);
    } catch (error) {
      report(this.#backend, error, options);
      return [undefined, value];
    }
  }

  /** The value is stored only if the entry has a token. A second load gets the tags that the first one has added. */
  async run<T>(call: Call<T>, entry: Entry<string>, addedBefore?: Tags): Promise<T> {
    const [{ key, options }, [, staleText, token]] = [call, entry];
    const began = performance.now();
    const loaded = await this.#load(call, entry);
    const [text, value] = this.#serialize(loaded.value, options);
    if (token === null) return value;
    let next: Entry<string> | undefined;
    try {
      if (text !== undefined && loaded.expiry !== undefined) {
        if (await this.#isLeasedWith(key, loaded.addedTags)) {
          await this.#store(call, entry, text, loaded, began);
          return value;
        }
        if (addedBefore === undefined) next = await this.#leaseAgain(call, token, loaded.addedTags);
        else if (!hasAll(addedBefore, loaded.addedTags))
          report(this.#backend, new Error(`${key} was not stored, since each load has added new tags`), options);
      }
    } catch (error) {
      if (this.#backend.isTolerable(error)) tellCaller(this.#backend, error, options);
      else report(this.#backend, error, options);
    }
    if (next !== undefined) return next[2] === null ? value : this.run(call, next, loaded.addedTags);
    // The load has shown that the stale value is outdated, and the next refresh would not replace it either.
    const isDropped = staleText !== null && (await drop(this.#backend, key));
    if (!isDropped) await this.#backend.release(key, token);
    return value;
  }

  async #load<T>({ key, options, load }: Call<T>, [state, , token]: Entry<string>): Promise<Loaded<T>> {
    this.loads++;
    let loaded: Loaded<T> | undefined;
    const operation = state === 'stale' ? 'refresh' : 'load';
    try {
      await traced({ operation, key, tags: options.tags ?? NO_TAGS }, async () => {
        loaded = loadedOf(await load(), options);
        return loaded.value;
      });
    } catch (error) {
      this.loadErrors++;
      if (token !== null) await this.#backend.release(key, token);
      throw error;
    }
    return loaded as Loaded<T>;
  }

  /** If the lease has ended, these are another's tags, and the server refuses the value anyway. */
  async #isLeasedWith(key: string, tags: Tags): Promise<boolean> {
    return tags.length === 0 || hasAll((await this.#backend.send(['CACHE.TAGS', key])) as Tags, tags);
  }

  /** Both commands are sent together, so that a waiter rarely gets between them. */
  async #leaseAgain<T>({ key, options }: Call<T>, token: string, added: Tags): Promise<Entry<string>> {
    const [, entry] = await Promise.all([this.#backend.release(key, token), this.#lease(key, options, added)]);
    this.#remember(key, added);
    return entry;
  }

  /** Ends the lease. `began` is when the load did. */
  async #store<T>(call: Call<T>, entry: Entry<string>, text: string, loaded: Loaded<T>, began: number): Promise<void> {
    const [{ key, options }, [, staleText, token]] = [call, entry];
    const tags = [...(options.tags ?? NO_TAGS), ...loaded.addedTags];
    // After a miss the value gets the lease's tags, with those that other callers need. A refresh sheds them again.
    const tagWords = staleText === null || tags.length === 0 ? [] : ['TAGS', ...tags];
    const words = ['CACHE.SET', key, text, ...(loaded.expiry as Tags), 'LEASE', token as string, ...tagWords];
    const reply = await this.#backend.send(words);
    this.#remember(key, loaded.addedTags);
    const [ms, leaseMs] = [Math.ceil(performance.now() - began), leaseMsOf(options)];
    if (reply !== null || ms < leaseMs) return;
    const message = `${key} was not stored, since its load took ${ms} ms: raise the option lease from ${leaseMs} ms`;
    report(this.#backend, new Error(message), options);
  }

  #remember(key: string, tags: Tags): void {
    this.#rememberedTags += tags.length - (this.#addedTags.get(key)?.length ?? 0);
    this.#addedTags.delete(key);
    if (tags.length !== 0) this.#addedTags.set(key, tags);
    if (this.#rememberedTags <= REMEMBERED_TAGS_MAX) return;
    for (const [oldest, { length }] of this.#addedTags) {
      this.#addedTags.delete(oldest);
      this.#rememberedTags -= length;
      if (this.#rememberedTags <= 0.9 * REMEMBERED_TAGS_MAX) return;
    }
  }
}
