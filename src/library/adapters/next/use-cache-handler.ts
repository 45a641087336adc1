/** An entry of Next.js's `cacheHandlers`, for `'use cache'`. */
import type { ClientSource } from '../client.js';
import { builtInUseCacheHandler, isBuilding } from './built-in.js';
import { type NextOptions, NextStore } from './store.js';
import type { CacheEntry, NextUseCacheHandler } from './types.js';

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

export function useCacheHandlerOf(store: NextStore): NextUseCacheHandler {
  if (isBuilding()) return builtInUseCacheHandler();
  /** A read waits for this process's write of its key. */
  const writes = new Map<string, Promise<void>>();
  const nameOf = (key: string): string => `use:${store.buildId}:${key}`;

  async function write(key: string, pending: Promise<CacheEntry>): Promise<void> {
    const done = await complete(pending);
    if (done === undefined) return;
    const [{ tags, timestamp: time, stale, expire, revalidate }, value] = done;
    await store.set<Data>(nameOf(key), { data: { value, stale, expire, revalidate }, tags, time }, time, expire);
  }

  return {
    async get(key, softTags) {
      await writes.get(key);
      const found = await store.outsideRender(() => store.get<Data>(nameOf(key), softTags));
      if (found === undefined) return undefined;
      const { data, tags, time, isStale } = found;
      const value = new ReadableStream<Uint8Array>({
        start(controller) {
          controller.enqueue(new Uint8Array(Buffer.from(data.value, 'base64')));
          controller.close();
        },
      });
      return { ...data, value, tags: [...tags], timestamp: time, revalidate: isStale ? -1 : data.revalidate };
    },
    async set(key, pending) {
      const writing = store.outsideRender(write, key, pending);
      writes.set(key, writing);
      await writing;
      if (writes.get(key) === writing) writes.delete(key);
    },
    refreshTags: () => Promise.resolve(),
    // Next.js then passes the tags of the path to `get`.
    getExpiration: () => Promise.resolve(Number.POSITIVE_INFINITY),
    updateTags: (tags, durations) => store.outsideRender(() => store.revalidate(tags, durations)),
  };
}

/** Returns the default export of a file that `cacheHandlers` names. */
export function nextUseCacheHandler(client: ClientSource, options: NextOptions = {}): NextUseCacheHandler {
  return useCacheHandlerOf(new NextStore(client, options));
}
