/**
 * The files of an acceptor's registers (docs/internals/storage.md). Numbers are little endian.
 *
 *   segment   header | batch ... | zeros
 *   header    "RINGSREG" | u32 version | u32 salt | u48 sequence | u16 0 | u32 size of the file | u32 CRC32
 *   batch     u32 CRC32 of the next 12 bytes | u32 CRC32 of the changes | u32 their length | u32 the batch's offset |
 *             change ... | 1 to 16 bytes of 0xff, up to a multiple of 16
 *   change    u8 kind | u32 length of the key | u32 length of the value | key | value
 *
 * A batch's checksums start from the salt, which is random. So no value can pass for a batch.
 */
import { randomInt } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { LogError } from '../../log/log-error.js';

export const SET = 1;
export const DELETE = 2;
export const CLEAR = 3;
/** The key is the acceptor's state, in UTF-8. */
export const STATE = 4;
/** The key is the number of the oldest segment that is still needed. */
export const BASE = 5;
/** Ends a segment. The next one exists. */
export const SEAL = 6;

export const HEADER_BYTES = 32;
/** Also the alignment of batches, so that no head lies in two sectors. */
export const HEAD_BYTES = 16;
export const CHANGE_BYTES = 9;
const MAGIC = 'RINGSREG';
const VERSION = 1;
const PADDING = 0xff;
const NAME = /^(\d{12})\.reg$/;

export interface Header {
  readonly salt: number;
  readonly sequence: number;
  readonly size: number;
}

export function segmentName(sequence: number): string {
  return `${String(sequence).padStart(12, '0')}.reg`;
}

/** NaN if `name` is not that of a segment. */
export function sequenceOf(name: string): number {
  return Number(NAME.exec(name)?.[1]);
}

export function damaged(where: string, what: string): LogError {
  const advice =
    'Do not remove single files: the node would forget its promises. See "Damaged files" in docs/operate/repair.md';
  return new LogError('damaged', `${where}: ${what}. ${advice}`);
}

export function newHeader(sequence: number, size: number): Header & { readonly bytes: Buffer } {
  const bytes = Buffer.alloc(HEADER_BYTES);
  const salt = randomInt(2 ** 32);
  bytes.write(MAGIC, 'latin1');
  bytes.writeUInt32LE(VERSION, 8);
  bytes.writeUInt32LE(salt, 12);
  bytes.writeUIntLE(sequence, 16, 6);
  bytes.writeUInt32LE(size, 24);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 28)), 28);
  return { bytes, salt, sequence, size };
}

/** Throws a LogError. `where` is the file's path. */
export function readHeader(bytes: Buffer, where: string): Header {
  const isWhole = bytes.length >= HEADER_BYTES && crc32(bytes.subarray(0, 28)) === bytes.readUInt32LE(28);
  if (!isWhole || bytes.toString('latin1', 0, 8) !== MAGIC) throw damaged(where, 'the header is damaged');
  const version = bytes.readUInt32LE(8);
  if (version !== VERSION)
    throw new LogError('foreign', `${where}: has version ${version} of the format, this program knows ${VERSION}`);
  return { salt: bytes.readUInt32LE(12), sequence: bytes.readUIntLE(16, 6), size: bytes.readUInt32LE(24) };
}

/** The size of a batch whose changes have `length` bytes. */
export function batchBytes(length: number): number {
  return 2 * HEAD_BYTES + length - (length % HEAD_BYTES);
}

/** Collects changes for one write. */
export class Batch {
  /** The store's count of changes up to the last one in here. */
  upTo = 0;
  /** The BASE that it contains, or 0. */
  base = 0;
  /** Bytes of changes. */
  length = 0;
  #bytes: Buffer = Buffer.allocUnsafeSlow(4096);

  add(kind: number, key: string, value?: Uint8Array): void {
    const valueBytes = value?.length ?? 0;
    const at = HEAD_BYTES + this.length;
    this.length += CHANGE_BYTES + key.length + valueBytes;
    if (batchBytes(this.length) > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(Math.max(batchBytes(this.length), 2 * this.#bytes.length));
      this.#bytes.copy(larger, 0, 0, at);
      this.#bytes = larger;
    }
    const bytes = this.#bytes;
    bytes[at] = kind;
    bytes.writeUInt32LE(key.length, at + 1);
    bytes.writeUInt32LE(valueBytes, at + 5);
    bytes.write(key, at + CHANGE_BYTES, 'latin1');
    if (value !== undefined) bytes.set(value, at + CHANGE_BYTES + key.length);
  }

  /** The bytes to write at `offset` of a segment. They are valid until the batch changes. */
  finish(salt: number, offset: number): Buffer {
    const bytes = this.#bytes.subarray(0, batchBytes(this.length));
    bytes.fill(PADDING, HEAD_BYTES + this.length);
    bytes.writeUInt32LE(crc32(bytes.subarray(HEAD_BYTES, HEAD_BYTES + this.length), salt), 4);
    bytes.writeUInt32LE(this.length, 8);
    bytes.writeUInt32LE(offset, 12);
    bytes.writeUInt32LE(crc32(bytes.subarray(4, HEAD_BYTES), salt), 0);
    return bytes;
  }
}

/** The length of the changes that the head at `at` announces; -1 if there is no valid head. */
export function lengthAt(file: Buffer, at: number, salt: number): number {
  if (at + HEAD_BYTES > file.length || file.readUInt32LE(at + 12) !== at) return -1;
  return crc32(file.subarray(at + 4, at + HEAD_BYTES), salt) === file.readUInt32LE(at) ? file.readUInt32LE(at + 8) : -1;
}

/** The changes of the batch at `at`, if it is whole. */
export function changesAt(file: Buffer, at: number, salt: number): Buffer | undefined {
  const length = lengthAt(file, at, salt);
  if (length < 0 || at + batchBytes(length) > file.length) return undefined;
  const changes = file.subarray(at + HEAD_BYTES, at + HEAD_BYTES + length);
  return crc32(changes, salt) === file.readUInt32LE(at + 4) ? changes : undefined;
}

export type OnChange = (kind: number, key: string, value: Uint8Array) => void;

export function eachChange(changes: Buffer, onChange: OnChange): void {
  for (let at = 0; at < changes.length;) {
    const valueAt = at + CHANGE_BYTES + changes.readUInt32LE(at + 1);
    const end = valueAt + changes.readUInt32LE(at + 5);
    onChange(
      changes[at] as number,
      changes.toString('latin1', at + CHANGE_BYTES, valueAt),
      changes.subarray(valueAt, end),
    );
    at = end;
  }
}
