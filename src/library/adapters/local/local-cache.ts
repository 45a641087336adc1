/**
 * Keeps the values that `cached` reads in the process. They are read through a tracker for each node, and dropped when it
 * says so or ends. While there is none, reads go through the application's client and nothing is kept.
 */

import { leaseClock } from '../../../base/system/suspends.js';
import type { LocalValues } from '../../embed/cache.js';
import { Mistake, messageOf } from '../../embed/cache-errors.js';
import type { Serializer } from '../../embed/cache-options.js';
import { checkOptionNames } from '../../embed/option-names.js';
import { positiveMs, type Span } from '../../embed/span.js';
import { skippedMs, testChanges } from '../../embed/test-changes.js';
import { type Connection, withoutPrefix } from '../client.js';
import { idle } from '../deadlines.js';
import type { Guard } from '../guard.js';
import { clientOfNode, nodeOfKey } from '../nodes.js';
import { ownInvalidations } from '../own-invalidations.js';
import { type Endpoint, withEndpoint } from './endpoint.js';
import { Tracker } from './tracker.js';
import { type Origin, Values } from './values.js';

export interface LocalOptions {
  /** The size of all values as text, with their keys and tags. Default: 32 MiB. */
  readonly maxBytes?: number;
  /** After this time a value is read again, which tells the server's eviction that it is in use. Default: 1 minute. */
  readonly maxAge?: Span;
}

interface Feed extends Origin {
  readonly tracker: Tracker;
  lastReadAt: number;
  awaitsHeartbeat: boolean;
}

type Words = readonly string[];

const MAX_BYTES = 32 * 1024 ** 2;
const MAX_AGE_MS = 60_000;
const HEARTBEAT_MS = 250;
/** Counts from when an answered heartbeat was sent. So it bounds how long a lost invalidation goes unnoticed. */
const TRUST_MS = 1000;
const RECONNECT_MS = 500;
const IDLE_MS = 60_000;
/** UTF-8 has no form for it, so an invalidation would name another key. */
const LONE_SURROGATE = /\p{Surrogate}/u;

export class LocalCache implements LocalValues {
  readonly #guard: Guard;
  readonly #values: Values;
  readonly #maxAgeMs: number;
  /** By node. Undefined until its address is known. */
  readonly #feeds = new Map<string, Feed | undefined>();
  readonly #onOwnInvalidation = (names: Iterable<string>): void => this.#values.dropNamed(names);
  #restores = testChanges.restores;

  constructor(guard: Guard, serializer: Serializer, options: LocalOptions) {
    checkOptionNames(options, { maxBytes: true, maxAge: true });
    const { maxBytes = MAX_BYTES, maxAge = MAX_AGE_MS } = options;
    if (!Number.isSafeInteger(maxBytes) || maxBytes < 1) throw new RangeError('maxBytes is a positive whole number');
    this.#guard = guard;
    this.#values = new Values(maxBytes, serializer);
    this.#maxAgeMs = positiveMs(maxAge, 'maxAge');
  }

  get keys(): number {
    return this.#values.keys;
  }

  get bytes(): number {
    return this.#values.bytes;
  }

