/**
 * Plays the application's part in a replay. The server under test misses other reads than the recorded one did, so
 * fills have to be added, and recorded ones left out. Call it in each key's order.
 */
import { isWord } from '../../../config/commands/find-keys.js';
import type { Expiry } from '../plan/workload.js';
import { ANY_SIZE, FILL_SECONDS, type TraceRequest, UNKNOWN_SIZE } from '../trace/request.js';
import { Field, History, hashOf } from './history.js';

/** Another kind of read belongs to a miss if it follows this soon, as PTTL follows GET, and CACHE.LEASE follows CACHE.GET. */
const SAME_LOOKUP_SECONDS = 0.25;

/** Values of `Field.read`. */
const [NO_READ, HIT, MISSED, MISSED_MEASURED, FILLED] = [0, 1, 2, 3, 4];

/** What to store. */
export interface Value {
  readonly size: number;
  /** In recorded seconds; 0 for none. */
  readonly ttl: number;
  /** Selects the contents. */
  readonly hash: number;
}

export interface LookAsideOptions {
  /** For values to which the trace gives no TTL. */
  readonly expiry: Expiry;
  readonly fillsUnknown: boolean;
  /** The size for a key's hash where the trace gives none. */
  sizeOf(hash: number): number;
  /** A write has shown the size of a measured miss. */
  onMissedBytes(bytes: number): void;
}

export class LookAside {
  /** Measured misses that count no bytes, because their size has not become known. */
  unsizedMisses = 0;
  readonly #options: LookAsideOptions;
  readonly #history = new History();

  constructor(options: LookAsideOptions) {
    this.#options = options;
  }

  onHit(request: TraceRequest): void {
    // MONITOR does not show whether a read has missed, so the write after it may be an update, and is always sent.
    const wasMiss = request.size === UNKNOWN_SIZE && request.words === undefined;
    this.#noteRead(request, hashOfFirst(request), wasMiss ? HIT : NO_READ);
  }

  /** Returns the fill, or undefined if that is left to the trace. */
  onMiss(request: TraceRequest, isMeasured: boolean): Value | undefined {
    const history = this.#history;
    const hash = hashOfFirst(request);
    const entry = history.find(hash);
    const size =
      request.size === UNKNOWN_SIZE ? this.#sizeOfUnknown(request, hash, entry) : this.#sizeOf(request, hash);
    if (size === UNKNOWN_SIZE) {
      this.#noteUnsized(request, hash, isMeasured);
      return undefined;
    }
    const ttl = request.ttl || history.get(entry, Field.ttl) || this.#usualTtl(hash);
    this.#noteRead(request, hash, request.words === undefined ? NO_READ : FILLED);
    return { size, ttl, hash };
  }

  /** For a read that is never filled. Returns whether it counts as a hit. */
  onRead(request: TraceRequest, exists: boolean, isMeasured: boolean): boolean {
    if (request.isLeased === true) return true;
    const hash = hashOfFirst(request);
    const entry = this.#history.find(hash);
    const before = this.#lastRead(entry, request.time, SAME_LOOKUP_SECONDS);
    if (exists) this.#history.set(entry, Field.read, NO_READ);
    else if (before === NO_READ) this.#noteUnsized(request, hash, isMeasured);
    // The application would have sent this read before the fill.
    return exists && before !== FILLED;
  }

  /** A write has replied with nil. With XX it has found no key, so there is no value to fill with. */
  onNotStored(request: TraceRequest): void {
    if (request.words?.some((word, at) => at > 2 && isWord(word, 'xx')))
      this.#history.forget(this.#history.find(hashOfFirst(request)));
  }

  #lastRead(entry: number, time: number, withinSeconds: number): number {
    const history = this.#history;
    return time - history.get(entry, Field.readAt) <= withinSeconds ? history.get(entry, Field.read) : NO_READ;
  }

  #noteUnsized(request: TraceRequest, hash: number, isMeasured: boolean): void {
    if (isMeasured) this.unsizedMisses++;
    this.#noteRead(request, hash, isMeasured ? MISSED_MEASURED : MISSED);
  }

  /** A write after a miss is its fill. The size of anything but a plain string is that of the command's arguments. */
  #noteWrite(entry: number, { time, words = [] }: TraceRequest, size: number): void {
    if (this.#lastRead(entry, time, FILL_SECONDS) !== MISSED_MEASURED) return;
    this.unsizedMisses--;
    this.#options.onMissedBytes(size >= 0 ? size : words.slice(2).reduce((sum, { length }) => sum + length, 0));
  }

  /** Call before any request but a read is sent. Returns undefined for a recorded fill that is not needed. */
  onOther(request: TraceRequest): Value | undefined {
    const { action, keys, database, time } = request;
    const history = this.#history;
    const hash = hashOfFirst(request);
    const value = { size: this.#sizeOf(request, hash), ttl: request.ttl || this.#usualTtl(hash), hash };
    if (action === 'set' || action === 'add' || action === 'replace') {
      const entry = history.enter(hash);
      const read = this.#lastRead(entry, time, FILL_SECONDS);
      this.#noteWrite(entry, request, value.size);
      history.set(entry, Field.read, NO_READ);
      history.set(entry, Field.size, Math.max(0, value.size + 1));
      this.#noteTtl(entry, request);
      if (read === HIT && action !== 'replace') return undefined;
    } else if (action === 'expire') {
      this.#noteTtl(history.find(hash), request);
    } else if (request.words === undefined) {
      // In CSV each read has its own size, but needs the TTL.
      history.set(history.find(hash), Field.read, NO_READ);
    } else if (action === 'change' || action === 'delete') {
      if (action === 'change') this.#noteWrite(history.find(hash), request, UNKNOWN_SIZE);
      for (const key of keys) history.forget(history.find(hashOf(key, database)));
    }
    return value;
  }

  #sizeOf({ size }: TraceRequest, hash: number): number {
    return size === ANY_SIZE ? this.#options.sizeOf(hash) : size;
  }

  /** A read of MONITOR has the size of the value that it must have found. */
  #sizeOfUnknown({ words, time, precedesWrite }: TraceRequest, hash: number, entry: number): number {
    if (words === undefined || precedesWrite === true) return UNKNOWN_SIZE;
    const size = this.#history.get(entry, Field.size) - 1;
    const expiresAt = this.#history.get(entry, Field.expiresAt);
    if (size >= 0) return expiresAt === 0 || time < expiresAt ? size : UNKNOWN_SIZE;
    return this.#options.fillsUnknown ? this.#options.sizeOf(hash) : UNKNOWN_SIZE;
  }

  #noteRead(request: TraceRequest, hash: number, read: number): void {
    const entry = read === NO_READ ? this.#history.find(hash) : this.#history.enter(hash);
    this.#history.set(entry, Field.read, read);
    this.#history.set(entry, Field.readAt, request.time);
    // GETEX sets a TTL too.
    if (request.ttl > 0) this.#noteTtl(entry, request);
  }

  #noteTtl(entry: number, { ttl, time }: TraceRequest): void {
    this.#history.set(entry, Field.ttl, ttl);
    this.#history.set(entry, Field.expiresAt, ttl === 0 ? 0 : time + ttl);
  }

  #usualTtl(hash: number): number {
    const { ttl = 0, maxTtl = ttl } = this.#options.expiry;
    return ttl + ((hash >>> 0) % (maxTtl - ttl + 1));
  }
}

function hashOfFirst({ keys, database }: TraceRequest): number {
  return hashOf(keys[0] as string, database);
}
