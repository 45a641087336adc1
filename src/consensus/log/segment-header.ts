/**
 * The first 128 bytes of a segment; little endian. A file gets its segment name only once its header is durable.
 *
 *    0            8          12        16            24             32              40
 *   ┌────────────┬──────────┬─────────┬─────────────┬──────────────┬───────────────┬─────────────┐
 *   │ "RINGSLOG" │ version  │ CRC32   │ sequence    │ firstIndex   │ termBefore    │ previousEnd │
 *   ├────────────┴──────────┴─────────┴──┬──────────┴──────────────┴───────────────┴─────────────┤
 *   │ 48: length of the cluster id (8)   │ 56: cluster id, then zeros up to 128                  │
 *   └────────────────────────────────────┴───────────────────────────────────────────────────────┘
 *
 * - CRC32: of all 128 bytes, with this field as 0. It is also the salt of the records' checksums.
 * - sequence: numbers the segments of a log, from 1.
 * - firstIndex: the next entry's index when the segment was started. termBefore: the previous entry's term.
 * - previousEnd: where the previous segment's records end, or 0 for the first segment. It reveals a segment that has
 *   lost its last records.
 */
import { crc32 } from 'node:zlib';
import { LogError } from './log-error.js';

export const SEGMENT_HEADER_BYTES = 128;
const MAGIC = 'RINGSLOG';
const VERSION = 1;
const CRC_AT = 12;
const CLUSTER_AT = 56;
export const CLUSTER_ID_BYTES_MAX = SEGMENT_HEADER_BYTES - CLUSTER_AT;

export interface SegmentHeader {
  readonly sequence: number;
  readonly firstIndex: number;
  readonly termBefore: number;
  readonly previousEnd: number;
  readonly clusterId: string;
}

/** Returns the salt. */
export function writeSegmentHeader(into: Buffer, header: SegmentHeader): number {
  into.fill(0, 0, SEGMENT_HEADER_BYTES);
  into.write(MAGIC, 0, 'latin1');
  into.writeUInt32LE(VERSION, 8);
  const { sequence, firstIndex, termBefore, previousEnd } = header;
  for (const [i, n] of [sequence, firstIndex, termBefore, previousEnd].entries())
    into.writeBigUInt64LE(BigInt(n), 16 + 8 * i);
  into.writeBigUInt64LE(BigInt(into.write(header.clusterId, CLUSTER_AT)), 48);
  const salt = crc32(into.subarray(0, SEGMENT_HEADER_BYTES));
  into.writeUInt32LE(salt, CRC_AT);
  return salt;
}

/** Throws a LogError if the header is invalid. `where` is the file's path, for the message. */
export function readSegmentHeader(bytes: Buffer, where: string): SegmentHeader & { readonly salt: number } {
  if (bytes.length < SEGMENT_HEADER_BYTES)
    throw new LogError('damaged', `${where}: ${bytes.length} bytes are less than the header of a log segment`);
  const copy = Buffer.from(bytes.subarray(0, SEGMENT_HEADER_BYTES));
  copy.writeUInt32LE(0, CRC_AT);
  const salt = bytes.readUInt32LE(CRC_AT);
  const isWhole = crc32(copy) === salt;
  if (copy.toString('latin1', 0, 8) !== MAGIC)
    throw new LogError('foreign', `${where}: is no log segment (it does not begin with ${MAGIC})`);
  if (!isWhole) throw new LogError('damaged', `${where}: the header (offset 0 to ${SEGMENT_HEADER_BYTES}) is damaged`);
  const version = copy.readUInt32LE(8);
  if (version !== VERSION)
    throw new LogError('foreign', `${where}: has version ${version} of the format, this program knows ${VERSION}`);
  const [sequence = 0, firstIndex = 0, termBefore = 0, previousEnd = 0, length = 0] = [16, 24, 32, 40, 48].map((at) =>
    Number(copy.readBigUInt64LE(at)),
  );
  const clusterId = copy.toString('utf8', CLUSTER_AT, CLUSTER_AT + length);
  return { sequence, firstIndex, termBefore, previousEnd, clusterId, salt };
}

const NAME = /^(\d{12})\.log$/;

export function segmentName(sequence: number): string {
  return `${String(sequence).padStart(12, '0')}.log`;
}

/** Returns undefined if `name` is not a segment name. */
export function sequenceOf(name: string): number | undefined {
  const digits = NAME.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
