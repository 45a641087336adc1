/**
 * The watched keys, known by their 64-bit keyed hashes. Each shard has a filter of them (engine/layout/watch.ts) and
 * sends a note when a command writes one. Everything else is found by comparing at EXEC: a key that was evicted or
 * flushed is missing, and expiry is a matter of time. So it makes no difference when a stale key is freed.
 */

import type { Watch, Watcher } from '../../acceptor/clients/watcher.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { ShardPort } from '../../acceptor/shards/shard-port.js';
import { WATCHES } from '../../engine/layout/memory.js';
import { CLASS_GENERIC, CLASS_TYPES } from '../../engine/layout/note.js';
import {
  NOTE_TOUCHED,
  WATCH_FILTER,
  WATCH_FILTER_BITS,
  WATCH_LOADS,
  WATCH_SWAPS,
  WATCHED_CLASSES,
} from '../../engine/layout/watch.js';
import type { KeyNote } from '../../rings/messages/notes.js';

export const WATCHES_PER_STEP = 32;
/** Roughly what a watch occupies besides its key. */
const WATCH_BYTES = 500;

type Parts = Pick<RequestParts & SchedulingParts, 'ports' | 'internal' | 'dispatcher' | 'slices'>;

export class Watches {
  readonly #server: Parts;
  /** A watcher has several watches for one hash only in different databases. */
  readonly #byHash = new Map<bigint, Map<Watcher, Watch[]>>();
  /** By shard: how many hashes share each set bit of its filter. */
  readonly #bits: Map<number, number>[];

  constructor(server: Parts) {
    this.#server = server;
    this.#bits = server.ports.map(() => new Map());
  }

  /** The number of watched key names. */
  get size(): number {
    return this.#byHash.size;
  }

  /** The key's shard must be locked. Returns false if a long command on the key must end first. */
  add(watcher: Watcher, database: number, key: Uint8Array, nowMs: number): boolean {
    const { internal, ports } = this.#server;
    const hash = internal.hashOf(key);
    const port = ports[internal.shardOf(key)] as ShardPort;
    const { exports } = port.engine;
    if (exports.isUnsettled(hash) !== 0) return false;
    const watchers = this.#byHash.get(hash) ?? this.#enter(hash, port);
    const own = watchers.get(watcher) ?? [];
    if (own.some((watch) => watch.database === database)) return true;
    const expiresAt = exports.nextExpiryOf(database, hash, nowMs);
    const watch = {
      watcher,
      database,
      key,
      hash,
      port,
      expiresAt,
      swaps: counter(port, WATCH_SWAPS + 4 * database),
      loads: counter(port, WATCH_LOADS),
      failures: port.failures,
      hasNamesake: expiresAt === 0 && exports.existsElsewhere(database, hash, nowMs) !== 0,
    };
    watchers.set(watcher, own.concat(watch));
    watcher.keys.push(watch);
    watcher.shards.add(port.shard);
    watcher.bytes += WATCH_BYTES + key.length;
    return true;
  }

  /** Whether `hasChanged` must wait for a long command. */
  isUnsettled({ port, hash }: Watch): boolean {
    return port.engine.exports.isUnsettled(hash) !== 0;
  }

