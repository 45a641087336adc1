/**
 * Keeps the log within its disk. When space is short, it removes what only serves as a fallback, then asks for a
 * snapshot. Appends wait for that rather than use the reserve. If the data itself is too large, the main thread refuses
 * the commands that add to it, so that the log has room for those that delete.
 */
import { handOver } from '../hand-over.js';
import type { LogSpace } from '../log/segment-sizes.js';
import type { DiskSpace } from './disk-space.js';
import { type CompactionParts, note, warn } from './parts.js';
import type { SnapshotStore } from './snapshot-store.js';

/** Free space is read this often, and whenever log and data have grown by 1/REVIEW_SHARE of the room. */
const REVIEW_MS = 1000;
const REVIEW_SHARE = 16;
const REVIEW_BYTES_MIN = 64 * 1024;

/** Whether taking.ts can take a snapshot now. `failed`: the last attempt failed, and the next is delayed. */
export type TakerState = 'unable' | 'ready' | 'busy' | 'failed';

export class Freeing implements LogSpace {
  readonly #id: string;
  readonly #parts: CompactionParts;
  readonly #store: SnapshotStore;
  readonly #space: DiskSpace;
  readonly #taker: () => TakerState;
  #reviewAt = Number.NEGATIVE_INFINITY;
  #reviewFrom = 0;
  #hasWarned = false;
  /** A snapshot should be taken to free space. */
  wantsSnapshot = false;
  /** Commands that add data are to be refused. */
  isFull = false;
  /** Larger proposals are to be refused. They would be tried for ever, and hold up all later ones. */
  entryBytesMax = Number.POSITIVE_INFINITY;

  constructor(id: string, parts: CompactionParts, store: SnapshotStore, space: DiskSpace, taker: () => TakerState) {
    this.#id = id;
    this.#parts = parts;
    this.#store = store;
    this.#space = space;
    this.#taker = taker;
  }

  room(): number {
    return this.#space.room();
  }

  canFree(): boolean {
    const taker = this.#taker();
    if (taker === 'busy' || this.#space.freeingBytes !== 0 || this.#hasFallback) return true;
    return taker !== 'unable' && this.#space.isSnapshotUseful;
  }

  /** Makes the next call of work() look at the disk. */
  reviewSoon(): void {
    this.#reviewAt = Number.NEGATIVE_INFINITY;
  }

  /** Call in every round, but not before the newest snapshot has been loaded: until then it may prove damaged. */
  work(now: number): void {
    const { applier, log } = this.#parts;
    const grown = applier.bytes + this.#space.dataBytes;
    if (now < this.#reviewAt && grown < this.#reviewFrom && !log.isWaiting) return;
    let report = this.#space.report(this.isFull);
    if ((report.isShort || log.isWaiting) && this.#hasFallback) {
      this.#removeFallback();
      report = this.#space.report(this.isFull);
    }
    const { room, isShort, isFull, isExhausted } = report;
    this.entryBytesMax = report.entryBytesMax;
    this.#reviewAt = now + REVIEW_MS;
    this.#reviewFrom = grown + Math.max(REVIEW_BYTES_MIN, room / REVIEW_SHARE);
    this.wantsSnapshot = (isShort || log.isWaiting) && this.#space.isSnapshotUseful;
    const isStuck = log.isWaiting ? this.#taker() === 'failed' : room < 0 && !this.canFree();
    // An exhausted disk fails the log, which is reported by itself (../outage.ts).
    this.#setFull((isFull || isStuck) && !isExhausted);
  }

  /** Whether there is an older snapshot, or log that the newest one covers. */
  get #hasFallback(): boolean {
    const { log } = this.#parts;
    const index = log.syncedSnapshot;
    if (this.#store.at(index) === undefined) return false;
    return log.bytesThrough(index) !== 0 || (this.#store.snapshots.at(-1)?.index ?? index) < index;
  }

  #removeFallback(): void {
    if (!this.#hasWarned) {
      warn(this.#parts, 'disk space is short: only one snapshot is kept, and the log is compacted early', {
        action: "free space in 'dir', or use a larger disk",
      });
    }
    this.#hasWarned = true;
    shorten(this.#parts, this.#store, this.#parts.log.syncedSnapshot, 0);
  }

  #setFull(isFull: boolean): void {
    if (isFull === this.isFull) return;
    this.isFull = isFull;
    if (!isFull) {
      note(this.#parts, 'commands that add data are no longer refused for lack of disk space', {});
      return;
    }
    warn(this.#parts, 'the disk has no room for a snapshot of more data: commands that add data are refused', {
      action: "delete keys, free space in 'dir', or use a larger disk",
    });
    // Only now, and not for as long as it lasts: the other nodes' disks may be as full.
    handOver(this.#id, this.#parts.raft);
  }
}

/** Removes the snapshots before `index` and the log up to it, except for `keepBytes` of log. */
export function shorten(parts: CompactionParts, store: SnapshotStore, index: number, keepBytes: number): void {
  try {
    store.retain((snapshot) => snapshot.index >= index);
  } catch (error) {
    warn(parts, 'an old snapshot can not be removed', {
      error: (error as Error).message,
      action: "check the permissions of 'snapshotdir'",
    });
  }
  parts.log.compact(index, keepBytes);
}
