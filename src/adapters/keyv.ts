/** A store for Keyv 5 and 6, and so for cache-manager and NestJS. Each key has its namespace as a tag. */
import { EventEmitter } from 'node:events';
import { Cache, type Send } from '../embed/cache.js';
import { type ClientSource, sendOf } from './client.js';

export interface KeyvStoreOptions {
  /** The tags of a key, for `invalidate`. */
  readonly tags?: (key: string) => readonly string[];
}

interface Written {
  readonly key: string;
  readonly value: unknown;
  readonly ttl?: number | undefined;
}

/** Keyv wants an event emitter. It gets errors as rejections. */
export class KeyvStore extends EventEmitter {
  /** Keyv sets it. */
  namespace: string | undefined = undefined;
  readonly opts: KeyvStoreOptions;
  readonly #send: Send;

  constructor(client: ClientSource, options: KeyvStoreOptions = {}) {
    super();
    this.opts = options;
    this.#send = sendOf(client);
  }

  get #prefix(): string {
    return `${this.namespace ?? 'keyv'}::`;
  }

  async get<Value = string>(key: string): Promise<Value | undefined> {
    return ((await this.#send(['GET', this.#prefix + key])) as Value | null) ?? undefined;
  }

  /** `ttl` is in milliseconds. */
  async set(key: string, value: unknown, ttl?: number): Promise<boolean> {
    if (typeof value !== 'string') throw new TypeError("KeyvStore needs Keyv's serialization");
    // Keyv 5 has put its namespace before the key.
    const own = key.startsWith(`${this.namespace}:`) ? key.slice(`${this.namespace}:`.length) : key;
    const expiry = ttl ? ['PX', String(Math.max(1, Math.ceil(ttl)))] : [];
    const tags = [this.#prefix, ...(this.opts.tags?.(own) ?? [])];
    await this.#send(['CACHE.SET', this.#prefix + key, value, ...expiry, 'TAGS', ...tags]);
    return true;
  }

  async has(key: string): Promise<boolean> {
    return Number(await this.#send(['EXISTS', this.#prefix + key])) === 1;
  }

  async delete(key: string): Promise<boolean> {
    return Number(await this.#send(['UNLINK', this.#prefix + key])) === 1;
  }

  // One command for each key, because a cluster client refuses keys of several slots. The client pipelines them.
  getMany<Value = string>(keys: string[]): Promise<(Value | undefined)[]> {
    return Promise.all(keys.map((key) => this.get<Value>(key)));
  }

  async setMany(entries: readonly Written[]): Promise<void> {
    await Promise.all(entries.map(({ key, value, ttl }) => this.set(key, value, ttl)));
  }

  hasMany(keys: string[]): Promise<boolean[]> {
    return Promise.all(keys.map((key) => this.has(key)));
  }

  async deleteMany(keys: string[]): Promise<boolean> {
    return (await Promise.all(keys.map((key) => this.delete(key)))).includes(true);
  }

  /** Deletes the keys of the namespace at once, however many there are. */
  clear(): Promise<void> {
    return this.invalidate(this.#prefix);
  }

  /** Deletes the keys that have one of the tags, in all namespaces. */
  invalidate(tags: string | readonly string[]): Promise<void> {
    return new Cache(this.#send).invalidate(tags);
  }
}
