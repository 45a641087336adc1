/**
 * Finds the keys that use the most memory. There is no index by size: while reports are being requested, the shards are
 * scanned repeatedly, in rate-limited steps of tens of microseconds. A pass over a million keys takes twenty seconds
 * and half a percent of a core.
 */

import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { within } from '../../../base/system/within.js';
import { commandId } from '../../../config/commands/table.js';
import { shardOfCursor } from '../../../rings/messages/scan-cursor.js';
import type { InternalRequests } from '../../internal/internal-requests.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { ShardPort } from '../../shards/shard-port.js';

interface BigKey {
  /** Truncated to KEY_MAX bytes; `keyBytes` is the full length. */
  readonly key: Buffer;
  readonly keyBytes: number;
  readonly database: number;
  /** The size that MEMORY USAGE reports. */
  readonly bytes: number;
}

const KEY_MAX = 1024;

/** A bounded list of the largest keys seen. */
class Largest {
  readonly #capacity: number;
  /** Largest first. */
  readonly #keys: BigKey[] = [];

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** The size in bytes that a key must exceed to enter the list. */
  get threshold(): number {
    return this.#keys.length < this.#capacity ? 0 : (this.#keys.at(-1) as BigKey).bytes;
  }

  /** A scan may return a key twice during concurrent writes. The latest size wins. */
  add(name: Buffer, database: number, bytes: number): void {
    const key = Buffer.from(name.subarray(0, KEY_MAX));
    const keyBytes = name.length;
    const known = this.#keys.findIndex(
      (one) => one.database === database && one.keyBytes === keyBytes && one.key.equals(key),
    );
    if (known >= 0) this.#keys.splice(known, 1);
    if (bytes <= this.threshold) return;
    const smaller = this.#keys.findIndex((one) => one.bytes < bytes);
    this.#keys.splice(smaller < 0 ? this.#keys.length : smaller, 0, { key, keyBytes, database, bytes });
    if (this.#keys.length > this.#capacity) this.#keys.pop();
  }

  list(): readonly BigKey[] {
    return [...this.#keys];
  }
}

export interface BigKeysReport {
  /** Keys scanned in this pass, and the total number of keys. */
  readonly looked: number;
  readonly of: number;
  /** True if `keys` comes from a completed pass, false if from the pass in progress. */
  readonly isWhole: boolean;
  /** Largest first. */
  readonly keys: readonly BigKey[];
}

export interface BigKeysOptions {
  readonly internal: InternalRequests;
  readonly ports: readonly ShardPort[];
  readonly databases: () => number;
  readonly isStopping: () => boolean;
}

/** Maximum keys per report. */
export const BIG_KEYS_MAX = 100;
/** How long a one-off request waits for a pass to complete. */
export const BIG_KEYS_WAIT_MS = 1000;
/** Keys scanned per step, and the delay between steps. */
const STEP_KEYS = 1024;
const STEP_MS = 20;
/** Scanning stops after this long without a request. */
const WANTED_MS = 10_000;

const BIGGEST = commandId('_biggest');

type Step = readonly [cursor: Buffer, rows: readonly (readonly [key: Buffer, bytes: number])[]];

export class BigKeys {
  readonly #options: BigKeysOptions;
  #wantedAt = 0;
  #isWalking = false;
  /** Results of the pass in progress. */
  #found = new Largest(BIG_KEYS_MAX);
  #scanned = 0;
  /** The result of the last completed pass. */
  #whole: BigKeysReport | undefined;
  #onEnd: (() => void)[] = [];

  constructor(options: BigKeysOptions) {
    this.#options = options;
  }

  /** Returns the current result, and starts or prolongs scanning. */
  report(): BigKeysReport {
    this.#want();
    return this.#whole ?? { looked: this.#scanned, of: this.#keys(), isWhole: false, keys: this.#found.list() };
  }

  /** Like `report`, but discards the result of a scan that has stopped, and waits up to `waitMs` for a complete one. */
  async fresh(waitMs: number): Promise<BigKeysReport> {
    if (!this.#isWalking) this.#whole = undefined;
    this.#want();
    if (this.#whole === undefined) {
      await within(waitMs, new Promise<void>((resolve) => this.#onEnd.push(resolve)));
    }
    return this.report();
  }

  #want(): void {
    this.#wantedAt = performance.now();
    if (!this.#isWalking) void this.#walk();
  }

  async #walk(): Promise<void> {
    this.#isWalking = true;
    while (this.#isWanted) {
      this.#found = new Largest(BIG_KEYS_MAX);
      this.#scanned = 0;
      const isWhole = await this.#pass();
      if (isWhole) {
        this.#whole = { looked: this.#scanned, of: this.#scanned, isWhole: true, keys: this.#found.list() };
        for (const resolve of this.#onEnd.splice(0)) resolve();
      }
      await delay(STEP_MS, undefined, { ref: false });
    }
    this.#isWalking = false;
  }

  /** Scans all keys once. Returns false if aborted. */
  async #pass(): Promise<boolean> {
    const databases = Array.from({ length: this.#options.databases() }, (_, i) => i);
    for (const database of databases.filter((one) => this.#keysOf(one) !== 0)) {
      const before = this.#scanned;
      const expected = this.#keysOf(database);
      for (let cursor = 0n, steps = 1; ; steps++) {
        if (!this.#isWanted) return false;
        const next = await this.#step(database, cursor);
        if (next === undefined) return false;
        // An estimate: a step may scan a few more keys than requested.
        this.#scanned = before + Math.min(expected, steps * STEP_KEYS);
        cursor = next;
        if (cursor === 0n) break;
        await delay(STEP_MS, undefined, { ref: false });
      }
      this.#scanned = before + expected;
    }
    return true;
  }

  /** Returns the next cursor: 0 at the end, undefined if the shard failed. */
  async #step(database: number, cursor: bigint): Promise<bigint | undefined> {
    const words = [cursor, STEP_KEYS, this.#found.threshold].map((word) => Buffer.from(String(word)));
    const { payload } = await this.#options.internal.call(shardOfCursor(cursor), BIGGEST, words, { database });
    const reply = parseReply(payload);
    if (!Array.isArray(reply)) return undefined;
    const [next, rows] = reply as unknown as Step;
    for (const [key, bytes] of rows) this.#found.add(key, database, bytes);
    return BigInt(next.toString('latin1'));
  }

  get #isWanted(): boolean {
    return performance.now() - this.#wantedAt < WANTED_MS && !this.#options.isStopping();
  }

  #keysOf(database: number): number {
    return this.#options.ports.reduce((sum, { engine }) => sum + (engine.exports.keysIn(database) >>> 0), 0);
  }

  #keys(): number {
    return Array.from({ length: this.#options.databases() }, (_, i) => this.#keysOf(i)).reduce((a, b) => a + b, 0);
  }
}
