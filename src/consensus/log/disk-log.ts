/**
 * The durable Raft log (docs/internals/storage.md). Appends go on to appender.ts. All I/O goes through a Disk, and
 * there are no timers: for `everysec` the caller runs syncInBackground() every second.
 *
 * The view may be ahead of what is synced, so callers must not rely on an append before it completes. After a failure,
 * appends are rejected until tryResume() has rolled the log back to its synced state.
 */
import { getSystemErrorMap } from 'node:util';
import type { Entry, HardState, SnapshotMeta } from '../raft/entry.js';
import type { LogView } from '../raft/log-view.js';
import { type AppendDone, Appender, type AppenderSettings, type LogEnd } from './appender.js';
import type { LogAppend } from './batch.js';
import type { Disk, Done } from './disk.js';
import { LogError, systemMessage } from './log-error.js';
import { recordBytes } from './record.js';
import { type Identity, type Segment, SPARE_NAME } from './recover.js';
import { CLUSTER_ID_BYTES_MAX } from './segment-header.js';
import type { LogSpace } from './segment-sizes.js';
import { Store } from './store.js';
import { writeZeros } from './write-zeros.js';

export interface LogSettings extends Identity, AppenderSettings {
  /** Limit on entry data cached in memory. */
  readonly cacheBytes: number;
}

/** The tail is rewritten in pieces of this size. */
const REWRITE_BYTES = 1024 ** 2;

const NOTHING: LogAppend = { snapshot: undefined, entries: [], hardState: undefined, mustSync: true };

/**
 * Opens or creates the log in `disk`. Syncs it first, because the previous run may have left unsynced writes. After a
 * failure the caller must close the disk.
 */
export function openLog(
  disk: Disk,
  settings: LogSettings,
  done: (failure: LogError | undefined, log: DiskLog | undefined) => void,
): void {
  let store: Store;
  try {
    if (Buffer.byteLength(settings.clusterId) > CLUSTER_ID_BYTES_MAX)
      throw new LogError('unusable', `a cluster id has ${CLUSTER_ID_BYTES_MAX} bytes at the most`);
    store = new Store(disk, settings, settings.cacheBytes);
    if (disk.list().includes(SPARE_NAME)) disk.remove(SPARE_NAME);
    disk.syncDirectory();
  } catch (error) {
    done(openError(disk, error), undefined);
    return;
  }
  syncTail(store, store.syncedEndAtStart, (error) => {
    if (error === undefined) {
      done(undefined, new DiskLog(disk, store, new Appender(disk, store, settings)));
      return;
    }
    store.close();
    done(openError(disk, error), undefined);
  });
}

/**
 * Rewrites and syncs the log's tail, and zeroes any torn write. The rewrite is needed because after a failed sync the
 * kernel may mark pages clean that never reached the disk.
 */
function syncTail(store: Store, from: number, done: Done, buffer?: Buffer): void {
  const { current, dirtyEnd } = store;
  if (current === undefined) {
    done(undefined);
    return;
  }
  const { file, end } = current;
  const to = Math.min(end, from + REWRITE_BYTES);
  let bytes: Buffer;
  try {
    bytes = file.read(from, to - from, buffer);
  } catch (error) {
    done(error as Error);
    return;
  }
  file.write(bytes, from, (error) => {
    if (error !== undefined) done(error);
    else if (to < end) syncTail(store, to, done, bytes);
    else writeZeros(file, end, dirtyEnd, done);
  });
}

function openError({ path }: Disk, error: unknown): LogError {
  if (error instanceof LogError) return error;
  return new LogError('unusable', `${path}: the log can't be opened: ${systemMessage(error)}`, error);
}

export class DiskLog implements LogView {
  readonly disk: Disk;
  readonly #store: Store;
  readonly #appender: Appender;
  /** Called before each change, so that a lent end is recalled first. */
  beforeChange: () => void = () => {};

  constructor(disk: Disk, store: Store, appender: Appender) {
    this.disk = disk;
    this.#store = store;
    this.#appender = appender;
  }

  get firstIndex(): number {
    return this.#store.contents.index.firstIndex;
  }

  get lastIndex(): number {
    return this.#store.contents.index.lastIndex;
  }

  get snapshot(): SnapshotMeta {
    return this.#store.contents.snapshot;
  }

  /** The index of the latest snapshot whose record is durable. */
  get syncedSnapshot(): number {
    return this.#store.syncedSnapshot;
  }

  get hardState(): HardState {
    return this.#store.contents.baseState.hardState;
  }

  /** Why appends are rejected; undefined while the log is healthy. */
  get failure(): LogError | undefined {
    return this.#appender.failure;
  }

