/** Pages and the responses of route handlers: from the server, or else as the build has rendered them. */
import { type Build, routeOf } from './build.js';
import { localNow } from './clock.js';
import { type OutdatedPages, pageTag } from './outdated-pages.js';
import type { NextStore } from './store.js';
import type { CacheControl, CacheValue, GetContext, HandlerContext, Hit, SetContext } from './types.js';
import { decode, encode, tagsOf } from './values.js';

interface Data {
  readonly value: object | null;
  readonly cacheControl?: CacheControl | undefined;
}

type Headers = HandlerContext['_requestHeaders'];

/** As `lastModified`, it makes Next.js render the page before it answers. Older versions answer first. */
const EXPIRED = -1;

/** Next.js finds a page stale only by its age, so one without a lifetime gets a second. */
function asStale({ value, cacheControl, lastModified }: Hit): Hit {
  const revalidate = cacheControl?.revalidate || 1;
  const staleTime = localNow() - revalidate * 1000 - 1;
  return { value, cacheControl: { ...cacheControl, revalidate }, lastModified: Math.min(lastModified, staleTime) };
}

export class Pages {
  readonly #store: NextStore;
  readonly #build: Build | undefined;
  readonly #outdated: OutdatedPages | undefined;
  readonly #replaced: Set<string>;
  /** When a rendering fails, Next.js stores the value that it has got. This says whether that may be served. */
  readonly #given = new WeakMap<CacheValue, boolean>();

  constructor(store: NextStore, build: Build | undefined) {
    this.#store = store;
    this.#build = build;
    this.#outdated = build && store.follow(build);
    this.#replaced = new Set(build?.replacedRoutes());
    for (const route of this.#replaced) this.#outdated?.add(pageTag(route));
  }

  async get(key: string, context: GetContext, headers: Headers): Promise<Hit | null> {
    let hit = (await this.#stored(key)) ?? (await this.#built(key, context));
    const isMissing = hit === undefined || hit.lastModified === EXPIRED;
    // A Server Action reads the page without rendering it, and a revalidation renders it in any case.
    const mayWait = headers?.['next-action'] === undefined && !this.#build?.isRevalidation(headers);
    if (isMissing && mayWait && this.#store.isInformed) hit = (await this.#ofOtherProcess(key, headers)) ?? hit;
    if (hit?.cacheControl) this.#build?.announce(key, hit.cacheControl);
    if (hit?.value) this.#given.set(hit.value, hit.lastModified !== EXPIRED);
    return hit ?? null;
  }

  async set(
    key: string,
    value: CacheValue | null,
    context: SetContext,
    began: number,
    headers: Headers,
  ): Promise<void> {
    const [store, route, { cacheControl }] = [this.#store, routeOf(key), context];
    const tags = [...(context.tags ?? []), ...tagsOf(value)];
    const wasValid = value === null ? undefined : this.#given.get(value);
    const isNew = wasValid === undefined;
    let since = began;
    if (isNew && this.#build?.isRevalidation(headers)) {
      // It must also end the renderings under way, and reach other releases. This page is the exception.
      await store.revalidate([pageTag(route)]);
      if (store.isUntouched(tags, began)) since = localNow();
    }
    if ((isNew || wasValid) && (store.isInformed || (await store.sync()))) {
      const data = { value: value && encode(value), cacheControl };
      const entry = { data, tags: [pageTag(route), ...tags], time: localNow() };
      await store.set<Data>(this.#nameOf(key), entry, since, cacheControl?.expire);
    }
    await Promise.all([store.leases.release(this.#nameOf(key)), isNew && this.#replace(route)]);
  }

  /** A page refers to the files of its build. */
  #nameOf(key: string): string {
    return `page:${this.#store.buildId}:${key}`;
  }

  async #stored(key: string): Promise<Hit | undefined> {
    const found = await this.#store.get<Data>(this.#nameOf(key));
    if (found === undefined) return undefined;
    const { value, cacheControl } = found.data;
    const hit = { value: value && decode(value), lastModified: found.time, cacheControl };
    return found.isStale ? asStale(hit) : hit;
  }

  async #built(key: string, context: GetContext): Promise<Hit | undefined> {
    if (this.#build === undefined) return undefined;
    const hit = await this.#build.page(key, context);
    if (hit === undefined) return undefined;
    const route = routeOf(key);
    const tags = this.#build.tagsOfPage(route, hit);
    const freshness = this.#outdated?.judge(tags, this.#store.now(), this.#store.isInformed);
    if (freshness !== 'expired') return freshness === 'stale' ? asStale(hit) : hit;
    // A shell from the build may hold this page's data.
    if (context.kind === 'APP_PAGE')
      for (const shell of this.#build.shellsOf(route)) this.#outdated?.add(pageTag(shell));
    return this.#build.needsEntry(route, context.kind) ? { ...hit, lastModified: EXPIRED } : undefined;
  }

  /** Undefined if this process is to render the page. */
  async #ofOtherProcess(key: string, headers: Headers): Promise<Hit | undefined> {
    const { leases } = this.#store;
    if (!(await leases.takeOrWait(this.#nameOf(key), headers))) return undefined;
    const hit = await this.#stored(key);
    if (hit !== undefined) void leases.release(this.#nameOf(key));
    return hit;
  }

  /** The build's page must not come back when its successor is evicted. */
  async #replace(route: string): Promise<void> {
    if (!this.#build?.has(route) || this.#replaced.has(route)) return;
    this.#replaced.add(route);
    await Promise.all([this.#outdated?.add(pageTag(route)) && this.#store.sync(), this.#build.noteReplaced(route)]);
  }
}
