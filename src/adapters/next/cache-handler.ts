/** Next.js's `cacheHandler`: pages, route handlers, `fetch` and `unstable_cache`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClientSource } from '../client.js';
import { type Durations, type NextOptions, NextStore } from './store.js';

/** What this file uses of Next.js's types. */
interface CacheValue {
  readonly kind: string;
  readonly headers?: Readonly<Record<string, unknown>>;
  readonly segmentData?: Map<string, Buffer>;
}

interface CacheControl {
  readonly revalidate: number | false;
  readonly expire?: number | undefined;
}

interface GetContext {
  readonly kind?: string;
  readonly tags?: readonly string[];
  readonly softTags?: readonly string[];
}

interface SetContext {
  readonly tags?: readonly string[];
  readonly cacheControl?: CacheControl;
}

interface Hit {
  readonly value: CacheValue | null;
  readonly lastModified: number;
  readonly cacheControl?: CacheControl | undefined;
}

export interface NextCacheHandler {
  get(key: string, context: GetContext): Promise<Hit | null>;
  set(key: string, value: CacheValue | null, context: SetContext): Promise<void>;
  revalidateTag(tags: string | readonly string[], durations?: Durations): Promise<void>;
  resetRequestCache(): void;
}

/** A value with its bytes in base64. */
interface Data {
  readonly value: Readonly<Record<string, unknown>> | null;
  readonly cacheControl?: CacheControl | undefined;
}

/** What the last read of a key has left for its write. */
interface Read {
  readonly time: number;
  readonly tags: readonly string[];
}

const TAGS_HEADER = 'x-next-cache-tags';
const BINARY_FIELDS = ['rscData', 'body', 'buffer'];
/** Next.js makes a handler for each request, or keeps one for long. */
const READS_MAX = 1000;

/** Converts the fields that hold bytes. `segments` gets the converted pairs of `segmentData`. */
function convert<From, To>(
  value: object,
  bytes: (from: From) => To,
  segments: (pairs: [string, To][]) => unknown,
): object {
  const fields: Record<string, unknown> = { ...value };
  for (const name of BINARY_FIELDS) if (fields[name] != null) fields[name] = bytes(fields[name] as From);
  const pairs = fields.segmentData as Iterable<[string, From]> | undefined;
  if (pairs != null) fields.segmentData = segments(Array.from(pairs, ([name, from]) => [name, bytes(from)]));
  return fields;
}

const encode = (value: CacheValue): object =>
  convert(
    value,
    (bytes: Uint8Array) => Buffer.from(bytes).toString('base64'),
    (pairs) => pairs,
  );
const decode = (value: object): object =>
  convert(
    value,
    (text: string) => Buffer.from(text, 'base64'),
    (pairs) => new Map(pairs),
  );

/** The development server has no such file. */
function readBuildId(serverDistDir = ''): string {
  try {
    return readFileSync(join(serverDistDir, '../BUILD_ID'), 'utf8').trim();
  } catch {
    return 'none';
  }
}

/** Next.js finds an entry stale by its age. Undefined for a page that no age makes stale. */
function staleTime(isFetch: boolean, { revalidate }: CacheControl = { revalidate: false }): number | undefined {
  if (isFetch) return Number.MIN_SAFE_INTEGER;
  return revalidate === false ? undefined : Date.now() - (revalidate + 1) * 1000;
}

/** Returns the class for the default export of the file that `cacheHandler` names. */
export function nextCacheHandler(
  client: ClientSource,
  options: NextOptions = {},
): new (context: {
  readonly serverDistDir?: string;
}) => NextCacheHandler {
  const store = new NextStore(client, options);
  let buildId: string | undefined;
  /** A page refers to the files of its build, whereas fetched data outlives it. */
  const nameOf = (key: string, isFetch: boolean): string => (isFetch ? `fetch:${key}` : `page:${buildId}:${key}`);

  return class implements NextCacheHandler {
    readonly #reads = new Map<string, Read>();

    constructor({ serverDistDir }: { readonly serverDistDir?: string }) {
      buildId ??= readBuildId(serverDistDir);
    }

    async get(key: string, { kind, tags = [], softTags }: GetContext): Promise<Hit | null> {
      const [isFetch, time] = [kind === 'FETCH', Date.now()];
      const found = await store.get<Data>(nameOf(key, isFetch), softTags);
      if (this.#reads.size >= READS_MAX) this.#reads.delete(this.#reads.keys().next().value as string);
      this.#reads.set(key, { time, tags: isFetch ? (found?.tags ?? []) : [] });
      // The same request may be made with other tags elsewhere. The next entry gets them all.
      if (found === undefined || tags.some((tag) => !found.tags.includes(tag))) return null;
      const { value, cacheControl } = found.data;
      const lastModified = found.isStale ? staleTime(isFetch, cacheControl) : found.time;
      if (lastModified === undefined) return null;
      return { value: value && (decode(value) as CacheValue), lastModified, cacheControl };
    }

    async set(key: string, value: CacheValue | null, { tags = [], cacheControl }: SetContext): Promise<void> {
      const read = this.#reads.get(key) ?? { time: Date.now(), tags: [] };
      this.#reads.delete(key);
      const ofPage = String(value?.headers?.[TAGS_HEADER] ?? '').split(',');
      const all = [...new Set([...read.tags, ...tags, ...ofPage])].filter((tag) => tag !== '');
      const data = { value: value && encode(value), cacheControl };
      await store.set(nameOf(key, value?.kind === 'FETCH'), { data, tags: all, time: read.time }, cacheControl?.expire);
    }

    revalidateTag(tags: string | readonly string[], durations?: Durations): Promise<void> {
      return store.revalidate([tags].flat(), durations);
    }

    resetRequestCache(): void {}
  };
}
