/**
 * The entries of both Next.js cache handlers, with their tags. A revalidation also leaves a *record* of its time for
 * each tag. Records serve where an entry does not have the tag: while it is rendered, and for the tags of a path, which
 * Next.js names only when it reads data.
 */
import type { Send } from '../../embed/cache-reads.js';
import { msOf, type Span } from '../../embed/span.js';
import { TAG_BYTES_MAX, TAGS_BYTES_MAX, TAGS_MAX } from '../../engine/layout/tags.js';
import { type ClientSource, sendOf } from '../client.js';

export interface NextOptions {
  /** Before all keys and tags. Each application needs its own. Default: `next:`. */
  readonly prefix?: string;
  /** The longest that an entry is kept. Default: 30 days. */
  readonly maxAge?: Span;
  /** Gets the errors of reads, which count as misses, and of writes. Default: `console.error`. */
  readonly onError?: (error: unknown) => void;
}

/** The second argument of `revalidateTag`: entries may be served stale for `expire` seconds. */
export interface Durations {
  readonly expire?: number | undefined;
}

export interface Stored<Data> {
  readonly data: Data;
  readonly tags: readonly string[];
  /** When its rendering began. All times are milliseconds since 1970, by the application's clock. */
  readonly time: number;
}

export interface Found<Data> extends Stored<Data> {
  readonly isStale: boolean;
}

interface Revalidation {
  readonly time: number;
  /** From then on, older entries must not be served. */
  readonly expiry: number;
}

const PATH_TAG = '_N_T_';
/** Every revalidation includes it. It stands for the tags of an entry that has too many, or too long ones. */
const ANY_TAG = '*';
const MAX_AGE_MS = 30 * 86_400_000;
/** Records are kept at least this long, so an entry that took longer to render is not stored. */
const RENDER_MAX_MS = 600_000;

const isBuilding = (): boolean => process.env.NEXT_PHASE === 'phase-production-build';
const fits = (tag: string): boolean => Buffer.byteLength(tag) <= TAG_BYTES_MAX;

export class NextStore {
  readonly #send: Send;
  readonly #prefix: string;
  readonly #maxAgeMs: number;
  readonly #onError: (error: unknown) => void;

  constructor(client: ClientSource, { prefix = 'next:', maxAge = MAX_AGE_MS, onError = console.error }: NextOptions) {
    this.#send = sendOf(client);
    this.#prefix = prefix;
    this.#maxAgeMs = msOf(maxAge);
    this.#onError = onError;
  }

  /** `pathTags` are those of the page that reads the entry. */
  async get<Data>(key: string, pathTags: readonly string[] = []): Promise<Found<Data> | undefined> {
    if (isBuilding()) return undefined;
    try {
      const [reply, ofPath] = await Promise.all([
        this.#send(['CACHE.GET', this.#prefix + key]),
        this.#records(pathTags),
      ]);
      const [state, text] = reply as [string, string | null];
      if (text === null) return undefined;
      const stored: Stored<Data> = JSON.parse(text);
      const records = state === 'fresh' ? ofPath : [...ofPath, ...(await this.#records(stored.tags))];
      const later = records.filter(({ time }) => time >= stored.time);
      if (later.some(({ expiry }) => expiry <= Date.now())) return undefined;
      return { ...stored, isStale: state !== 'fresh' || later.length !== 0 };
    } catch (error) {
      this.#onError(error);
      return undefined;
    }
  }

  /** Stores nothing if a tag was revalidated during the rendering. */
  async set<Data>(key: string, stored: Stored<Data>, expireSeconds = Number.POSITIVE_INFINITY): Promise<void> {
    const ttl = Math.floor(Math.min(expireSeconds * 1000, this.#maxAgeMs));
    if (isBuilding() || ttl <= 0 || Date.now() - stored.time >= RENDER_MAX_MS) return;
    const isOutdated = async (): Promise<boolean> =>
      (await this.#records(stored.tags)).some(({ time }) => time >= stored.time);
    const [name, tags] = [this.#prefix + key, this.#tagsOf(stored.tags)];
    try {
      if (await isOutdated()) return;
      const tagWords = tags.length === 0 ? [] : ['TAGS', ...tags];
      await this.#send(['CACHE.SET', name, JSON.stringify(stored), 'PX', String(ttl), ...tagWords]);
      // A revalidation writes its record first. So it is seen here, or else it reaches the entry.
      if (await isOutdated()) await this.#send(['UNLINK', name]);
    } catch (error) {
      this.#onError(error);
    }
  }

  async revalidate(tags: readonly string[], durations: Durations | undefined): Promise<void> {
    const staleMs = Math.min(durations === undefined ? 0 : (durations.expire ?? Infinity) * 1000, this.#maxAgeMs);
    const time = Date.now();
    const record = JSON.stringify({ time, expiry: time + staleMs } satisfies Revalidation);
    const write = (tag: string): Promise<unknown> => {
      const concernsReads = tag.startsWith(PATH_TAG) || (staleMs !== 0 && staleMs !== this.#maxAgeMs);
      const ttl = Math.max(RENDER_MAX_MS, concernsReads ? this.#maxAgeMs : 0);
      return this.#send(['SET', this.#recordKey(tag), record, 'PX', String(ttl)]);
    };
    const recorded = await Promise.allSettled(tags.map(write));
    const names = [...tags, ANY_TAG].map((tag) => this.#prefix + tag).filter(fits);
    // A full server refuses the records, but not this.
    await this.#send([staleMs === 0 ? 'CACHE.INVALIDATE' : 'CACHE.STALE', ...names]);
    for (const result of recorded) if (result.status === 'rejected') throw result.reason;
  }

  #tagsOf(tags: readonly string[]): readonly string[] {
    const names = [...new Set(tags)].map((tag) => this.#prefix + tag);
    const areAllowed =
      names.length <= TAGS_MAX && names.every(fits) && Buffer.byteLength(names.join('')) <= TAGS_BYTES_MAX;
    return areAllowed ? names : [this.#prefix + ANY_TAG];
  }

  #recordKey(tag: string): string {
    return `${this.#prefix}revalidated:${tag}`;
  }

  async #records(tags: readonly string[]): Promise<Revalidation[]> {
    const texts = await Promise.all(tags.map((tag) => this.#send(['GET', this.#recordKey(tag)])));
    return texts.filter((text) => text !== null).map((text) => JSON.parse(text as string));
  }
}
