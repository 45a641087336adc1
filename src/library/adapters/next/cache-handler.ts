/** Next.js's `cacheHandler`: pages, route handlers, images, `fetch` and `unstable_cache`. */
import { join } from 'node:path';
import type { ClientSource } from '../client.js';
import { Build } from './build.js';
import { builtInCacheHandler, isBuilding } from './built-in.js';
import { localNow } from './clock.js';
import { Pages } from './pages.js';
import { type NextOptions, NextStore } from './store.js';
import type {
  CacheValue,
  Durations,
  GetContext,
  HandlerContext,
  Hit,
  NextCacheHandler,
  NextCacheHandlerClass,
  SetContext,
} from './types.js';
import { decode, encode } from './values.js';

/** The reads of a key that may still be followed by a write. */
interface Reads {
  readonly since: number;
  count: number;
}

const READS_MAX = 1000;
/** The kinds that outlive a build, and how their keys begin. */
const DATA_PREFIXES = new Map<string | undefined, string>([
  ['FETCH', 'fetch:'],
  ['IMAGE', 'image:'],
]);

/** With a second to spare, so that Next.js will agree, and load nothing. */
function isFreshData(hit: Hit | null, { revalidate }: GetContext): boolean {
  const seconds = revalidate || hit?.value?.revalidate || 0;
  return hit?.value?.kind === 'FETCH' && localNow() < hit.lastModified + (seconds - 1) * 1000;
}

class Handler implements NextCacheHandler {
  readonly #store: NextStore;
  readonly #pages: Pages;
  readonly #headers: HandlerContext['_requestHeaders'];
  readonly #reads = new Map<string, Reads>();
  /** No load for this request began earlier. Without a request, a write that follows no read counts as new. */
  #began: number;
  #hasRead = false;

  constructor(store: NextStore, pages: Pages, headers: HandlerContext['_requestHeaders']) {
    this.#store = store;
    this.#pages = pages;
    this.#headers = headers;
    this.#began = headers === undefined ? Infinity : localNow();
  }

  async get(key: string, context: GetContext): Promise<Hit | null> {
    const prefix = DATA_PREFIXES.get(context.kind);
    const hit = await this.#store.outsideRender(() =>
      prefix === undefined ? this.#pages.get(key, context, this.#headers) : this.#getData(prefix + key, context),
    );
    if (context.kind !== 'IMAGE' && !isFreshData(hit, context)) this.#noteRead(key, prefix === undefined);
    return hit;
  }

  set(key: string, value: CacheValue | null, context: SetContext): Promise<void> {
    const reads = this.#reads.get(key);
    if (reads !== undefined && --reads.count === 0) this.#reads.delete(key);
    // Nothing revalidates an image, and one handler serves them all.
    const began = value?.kind === 'IMAGE' ? Infinity : (reads?.since ?? this.#began);
    const prefix = DATA_PREFIXES.get(value?.kind);
    return this.#store.outsideRender(() => {
      if (value === null || prefix === undefined) return this.#pages.set(key, value, context, began, this.#headers);
      const entry = { data: { value: encode(value) }, tags: context.tags ?? [], time: localNow() };
      return this.#store.set(prefix + key, entry, began, context.cacheControl?.expire);
    });
  }

  revalidateTag(tags: string | readonly string[], durations?: Durations): Promise<void> {
    return this.#store.outsideRender(() => this.#store.revalidate([tags].flat(), durations));
  }

  resetRequestCache(): void {}

  async #getData(name: string, { tags = [], softTags = [] }: GetContext): Promise<Hit | null> {
    const found = await this.#store.get<{ value: object }>(name, [...tags, ...softTags]);
    if (found === undefined) return null;
    return { value: decode(found.data.value), lastModified: found.isStale ? Number.MIN_SAFE_INTEGER : found.time };
  }

  /** A request may load a key twice at once. Its writes cannot be told apart, so both count from the first read. */
  #noteRead(key: string, isPage: boolean): void {
    const [since, isOfRequest] = [localNow(), this.#headers !== undefined];
    if (isOfRequest && isPage && !this.#hasRead) this.#began = since;
    this.#hasRead = true;
    const reads = isOfRequest ? this.#reads.get(key) : undefined;
    if (reads !== undefined) reads.count++;
    else this.#reads.set(key, { since, count: 1 });
    if (!isOfRequest && this.#reads.size > READS_MAX) this.#reads.delete(this.#reads.keys().next().value as string);
  }
}

/** Next.js's own cache. A build keeps its data apart from `.next/cache`, where no revalidation would reach it. */
export function BuiltInHandler(context: HandlerContext): NextCacheHandler {
  if (!isBuilding()) return builtInCacheHandler(context);
  return builtInCacheHandler({ ...context, serverDistDir: join(context.serverDistDir ?? '', '../ringshard/server') });
}

export function cacheHandlerOf(store: NextStore): NextCacheHandlerClass {
  if (isBuilding()) return BuiltInHandler as unknown as NextCacheHandlerClass;
  let pages: Pages | undefined;
  return class extends Handler {
    constructor(context: HandlerContext) {
      pages ??= new Pages(store, Build.of(context));
      super(store, pages, context._requestHeaders);
    }
  };
}

/** Returns the class for the default export of the file that `cacheHandler` names. */
export function nextCacheHandler(client: ClientSource, options: NextOptions = {}): NextCacheHandlerClass {
  return cacheHandlerOf(new NextStore(client, options));
}
