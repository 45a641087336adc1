/**
 * One run of a unit: the shards that it has locked, its session, and the key notes that are passed on after it. runs.ts
 * reuses these objects, so a unit must not keep one beyond its run.
 *
 * Next: session/session.ts.
 */

import type { Client } from '../../../acceptor/clients/client.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import type { ShardPort } from '../../../acceptor/shards/shard-port.js';
import { ShardSet } from '../../../base/shard-set.js';
import { BATCH_LOGGED, BATCH_NO_TOUCH, BATCH_TRACK, PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import { CONN_NO_TOUCH_FLAG, CONN_TRACKED } from '../../../engine/layout/connection.js';
import type { MemoryViews } from '../../../shards/wasm/copy.js';
import { isSignal } from '../../../shards/wasm/waiting.js';
import type { SearchParts } from '../../search/indexes.js';
import { Abort } from '../session/abort.js';
import type { SessionHost } from '../session/contract.js';
import { recoverShard, Session } from '../session/session.js';
import { dropsIndexes, type Flush, widerFlush } from '../session/unit-shards.js';
import type { LockedShards } from './locked-shards.js';
import { batchesOf, type Notes } from './note-batches.js';

export interface ExecutionParts extends RequestParts, SchedulingParts, SearchParts {
  /** Called after a unit that has flushed. */
  readonly onFlushed: (flush: Flush) => void;
}

export class Execution implements SessionHost {
  readonly session: Session;
  /** What the session has begun with. */
  readonly settings = { connection: 0, flags: 0, database: 0, protocol: PROTOCOL_RESP2, nowMs: 0 };
  /** The unit's shards, and those that it has used besides. After an abort, also the one that was missing. */
  readonly shards = new ShardSet();
  /** Called between the steps of a long command of a script. */
  onStep: (() => void) | undefined;
  /** Called once each, when the run's long lock has ended. */
  readonly onUnlocked: (() => void)[] = [];
  /** disk-waits.ts: whether the unit may wait for the disk cache, and for how many keys and writes this run must. */
  mayAwaitDisk = false;
  awaited = 0;
  readonly #server: ExecutionParts;
  /** Undefined under a long lock: no further shards can be locked then. */
  #locked: LockedShards | undefined;
  readonly #notes: Notes[] = [];
  #flushed: Flush;

  constructor(server: ExecutionParts) {
    this.#server = server;
    const engines = server.ports.map(({ engine }) => engine);
    this.session = new Session(engines, this);
  }

  get ports(): ShardPort[] {
    return this.#server.ports.filter(({ shard }) => this.shards.has(shard));
  }

  /**
   * Whether an unfinished command of another client holds any key on the unit's shards. A transaction with scripts must
   * not start then: it can neither tell its keys in advance nor be undone.
   */
  get hasHeldKeys(): boolean {
    for (const { shard, engine } of this.#server.ports) {
      if (this.shards.has(shard) && engine.exports.hasHolds() !== 0) return true;
    }
    return false;
  }

  /** Whether the frames from `start` to `end` need no held key. Ask before the first of them: they cannot be undone. */
  mayRun(source: MemoryViews, start: number, end: number): boolean {
    for (const { shard, engine } of this.#server.ports) {
      const hasHolds = this.shards.has(shard) && engine.exports.hasHolds() !== 0;
      if (hasHolds && !this.session.mayRun(shard, source, start, end)) return false;
    }
    return true;
  }

  begin(locked: LockedShards, shards: ShardSet, client: Client | undefined, isLogged: boolean, nowMs: number): void {
    this.#locked = locked;
    this.awaited = 0;
    this.shards.clear().addAll(shards);
    this.#beginSession(client, isLogged, nowMs);
  }

  /**
   * Begins the session anew, as a part of the log entry whose mark the shards have. Without a client, commands do not
   * count as uses of their keys.
   */
  beginLogged(client: Client | undefined, nowMs: number): void {
    this.suspend();
    this.session.sequence = 0;
    this.#beginSession(client, true, nowMs, client === undefined ? CONN_NO_TOUCH_FLAG : 0);
  }

  #beginSession(client: Client | undefined, isLogged: boolean, nowMs: number, ownFlags = 0): void {
    const { settings } = this;
    const { records } = this.#server.acceptor;
    const connection = client?.connection;
    const flags = connection === undefined ? ownFlags : records.flags(connection);
    settings.connection = connection?.id ?? 0;
    settings.database = connection === undefined ? 0 : records.database(connection);
    settings.protocol = connection === undefined ? PROTOCOL_RESP2 : records.protocol(connection);
    settings.nowMs = nowMs;
    settings.flags =
      (isLogged ? BATCH_LOGGED : 0) |
      ((flags & CONN_NO_TOUCH_FLAG) === 0 ? 0 : BATCH_NO_TOUCH) |
      ((flags & CONN_TRACKED) === 0 ? 0 : BATCH_TRACK);
    this.session.begin(settings);
  }

  /** Adds a shard that the unit did not name in advance. Throws an Abort if it cannot be locked now. */
  acquire(shard: number): void {
    if (this.shards.has(shard)) return;
    if (this.#locked === undefined) throw new Error(`a unit has used shard ${shard} without asking for it`);
    this.shards.add(shard);
    // During loading, the rerun is refused.
    if (this.#server.gate.isLoading || !this.#locked.take(shard)) throw new Abort('shard');
  }

  /** Like `acquire`, but returns false instead of aborting the unit. */
  tryAcquire(shard: number): boolean {
    const isLocked = this.#locked?.take(shard) === true;
    if (isLocked) this.shards.add(shard);
    return isLocked;
  }

  anyShard(): number {
    if (!this.shards.isEmpty) return this.shards.next(0);
    return this.#server.ports.find((port) => !port.isLongLocked)?.shard ?? 0;
  }

  held(): never {
    throw new Abort('held');
  }

  step(): void {
    this.onStep?.();
  }

  /** Turns the run's locks into a long lock, which outlasts the lock round. */
  lockLong(): void {
    this.#locked = undefined;
    for (const port of this.ports) {
      port.isLongLocked = true;
      port.lock.holdLong();
    }
  }

  /** Leaves the shards, so that another thread's session can use them. */
  suspend(): void {
    const { session, settings } = this;
    settings.database = session.database;
    settings.protocol = session.protocol;
    const { flushed } = session;
    this.defer(session.end(true), flushed);
  }

  resume(): void {
    this.session.begin(this.settings);
  }

  /** Adds a session's results to those that `publish` passes on. */
  defer(notes: Notes, flushed: Flush): void {
    if (notes.length !== 0) this.#notes.push(notes);
    if (flushed === undefined) return;
    this.#flushed = widerFlush(this.#flushed, flushed);
    // The log's next entry may create an index, and does not wait for `publish`.
    if (dropsIndexes(flushed)) void this.#server.indexes.flush();
  }

  /** After an unexpected error or a thread's death: rolls back. Returns false if a shard had to be emptied. */
  recover(error: Error): boolean {
    let isIntact = true;
    this.session.rollback();
    this.suspend();
    for (const port of this.ports) {
      const isLocked = this.#locked?.take(port.shard) ?? true;
      if (!isLocked || recoverShard(port.engine)) continue;
      isIntact = false;
      this.#server.dispatcher.onDirectFailure?.(port, { error, changing: true, lost: [] });
    }
    this.resume();
    return isIntact;
  }

  /** Evicts in steps what `end` would evict at once. */
  *evict(): Steps<void> {
    for (const { shard } of this.ports) {
      while (this.session.use(shard).exports.repayOverdraft() !== 0) yield;
    }
  }

  end(): void {
    const { flushed } = this.session;
    this.defer(this.session.end(), flushed);
  }

  get hasResults(): boolean {
    return this.#notes.length !== 0 || this.#flushed !== undefined;
  }

  /** Passes on the key events so far, amid the unit. Its signals stay, because waiters are served only after it. */
  *publishKeyEvents(): Steps<void> {
    this.defer(this.session.takeNotes(), undefined);
    for (const notes of this.#notes.splice(0)) {
      for (const batch of batchesOf(notes)) {
        const signals = batch.filter(({ event }) => isSignal(event));
        this.defer(signals, undefined);
        this.#server.ports[0]?.onKeyNotes?.(batch.filter(({ event }) => !isSignal(event)));
        yield;
      }
    }
  }

  /** Passes on the unit's key events, invalidations and signals. */
  *publish(): Steps<void> {
    for (const notes of this.#notes.splice(0)) {
      for (const batch of batchesOf(notes)) {
        this.#server.ports[0]?.onKeyNotes?.(batch);
        yield;
      }
    }
    if (this.#flushed !== undefined) this.#server.onFlushed(this.#flushed);
    this.#flushed = undefined;
  }
}
