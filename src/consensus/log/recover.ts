/**
 * Replays the log at startup and decides what can be trusted (docs/internals/storage.md has the rules).
 *
 * - Any file other than segments and the spare is foreign. A gap in the sequence is a missing segment.
 * - Every segment but the last was synced before the next was named, so all its records must be intact up to the
 *   offset given in the next segment's header.
 * - The last segment ends at its first invalid record. That is corruption if a later record says that the offset had
 *   been synced, or if it does not look like a torn write. Otherwise it is the torn tail of the last unsynced batches,
 *   which must be zeroed before anything is appended.
 */
import type { SnapshotMeta } from '../raft/entry.js';
import { Contents } from './contents.js';
import type { Disk, DiskFile } from './disk.js';
import { LogError } from './log-error.js';
import { HEAD_BYTES, hasBody, looksTorn, nextPlace, type RecordHead, readHead, SECTOR_BYTES } from './record.js';
import {
  readSegmentHeader,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  segmentName,
  sequenceOf,
} from './segment-header.js';

const READ_BYTES = 1024 ** 2;

/** Reads a file from start to end through one buffer, so that a start does not hold whole segments in memory. */
class BufferedReader {
  #buffer = Buffer.alloc(0);
  #file: DiskFile | undefined;
  /** The file's bytes from offset `start` on. Valid until the next call of `cover`. */
  bytes = this.#buffer as Buffer;
  start = 0;

