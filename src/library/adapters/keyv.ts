/**
 * A store for Keyv 5 and 6, and so for cache-manager, cacheable and NestJS. Each key has its namespace as a tag. It has the
 * interface of Keyv 5, with relative times. Keyv 6 wraps such a store, as long as that declares no `capabilities`.
 */

import { EventEmitter } from 'node:events';
import { setTimeout as after } from 'node:timers/promises';
import { isRefusal } from '../embed/cache-errors.js';
import { givenTags, readEntry, tagList } from '../embed/cache-reads.js';
import { PendingWrites } from '../embed/cache-writes.js';
import { checkOptionNames } from '../embed/option-names.js';
import { type ClientSource, senderOf, withoutPrefix } from './client.js';
import { GUARD_OPTIONS, Guard, type GuardOptions } from './guard.js';
import { clientOfNode, nodesOf } from './nodes.js';

export interface KeyvStoreOptions extends GuardOptions {
  /** The tags of a key, for `invalidate`. */
  readonly tags?: (key: string) => readonly string[];
  /** With false, `set` takes one round trip instead of two, but one that has failed may replace a newer value. */
  readonly lease?: boolean;
}

interface Written {
  readonly key: string;
  readonly value: unknown;
  readonly ttl?: number | undefined;
}

/** About 140,000 years. A longer time means for ever. */
const TTL_MAX_MS = 2 ** 52;
const BATCH = 500;
/** A new key is leased during its `set`. A read pauses for these times before it calls that a miss. */
const LEASED_PAUSES_MS = [0, 1, 4, 15, 30, 50, 100, 100, 200];

/** If the server is unavailable, a read is a miss, a write returns false, and a removal rejects. */
export class KeyvStore extends EventEmitter {
  /** Keyv sets it. */
  namespace: string | undefined = undefined;
  /** Keyv 5 has an iterator only for the dialects that it knows. */
  readonly opts: KeyvStoreOptions & { readonly dialect: 'redis' };
  readonly #guard: Guard;
  readonly #writes = new PendingWrites();

  constructor(client: ClientSource, options: KeyvStoreOptions = {}) {
    super();
    checkOptionNames(options, { ...GUARD_OPTIONS, tags: true, lease: true });
    this.opts = { ...options, dialect: 'redis' };
    this.#guard = new Guard(client, options);
  }

