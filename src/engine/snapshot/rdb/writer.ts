/** The state of encoding one value (value-writer.ts), and what the writers of all types share. */
import { moveBytes } from "../../base/bytes";
import { Span, spanData, spanLength } from "../../base/span";
import { RDB_WRITER_SIZE } from "../../layout/memory";
import { addElementHash, endHash, mixBytes } from "./digest";
import { writeLength, writeString } from "./write";

/** A longer string is written as it is stored, in pieces of this size. The digest needs a multiple of 8. */
export const WRITER_PIECE: u32 = 16 * 1024;
/** The most that one step writes. It ends once it has written WRITER_PIECE bytes or WRITTEN_PER_STEP elements. */
export const WRITER_STEP_BYTES: u32 = 2 * WRITER_PIECE + 256;
export const WRITTEN_PER_STEP: u32 = 512;
export const SURVEYED_PER_STEP: u32 = 2048;

@unmanaged
export class ValueWriter {
  /** A pinned Dict or TreeValue, and its item type. */
  value: usize;
  type: u32;
  /** Elements that have expired at this time are omitted. */
  time: i64;
  /** Milliseconds to subtract from expiry times. */
  ahead: i64;
  /** Without compression, the output depends only on the value. */
  compresses: bool;
  /** The digest does not depend on times. It still shows whether an element expires. */
  ignoresTimes: bool;
  /** From the survey of a stream: a consumer's active time differs from its seen time. */
  hasActiveTimes: bool;

  /** The survey's position, and its results: the elements that are not expired, and their earliest expiry or NEVER. */
  surveyed: u32;
  rdbType: u32;
  live: u32;
  earliest: i64;

  /** The digest of the elements so far, and the hash of the current one. `rewindWriter` clears the fields from here. */
  sum: u64;
  hash: u64;
  /** The position: an element, and an offset in its name or value. */
  rank: u32;
  offset: u32;
  isInValue: bool;
  hasBegun: bool;
  isDone: bool;
}

/** Goes back to the first byte, keeping the survey. A writer has RDB_WRITER_SIZE bytes, enough for any subclass. */
export function rewindWriter(writer: ValueWriter): void {
  const kept = offsetof<ValueWriter>("sum");
  memory.fill(changetype<usize>(writer) + kept, 0, RDB_WRITER_SIZE - kept);
}

/** Writes and hashes the next piece of an RDB string. After the last, `offset` is 0 again. */
export function writePiece(writer: ValueWriter, to: usize, bytes: Span): usize {
  const length = spanLength(bytes);
  if (length > WRITER_PIECE || !writer.compresses) {
    return copyPiece(writer, writer.offset == 0 ? writeLength(to, length) : to, bytes);
  }
  writer.hash = mixBytes(writer.hash, spanData(bytes), length);
  return writeString(to, spanData(bytes), length);
}

/** Like `writePiece`, for the bare bytes. */
export function copyPiece(writer: ValueWriter, to: usize, bytes: Span): usize {
  const from = spanData(bytes) + writer.offset;
  const left = spanLength(bytes) - writer.offset;
  const size = min(left, WRITER_PIECE);
  writer.hash = mixBytes(writer.hash, from, size);
  writer.offset = size == left ? 0 : writer.offset + size;
  moveBytes(to, from, size);
  return to + size;
}

/** Adds the current element to the digest. */
@inline
export function endElement(writer: ValueWriter): void {
  writer.sum = addElementHash(writer.type, writer.sum, endHash(writer.hash));
}
