/** `ringshard/cache`: tags and leases for programs and frameworks, over their own Redis client. It loads no server. */

import { Cache } from '../embed/cache.js';
import type { Serializer } from '../embed/cache-options.js';
import { checkOptionNames } from '../embed/option-names.js';
import { defaultSerializer } from '../embed/serializers.js';
import type { ClientSource } from './client.js';
import { GUARD_OPTIONS, Guard, type GuardOptions } from './guard.js';
import { LocalCache, type LocalOptions } from './local/local-cache.js';
import { SemanticCache, type SemanticCacheOptions } from './semantic.js';

export type { Cache, CacheStats } from '../embed/cache.js';
export type { CacheEvent } from '../embed/cache-events.js';
export {
  type CachedOptions,
  type EntryOptions,
  type InvalidateOptions,
  type Serializer,
  type WithOptions,
  withOptions,
} from '../embed/cache-options.js';
export { typedSerializer } from '../embed/serializers.js';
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
  /** Turns values into text and back. The default keeps Dates, Maps, Sets, BigInts and bytes. */
  readonly serializer?: Serializer | undefined;
  /** Keeps hot values in this process, until the server says that they have changed. */
  readonly local?: boolean | LocalOptions | undefined;
}

/** A cache over a Redis client, which goes on without the server while that is unavailable. */
export function createCache(client: ClientSource, options: CacheOptions = {}): Cache {
  checkOptionNames(options, { ...GUARD_OPTIONS, serializer: true, local: true });
  const { local, serializer = defaultSerializer } = options;
  const guard = new Guard(client, options);
  return new Cache(
    guard,
    serializer,
    local ? new LocalCache(guard, serializer, local === true ? {} : local) : undefined,
  );
}

/** A cache that also answers a similar question, by the distance between embeddings. */
export function createSemanticCache(client: ClientSource, options: SemanticCacheOptions): SemanticCache {
  return new SemanticCache(client, options);
}
