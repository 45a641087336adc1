/** The entries of both Next.js cache handlers, and their revalidation. No method rejects. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { INVALIDATED_MAX, TAG_BYTES_MAX, TAGS_BYTES_MAX, TAGS_MAX } from '../../../engine/layout/tags.js';
import { isMistake, messageOf } from '../../embed/cache-errors.js';
import { checkOptionNames } from '../../embed/option-names.js';
import { msOf, positiveMs, type Span } from '../../embed/span.js';
import type { ClientSource } from '../client.js';
import { Guard, type GuardOptions } from '../guard.js';
import { AT_ONCE, type Revalidation } from './history.js';
import { Journal } from './journal.js';
import { type BuildFacts, OutdatedPages } from './outdated-pages.js';
import { defaultPrefix } from './prefix.js';
import { RenderLeases } from './render-leases.js';
import type { Durations } from './types.js';

export interface NextOptions extends Pick<GuardOptions, 'timeout' | 'onError'> {
  /** Before all keys and tags. Each application needs its own. Default: `next:`, the package's name and `:`. */
  readonly prefix?: string;
  /** The longest that an entry is kept. Default: 30 days. */
  readonly maxAge?: Span;
  /** The longest that a request waits for a page that another process renders. Default: 5 s. */
  readonly lease?: Span;
}

interface Entry<Data> {
  readonly data: Data;
  readonly tags: readonly string[];
  /** When its age was 0: by the local clock, and in the stored form by the server's. */
  readonly time: number;
}

interface Found<Data> extends Entry<Data> {
  readonly isStale: boolean;
}

/** An entry that a release without the journal has stored has no stamp, and is a miss. */
type Stored<Data> = Entry<Data> & { readonly stamp?: string };

/** Every entry has this tag on the server. */
const ALL = '_N_T_all';
const MAX_AGE_MS = 30 * 86_400_000;
const LEASE_MS = 5000;
const UNSENT_MAX = 10_000;
const HEARTBEAT_MS = 1000;

const ignore = (): void => {};

export class NextStore {
  readonly leases: RenderLeases;
  /** Next.js aborts a prerender in whose context anything reads the time or a random number, as clients do. */
  readonly outsideRender = AsyncLocalStorage.snapshot();
  buildId = 'none';
  readonly #guard: Guard;
  readonly #journal: Journal;
  readonly #prefix: string;
  readonly #maxAgeMs: number;
  /** The deadlines of tags that the journal has yet to get. Nothing is read from the server until it has. */
  #unsent = new Map<string, number>();
  #pages: OutdatedPages | undefined;
  #round: Promise<unknown> = Promise.resolve();
  #nextRound: Promise<boolean> | undefined;
  #heartbeat: ReturnType<typeof setTimeout> | undefined;
  #mayShare = true;
  /** Why the last round has failed. */
  #failure: unknown;

