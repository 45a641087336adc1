/** `ringshard/cache`: tags and leases for programs and frameworks, over their own Redis client. It loads no server. */
import { Cache } from '../embed/cache.js';
import type { ClientSource } from './client.js';
import { Guard, type GuardOptions } from './guard.js';
import { LocalCache, type LocalOptions } from './local/local-cache.js';

export type { Cache, CachedOptions, CacheStats, InvalidateOptions } from '../embed/cache.js';
export type { ClientSource, RedisClient } from './client.js';
export { KeyvStore, type KeyvStoreOptions } from './keyv.js';
export { nextCacheHandler } from './next/cache-handler.js';
export type { NextOptions } from './next/store.js';
export type { NextCacheHandler, NextUseCacheHandler } from './next/types.js';
export { nextUseCacheHandler } from './next/use-cache-handler.js';

export interface CacheOptions extends GuardOptions {
  /** Keeps hot values in this process, until the server says that they have changed. */
  readonly local?: boolean | LocalOptions | undefined;
}

/** Gives a client the `cached` and `invalidate` of the embedded one. */
export function createCache(client: ClientSource, { local, ...options }: CacheOptions = {}): Cache {
  const guard = new Guard(client, options);
  return new Cache(guard, local ? new LocalCache(guard, local === true ? {} : local) : undefined);
}
