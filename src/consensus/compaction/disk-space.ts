/**
 * Accounts for the disk space of the log and its snapshots (docs/reference/storage.md, "Disk space"). The next
 * snapshot's size is held in reserve, since only a snapshot makes the log shorter. taking.ts acts on what is found
 * here.
 */
import { freeBytesOf, SEGMENT_MIN } from '../log/segment-sizes.js';
import type { CompactionParts } from './parts.js';
import type { SnapshotStore } from './snapshot-store.js';

/** Beside two snapshots, the log needs LOG_MIN bytes and 1/LOG_SHARE of a snapshot. With less, data may not grow. */
const LOG_MIN = 2 * 1024 ** 2;
const LOG_SHARE = 8;
/** Multiples of that: from the first, data may grow again. Below the second, a snapshot checks the estimate first. */
const REOPEN_TIMES = 1.5;
const SHORT_TIMES = 2;
/** A snapshot for the sake of space must gain or clarify at least 1/GAIN_SHARE of its size. */
const GAIN_SHARE = 32;

export interface SpaceReport {
  /** Bytes that the log can still take, with those of files that are being freed. */
  readonly room: number;
  /** Disk space is low: unneeded files should be removed, and a snapshot taken. */
  readonly isShort: boolean;
  /** With more data, the disk could not hold a snapshot beside the last one. */
  readonly isFull: boolean;
  /** A larger entry might never be written. */
  readonly entryBytesMax: number;
  /** The log's disk has no space for a segment, whatever is held in reserve. */
  readonly isExhausted: boolean;
}

export class DiskSpace {
  readonly #parts: Pick<CompactionParts, 'log' | 'disk' | 'shards' | 'applier'>;
  readonly #store: SnapshotStore;
  /** The size of the last snapshot, and the shards' memory at its cut. */
  #snapshotBytes = 0;
  #dataAtLast = 0;
  /** The shards' memory when the running snapshot began. Its buffers would count as data. */
  #dataAtCut: number | undefined;
  #freeAtCut = 0;
  /** Without automatic snapshots nothing is held in reserve. */
  hasReserve = true;

  constructor(parts: Pick<CompactionParts, 'log' | 'disk' | 'shards' | 'applier'>, store: SnapshotStore) {
    this.#parts = parts;
    this.#store = store;
  }

  /** The memory that the shards use. */
  get dataBytes(): number {
    let bytes = 0;
    for (const shard of this.#parts.shards) bytes += shard.usedBytes;
    return bytes;
  }

  /** The memory of the data that the running snapshot has, or the next one. */
  get #savedBytes(): number {
    return this.#dataAtCut ?? this.dataBytes;
  }

  /** The least that a snapshot of so much memory takes: the last one's size, less the share of data that has gone. */
  #leastFor(data: number): number {
    return data < this.#dataAtLast ? (this.#snapshotBytes * data) / this.#dataAtLast : this.#snapshotBytes;
  }

  /** A snapshot's expected bytes. New data counts with its size in memory, which is rarely below its size in a file. */
  #expectedFor(data: number): number {
    return this.hasReserve ? this.#leastFor(data) + Math.max(0, data - this.#dataAtLast) : 0;
  }

  get #isShared(): boolean {
    return this.#parts.log.disk.volume === this.#parts.disk.volume;
  }

  /** Bytes of removed files that are not free yet. */
  get freeingBytes(): number {
    return this.#parts.log.disk.freeingBytes() + this.#parts.disk.freeingBytes();
  }

  /** Whether a snapshot may fit. A doomed attempt would use up the space that the log needs. */
  get mayFit(): boolean {
    return freeBytesOf(this.#parts.disk) >= this.#leastFor(this.dataBytes);
  }

  /** Whether a snapshot would free a fair amount, or correct an estimate that is far from the last measured size. */
  get isSnapshotUseful(): boolean {
    const { log, applier } = this.#parts;
    if (!this.hasReserve || this.#store.at(applier.index) !== undefined) return false;
    const expected = this.#expectedFor(this.dataBytes);
    const gain = log.bytesThrough(applier.index) + Math.abs(expected - this.#snapshotBytes);
    return gain > Math.max(SEGMENT_MIN / 2, expected / GAIN_SHARE) && this.mayFit;
  }

  /** See LogSpace.room. */
  room(): number {
    const free = freeBytesOf(this.#parts.log.disk);
    return this.#isShared
      ? free - Math.max(0, this.#expectedFor(this.#savedBytes) - this.#store.unfinishedBytes)
      : free;
  }

  /** `wasFull`: what the last report said. */
  report(wasFull: boolean): SpaceReport {
    const { log, disk } = this.#parts;
    const isShared = this.#isShared;
    const expected = this.#expectedFor(this.dataBytes);
    const freeing = isShared ? this.freeingBytes : log.disk.freeingBytes();
    const free = freeBytesOf(log.disk) + freeing;
    const room = this.room() + freeing;
    const snapshots = this.#store.bytes + this.#store.unfinishedBytes;
    // What the snapshots' disk would have left with no log, one snapshot of today's data, and the reserve.
    const spare =
      (isShared ? free + log.fileBytes : freeBytesOf(disk) + disk.freeingBytes()) + snapshots - 2 * expected;
    const needed = LOG_MIN + expected / LOG_SHARE;
    const isShort = room < Math.max(LOG_MIN, log.bytesThrough(log.lastIndex)) || spare < SHORT_TIMES * needed;
    const attainable = !this.hasReserve ? free : isShared ? spare : free + log.fileBytes;
    return {
      room,
      isShort: isShort || (this.#dataAtCut === undefined && !this.mayFit),
      isFull: this.hasReserve && spare < (wasFull ? REOPEN_TIMES : 1) * needed,
      entryBytesMax: Math.max(SEGMENT_MIN, free / 2, attainable / 2),
      isExhausted: free < SEGMENT_MIN,
    };
  }

  /** A snapshot begins. */
  begin(): void {
    this.#dataAtCut = this.dataBytes;
    this.#freeAtCut = freeBytesOf(this.#parts.disk);
  }

  /** The store's newest snapshot has been taken or loaded. */
  measure(): void {
    this.#snapshotBytes = this.#store.snapshots[0]?.bytes ?? 0;
    this.#dataAtLast = this.#savedBytes;
  }

  /** The attempt is over. If it has run out of space, a snapshot is larger than what was free. */
  end(lacksSpace: boolean): void {
    if (lacksSpace && this.#dataAtCut !== undefined) {
      // Another program may have taken the space, so the size in memory is the limit.
      this.#snapshotBytes = Math.max(this.#leastFor(this.#dataAtCut), Math.min(this.#freeAtCut + 1, this.#dataAtCut));
      this.#dataAtLast = this.#dataAtCut;
    }
    this.#dataAtCut = undefined;
  }
}
