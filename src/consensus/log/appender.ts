/**
 * Writes and syncs appends in order, with group commit:
 *
 *   enqueue() ─► waiting ─► one write ─► handed ─► one datasync ─► done(), in the order of enqueue()
 *
 * Appends that arrive during a write collect in `waiting` and form the next write, which may overlap a sync. So at
 * most one write and one sync are in flight. A new segment is started only after the previous one has been synced
 * to its end.
 */

import { ownBytes } from '../own-bytes.js';
import type { SnapshotMeta } from '../raft/entry.js';
import { BatchWriter, batchBytes, type LogAppend } from './batch.js';
import type { Disk, Done } from './disk.js';
import { isLackOfSpace, LogError, systemMessage } from './log-error.js';
import { nextSegment } from './next-segment.js';
import type { Segment } from './recover.js';
import { rollBack } from './roll-back.js';
import { SegmentSizes } from './segment-sizes.js';
import { Spare } from './spare.js';
import type { Store } from './store.js';

/** Syncs up to this size run synchronously if the disk is fast (node-disk.ts). */
const BRIEF_BYTES = 256 * 1024;

/** Maximum size of the reusable write buffer, and of a synchronous write. */
const BUFFER_BYTES_MAX = 1024 * 1024;

/** From writes of this size on, the zeros of a segment cost more than they save. */
const BULK_BYTES = 16 * 1024;

/**
 * A sync starts when half as much is unsynced as the segment has left, within these bounds. So a rotation, which holds up
 * appends, has little to wait for.
 */
const UNSYNCED_MIN = 256 * 1024;
const UNSYNCED_MAX = 4 * 1024 * 1024;
const unsyncedLimit = ({ size, end }: Segment): number =>
  Math.min(Math.max((size - end) / 2, UNSYNCED_MIN), UNSYNCED_MAX);

export type AppendDone = (failure: LogError | undefined) => void;

export interface AppenderSettings {
  readonly clusterId: string;
  /** Maximum segment size. A larger batch gets a segment of its own. */
  readonly segmentBytes: number;
  /**
   * `always`: an append with `mustSync` completes when it is synced. `later`: it completes when it is written, unless
   * it changes the term or vote or replaces the log with a snapshot.
   */
  readonly sync: 'always' | 'later';
  /** Segments may be sparse files while writes are large. Not for a log whose end is lent, or whose writes wait for syncs. */
  readonly mayBeSparse?: boolean;
  /** Calls back after other work has had a turn. Without it, large entries are encoded in one step. */
  readonly later?: (step: () => void) => void;
  /** Called when a write or sync fails, and not again until the log has resumed. */
  readonly onFailure: (failure: LogError) => void;
}

interface Waiting {
  readonly append: LogAppend;
  readonly bytes: number;
  /** Sync regardless of the `sync` setting. */
  readonly force: boolean;
  readonly done: AppendDone;
}

interface Handed {
  /** End offset in the segment. */
  readonly end: number;
  readonly needsSync: boolean;
  readonly snapshot: SnapshotMeta | undefined;
  readonly done: AppendDone;
}

/** Where another thread may append records, and what it needs for that. Offsets are in the last segment. */
export interface LogEnd {
  readonly descriptor: number;
  readonly salt: number;
  readonly synced: number;
  readonly offset: number;
  readonly limit: number;
  /** Beyond this offset, a sync or the next segment's preparation is due. */
  readonly wakeAt: number;
}

export class Appender {
  readonly #disk: Disk;
  readonly #store: Store;
  readonly #settings: AppenderSettings;
  readonly #spare: Spare;
  readonly sizes: SegmentSizes;
  /** The segment whose successor was last prepared ahead of time. */
  #preparedAfter = 0;
  #waiting: Waiting[] = [];
  #handed: Handed[] = [];
  /** Offsets in the last segment. A new segment has no appends while it still ends at `#freshEnd`. */
  #writtenEnd = 0;
  #syncedEnd = 0;
  #freshEnd = 0;
  #isWriting = false;
  #buffer: Uint8Array = new Uint8Array(0);
  #isSyncing = false;
  #isRotating = false;
  /** The rotation has passed its sync. An answer's callback may have got it that far by appending. */
  #isBeginning = false;
  /** Disk calls in flight, including those from before a failure. */
  #outstanding = 0;
  /** The offset up to which `startSync` has asked for a sync. */
  #dueEnd = 0;
  /** Incremented on each failure, to recognise callbacks from before it. */
  #generation = 0;
  #failure: LogError | undefined;
  /** A write has found the disk full. The log fails once the earlier ones are synced, so that it keeps them. */
  #noSpace: Error | undefined;
  #closing: (() => void) | undefined;