  constructor(client: ClientSource, options: NextOptions) {
    checkOptionNames(options, { prefix: true, maxAge: true, lease: true, timeout: true, onError: true });
    const { prefix = defaultPrefix(), maxAge = MAX_AGE_MS, lease = LEASE_MS } = options;
    this.#guard = new Guard(client, options);
    this.#journal = new Journal(this.#guard, `${prefix}journal`);
    this.leases = new RenderLeases(this.#guard, `${prefix}lease:`, positiveMs(lease, 'lease'));
    this.#prefix = prefix;
    this.#maxAgeMs = msOf(maxAge);
  }

  /** Whether the last attempt to read the journal has succeeded. */
  get isInformed(): boolean {
    return this.#failure === undefined;
  }

  /** By the server's clock. */
  now(): number {
    return this.#journal.clock.now();
  }

  /** Call it before any other method. */
  follow(build: BuildFacts): OutdatedPages {
    this.buildId = build.id;
    this.#pages = new OutdatedPages(build);
    this.#journal.reader = this.#pages;
    return this.#pages;
  }

  /** `readerTags` count as if the entry had them. */
  async get<Data>(key: string, readerTags: readonly string[] = []): Promise<Found<Data> | undefined> {
    const [reply, isSynced] = await Promise.all([this.#send(['CACHE.GET', this.#prefix + key]), this.sync()]);
    const [state, text = null] = (reply ?? []) as [string?, (string | null)?];
    if (text === null || !isSynced) return undefined;
    try {
      const { data, tags, time, stamp }: Stored<Data> = JSON.parse(text);
      if (stamp === undefined) return undefined;
      const all = [...tags, ...readerTags];
      // The entry may have been read after the journal.
      const freshness = this.#journal.judge(stamp, all) ?? ((await this.sync()) && this.#journal.judge(stamp, all));
      if (!freshness || freshness === 'expired') return undefined;
      const isStale = freshness === 'stale' || state !== 'fresh';
      return { data, tags, time: time - this.#journal.clock.offset, isStale };
    } catch (error) {
      this.#guard.report(error);
      return undefined;
    }
  }

  /** `began` is the local time at which its rendering began, or earlier. */
  async set<Data>(key: string, entry: Entry<Data>, began: number, expireSeconds = Infinity): Promise<void> {
    const ttl = Math.floor(Math.min(expireSeconds * 1000, this.#maxAgeMs));
    if (ttl <= 0 || !(await this.sync())) return;
    const stamp = this.#journal.stampAt(began);
    // No reader would accept it, and it might replace a newer one.
    if (stamp === undefined || this.#journal.judge(stamp, entry.tags) === 'expired') return;
    const stored: Stored<Data> = { ...entry, time: entry.time + this.#journal.clock.offset, stamp };
    let bytes = 0;
    const tags = this.#serverTags([ALL, ...entry.tags]).filter((tag, i) => {
      bytes += Buffer.byteLength(tag);
      return i < TAGS_MAX && bytes <= TAGS_BYTES_MAX / 2;
    });
    await this.#send(['CACHE.SET', this.#prefix + key, JSON.stringify(stored), 'PX', String(ttl), 'TAGS', ...tags]);
  }

  /** Whether none of the tags is known to have been revalidated since a local time. */
  isUntouched(tags: readonly string[], since: number): boolean {
    const stamp = this.#journal.stampAt(since);
    return stamp !== undefined && this.#journal.judge(stamp, tags) === 'fresh';
  }

  /** A rejection would fail the Server Action whose change has been made. So a failure is reported, and repeated. */
  async revalidate(tags: readonly string[], durations?: Durations): Promise<void> {
    if (tags.length === 0) return;
    const staleMs = durations === undefined ? 0 : (durations.expire ?? Infinity) * 1000;
    // A deadline needs the server's time.
    if (staleMs > 0 && !this.#journal.isOpen) await this.sync();
    const deadline = staleMs > 0 ? Math.min(Math.round(this.now() + staleMs), Number.MAX_SAFE_INTEGER) : AT_ONCE;
    for (const tag of tags) {
      this.#pages?.add(tag, deadline);
      this.#enqueue([tag, deadline]);
    }
    if (await this.sync()) return;
    const what = `the revalidation of ${tags.slice(0, 10).join(', ')}`;
    const message = `${messageOf(this.#failure)} (${what} has failed, and will be repeated while this process runs)`;
    this.#guard.report(new Error(message, { cause: this.#failure }));
  }

  /** Writes and reads the journal, in a round that begins after this call. Returns whether that has succeeded. */
  sync(): Promise<boolean> {
    this.#nextRound ??= this.#round.then(async () => {
      this.#nextRound = undefined;
      this.#failure = await this.#exchange().catch((error: unknown) => {
        if (isMistake(error)) this.#guard.report(error);
        return error;
      });
      this.#keepBeating();
      return this.isInformed;
    });
    this.#round = this.#nextRound;
    return this.#nextRound;
  }

  async #exchange(): Promise<void> {
    if (this.#unsent.size !== 0) await this.#sendRevalidations();
    await this.#journal.read();
    const news = this.#mayShare ? this.#pages?.news() : undefined;
    if (news === undefined) return;
    // A server that refuses writes still serves hits.
    await this.#journal.append(news).catch(() => {
      this.#mayShare = false;
    });
  }

  /** An idle process must repeat what has failed, and know of outdated pages when an outage begins. */
  #keepBeating(): void {
    if (this.#heartbeat !== undefined || (this.#pages === undefined && this.#unsent.size === 0)) return;
    this.#heartbeat = setTimeout(async () => {
      const connection = await this.#guard.connection().catch(ignore);
      this.#heartbeat = undefined;
      this.#mayShare = true;
      if (!connection?.isClosed()) void this.sync();
    }, HEARTBEAT_MS).unref();
  }

  #enqueue([tag, deadline]: Revalidation): void {
    const known = this.#unsent.get(tag);
    if (known === undefined && this.#unsent.size >= UNSENT_MAX) this.#unsent.set(ALL, AT_ONCE);
    else this.#unsent.set(tag, Math.min(deadline, known ?? Infinity));
  }

  async #sendRevalidations(): Promise<void> {
    // During an outage this rejects at once, without a copy of the queue for each request.
    if (!this.#guard.isAvailable) await this.#journal.read();
    const batch = this.#unsent;
    this.#unsent = new Map();
    const revalidations = [...batch];
    const invalidated = this.#invalidate(revalidations);
    try {
      if (batch.has(ALL)) await this.#journal.drop();
      await this.#journal.append({ revalidations });
    } catch (error) {
      for (const revalidation of revalidations) this.#enqueue(revalidation);
      // The other processes can still read from a full server, and must not go on serving these entries.
      if (messageOf(error).startsWith('OOM'))
        await Promise.all([this.#journal.drop().catch(ignore), this.#invalidate([[ALL, AT_ONCE]])]);
      throw error;
    } finally {
      await invalidated;
    }
  }

  /** Frees the memory of the entries that may not be served stale. */
  #invalidate(revalidations: readonly Revalidation[]): Promise<unknown> {
    const tags = this.#serverTags(revalidations.filter(([, deadline]) => deadline === AT_ONCE).map(([tag]) => tag));
    const sent: Promise<unknown>[] = [];
    while (tags.length !== 0) sent.push(this.#send(['CACHE.INVALIDATE', ...tags.splice(0, INVALIDATED_MAX)]));
    return Promise.all(sent);
  }

  /** The journal covers the tags that are left out. Half of each limit is left for a client's `keyPrefix`. */
  #serverTags(tags: readonly string[]): string[] {
    const names = Array.from(new Set(tags), (tag) => this.#prefix + tag);
    return names.filter((name) => name !== '' && Buffer.byteLength(name) <= TAG_BYTES_MAX / 2);
  }

  /** Resolves to undefined after an error. */
  #send(words: readonly string[]): Promise<unknown> {
    return this.#guard.send(words).catch((error: unknown) => {
      if (isMistake(error)) this.#guard.report(error);
    });
  }
}
