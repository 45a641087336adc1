/** What the handlers use of Next.js's types. */

/** The second argument of `revalidateTag`: entries may be served stale for `expire` seconds. */
export interface Durations {
  readonly expire?: number | undefined;
}

export interface CacheValue {
  readonly kind: string;
  readonly revalidate?: number;
  readonly headers?: Readonly<Record<string, unknown>>;
  readonly postponed?: string | undefined;
  readonly segmentData?: Map<string, Buffer>;
}

export interface CacheControl {
  readonly revalidate: number | false;
  readonly expire?: number | undefined;
}

export interface GetContext {
  readonly kind?: string;
  readonly revalidate?: number | false;
  readonly tags?: readonly string[];
  readonly softTags?: readonly string[];
}

export interface SetContext {
  readonly tags?: readonly string[];
  readonly cacheControl?: CacheControl;
}

export interface Hit {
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

export interface HandlerContext {
  readonly serverDistDir?: string;
  readonly dev?: boolean;
  readonly fs?: unknown;
  /** Next.js makes a handler for each request. */
  readonly _requestHeaders?: Readonly<Record<string, unknown>>;
}

export type NextCacheHandlerClass = new (context: HandlerContext) => NextCacheHandler;

/** `timestamp` is in milliseconds, and the other times are durations in seconds. */
export interface CacheEntry {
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
