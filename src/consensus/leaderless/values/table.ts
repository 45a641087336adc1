/** An acceptor's registers in memory: plain strings in a private shard. */

import {
  argumentOf,
  countOf,
  hasFailed,
  named,
  privateShard,
  soleOwner,
  textOf,
} from '../../../coordinator/transactions/session/private-shard.js';
import { Session } from '../../../coordinator/transactions/session/session.js';
import { SHARD_MAX_PAGES } from '../../../engine/layout/budget.js';
import { REQUESTS } from '../../../engine/layout/memory.js';
import { cursorAtHash, hashReached } from '../../../rings/messages/scan-cursor.js';
import { copyOf } from '../../../shards/wasm/copy.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { StoredPage } from '../../paxos/ports.js';

const [GET, SET, DEL, SCAN, FLUSHDB] = [named('get'), named('set'), named('del'), named('scan'), named('flushdb')];
const UNIT = { connection: 0, flags: 0, database: 0, protocol: 2, nowMs: 0 };
/** A page has about this many keys, or fewer if their values are long. */
const PAGE_KEYS = 64;
const PAGE_BYTES = 64 * 1024;
/** Leaves room for the registers that other nodes go on sending, which can't be refused. */
const BYTES_MAX = 3024 * 1024 ** 2;

/** A key's rank is a hash below this, and the same until the process ends. A walk by rank meets no key twice. */
export const RANKS: number = 2 ** 32;

export interface RankedKeys {
  readonly keys: { readonly key: string; readonly rank: number }[];
  /** All keys below this rank have been listed. */
  readonly end: number;
}

export class RegisterTable {
  readonly #engine: Engine;
  /** Always inside one unit, except in `housekeep`. */
  readonly #session: Session;
  readonly #maxBytes: number;

  constructor(module: WebAssembly.Module, maxBytes: number) {
    this.#maxBytes = Math.min(maxBytes, BYTES_MAX);
    this.#engine = privateShard(module, SHARD_MAX_PAGES, this.#maxBytes);
    this.#session = new Session(
      [this.#engine],
      soleOwner(() => {}),
    );
    this.#session.begin(UNIT);
    this.#session.allowsOom = true;
  }

  get count(): number {
    return this.#engine.exports.keysIn(0) >>> 0;
  }

  get memoryBytes(): number {
    return this.#engine.exports.usedBytes();
  }

  get isFull(): boolean {
    return this.memoryBytes > this.#maxBytes;
  }

  get(key: string): Uint8Array | undefined {
    const reply = this.#session.call(GET, [key], 0);
    const length = countOf(reply);
    return length < 0 ? undefined : copyOf(reply.bytes, reply.end - 2 - length, reply.end - 2);
  }

  set(key: string, bytes: Uint8Array): void {
    const reply = this.#session.call(SET, [key, argumentOf(bytes)], 0);
    if (hasFailed(reply)) throw new Error('the leaderless database has filled the 4 GiB that a node can have for it');
  }

  delete(key: string): void {
    this.#session.call(DEL, [key], 0);
  }

  /** `housekeep` frees the memory. */
  clear(): void {
    this.#session.call(FLUSHDB, [], 0);
  }

  /** Cursors are below 2^44, and valid until the process ends. */
  scan(from: number): StoredPage {
    const entries: [string, Uint8Array][] = [];
    let cursor = from;
    let size = 0;
    do {
      // The least that the engine lists is one bucket, of about 8 keys.
      const [next, ...keys] = stringsOf(textOf(this.#session.call(SCAN, [String(cursor), 'COUNT', 1], 0)));
      cursor = Number(next);
      for (const key of keys) {
        const bytes = this.get(key) as Uint8Array;
        entries.push([key, bytes]);
        size += key.length + bytes.length;
      }
    } while (cursor !== 0 && entries.length < PAGE_KEYS && size < PAGE_BYTES);
    return { cursor, entries };
  }

  /** The keys whose rank is at least `from`, up to the end of its part of the index: some hundreds, in no order. */
  keysFrom(from: number): RankedKeys {
    const { exports, fixed } = this.#engine;
    const listed: string[] = [];
    let cursor = cursorAtHash(from);
    do {
      const [next, ...keys] = stringsOf(textOf(this.#session.call(SCAN, [String(cursor), 'COUNT', PAGE_KEYS], 0)));
      cursor = Number(next);
      listed.push(...keys);
    } while (cursor !== 0 && hashReached(cursor) <= from);
    const end = cursor === 0 ? RANKS : hashReached(cursor);
    // This shard has no request ring.
    const rankOf = (key: string) =>
      Number(exports.hashOf(REQUESTS, fixed.write(key, REQUESTS, 'latin1')) & 0xffffffffn);
    const keys = listed.map((key) => ({ key, rank: rankOf(key) }));
    return { keys: keys.filter(({ rank }) => rank >= from && rank < end), end };
  }

  /** One short step of freeing and compacting memory. Returns false if there was nothing to do. */
  housekeep(): boolean {
    this.#session.end();
    return this.#engine.exports.housekeep() !== 0;
  }
}

/** The bulk strings of a reply that has nothing else but arrays. */
function stringsOf(reply: string): string[] {
  const strings: string[] = [];
  for (let at = 0; at < reply.length;) {
    const start = reply.indexOf('\n', at) + 1;
    const length = reply[at] === '$' ? Number(reply.slice(at + 1, start - 2)) : -2;
    if (length >= 0) strings.push(reply.slice(start, start + length));
    at = start + length + 2;
  }
  return strings;
}
