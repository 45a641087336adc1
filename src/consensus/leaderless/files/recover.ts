/**
 * Reads and verifies the segments at startup. A batch is written only when the one before it has been synced, so a crash
 * can tear only the very last one. Anything else that is wrong is damage.
 */
import type { Disk, Done } from '../../log/disk.js';
import { LogError } from '../../log/log-error.js';
import { SPARE_NAME } from '../../log/recover.js';
import {
  BASE,
  batchBytes,
  changesAt,
  damaged,
  eachChange,
  HEAD_BYTES,
  HEADER_BYTES,
  lengthAt,
  type OnChange,
  readHeader,
  SEAL,
  segmentName,
  sequenceOf,
} from './format.js';

const SECTOR = 512;

export interface Segment {
  readonly sequence: number;
  readonly salt: number;
  readonly size: number;
  /** Where the next batch goes. */
  end: number;
}

/** Bytes that have to be written and synced before the store is used. */
interface Repair {
  readonly sequence: number;
  readonly at: number;
  readonly bytes: Buffer;
}

export interface Recovered {
  /** The sealed segments that are still needed. */
  readonly sealed: Segment[];
  /** The segment in use and the empty one after it, as far as they exist. */
  readonly unsealed: Segment[];
  /** Files that a compaction has made superfluous. */
  readonly obsolete: readonly number[];
  readonly repairs: readonly Repair[];
}

/** Passes on all changes in order, except BASE and SEAL. Throws a LogError, or the disk's error. */
export function recover(disk: Disk, onChange: OnChange): Recovered {
  const numbers = listSegments(disk);
  // A compaction's removals may have become durable in any order.
  const run = numbers.slice(numbers.findLastIndex((sequence, i) => sequence - 1 !== numbers[i - 1]));
  const sealed: Segment[] = [];
  const unsealed: Segment[] = [];
  let base = 1;
  let last: Repair[] = [];
  const torn: Repair[] = [];
  for (const sequence of run) {
    const [segment, file, where] = readSegment(disk, sequence);
    let isSealed = false;
    const lastAt = replay(file, segment, (kind, key, value) => {
      if (kind === BASE) base = Number(key);
      else if (kind === SEAL) isSealed = true;
      else onChange(kind, key, value);
    });
    const used = endOfData(file);
    const [open] = unsealed;
    if (open !== undefined && used > HEADER_BYTES)
      throw damaged(disk.pathOf(segmentName(open.sequence)), `offset ${open.end}: the rest of this file is lost`);
    if (used > segment.end && (isSealed || !looksTorn(file, segment, used)))
      throw damaged(where, `offset ${segment.end}: the registers here are damaged`);
    if (used > segment.end) torn.push({ sequence, at: segment.end, bytes: Buffer.alloc(used - segment.end) });
    if (lastAt !== 0) last = [{ sequence, at: lastAt, bytes: file.subarray(lastAt, segment.end) }];
    (isSealed ? sealed : unsealed).push(segment);
  }
  const [first = base] = run;
  const missing = first > base ? first - 1 : run.length > 0 && unsealed.length === 0 ? first + run.length : 0;
  if (missing !== 0) throw damaged(disk.pathOf(segmentName(missing)), 'this file is missing');
  return {
    sealed: sealed.filter(({ sequence }) => sequence >= base),
    unsealed,
    obsolete: numbers.filter((sequence) => sequence < base),
    // The last batch may be only in the kernel's cache, and after a failed sync not even marked as unwritten.
    repairs: [...last, ...torn],
  };
}

/** Moves the segment's end past its whole batches. Returns where the last one begins, or 0. */
function replay(file: Buffer, segment: Segment, onChange: OnChange): number {
  for (let lastAt = 0; ;) {
    const changes = changesAt(file, segment.end, segment.salt);
    if (changes === undefined) return lastAt;
    eachChange(changes, onChange);
    lastAt = segment.end;
    segment.end += batchBytes(changes.length);
  }
}

function listSegments(disk: Disk): number[] {
  const names = disk.list().filter((name) => name !== SPARE_NAME);
  const foreign = names.find((name) => Number.isNaN(sequenceOf(name)));
  if (foreign !== undefined)
    throw new LogError('foreign', `${disk.pathOf(foreign)}: is no file of the leaderless database; move it away`);
  return names.map(sequenceOf).sort((a, b) => a - b);
}

function readSegment(disk: Disk, sequence: number): [Segment, Buffer, string] {
  const where = disk.pathOf(segmentName(sequence));
  const file = disk.open(segmentName(sequence));
  try {
    const bytes = file.read(0, file.size());
    const header = readHeader(bytes, where);
    if (header.sequence !== sequence)
      throw damaged(where, `this is ${segmentName(header.sequence)} under another name`);
    if (bytes.length < header.size) throw damaged(where, `it has ${bytes.length} of its ${header.size} bytes`);
    return [{ ...header, end: HEADER_BYTES }, bytes, where];
  } finally {
    file.close();
  }
}

/** Where the trailing zeros begin. */
function endOfData(file: Buffer): number {
  let end = file.length;
  while (end > 0 && file[end - 1] === 0) end--;
  return end;
}

/** A torn write into zeros is cut short, or lacks sectors. And no batch follows it. */
function looksTorn(file: Buffer, { end: start, salt }: Segment, used: number): boolean {
  const isBlank = (from: number, to: number) => file.subarray(from, to).every((byte) => byte === 0);
  const length = lengthAt(file, start, salt);
  if (length < 0) {
    for (let at = start; at < used; at += HEAD_BYTES) if (lengthAt(file, at, salt) >= 0) return false;
    return used <= start + HEAD_BYTES || isBlank(start, start - (start % SECTOR) + SECTOR);
  }
  const end = start + batchBytes(length);
  if (used !== end) return used < end;
  for (let at = start - (start % SECTOR) + SECTOR; at < end; at += SECTOR) if (isBlank(at, at + SECTOR)) return true;
  return false;
}

/** Makes what was read durable, and erases a torn batch. */
export function repair(disk: Disk, [first, ...rest]: readonly Repair[], done: Done): void {
  if (first === undefined) {
    done(undefined);
    return;
  }
  const file = disk.open(segmentName(first.sequence));
  const end: Done = (error) => {
    file.close();
    if (error === undefined) repair(disk, rest, done);
    else done(error);
  };
  file.write(first.bytes, first.at, (error) => (error === undefined ? file.datasync(end) : end(error)));
}