  /**
   * Whether the key has been written, or has expired, gone or appeared, since the watch began. Its shard must be
   * locked.
   */
  hasChanged(watch: Watch, nowMs: number): boolean {
    const { watcher, port, database, hash, expiresAt } = watch;
    const existed = expiresAt !== 0;
    if (watcher.isWritten || watch.failures !== port.failures) return true;
    if (existed && expiresAt <= nowMs) return true;
    if (watch.swaps !== counter(port, WATCH_SWAPS + 4 * database) && (existed || watch.hasNamesake)) return true;
    // A leader's snapshot stands for writes that this node has never seen.
    if (watch.loads !== counter(port, WATCH_LOADS) && (existed || this.#server.dispatcher.log)) return true;
    return existed !== (port.engine.exports.nextExpiryOf(database, hash, nowMs) !== 0);
  }

  /** All shards must be locked. `view` may hide some facts of a watch. */
  *areUnchanged({ keys, isWritten }: Watcher, nowMs: number, view = (watch: Watch) => watch): Steps<boolean> {
    for (const [i, watch] of keys.entries()) {
      if (this.hasChanged(view(watch), nowMs)) return false;
      if ((i + 1) % WATCHES_PER_STEP === 0) yield;
    }
    return !isWritten;
  }

  /** Ends a watcher, which must not be used again. */
  clear({ keys, onClear }: Watcher): void {
    onClear?.();
    if (keys.length > WATCHES_PER_STEP) void this.#server.slices.run(this.#removeInSteps(keys));
    else for (const watch of keys) this.#remove(watch);
  }

  /** Treats the keys that `isLost` accepts as written: either for this node's clients, or for the guards. */
  spoil(isLost: (watch: Watch) => boolean, ofGuards = false): void {
    for (const watchers of this.#byHash.values()) {
      for (const [watcher, own] of watchers) if (watcher.isGuard === ofGuards && own.some(isLost)) markWritten(watcher);
    }
  }

  /** Marks the watchers of the keys that the shards report as written. */
  take(notes: readonly KeyNote[]): void {
    if (this.#byHash.size === 0) return;
    for (const { event, database, key } of notes) {
      if (event !== NOTE_TOUCHED || key === undefined) continue;
      HASH_BYTES.set(key);
      const watchers = this.#byHash.get(HASH[0] as bigint);
      if (watchers !== undefined) for (const own of watchers.values()) this.#touch(own, database);
    }
  }

  #touch(watches: readonly Watch[], database: number): void {
    for (const watch of watches) {
      if (watch.database !== database) {
        watch.hasNamesake = true;
        continue;
      }
      markWritten(watch.watcher);
      // Further writes of a hot key then cost nothing.
      this.#remove(watch);
    }
  }

  #enter(hash: bigint, port: ShardPort): Map<Watcher, Watch[]> {
    const watchers = new Map<Watcher, Watch[]>();
    this.#byHash.set(hash, watchers);
    this.#updateFilter(port, hash, 1);
    return watchers;
  }

  *#removeInSteps(keys: readonly Watch[]): Steps<void> {
    for (let i = 0; i < keys.length; i++) {
      if (i % WATCHES_PER_STEP === 0) yield;
      this.#remove(keys[i] as Watch);
    }
  }

  #remove({ watcher, hash, port }: Watch): void {
    const watchers = this.#byHash.get(hash);
    if (watchers?.delete(watcher) !== true || watchers.size !== 0) return;
    this.#byHash.delete(hash);
    this.#updateFilter(port, hash, -1);
  }

  /** Bits are set while the shard is locked. If its thread sees one cleared late, it only sends a needless note. */
  #updateFilter({ shard, engine }: ShardPort, hash: bigint, change: number): void {
    const bits = this.#bits[shard] as Map<number, number>;
    const bit = Number(BigInt.asUintN(WATCH_FILTER_BITS, hash));
    const count = (bits.get(bit) ?? 0) + change;
    if (count === 0) bits.delete(bit);
    else bits.set(bit, count);
    const at = WATCHES + WATCH_FILTER + (bit >> 3);
    const mask = 1 << (bit & 7);
    engine.bytes[at] = ((engine.bytes[at] as number) & ~mask) | (count === 0 ? 0 : mask);
    engine.words[(WATCHES + WATCHED_CLASSES) >> 2] = bits.size === 0 ? 0 : CLASS_GENERIC | CLASS_TYPES;
    if (this.#byHash.size <= 1) this.#server.dispatcher.awaited.listen('watched keys', this.#byHash.size !== 0);
  }
}

const HASH = new BigUint64Array(1);
const HASH_BYTES = new Uint8Array(HASH.buffer);

function markWritten(watcher: Watcher): void {
  watcher.isWritten = true;
  watcher.onWritten?.();
}

function counter({ engine }: ShardPort, offset: number): number {
  return engine.words[(WATCHES + offset) >> 2] as number;
}

export interface WatchParts {
  readonly watches: Watches;
}