  /** Makes `bytes` include the file's range from `from` to `to`, as far as that exists. Returns the place of `from`. */
  cover(file: DiskFile, from: number, to: number): number {
    if (file !== this.#file || from < this.start || to > this.start + this.bytes.length) {
      const length = Math.max(0, Math.min(Math.max(READ_BYTES, to - from), file.size() - from));
      if (length > this.#buffer.length) this.#buffer = Buffer.allocUnsafeSlow(length);
      this.#file = file;
      this.bytes = file.read(from, length, this.#buffer);
      this.start = from;
    }
    return from - this.start;
  }

  /** The offset after the last byte from `from` on that is not 0; `from` if there is none. */
  endOfData(file: DiskFile, from: number): number {
    const zeros = Buffer.alloc(Math.min(READ_BYTES, file.size()));
    for (let to = file.size(); to > from; to -= READ_BYTES) {
      const first = Math.max(from, to - READ_BYTES);
      const at = this.cover(file, first, to);
      const part = this.bytes.subarray(at, at + to - first);
      if (!part.equals(zeros.subarray(0, part.length))) return first + part.findLastIndex((byte) => byte !== 0) + 1;
    }
    return from;
  }
}

/** The preallocated next segment (spare.ts). Its contents are ignored. */
export const SPARE_NAME = 'next.tmp';

export interface Segment {
  readonly sequence: number;
  readonly file: DiskFile;
  readonly salt: number;
  /** The preallocated size. A single larger append makes the file grow. */
  readonly size: number;
  /** Offset after the last record. */
  end: number;
}

export interface Recovered {
  readonly contents: Contents;
  /** Oldest first; empty for a new log. */
  readonly segments: Segment[];
  /** The last segment must be zeroed from its end to this offset. Equal to its end if it is clean. */
  readonly dirtyEnd: number;
  /** From this offset on, the last segment is not known to be synced. */
  readonly syncedEnd: number;
}

/** Identifies a log and gives its initial state. */
export interface Identity {
  readonly clusterId: string;
  /** What a new log begins with: index 0, term 0, and the first membership. */
  readonly initial: SnapshotMeta;
}

export function recover(disk: Disk, { clusterId, initial }: Identity): Recovered {
  const segments: Segment[] = [];
  try {
    let contents: Contents | undefined;
    let dirtyEnd = 0;
    let syncedEnd = 0;
    const reader = new BufferedReader();
    const sequences = sequencesIn(disk);
    for (const sequence of sequences) {
      const path = pathOf(disk, sequence);
      const file = disk.open(segmentName(sequence));
      const segment = { sequence, file, salt: 0, size: file.size(), end: SEGMENT_HEADER_BYTES };
      const before = segments.at(-1);
      segments.push(segment);
      const header = readSegmentHeader(file.read(0, SEGMENT_HEADER_BYTES), path);
      check(header, segment, before, contents, clusterId, path, disk);
      segment.salt = header.salt;
      contents ??= new Contents(header.firstIndex - 1, header.termBefore, initial);
      syncedEnd = readRecords(reader, segment, contents, path);
      if (sequence === sequences.at(-1)) dirtyEnd = cut(reader, segment, path);
    }
    contents ??= new Contents(initial.index, initial.term, initial);
    const { index, snapshot } = contents;
    if (snapshot.index < index.firstIndex - 1 || snapshot.index > index.lastIndex)
      throw new LogError(
        'missing',
        `${disk.path}: the log has entries ${index.firstIndex} to ${index.lastIndex}, but the snapshot before them ends at ${snapshot.index}: segments are missing`,
      );
    return { contents, segments, dirtyEnd, syncedEnd };
  } catch (error) {
    for (const { file } of segments) file.close();
    throw error;
  }
}

export function pathOf(disk: Disk, sequence: number): string {
  return `${disk.path}/${segmentName(sequence)}`;
}

function sequencesIn(disk: Disk): number[] {
  const sequences: number[] = [];
  for (const name of disk.list()) {
    const sequence = sequenceOf(name);
    if (sequence !== undefined) sequences.push(sequence);
    else if (name !== SPARE_NAME)
      throw new LogError('foreign', `${disk.path}/${name}: is no part of a log; the log needs a directory of its own`);
  }
  sequences.sort((a, b) => a - b);
  for (const [i, sequence] of sequences.entries()) {
    const wanted = (sequences[0] as number) + i;
    if (sequence !== wanted)
      throw new LogError('missing', `${pathOf(disk, wanted)}: this segment of the log is missing`);
  }
  return sequences;
}

/** Throws unless the header matches this file, this cluster and the previous segment. */
function check(
  header: SegmentHeader,
  segment: Segment,
  before: Segment | undefined,
  contents: Contents | undefined,
  clusterId: string,
  path: string,
  disk: Disk,
): void {
  if (header.clusterId !== clusterId)
    throw new LogError('foreign', `${path}: belongs to cluster "${header.clusterId}", not to "${clusterId}"`);
  if (header.sequence !== segment.sequence)
    throw new LogError('foreign', `${path}: is segment ${header.sequence} under another name`);
  if (before !== undefined && header.previousEnd !== before.end)
    throw damage(pathOf(disk, before.sequence), before.end);
  if (contents !== undefined && header.firstIndex !== contents.index.lastIndex + 1)
    throw new LogError(
      'damaged',
      `${path}: begins with entry ${header.firstIndex}, the segment before ends with ${contents.index.lastIndex}`,
    );
}

/** Replays the intact records and sets `segment.end`. Returns the highest offset known to be synced. */
function readRecords(reader: BufferedReader, segment: Segment, contents: Contents, path: string): number {
  const { file, salt, sequence } = segment;
  let synced = SEGMENT_HEADER_BYTES;
  for (;;) {
    const offset = segment.end;
    let at = reader.cover(file, offset, offset + HEAD_BYTES);
    let head = readHead(reader.bytes, at, salt);
    if (head !== undefined && head.end > reader.bytes.length) {
      at = reader.cover(file, offset, reader.start + head.end);
      head = readHead(reader.bytes, at, salt);
    }
    if (head === undefined || !hasBody(reader.bytes, at, head, salt)) return synced;
    const wrong = contents.read(reader.bytes, at, head, { segment: sequence, offset });
    if (wrong !== undefined) throw new LogError('damaged', `${path}: offset ${offset}: ${wrong}`);
    segment.end = reader.start + head.end;
    synced = Math.max(synced, head.synced);
  }
}

/** Returns the end of the torn tail. Throws if the bytes after the last record indicate corruption. */
function cut(reader: BufferedReader, { file, end, salt }: Segment, path: string): number {
  const dirtyEnd = reader.endOfData(file, end);
  if (dirtyEnd === end) return end;
  // From the start of a sector, as looksTorn() expects. A record that reaches beyond the data counts as torn either way.
  const start = end - (end % SECTOR_BYTES);
  const bytes = file.read(start, dirtyEnd + HEAD_BYTES - start);
  for (let at = nextPlace(end); at < dirtyEnd; at = nextPlace(at)) {
    const head: RecordHead | undefined = readHead(bytes, at - start, salt);
    if (head !== undefined && head.synced > end) throw damage(path, end);
  }
  if (!looksTorn(bytes, end - start, salt)) throw damage(path, end);
  return dirtyEnd;
}

function damage(path: string, offset: number): LogError {
  return new LogError(
    'damaged',
    `${path}: offset ${offset}: the record here is damaged, and it was not the last write before a crash`,
  );
}