  get #prefix(): string {
    return `${this.namespace ?? 'keyv'}::`;
  }

  async get<Value = string>(key: string): Promise<Value | undefined> {
    if (this.#writes.has(this.#prefix + key)) await this.#writes.endOf(this.#prefix + key);
    const value = await this.#read(key).catch((error) => this.#tolerate(error));
    return value as Value | undefined;
  }

  /** `ttl` is in milliseconds. If the server refuses the value, this rejects, and the old value stays. */
  async set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    if (typeof value !== 'string') throw new TypeError("KeyvStore needs Keyv's serialization");
    const expiry = ttl && ttl < TTL_MAX_MS ? ['PX', String(Math.max(1, Math.ceil(ttl)))] : [];
    const write = { key: this.#prefix + key, text: value, expiry, tags: this.#tagsOf(key) };
    try {
      const written = this.#guard.replace(write, this.#prefix, this.opts.lease === false);
      // A write that another change has voided counts as done just before that change.
      await this.#writes.add(write.key, written);
      return true;
    } catch (error) {
      if (isRefusal(error)) throw error;
      this.#tolerate(error);
      return false;
    }
  }

  async has(key: string): Promise<boolean> {
    return (await this.get(key)) !== undefined;
  }

  async delete(key: string): Promise<boolean> {
    return this.#guard.delete(this.#prefix + key, this.#prefix);
  }

  // One command for each key, because a cluster client refuses keys of several slots. The client pipelines them.
  getMany<Value = string>(keys: string[]): Promise<(Value | undefined)[]> {
    return inBatches(keys, (key) => this.get<Value>(key));
  }

  /** Keyv 5 declares that there is no result, and passes it on to its caller. */
  setMany(entries: readonly Written[]): Promise<boolean[]> & Promise<void> {
    return inBatches(entries, ({ key, value, ttl }) => this.set(key, value, ttl)) as Promise<never>;
  }

  hasMany(keys: string[]): Promise<boolean[]> {
    return inBatches(keys, (key) => this.has(key));
  }

  async deleteMany(keys: string[]): Promise<boolean> {
    // For a key that begins with the namespace, Keyv 5 adds it here, though it did not in `set`.
    const own = `${this.namespace}:`;
    const meant = keys.filter((key) => key.startsWith(own + own)).map((key) => key.slice(own.length));
    return (await inBatches([...keys, ...meant], (key) => this.delete(key))).includes(true);
  }

  /** Deletes the keys of the namespace at once, however many there are. */
  clear(): Promise<void> {
    return this.invalidate(this.#prefix);
  }

  /** Deletes the keys that have one of the tags, in all namespaces. */
  async invalidate(tags: string | readonly string[]): Promise<void> {
    await this.#guard.invalidate(tagList(tags), false, tags === this.#prefix ? tags : undefined);
  }

  /** Yields each key of the namespace once, with its value. Throws if the server is unavailable. */
  async *iterator<Value = string>(): AsyncGenerator<[string, Awaited<Value>], void> {
    // A scan may repeat keys, and each node may answer for the whole cluster.
    const seen = new Set<string>();
    for await (const page of this.#scan()) {
      const keys = page.filter((key) => !seen.has(key) && seen.add(key));
      const values = await Promise.all(keys.map((key) => this.#read(key)));
      for (const [i, key] of keys.entries()) if (values[i] !== undefined) yield [key, values[i] as Awaited<Value>];
    }
  }

  async *#scan(): AsyncGenerator<string[], void> {
    // A cluster client knows its nodes only after a command.
    await this.#guard.send(['EXISTS', this.#prefix]);
    const { client, prefix } = await this.#guard.connection();
    const start = prefix + this.#prefix;
    const options = ['MATCH', `${start.replace(/[\\*?[\]]/g, '\\$&')}*`, 'COUNT', `${BATCH}`, 'TYPE', 'string'];
    for (const node of nodesOf(client)) {
      const via = async (words: readonly string[]) => senderOf(await clientOfNode(client, node))(words);
      let [cursor, names] = ['0', [] as string[]];
      do {
        [cursor, names] = (await this.#guard.send(['SCAN', cursor, ...options], via)) as [string, string[]];
        yield withoutPrefix(names, start);
      } while (cursor !== '0');
    }
  }

  /** Keyv cannot refresh a value, so a stale one is a miss. Errors of the option `tags` are thrown, not rejected. */
  #read(key: string, tries = 0): Promise<string | undefined> {
    return readEntry(this.#guard, this.#prefix + key, this.#tagsOf(key)).then(async ([state, text]) => {
      const pauseMs = LEASED_PAUSES_MS[tries];
      if (state !== 'loading' || pauseMs === undefined) return state === 'fresh' ? (text as string) : undefined;
      if (pauseMs !== 0) await after(pauseMs);
      return this.#read(key, tries + 1);
    });
  }

  /**
   * A key that begins with the namespace has got it from Keyv 5 or from its caller, and a store cannot tell which. So it
   * has the tags of both readings. The function may fail on the wrong one.
   */
  #tagsOf(key: string): string[] {
    const own = `${this.namespace}:`;
    const readings = key.startsWith(own) ? [key.slice(own.length), key] : [key];
    const tags = new Set([this.#prefix]);
    const errors: unknown[] = [];
    for (const reading of readings) {
      try {
        for (const tag of givenTags(this.opts.tags?.(reading) ?? [])) if (tag !== undefined) tags.add(String(tag));
      } catch (error) {
        if (errors.push(error) === readings.length) throw errors[0];
      }
    }
    return [...tags];
  }

  #tolerate(error: unknown): void {
    if (!this.#guard.isTolerable(error)) throw error;
    try {
      this.emit('error', error);
    } catch {
      // Nobody listens, here or at Keyv 6. The guard has reported it.
    }
  }
}

/** In one burst, the last of very many commands would pass its time limit. All are tried, even after an error. */
async function inBatches<Item, Result>(
  items: readonly Item[],
  run: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Promise<Result>[] = [];
  for (let i = 0; i < items.length; i += BATCH) {
    const batch = items.slice(i, i + BATCH).map(run);
    results.push(...batch);
    await Promise.allSettled(batch);
  }
  return Promise.all(results);
}
