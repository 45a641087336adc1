/**
 * Chooses the size of the next segment. It is about as large as the log so far, so that an idle log takes little and a
 * busy one soon has segments of the full size. Near the end of the free space, segments shrink again.
 */
import type { Disk, DiskFile } from './disk.js';

/** The smallest segment, and the unit of larger ones, unless `segmentBytes` is less. */
export const SEGMENT_MIN = 256 * 1024;
/** A segment takes at most 1/ROOM_SHARE of the room: what is written to it may make the next snapshot grow as much. */
const ROOM_SHARE = 4;

/** With this much room, in bytes and in segments, a segment need not reserve its space. */
const PLENTY_BYTES = 4 * 1024 ** 3;
const PLENTY_SEGMENTS = 32;

/** The owner of the disk's space (compaction/freeing.ts). */
export interface LogSpace {
  /** Bytes that the log can take without using the reserve for a snapshot. May be negative. */
  room(): number;
  /** Whether more room can be freed. If so, that will be done, and DiskLog.retry() will be called. */
  canFree(): boolean;
}

export class SegmentSizes {
  readonly #disk: Disk;
  readonly #most: number;
  readonly #least: number;
  /** Without it, the log may take all free space. */
  space: LogSpace | undefined;

  constructor(disk: Disk, segmentBytes: number) {
    this.#disk = disk;
    this.#most = segmentBytes;
    this.#least = Math.min(SEGMENT_MIN, segmentBytes);
  }

  /** The offset in a segment of `size` bytes from which the next one is prepared. A larger one takes longer. */
  prepareAt(size: number): number {
    return size / (size < this.#most ? 4 : 2);
  }

  /** The size for a log of `logBytes`; 0 if that would use the reserve. */
  next(logBytes: number): number {
    const unit = this.#least;
    const fitting = Math.floor(this.#room() / ROOM_SHARE / unit) * unit;
    return Math.max(0, Math.min(this.#most, fitting, Math.max(1, Math.ceil(logBytes / unit)) * unit));
  }

  get hasPlenty(): boolean {
    return this.#room() >= Math.max(PLENTY_BYTES, PLENTY_SEGMENTS * this.#most);
  }

  /** Whether an append of `bytes` that needs a new segment should wait for space. */
  mustWait(bytes: number, spareBytes: number): boolean {
    if (bytes < spareBytes) return false;
    const needed = Math.max(2 * bytes, ROOM_SHARE * this.#least);
    return this.space !== undefined && this.#room() < needed && this.space.canFree();
  }

  /** Like `next`, for a segment that is needed now. It may come out of the reserve. */
  needed(logBytes: number): number {
    return Math.max(this.#least, this.next(logBytes));
  }

  /** Whether the disk can take a segment with `bytes`. A doomed attempt would fill it for its other users. */
  fits(bytes: number, spareBytes: number): boolean {
    return this.#free() + spareBytes >= Math.max(bytes, this.#least);
  }

  /** Whether `file` has as much after `offset` as a new segment would. */
  isRoomy(file: DiskFile | undefined, offset: number): boolean {
    try {
      return file !== undefined && file.size() - offset >= this.#least;
    } catch {
      return false;
    }
  }

  #room(): number {
    return this.space?.room() ?? this.#free();
  }

  #free(): number {
    return freeBytesOf(this.#disk);
  }
}

/** A disk that does not tell its free space counts as large. Its writes report what is wrong. */
export function freeBytesOf(disk: Disk): number {
  try {
    return disk.freeBytes();
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
