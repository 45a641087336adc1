/** The shards that a unit has used so far, with their journals and their notes. */
import { CONTEXT_PROTOCOL_SHIFT } from '../../../engine/layout/unit.js';
import type { KeyNote } from '../../../rings/messages/notes.js';
import type { Engine, OnNote } from '../../../shards/wasm/engine.js';
import { Abort } from './abort.js';
import type { SessionHost, UnitSettings } from './contract.js';
import { UnitNotes } from './notes.js';

/** In ascending width. */
const FLUSHES = [undefined, 'flushdb', 'flushdb 0', 'flushall'] as const;
export type Flush = (typeof FLUSHES)[number];

export const dropsIndexes = (flush: Flush): boolean => flush === 'flushdb 0' || flush === 'flushall';

export function widerFlush(first: Flush, second: Flush): Flush {
  return FLUSHES.indexOf(first) < FLUSHES.indexOf(second) ? second : first;
}

export class UnitShards {
  readonly engines: readonly Engine[];
  readonly host: SessionHost;
  /** The database and the protocol of the next command. They may change between commands. */
  database = 0;
  protocol = 2;
  /** Counts commands; with a log it is the low 28 bits of their versions. `begin` does not reset it. */
  sequence = 0;
  /** Whether `denyoom` calls run although memory is full. `begin` clears it, and the first write sets it. */
  allowsOom = false;
  /** The widest flush of the unit. The host must then invalidate tracked keys, as it must after dropped notes. */
  flushed: Flush;
  nowMs = 0;
  /** The shard that has caused the last abort for memory. */
  fullShard = 0;
  #connection = 0;
  #flags = 0;
  /** The first `#count` elements are the shards in use. */
  readonly #used: Uint8Array;
  #count = 0;
  readonly #isUsed: Uint8Array;
  readonly #noteTakers: OnNote[];
  readonly #notes = new UnitNotes();
  #hasJournal = false;
  /** The open journal also has the changes of scripts that have ended (`shareJournal`). */
  #isJournalShared = false;
  /** The state that `rollback` restores. */
  readonly #saved = { sequence: 0, allowsOom: false, flushed: undefined as Flush };

  /** `engines` has this thread's instance for every shard. */
  constructor(engines: readonly Engine[], host: SessionHost) {
    this.engines = engines;
    this.host = host;
    this.#used = new Uint8Array(engines.length);
    this.#isUsed = new Uint8Array(engines.length);
    const onDropped = (): void => {
      this.flushed ??= 'flushdb';
    };
    this.#noteTakers = engines.map((engine) => this.#notes.takerFor(engine, onDropped));
  }

  /** See engine/layout/unit.ts. */
  get context(): number {
    return this.database | (this.protocol << CONTEXT_PROTOCOL_SHIFT);
  }

  /** Whether the unit has notes, signals or a flush to report. */
  get hasNews(): boolean {
    return !this.#notes.isEmpty || this.flushed !== undefined;
  }

  /** Whether a command under the journal has written a key that a client waits for. */
  get wakes(): boolean {
    return this.#hasJournal && this.#notes.wakes;
  }

  /** Counts the signals for waiters. */
  get signals(): number {
    return this.#notes.signalCount;
  }

  get hasJournal(): boolean {
    return this.#hasJournal;
  }

  begin(unit: UnitSettings): void {
    this.#connection = unit.connection;
    this.#flags = unit.flags;
    this.database = unit.database;
    this.protocol = unit.protocol;
    this.nowMs = unit.nowMs;
    this.allowsOom = false;
    this.flushed = undefined;
  }

