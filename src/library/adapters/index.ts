/** `ringshard/cache`: tags and leases for programs and frameworks, over their own Redis client. It loads no server. */
import { Cache } from '../embed/cache.js';
import type { ClientSource } from './client.js';
import { Guard, type GuardOptions } from './guard.js';
import { LocalCache, type LocalOptions } from './local/local-cache.js';
import { SemanticCache, type SemanticCacheOptions } from './semantic.js';

export type { Cache, CachedOptions, CacheStats, InvalidateOptions } from '../embed/cache.js';
export type { ClientSource, RedisClient } from './client.js';
export type { Embedding } from './embedding-index.js';
export { KeyvStore, type KeyvStoreOptions } from './keyv.js';
export { nextCacheHandler } from './next/cache-handler.js';
export type { NextOptions } from './next/store.js';
export type { NextCacheHandler, NextUseCacheHandler } from './next/types.js';
export { nextUseCacheHandler } from './next/use-cache-handler.js';
export type {
  Neighbourhood,
  SemanticCache,
  SemanticCachedOptions,
  SemanticCacheOptions,
  SemanticCacheStats,
  SemanticMatch,
} from './semantic.js';

export interface CacheOptions extends GuardOptions {
  /** Keeps hot values in this process, until the server says that they have changed. */
  readonly local?: boolean | LocalOptions | undefined;
}

/** Gives a client the `cached` and `invalidate` of the embedded one. */
export function createCache(client: ClientSource, { local, ...options }: CacheOptions = {}): Cache {
  const guard = new Guard(client, options);
  return new Cache(guard, local ? new LocalCache(guard, local === true ? {} : local) : undefined);
}

/** A cache that also answers a similar question, by the distance between embeddings. */
export function createSemanticCache(client: ClientSource, options: SemanticCacheOptions): SemanticCache {
  return new SemanticCache(client, options);
}
