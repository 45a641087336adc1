/** An entry of Next.js's `cacheHandlers`, for `'use cache'`. */
import type { ClientSource } from '../client.js';
import { type Durations, type NextOptions, NextStore } from './store.js';

/** As in Next.js. `timestamp` is in milliseconds, and the other times are durations in seconds. */
interface CacheEntry {
  readonly value: ReadableStream<Uint8Array>;
  readonly tags: string[];
  readonly stale: number;
  readonly timestamp: number;
  readonly expire: number;
  readonly revalidate: number;
}

export interface NextUseCacheHandler {
  get(key: string, softTags: readonly string[]): Promise<CacheEntry | undefined>;
  set(key: string, pending: Promise<CacheEntry>): Promise<void>;
  refreshTags(): Promise<void>;
  getExpiration(): Promise<number>;
  updateTags(tags: readonly string[], durations?: Durations): Promise<void>;
}

/** With the value in base64. */
type Data = Pick<CacheEntry, 'stale' | 'expire' | 'revalidate'> & { readonly value: string };

/** Undefined if the rendering has failed, which Next.js reports by itself. */
async function complete(pending: Promise<CacheEntry>): Promise<[CacheEntry, string] | undefined> {
  try {
    const entry = await pending;
    return [entry, Buffer.from(await new Response(entry.value).arrayBuffer()).toString('base64')];
  } catch {
    return undefined;
  }
}

/** Returns the default export of a file that `cacheHandlers` names. */
export function nextUseCacheHandler(client: ClientSource, options: NextOptions = {}): NextUseCacheHandler {
  const store = new NextStore(client, options);
  /** A read waits for this process's write of its key. */
  const writes = new Map<string, Promise<void>>();

  async function write(key: string, pending: Promise<CacheEntry>): Promise<void> {
    const done = await complete(pending);
    if (done === undefined) return;
    const [{ tags, timestamp, stale, expire, revalidate }, value] = done;
    await store.set<Data>(`use:${key}`, { data: { value, stale, expire, revalidate }, tags, time: timestamp }, expire);
  }

  return {
    async get(key, softTags) {
      await writes.get(key);
      const found = await store.get<Data>(`use:${key}`, softTags);
      if (found === undefined) return undefined;
      const { data, tags, time, isStale } = found;
      const value = new Blob([Buffer.from(data.value, 'base64')]).stream();
      return { ...data, value, tags: [...tags], timestamp: time, revalidate: isStale ? -1 : data.revalidate };
    },
    async set(key, pending) {
      const writing = write(key, pending);
      writes.set(key, writing);
      await writing;
      if (writes.get(key) === writing) writes.delete(key);
    },
    refreshTags: () => Promise.resolve(),
    // Next.js then passes the tags of the path to `get`.
    getExpiration: () => Promise.resolve(Number.POSITIVE_INFINITY),
    updateTags: (tags, durations) => store.revalidate(tags, durations),
  };
}
