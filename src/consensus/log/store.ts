/** The log's open segments, index and cache. Reads recent entries from memory and older ones from disk. */

import { addLitter } from '../../shards/wasm/litter.js';
import type { Entry } from '../raft/entry.js';
import type { Contents } from './contents.js';
import { readEntry } from './contents.js';
import type { Disk } from './disk.js';
import { EntryCache } from './entry-cache.js';
import type { EntryIndex } from './entry-index.js';
import { LogError } from './log-error.js';
import { ENTRY, HEAD_BYTES, hasBody, readHead } from './record.js';
import { type Identity, pathOf, recover, type Segment } from './recover.js';
import { segmentName } from './segment-header.js';

export class Store {
  readonly cache: EntryCache;
  contents: Contents;
  /** Oldest first. Records are appended to the last one. */
  segments: Segment[];
  /** The last segment may have non-zero bytes up to this offset. */
  dirtyEnd: number;
  /** Index of the latest durably recorded snapshot. Later entries must not be removed. */
  syncedSnapshot: number;
  /** What the last segment had at startup from this offset on may never have been synced. */
  readonly syncedEndAtStart: number;
  /** A removal has failed, and another might leave a gap. */
  #hasFailedRemoval = false;
  readonly #disk: Disk;
  readonly #identity: Identity;

  constructor(disk: Disk, identity: Identity, cacheBytes: number) {
    this.#disk = disk;
    this.#identity = identity;
    this.cache = new EntryCache(cacheBytes);
    const { contents, segments, dirtyEnd, syncedEnd } = recover(disk, identity);
    this.syncedEndAtStart = syncedEnd;
    this.contents = contents;
    this.segments = segments;
    this.dirtyEnd = dirtyEnd;
    this.syncedSnapshot = contents.snapshot.index;
  }

  get current(): Segment | undefined {
    return this.segments.at(-1);
  }

  /** Reloads the store from disk. If that throws, the store is unchanged. */
  readAgain(): void {
    const { contents, segments, dirtyEnd } = recover(this.#disk, this.#identity);
    this.close();
    this.cache.clear();
    this.#hasFailedRemoval = false;
    this.contents = contents;
    this.segments = segments;
    this.dirtyEnd = dirtyEnd;
    this.syncedSnapshot = contents.snapshot.index;
  }

  /** See LogView.entries. */
  entries(from: number, to: number, maxBytes: number): Entry[] {
    const { firstIndex, lastIndex } = this.contents.index;
    if (from < firstIndex || to > lastIndex || from > to)
      throw new RangeError(`entries ${from} to ${to} of ${firstIndex} to ${lastIndex}`);
    const entries: Entry[] = [];
    let bytes = 0;
    for (let next = from; next <= to;) {
      const some = next >= this.cache.firstIndex ? [this.cache.get(next)] : this.#read(next, to);
      for (const entry of some) {
        bytes += entry.data.length;
        if (bytes > maxBytes && entries.length > 0) return entries;
        entries.push(entry);
      }
      next += some.length;
    }
    return entries;
  }

  get bytes(): number {
    return this.segments.reduce((sum, { end }) => sum + end, 0);
  }

  /** The size of all segments' files. */
  get fileBytes(): number {
    return this.segments.reduce((sum, segment) => sum + fileBytesOf(segment), 0);
  }

  /** See DiskLog.bytesThrough. */
  bytesThrough(index: number): number {
    const kept = this.#firstKept(index);
    return this.segments.reduce((sum, segment) => sum + (segment.sequence < kept ? fileBytesOf(segment) : 0), 0);
  }

  /** The number of the oldest segment that must stay for the entries after `index`. */
  #firstKept(index: number): number {
    const entries = this.contents.index;
    if (this.#hasFailedRemoval || index < entries.firstIndex - 1) return 0;
    return index < entries.lastIndex ? entries.place(index + 1).segment : (this.current?.sequence ?? 0);
  }

  /** See DiskLog.compact. */
  compact(index: number, keepBytes: number): void {
    const kept = this.#firstKept(Math.min(index, this.syncedSnapshot));
    for (;;) {
      const oldest = this.segments[0];
      if (oldest === undefined || oldest.sequence >= kept || this.bytes - oldest.end < keepBytes) return;
      this.contents.index.dropThrough(oldest.sequence);
      this.segments.shift();
      oldest.file.close();
      this.#hasFailedRemoval = true;
      this.#disk.remove(segmentName(oldest.sequence));
      // One by one: a crash must not leave a gap.
      this.#disk.syncDirectory();
      this.#hasFailedRemoval = false;
    }
  }

  close(): void {
    for (const { file } of this.segments) file.close();
    this.segments = [];
  }

  #read(from: number, to: number): Entry[] {
    const { index } = this.contents;
    const { segment: sequence } = index.place(from);
    const segment = this.segments[sequence - (this.segments[0] as Segment).sequence] as Segment;
    const until = Math.min(to, this.cache.firstIndex - 1);
    return readEntries(segment, index, from, until, pathOf(this.#disk, sequence));
  }
}

function fileBytesOf({ size, end }: Segment): number {
  return Math.max(size, end);
}

/** Bytes per read, unless one entry is larger. */
const READ_BYTES = 256 * 1024;

/**
 * Reads uncached entries from their segment, and verifies checksums because data on disk can decay. Returns at least
 * one of the entries `from` to `to`: as many as one read covers.
 */
function readEntries(segment: Segment, index: EntryIndex, from: number, to: number, path: string): Entry[] {
  const { offset } = index.place(from);
  const last = Math.min(to, index.lastInExtent(from));
  addLitter(READ_BYTES);
  let bytes = segment.file.read(offset, Math.min(READ_BYTES, segment.end - offset));
  const entries: Entry[] = [];
  for (let next = from; next <= last; next++) {
    const at = index.place(next).offset - offset;
    if (entries.length > 0 && at + HEAD_BYTES > bytes.length) break;
    const head = readHead(bytes, at, segment.salt);
    if (head !== undefined && head.end > bytes.length) {
      if (entries.length > 0) break;
      addLitter(head.end);
      bytes = segment.file.read(offset, head.end);
    }
    if (head?.type !== ENTRY || head.index !== next || !hasBody(bytes, at, head, segment.salt))
      throw new LogError('damaged', `${path}: offset ${offset + at}: entry ${next} is damaged`);
    entries.push(readEntry(bytes, at, head));
  }
  return entries;
}
