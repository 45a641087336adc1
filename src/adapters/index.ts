/** `ringshard/cache`: tags and leases for programs and frameworks, over their own Redis client. It loads no server. */
import { Cache } from '../embed/cache.js';
import { type ClientSource, sendOf } from './client.js';

export type { Cache, CachedOptions, InvalidateOptions } from '../embed/cache.js';
export type { ClientSource, RedisClient } from './client.js';
export { KeyvStore, type KeyvStoreOptions } from './keyv.js';
export { nextCacheHandler } from './next/cache-handler.js';
export type { NextOptions } from './next/store.js';
export type { NextCacheHandler, NextUseCacheHandler } from './next/types.js';
export { nextUseCacheHandler } from './next/use-cache-handler.js';

/** Gives a client the `cached` and `invalidate` of the embedded one. */
export function createCache(client: ClientSource): Cache {
  return new Cache(sendOf(client));
}