  /** Continues under the open journal at the time of another entry, whose mark the shards have been given. */
  setTime(nowMs: number): void {
    this.nowMs = nowMs;
    for (let i = 0; i < this.#count; i++) this.#usedEngine(i).exports.enterUnit(this.#connection, this.#flags, nowMs);
  }

  /** The engine of a shard, which the host is asked for at its first use. */
  use(shard: number): Engine {
    if (this.#isUsed[shard] === 0) this.#enter(shard);
    return this.engines[shard] as Engine;
  }

  #enter(shard: number): void {
    this.host.acquire(shard);
    const engine = this.engines[shard] as Engine;
    this.#isUsed[shard] = 1;
    this.#used[this.#count++] = shard;
    engine.onUnitNote = this.#noteTakers[shard];
    engine.exports.enterUnit(this.#connection, this.#flags, this.nowMs);
    if (this.#hasJournal) engine.exports.openJournal();
  }

  #usedEngine(index: number): Engine {
    return this.engines[this.#used[index] as number] as Engine;
  }

  anyShard(): number {
    return this.#count === 0 ? this.host.anyShard() : (this.#used[0] as number);
  }

  /** False if the shard's memory is full and nothing can be evicted. */
  hasRoom(shard: number): boolean {
    if (this.use(shard).exports.unitHasRoom() !== 0) return true;
    // The journal may keep what an earlier script has deleted.
    if (this.#isJournalShared) throw new Abort('full');
    return false;
  }

  /** Call after a command or a step of it. */
  checkJournal(shard: number): void {
    const { exports } = this.use(shard);
    if (exports.isJournalFull() === 0) return;
    this.abortForMemory(shard);
    exports.restartJournal();
  }

  /** Throws if the unit is a script, unless it may go on without this shard's journal. */
  abortForMemory(shard: number): void {
    if (!this.#hasJournal || this.use(shard).exports.dropsJournal() !== 0) return;
    this.fullShard = shard;
    throw new Abort('full');
  }

  /** From here on, changes can be undone. Journals do not nest. */
  openJournal(): void {
    const saved = this.#saved;
    this.#notes.save();
    saved.sequence = this.sequence;
    saved.allowsOom = this.allowsOom;
    saved.flushed = this.flushed;
    this.#hasJournal = true;
    for (let i = 0; i < this.#count; i++) this.#usedEngine(i).exports.openJournal();
  }

  /** Begins a further script under the open journal. A rollback then undoes the earlier ones too. */
  shareJournal(): void {
    this.#isJournalShared = true;
  }

  /** Closes the journal, if there is one, and keeps the changes. */
  commit(): void {
    if (!this.#hasJournal) return;
    for (let i = 0; i < this.#count; i++) this.#usedEngine(i).exports.closeJournal(false);
    this.#hasJournal = false;
    this.#isJournalShared = false;
    this.#notes.keep();
  }

  /** Ends an interrupted command. Closes the journal, if there is one, and undoes its changes, notes and statistics. */
  rollback(): void {
    for (let i = 0; i < this.#count; i++) rollBackShard(this.#usedEngine(i));
    if (!this.#hasJournal) return;
    const saved = this.#saved;
    this.#hasJournal = false;
    this.#isJournalShared = false;
    this.#notes.restore();
    this.sequence = saved.sequence;
    this.allowsOom = saved.allowsOom;
    this.flushed = saved.flushed;
  }

  /**
   * Leaves the shards, and returns the unit's notes and signals in order. With `continues`, another session goes on
   * with the unit, so nothing is evicted yet. A shard whose engine has failed (`isChanging`) is left to the supervisor.
   */
  end(continues = false): readonly KeyNote[] {
    while (this.#count !== 0) {
      const engine = this.#usedEngine(--this.#count);
      this.#isUsed[this.#used[this.#count] as number] = 0;
      if (engine.exports.isChanging() === 0) engine.exports.leaveUnit(!continues);
      engine.onUnitNote = undefined;
    }
    return this.takeNotes();
  }

  /** Removes and returns the notes and signals so far. Not for use during a script, which may yet be undone. */
  takeNotes(): readonly KeyNote[] {
    return this.#notes.take();
  }
}

function rollBackShard({ exports }: Engine): boolean {
  if (exports.isChanging() !== 0) return false;
  exports.closeCall(true);
  if (exports.isJournaling() !== 0) exports.closeJournal(true);
  return true;
}

/** Rolls back what a dead thread has left on a shard. Returns false if it died inside the engine. */
export function recoverShard(engine: Engine): boolean {
  if (engine.exports.currentBatch() !== 0 || !rollBackShard(engine)) return false;
  engine.exports.leaveUnit(false);
  return true;
}
