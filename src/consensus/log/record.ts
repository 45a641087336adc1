/**
 * The records that follow a segment's header. Little endian, and aligned to 8 bytes so that a scan past a damaged
 * record has few offsets to try.
 *
 *    0         4         8         12        16            22           28    29   30    31
 *   ┌─────────┬─────────┬─────────┬─────────┬─────────────┬────────────┬─────┬─────┬─────┬──────┐
 *   │ headCrc │ bodyCrc │ length  │ synced  │ index (48)  │ term (48)  │ kind│  0  │  0  │ type │
 *   ├─────────┴─────────┴────┬────┴─────────┴──┬──────────┴┬───────────┴─────┴─────┴─────┴──────┘
 *   │ data: `length` bytes   │ 0 to 7 bytes: 0 │ END (4)   │
 *   └────────────────────────┴─────────────────┴───────────┘
 *
 * - headCrc: CRC32 of bytes 4 to 31. bodyCrc: CRC32 of the rest. Both are seeded with the segment's salt, so that a
 *   record from another segment is never accepted.
 * - synced: the segment was durable up to this offset when the record was written. A bad record before that offset
 *   is therefore corruption, not a torn write.
 * - The last bytes of the header (`type`) and of END are never 0, so a cut-off record shows in a zero-filled file.
 *
 *   type        index             term                kind              data
 *   ENTRY       its index         its term            kind of entry     its data
 *   HARD_STATE  commit            term                0                 votedFor
 *   TRUNCATION  first removed     of the one before   0                 none
 *   SNAPSHOT    last covered      of that entry       1: replaces the   membership, as JSON
 *                                                     whole log
 */
import { copyBytes } from '../../base/copy-bytes.js';
import { writeUint32, writeUint48, writeZeroBytes } from '../../rings/messages/numbers.js';
import { sumAll, sumRange } from '../checksum.js';

/** Each type has two bits set, so that a single bit flip yields neither another type nor 0. */
export const ENTRY = 0x11;
export const HARD_STATE = 0x22;
export const TRUNCATION = 0x44;
export const SNAPSHOT = 0x88;

export const HEAD_BYTES = 32;
const CHECKSUM_BYTES = 8;
const END = 0xa5c3965a;
const END_BYTES = 4;
const ALIGNMENT = 8;
/** The unit that a disk writes atomically. */
export const SECTOR_BYTES = 512;

export interface RecordFields {
  readonly type: number;
  readonly kind: number;
  readonly index: number;
  readonly term: number;
  readonly synced: number;
}

export interface RecordHead extends RecordFields {
  readonly length: number;
  /** Offset after the record. */
  readonly end: number;
}

/** The size of a record with `length` bytes of data. */
export function recordBytes(length: number): number {
  return Math.ceil((HEAD_BYTES + length + END_BYTES) / ALIGNMENT) * ALIGNMENT;
}

/** Returns the offset after the record. */
export function writeRecord(
  into: Uint8Array,
  at: number,
  fields: RecordFields,
  data: Uint8Array,
  salt: number,
): number {
  copyBytes(into, at + HEAD_BYTES, data, 0, data.length);
  return endRecord(into, at, fields, data.length, salt, sumAll(data, salt));
}

/** Like `writeRecord`, for long data. Yields after every `stepBytes`. */
export function* writeRecordInSteps(
  into: Uint8Array,
  at: number,
  fields: RecordFields,
  data: Uint8Array,
  salt: number,
  stepBytes: number,
): Generator<void, void> {
  let crc = salt;
  for (let done = 0; done < data.length; done += stepBytes) {
    const part = data.subarray(done, done + stepBytes);
    into.set(part, at + HEAD_BYTES + done);
    crc = sumAll(part, crc);
    yield;
  }
  endRecord(into, at, fields, data.length, salt, crc);
}

/** Writes all but the data. `crc` is the checksum of the data. */
function endRecord(
  into: Uint8Array,
  at: number,
  fields: RecordFields,
  length: number,
  salt: number,
  crc: number,
): number {
  const end = at + recordBytes(length);
  const body = at + HEAD_BYTES;
  writeZeroBytes(into, body + length, end - END_BYTES);
  writeUint32(into, end - END_BYTES, END);
  writeUint32(into, at + 4, sumRange(into, body + length, end, crc));
  writeUint32(into, at + 8, length);
  writeUint32(into, at + 12, fields.synced);
  writeUint48(into, at + 16, fields.index);
  writeUint48(into, at + 22, fields.term);
  writeUint32(into, at + 28, (fields.type << 24) | fields.kind);
  writeUint32(into, at, sumRange(into, at + 4, body, salt));
  return end;
}

/** Returns undefined if there is no valid record header at `at`. */
export function readHead(bytes: Buffer, at: number, salt: number): RecordHead | undefined {
  if (at + HEAD_BYTES > bytes.length) return undefined;
  const tail = bytes.readUInt32LE(at + 28);
  const type = tail >>> 24;
  // Rejects most garbage without computing a checksum.
  if ((tail & 0x00ffff00) !== 0 || (type !== ENTRY && type !== HARD_STATE && type !== TRUNCATION && type !== SNAPSHOT))
    return undefined;
  if (sumRange(bytes, at + 4, at + HEAD_BYTES, salt) !== bytes.readUInt32LE(at)) return undefined;
  const length = bytes.readUInt32LE(at + 8);
  return {
    type,
    kind: tail & 0xff,
    index: bytes.readUIntLE(at + 16, 6),
    term: bytes.readUIntLE(at + 22, 6),
    synced: bytes.readUInt32LE(at + 12),
    length,
    end: at + recordBytes(length),
  };
}

export function hasBody(bytes: Buffer, at: number, head: RecordHead, salt: number): boolean {
  return head.end <= bytes.length && sumRange(bytes, at + HEAD_BYTES, head.end, salt) === bytes.readUInt32LE(at + 4);
}

/** A view of the record's data. */
export function dataOf(bytes: Buffer, at: number, head: RecordHead): Buffer {
  return bytes.subarray(at + HEAD_BYTES, at + HEAD_BYTES + head.length);
}

/**
 * Whether the invalid record at `at` can be a torn write: it runs past the end of the file, ends in a zero, or has a
 * sector that still holds the preallocated zeros.
 */
export function looksTorn(bytes: Buffer, at: number, salt: number): boolean {
  const end = readHead(bytes, at, salt)?.end ?? at + HEAD_BYTES;
  if (end > bytes.length || bytes[end - 1] === 0) return true;
  // No checksums: no record was written here.
  if (isZero(bytes, at, at + CHECKSUM_BYTES)) return true;
  for (let from = at; from < end;) {
    const to = Math.min(end, (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (isZero(bytes, from, to)) return true;
    from = to;
  }
  return false;
}

function isZero(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (bytes[at] !== 0) return false;
  return true;
}

/** The next offset at which a record can start. */
export function nextPlace(at: number): number {
  return at + ALIGNMENT;
}