  get(key: string, tags: Words): unknown {
    if (this.#restores !== testChanges.restores) this.#values.clear();
    this.#restores = testChanges.restores;
    return this.#guard.isAvailable ? this.#values.get(key, tags, leaseClock()) : undefined;
  }

  send(words: Words): Promise<unknown> {
    return this.#guard.send(words, words[0] === 'CACHE.GET' ? this.#read : undefined);
  }

  readonly #read = async (words: Words): Promise<unknown> => {
    const connection = await this.#guard.connection();
    const [, key = '', , ...tags] = words.map(String);
    const feed = this.#feedOf(connection, key);
    // On the application's connection, a read stays behind an invalidation that was not awaited.
    const mayKeep = feed?.tracker.isReady && !ownInvalidations.concern([key, ...tags]) && !LONE_SURROGATE.test(key);
    return (mayKeep && (await this.#readTracked(feed, connection.prefix, key, tags))) || connection.send(words);
  };

  /** Undefined after an error, with which the application's client knows what to do. */
  #readTracked(feed: Feed, prefix: string, key: string, named: Words): Promise<unknown> {
    const { lastEnded } = ownInvalidations;
    const [sentAt, skipped] = [leaseClock(), skippedMs()];
    feed.lastReadAt = sentAt;
    return new Promise((resolve) => {
      // The value may have more tags than this caller names.
      let tags: Words | undefined;
      feed.tracker.send(['CACHE.TAGS', prefix + key], (reply) => {
        if (Array.isArray(reply)) tags = [...new Set([...named, ...withoutPrefix(reply as string[], prefix)])];
      });
      feed.tracker.send(['CACHE.GET', prefix + key, 'STRICT', ...named.map((tag) => prefix + tag)], (reply) => {
        if (!Array.isArray(reply)) return resolve(undefined);
        const [state, text, , freshMs] = reply as [string, string, null, number];
        if (state === 'fresh' && tags !== undefined && !ownInvalidations.concern([key, ...tags], lastEnded)) {
          if (feed.keys.size === 0) feed.trustedUntil = sentAt + TRUST_MS;
          const freshUntil = sentAt + skipped + Math.min(freshMs < 0 ? Infinity : Number(freshMs), this.#maxAgeMs);
          this.#values.set(key, text, { origin: feed, tags, freshUntil });
        }
        resolve(reply);
      });
      if (sentAt >= feed.trustedUntil) this.#sendHeartbeat(feed, prefix);
    });
  }

  #feedOf(connection: Connection, key: string): Feed | undefined {
    const node = nodeOfKey(connection.client, connection.prefix + key);
    if (node === undefined) return undefined;
    if (!this.#feeds.has(node)) void this.#track(connection, node);
    return this.#feeds.get(node);
  }

  /** The life of a node's feed. A later read begins the next. */
  async #track(connection: Connection, node: string): Promise<void> {
    this.#feeds.set(node, undefined);
    try {
      const client = await clientOfNode(connection.client, node);
      await withEndpoint(client, (endpoint) => this.#run(connection, node, endpoint));
    } catch (cause) {
      if (cause instanceof Mistake) return this.#guard.report(cause);
      if (this.#guard.isAvailable && !connection.isClosed())
        this.#guard.report(new Error(`the local cache has no connection: ${messageOf(cause)}`, { cause }));
    }
    await idle(RECONNECT_MS);
    this.#feeds.delete(node);
    if (this.#feeds.size === 0) ownInvalidations.listeners.delete(this.#onOwnInvalidation);
  }

  #run(connection: Connection, node: string, endpoint: Endpoint): Promise<void> {
    const keys = new Set<string>();
    ownInvalidations.listeners.add(this.#onOwnInvalidation);
    return new Promise((resolve, reject) => {
      const tracker = new Tracker(endpoint, {
        invalidated: (names) => this.#values.drop(names === null ? keys : withoutPrefix(names, connection.prefix)),
        closed: (error) => {
          clearInterval(timer);
          this.#values.drop(keys);
          if (error === undefined) resolve();
          else reject(error);
        },
      });
      const feed: Feed = { tracker, keys, trustedUntil: 0, lastReadAt: leaseClock(), awaitsHeartbeat: false };
      const timer = setInterval(() => this.#tick(feed, connection), HEARTBEAT_MS).unref();
      this.#feeds.set(node, feed);
    });
  }

  #tick(feed: Feed, connection: Connection): void {
    // By then all its values are too old. So a cache that is no longer used leaves nothing behind.
    const isUnused = leaseClock() > feed.lastReadAt + this.#maxAgeMs + IDLE_MS;
    if (isUnused || connection.isClosed()) feed.tracker.close();
    feed.tracker.checkSilence(HEARTBEAT_MS, Math.max(TRUST_MS, this.#guard.timeoutMs));
    this.#sendHeartbeat(feed, connection.prefix);
  }

  /** It reads a kept key, since a node that is cut off from its group still answers PING, and forwards other keys. */
  #sendHeartbeat(feed: Feed, prefix: string): void {
    const [key] = feed.keys;
    if (key === undefined || feed.awaitsHeartbeat) return;
    const sentAt = leaseClock();
    feed.awaitsHeartbeat = true;
    feed.tracker.require(['EXISTS', prefix + key], () => {
      feed.awaitsHeartbeat = false;
      feed.trustedUntil = sentAt + TRUST_MS;
    });
  }
}
