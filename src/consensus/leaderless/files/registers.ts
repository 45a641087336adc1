/**
 * An acceptor's Store: the registers in memory, and every change on the disk (docs/internals/storage.md).
 *
 * Compaction appends all live registers to the ordinary stream of changes, a few at a time. A copy has the value that
 * the changes before it give, so every prefix of the stream stays valid. Then the older segments go.
 */

import type { Disk } from '../../log/disk.js';
import { LogError, systemMessage } from '../../log/log-error.js';
import type { Store, StoredPage } from '../../paxos/ports.js';
import { type RankedKeys, RegisterTable } from '../values/table.js';
import { BASE, CLEAR, DELETE, SET, STATE } from './format.js';
import { type Recovered, recover, repair } from './recover.js';
import { Segments } from './segments.js';
import { Writer } from './writer.js';

const SEGMENT_BYTES = 4 * 1024 ** 2;
const RETRY_MS = 500;
/** Background work pauses for this long between its steps. */
const PAUSE_MS = 1;
/** How soon after a sync the store looks for background work. */
const TIDY_MS = 20;
/** Compaction copies this much in a step, and twice what is changed meanwhile, so that it ends under any load. */
const COPY_BYTES = 8 * 1024;
/** The most that a round copies, in pages of `scan`. */
const PAGES_MAX = 16;
const BACKLOG_MAX = 32 * 1024 ** 2;

export interface RegisterOptions {
  readonly module: WebAssembly.Module;
  /** See `isFull`. */
  readonly maxBytes?: number;
  readonly segmentBytes?: number;
  /**
   * Asks for another round that ends with `work`: `synced` or `failure` has changed, or more is to be written. It may be
   * called from within `work`, and must not call that itself.
   */
  readonly wake: () => void;
  /** Calls back after a delay. The default is a timer. */
  readonly later?: (step: () => void, ms: number) => void;
}

/** Loads the registers. On an error the disk stays open. */
export function openRegisters(
  disk: Disk,
  options: RegisterOptions,
  done: (failure: LogError | undefined, registers?: Registers) => void,
): void {
  const table = new RegisterTable(options.module, options.maxBytes ?? Number.POSITIVE_INFINITY);
  const unusable = (error: unknown): LogError =>
    error instanceof LogError
      ? error
      : new LogError('unusable', `${disk.path}: can't load the leaderless database: ${systemMessage(error)}`, error);
  let state = '';
  let recovered: Recovered;
  try {
    recovered = recover(disk, (kind, key, value) => {
      if (kind === SET) table.set(key, value);
      else if (kind === DELETE) table.delete(key);
      else if (kind === STATE) state = Buffer.from(key, 'latin1').toString();
      else {
        table.clear();
        while (table.housekeep());
      }
    });
    // The last run may have ended between naming a segment and syncing that.
    disk.syncDirectory();
  } catch (error) {
    done(unusable(error));
    return;
  }
  repair(disk, recovered.repairs, (error) => {
    if (error === undefined) done(undefined, new Registers(disk, options, table, state, recovered));
    else done(unusable(error));
  });
}

export class Registers implements Store {
  written = 0;
  /** Why `synced` stands still. The store tries again by itself. */
  failure: LogError | undefined;
  readonly #disk: Disk;
  readonly #table: RegisterTable;
  readonly #segments: Segments;
  readonly #writer: Writer;
  readonly #segmentBytes: number;
  readonly #wake: () => void;
  readonly #later: NonNullable<RegisterOptions['later']>;
  #state: string;
  /** A running compaction. It needs no segment before `base`, and may copy `credit` bytes now. */
  #compaction: { readonly base: number; cursor: number; credit: number } | undefined;
  /** The writer's `syncs` when the failure occurred, and at the last `work`. */
  #failedAt = 0;
  #workedAt = -1;
  #isTidying = false;
  #closed: (() => void) | undefined;