  /** The store's contents must already be synced. */
  constructor(disk: Disk, store: Store, settings: AppenderSettings) {
    this.#disk = disk;
    this.#store = store;
    this.#settings = settings;
    this.#spare = new Spare(disk);
    this.sizes = new SegmentSizes(disk, settings.segmentBytes);
    this.#begin();
  }

  get failure(): LogError | undefined {
    return this.#failure;
  }

  get hasUnsynced(): boolean {
    return this.#syncedEnd !== this.#writtenEnd || this.#isWriting || this.#waiting.length !== 0;
  }

  get spareBytes(): number {
    return this.#spare.bytes;
  }

  /** Whether a rotation waits for space. */
  get isWaiting(): boolean {
    return this.#isRotating && !this.#isBeginning && !this.#isSyncing;
  }

  retry(): void {
    if (this.isWaiting) this.#beginSegment();
  }

  enqueue(append: LogAppend, force: boolean, done: AppendDone): void {
    if (this.#failure !== undefined) {
      done(this.#failure);
      return;
    }
    this.#waiting.push({ append, bytes: batchBytes(append), force, done });
    this.#pump();
  }

  /** Syncs what has been written, while appends go on. Returns false if the sync of the previous call is unfinished. */
  startSync(): boolean {
    if (this.#failure !== undefined || this.#syncedEnd < this.#dueEnd) return false;
    this.#dueEnd = this.#writtenEnd;
    this.#sync();
    return true;
  }

  /** Undefined while an append is under way. */
  lendEnd(): LogEnd | undefined {
    if (this.#failure === undefined) this.#sync();
    const { current } = this.#store;
    const isBusy = this.#isWriting || this.#isRotating || this.#waiting.length !== 0 || this.#failure !== undefined;
    const descriptor = isBusy ? undefined : current?.file.descriptor();
    if (descriptor === undefined || current === undefined) return undefined;
    const { salt, end: offset, size: limit } = current;
    const prepareAt = this.sizes.prepareAt(limit);
    const wakeAt = Math.min(offset + unsyncedLimit(current), offset <= prepareAt ? prepareAt : limit);
    return { descriptor, salt, synced: this.#syncedEnd, offset, limit, wakeAt };
  }

  /** Another thread has written the last segment up to its `end`. */
  noteWritten(current: Segment): void {
    this.#store.dirtyEnd = current.end;
    this.#writtenEnd = current.end;
    this.#prepareAhead(current);
  }

  /** Fails all pending appends, in order, and rejects new ones. */
  fail(error: unknown): void {
    if (this.#failure !== undefined) return;
    this.#failure = failureOf(this.#disk, error);
    this.#generation++;
    this.#noSpace = undefined;
    this.#isWriting = false;
    this.#isSyncing = false;
    this.#isRotating = false;
    this.#isBeginning = false;
    const pending = [...this.#handed, ...this.#waiting];
    this.#handed = [];
    this.#waiting = [];
    if (this.#failure.code !== 'closed') this.#settings.onFailure(this.#failure);
    for (const { done } of pending) done(this.#failure);
  }

  /** Discards unsynced data, checks for disk space and reloads the log. On an error the log stays failed. */
  tryResume(done: AppendDone): void {
    if (this.#failure === undefined || this.#failure.code === 'closed' || this.#outstanding > 0) {
      done(this.#failure);
      return;
    }
    // A large append that has failed may have left the last segment with all the free space.
    const isRoomy = this.sizes.isRoomy(this.#store.current?.file, this.#syncedEnd);
    const fits = this.sizes.fits(0, this.#spare.bytes);
    if (!fits && !isRoomy) {
      done(this.#failure);
      return;
    }
    const generation = this.#generation;
    this.#outstanding++;
    rollBack(this.#disk, this.#store, fits ? this.#prepareSpare : undefined, this.#syncedEnd, (error) => {
      this.#outstanding--;
      // The log may have been closed meanwhile.
      if (generation === this.#generation) {
        this.#failure = error === undefined ? undefined : failureOf(this.#disk, error);
        if (error === undefined) this.#begin();
      }
      done(this.#failure);
      this.#closeIfIdle();
    });
  }

  readonly #prepareSpare = (done: Done): void => this.#spare.prepare(this.sizes.needed(this.#store.bytes), done);

  /** Rejects further appends. Calls `done` when no disk call is in flight. */
  close(done: () => void): void {
    if (this.#failure?.code !== 'closed') {
      this.#failure = undefined;
      this.fail(new LogError('closed', `${this.#disk.path}: the log is closed`));
    }
    this.#closing = done;
    this.#closeIfIdle();
  }

  /** Resets the offsets to the store's end, which must be synced. */
  #begin(): void {
    this.#writtenEnd = this.#store.current?.end ?? 0;
    this.#syncedEnd = this.#writtenEnd;
    this.#dueEnd = 0;
  }

  #closeIfIdle(): void {
    const closing = this.#closing;
    if (closing === undefined || this.#outstanding > 0) return;
    if (this.#spare.isBusy) {
      this.#spare.cancel();
      this.#spare.prepare(0, () => this.#closeIfIdle());
      return;
    }
    this.#closing = undefined;
    this.#spare.close();
    closing();
  }

  #pump(): void {
    if (this.#isWriting || this.#isRotating || this.#waiting.length === 0 || this.#failure !== undefined) return;
    const { current } = this.#store;
    const batch = current === undefined ? [] : this.#fitting(current);
    if (current === undefined || batch.length === 0) this.#rotate();
    else this.#write(current, batch);
  }

  /** Dequeues the appends that fit into the segment. */
  #fitting(current: Segment): Waiting[] {
    let end = current.end;
    let count = 0;
    for (const { bytes } of this.#waiting) {
      end += bytes;
      if (end > current.size && !(count === 0 && current.end === this.#freshEnd)) break;
      count++;
    }
    return this.#waiting.splice(0, count);
  }

  #write(current: Segment, batch: readonly Waiting[]): void {
    const { contents, cache } = this.#store;
    const buffer = this.#bufferFor(batch.reduce((sum, { bytes }) => sum + bytes, 0));
    const start = current.end;
    const target = { segment: current.sequence, salt: current.salt, start, synced: this.#syncedEnd };
    const writer = new BatchWriter(buffer, target);
    for (const { append, force, done } of batch) {
      const needsSync = force || this.#needsSync(append);
      writer.append(append, contents, cache);
      const snapshot = append.snapshot ?? append.mark;
      this.#handed.push({ end: start + writer.length, needsSync, snapshot, done });
    }
    current.end += writer.length;
    this.#store.dirtyEnd = current.end;
    const written = () => {
      this.#isWriting = false;
      this.#writtenEnd = current.end;
      this.#prepareAhead(current, writer.length >= BULK_BYTES);
      this.#acknowledge();
      this.#sync();
      this.#pump();
    };
    this.#isWriting = true;
    if (writer.length === 0) written();
    else {
      const bytes = buffer.subarray(0, writer.length);
      const write = (done: Done) => current.file.write(bytes, start, done, bytes.length <= BUFFER_BYTES_MAX);
      this.#call((done) => this.#whenEncoded(writer, write, done), written, this.failWrite);
    }
  }

  /** After a lack of space, the earlier writes are synced first, so that the rollback keeps what was acknowledged. */
  readonly failWrite = (error: Error): void => {
    if (isLackOfSpace(error) && this.#syncedEnd < this.#writtenEnd && this.#failure === undefined) {
      this.#isWriting = true;
      this.#noSpace = error;
      this.#sync();
    } else this.fail(error);
  };

  /** Preallocates the next segment, once. After a failure or without room, that is left until it is needed. */
  #prepareAhead({ sequence, size, end }: Segment, isBulk = false): void {
    if (sequence === this.#preparedAfter || end <= this.sizes.prepareAt(size)) return;
    this.#preparedAfter = sequence;
    const bytes = this.sizes.next(this.#store.bytes);
    const isSparse = isBulk && this.#settings.mayBeSparse === true && this.sizes.hasPlenty;
    if (bytes !== 0) this.#spare.prepare(bytes, () => {}, isSparse);
  }

  /** The steps count as part of the write. It is left out if the log has failed meanwhile. */
  #whenEncoded(writer: BatchWriter, write: (done: Done) => void, done: Done): void {
    const { later } = this.#settings;
    while (this.#failure === undefined && !writer.step()) {
      if (later === undefined) continue;
      later(() => this.#whenEncoded(writer, write, done));
      return;
    }
    if (this.#failure === undefined) write(done);
    else done(this.#failure);
  }

  /** The buffer is safe to reuse: no write is in flight, not even one from before a failure. */
  #bufferFor(bytes: number): Uint8Array {
    if (bytes > BUFFER_BYTES_MAX) return ownBytes(bytes);
    if (bytes > this.#buffer.length) this.#buffer = ownBytes(Math.max(bytes, 2 * this.#buffer.length));
    return this.#buffer;
  }

  #needsSync({ hardState, snapshot, mustSync }: LogAppend): boolean {
    if (this.#settings.sync === 'always') return mustSync || snapshot !== undefined;
    const before = this.#store.contents.hardState;
    return (
      snapshot !== undefined ||
      (hardState !== undefined && (hardState.term !== before.term || hardState.votedFor !== before.votedFor))
    );
  }

  /** Starts a sync if one is due, or if an append, a rotation or a failure is waiting for one. */
  #sync(): void {
    const { current } = this.#store;
    if (this.#isSyncing || current === undefined || this.#syncedEnd === this.#writtenEnd) return;
    const isDue = this.#syncedEnd < this.#dueEnd || this.#writtenEnd - this.#syncedEnd >= unsyncedLimit(current);
    const isWanted = isDue || this.#isRotating || this.#noSpace !== undefined;
    if (!isWanted && !this.#handed.some(({ needsSync }) => needsSync)) return;
    const end = this.#writtenEnd;
    // With `later`, syncs are rare and large, so they never run synchronously.
    const isBrief = this.#settings.sync === 'always' && end - this.#syncedEnd <= BRIEF_BYTES;
    this.#isSyncing = true;
    this.#call(
      (done) => current.file.datasync(done, isBrief),
      () => {
        this.#isSyncing = false;
        this.#syncedEnd = end;
        this.#acknowledge();
        this.#sync();
        if (this.#noSpace !== undefined) this.failWrite(this.#noSpace);
        else if (this.#isRotating) this.#beginSegment();
        else this.#pump();
      },
    );
  }

  #acknowledge(): void {
    for (;;) {
      const first = this.#handed[0];
      if (first === undefined || first.end > (first.needsSync ? this.#syncedEnd : this.#writtenEnd)) return;
      this.#handed.shift();
      if (first.snapshot !== undefined) this.#store.syncedSnapshot = first.snapshot.index;
      first.done(undefined);
    }
  }

  /** Rotates to the next segment once the current one is synced. */
  #rotate(): void {
    this.#isRotating = true;
    if (this.#isSyncing) return;
    if (this.#syncedEnd < this.#writtenEnd) this.#sync();
    else this.#beginSegment();
  }

  #beginSegment(): void {
    if (this.#isBeginning || this.#isSyncing || this.#syncedEnd < this.#writtenEnd) return;
    if (!this.#hasRoom()) return;
    this.#isBeginning = true;
    const { clusterId } = this.#settings;
    this.#call(this.#prepareSpare, () => {
      const segment = nextSegment(this.#store, this.#spare, clusterId);
      this.#call(
        (done) => segment.write(done),
        () => {
          try {
            segment.putInPlace(this.#disk);
          } catch (error) {
            this.fail(error);
            return;
          }
          this.#begin();
          this.#freshEnd = segment.end;
          this.#isRotating = false;
          this.#isBeginning = false;
          this.#pump();
        },
      );
    });
  }

  /** Whether the next segment can be started now. If not, the log has failed or waits for retry(). */
  #hasRoom(): boolean {
    const waiting = this.#waiting;
    const spare = this.#spare.bytes;
    if (this.sizes.mustWait(waiting[0]?.bytes ?? 0, spare)) {
      // Space is freed once a snapshot is recorded, so that record goes first.
      const mark = waiting.findIndex(({ append }) => append.mark !== undefined);
      if (mark < 0) return false;
      waiting.unshift(...waiting.splice(mark, 1));
    }
    if (this.sizes.fits(waiting[0]?.bytes ?? 0, spare)) return true;
    this.fail(new Error('ENOSPC: no space left on device'));
    return false;
  }

  /** Makes a disk call. Its result is ignored if the log has failed in the meantime. */
  #call(start: (done: Done) => void, then: () => void, failed?: (error: Error) => void): void {
    const generation = this.#generation;
    this.#outstanding++;
    start((error) => {
      this.#outstanding--;
      if (generation !== this.#generation) this.#closeIfIdle();
      else if (error === undefined) then();
      else if (failed === undefined) this.fail(error);
      else failed(error);
    });
  }
}

function failureOf({ path }: Disk, error: unknown): LogError {
  if (error instanceof LogError) return error;
  return new LogError('failed', `${path}: the log can't be written: ${systemMessage(error)}`, error);
}