  /** Whether `flush` has anything to do. */
  get hasUnsynced(): boolean {
    return this.failure === undefined && this.#appender.hasUnsynced;
  }

  /** Total size of the segments, without preallocated space. */
  get sizeBytes(): number {
    return this.#store.bytes;
  }

  /** Size of the log's files, with preallocated space. */
  get fileBytes(): number {
    return this.#store.fileBytes + this.#appender.spareBytes;
  }

  /** Size of the files that a snapshot at `index` would make removable. */
  bytesThrough(index: number): number {
    return this.#store.bytesThrough(index);
  }

  /** Lets `space` limit the log's growth. Appends then wait while it frees some. */
  growWithin(space: LogSpace | undefined): void {
    this.#appender.sizes.space = space;
  }

  /** Whether appends wait for space. */
  get isWaiting(): boolean {
    return this.#appender.isWaiting;
  }

  /** Goes on with appends that wait for space, if there is some now or none is coming. */
  retry(): void {
    this.#appender.retry();
  }

  get segmentCount(): number {
    return this.#store.segments.length;
  }

  term(index: number): number {
    return this.#store.contents.index.term(index);
  }

  /** Throws a LogError where a segment has been damaged since it was written. */
  entries(from: number, to: number, maxBytes: number): Entry[] {
    return this.#store.entries(from, to, maxBytes);
  }

  /**
   * Replaces any stored entries from the first new index on. Entry data is retained and must not change. Callbacks run
   * in append order, with a failure if the append may not have reached the disk.
   */
  append(append: LogAppend, done: AppendDone): void {
    this.#enqueue(append, false, done);
  }

  #enqueue(append: LogAppend, force: boolean, done: AppendDone): void {
    this.beforeChange();
    this.#appender.enqueue(append, force, done);
  }

  /** Lets another thread append entries (tail-writer.ts), until `adopt`. Undefined while an append is under way. */
  lendEnd(): LogEnd | undefined {
    return this.#appender.lendEnd();
  }

  /** Adds the entries that that thread has written, given the lengths of their data. Returns the sum of those. */
  adopt(term: number, lengths: Uint32Array): number {
    const { contents, cache } = this.#store;
    const current = this.#store.current as Segment;
    let bytes = 0;
    for (const length of lengths) {
      contents.index.append(term, current.sequence, current.end);
      current.end += recordBytes(length);
      bytes += length;
    }
    cache.clear();
    this.#appender.noteWritten(current);
    return bytes;
  }

  /** A write of that thread, which would have ended at offset `end`, has failed. */
  failLent(end: number, errno: number): void {
    this.#store.dirtyEnd = end;
    const known = getSystemErrorMap().get(errno);
    const error = new Error(known?.join(': ') ?? 'the disk has written nothing');
    this.#appender.failWrite(Object.assign(error, { code: known?.[0], errno }));
  }

  /** Drops entries up to `index` from the cache. They can still be read from disk. */
  release(index: number): void {
    this.#store.cache.release(index);
  }

  /** Records a completed local snapshot. Entries up to it may be removed after `done`. */
  mark(snapshot: SnapshotMeta, done: AppendDone): void {
    this.#enqueue({ ...NOTHING, mark: snapshot }, true, done);
  }

  /** Completes when all earlier appends are synced, regardless of the `sync` setting. */
  flush(done: AppendDone): void {
    this.#enqueue(NOTHING, true, done);
  }

  /** Later appends wait for this sync only if the previous one is unfinished. That bounds what a slow disk can lose. */
  syncInBackground(): void {
    this.beforeChange();
    // A failure is reported through onFailure.
    if (!this.#appender.startSync()) this.flush(() => {});
  }

  /**
   * Removes the segments with no entry after `index` or after the snapshot, but keeps at least `keepBytes`. It works
   * after a failure too, which may be for lack of that space.
   */
  compact(index: number, keepBytes = 0): void {
    this.beforeChange();
    if (this.failure?.code === 'closed') return;
    try {
      this.#store.compact(index, keepBytes);
    } catch (error) {
      this.#appender.fail(error);
    }
  }

  /**
   * After a failure, rolls back to the synced state if there is disk space to continue. Appends that completed without
   * a sync are lost, as in a power failure, so the caller must restart from the log's contents. On an error the log
   * stays failed and the call can be retried.
   */
  tryResume(done: AppendDone): void {
    this.#appender.tryResume(done);
  }

  /** Syncs the log, closes its files and unlocks the directory. */
  close(done: AppendDone): void {
    const release = (failure: LogError | undefined) => {
      this.#appender.close(() => {
        this.#store.close();
        this.disk.close();
        done(failure);
      });
    };
    this.growWithin(undefined);
    this.retry();
    if (this.failure === undefined) this.flush(release);
    else release(this.failure);
  }
}