  constructor(disk: Disk, options: RegisterOptions, table: RegisterTable, state: string, recovered: Recovered) {
    this.#disk = disk;
    this.#table = table;
    this.#state = state;
    this.#segmentBytes = options.segmentBytes ?? SEGMENT_BYTES;
    this.#wake = options.wake;
    this.#later = options.later ?? ((step, ms) => void setTimeout(step, ms).unref());
    this.#segments = new Segments(disk, this.#segmentBytes, recovered);
    this.#writer = new Writer(this.#segments, this.#segmentBytes, {
      progressed: () => this.#progressed(),
      failed: (error) => this.#failed(error),
    });
  }

  get state(): string {
    return this.#state;
  }

  get synced(): number {
    return this.#writer.synced;
  }

  get syncs(): number {
    return this.#writer.syncs;
  }

  get count(): number {
    return this.#table.count;
  }

  get memoryBytes(): number {
    return this.#table.memoryBytes;
  }

  get diskBytes(): number {
    return this.#segments.diskBytes;
  }

  /** Whether `memoryBytes` exceeds `maxBytes`. Changes are still accepted. */
  get isFull(): boolean {
    return this.#table.isFull;
  }

  /** The disk fails or can't keep up. Changes wait in memory, so the caller should make no more. */
  get isBehind(): boolean {
    return this.failure !== undefined || this.#writer.backlogBytes > BACKLOG_MAX;
  }

  get(key: string): Uint8Array | undefined {
    return this.#table.get(key);
  }

  scan(cursor: number): StoredPage {
    return this.#table.scan(cursor);
  }

  keysFrom(rank: number): RankedKeys {
    return this.#table.keysFrom(rank);
  }

  set(key: string, bytes: Uint8Array): void {
    this.#table.set(key, bytes);
    this.#writer.add(++this.written, SET, key, bytes);
    if (this.#compaction !== undefined) this.#compaction.credit += 2 * (key.length + bytes.length);
  }

  delete(key: string): void {
    this.#table.delete(key);
    this.#writer.add(++this.written, DELETE, key);
  }

  clear(): void {
    this.#table.clear();
    this.#writer.add(++this.written, CLEAR, '');
  }

  setState(state: string): void {
    this.#state = state;
    this.written++;
    this.#addState();
  }

  #addState(): void {
    this.#writer.add(this.written, STATE, Buffer.from(this.#state).toString('latin1'));
  }

  /** Call at the end of each round: writes and syncs the round's changes. */
  work(): void {
    if (this.#closed !== undefined) return;
    this.#copy();
    this.#writer.flush();
    if (this.#workedAt === this.syncs) return;
    this.#workedAt = this.syncs;
    this.#tidySoon(this.#compaction === undefined ? TIDY_MS : PAUSE_MS);
  }

  /** Drops the changes that are not synced, and closes the disk. */
  close(done: () => void): void {
    this.#closed = () => {
      this.#closed = () => {};
      this.#segments.close();
      this.#disk.close();
      done();
    };
    this.#writer.halt();
    this.#segments.cancel();
    this.#progressed();
  }

  #progressed(): void {
    if (this.syncs > this.#failedAt) this.failure = undefined;
    if (this.#closed === undefined) this.#wake();
    else if (!this.#writer.isBusy) this.#closed();
  }

  #failed(error: Error): void {
    const message = `${this.#disk.path}: the leaderless database can't be written: ${systemMessage(error)}`;
    if (message !== this.failure?.message) this.failure = new LogError('failed', message, error);
    this.#failedAt = this.syncs;
    this.#later(() => {
      if (this.#closed !== undefined) return;
      this.#writer.resume();
      // Only a sync ends the failure, and the caller may be making no changes.
      if (this.#writer.backlogBytes === 0) this.#addState();
      this.#wake();
    }, RETRY_MS);
    this.#progressed();
  }

  #tidySoon(ms: number): void {
    if (this.#isTidying) return;
    this.#isTidying = true;
    this.#later(() => {
      this.#isTidying = false;
      if (this.#closed === undefined && this.#tidy()) this.#tidySoon(PAUSE_MS);
    }, ms);
  }

  /** One step of background work. Returns whether there was any. */
  #tidy(): boolean {
    if (this.#segments.removeOne() || this.#table.housekeep()) return true;
    const { current, sealedBytes } = this.#segments;
    // The backlog may hold the end of the last compaction.
    if (current === undefined || this.failure !== undefined || this.#writer.awaitsBase) return false;
    if (this.#compaction === undefined && sealedBytes < 2 * (this.memoryBytes + this.#segmentBytes)) return false;
    this.#compaction ??= { base: current.sequence, cursor: 0, credit: 0 };
    this.#compaction.credit = Math.max(this.#compaction.credit, COPY_BYTES);
    this.#wake();
    return true;
  }

  #copy(): void {
    const compaction = this.#compaction;
    if (compaction === undefined || this.isBehind) return;
    for (let pages = 0; compaction.credit > 0 && pages < PAGES_MAX; pages++) {
      const { cursor, entries } = this.#table.scan(compaction.cursor);
      for (const [key, bytes] of entries) {
        this.#writer.add(this.written, SET, key, bytes);
        compaction.credit -= key.length + bytes.length;
      }
      compaction.cursor = cursor;
      if (cursor !== 0) continue;
      this.#addState();
      this.#writer.add(this.written, BASE, String(compaction.base)).base = compaction.base;
      this.#compaction = undefined;
      return;
    }
  }
}
