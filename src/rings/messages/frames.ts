/**
 * TypeScript access to batches and frames (layout: engine/layout/batch.ts). Reads the frames that the framer hands to
 * the acceptor, writes batches for the acceptor's own requests, and iterates over consecutive batches.
 */

import { copyBytes } from '../../base/copy-bytes.js';
import {
  ARG_EXTERNAL,
  ARG_LENGTH,
  BATCH_CONNECTION,
  BATCH_DATABASE,
  BATCH_EXCHANGE,
  BATCH_FLAGS,
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_PROTOCOL,
  BATCH_REMOTE,
  BATCH_SIZE,
  BATCH_STALE,
  FRAME_ARGC,
  FRAME_BOUND,
  FRAME_COMMAND,
  FRAME_EXTERNALS,
  FRAME_HASH,
  FRAME_HEADER,
  FRAME_JOIN,
  FRAME_SIZE,
  FRAME_SPELLING_SHIFT,
} from '../../engine/layout/batch.js';
import { CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from '../../engine/layout/chunk.js';
import { readUint16, readUint32 } from './numbers.js';

/** A request that the acceptor answers: the command's id (0: not known) and the arguments, copied. */
export interface Request {
  readonly command: number;
  readonly args: readonly Uint8Array[];
  /** The letter case of the command's name (commands/spelling.ts). */
  readonly spelling?: number | undefined;
}

/** Whether the frame at byte offset `at` stores all its arguments inline. */
export function isWhole(bytes: Uint8Array, at: number): boolean {
  return (readUint32(bytes, at + FRAME_JOIN) & FRAME_EXTERNALS) === 0;
}

/** The letter case of the command's name in the frame at byte offset `at`. */
export function spellingOf(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at + FRAME_JOIN + 2] as number) | ((bytes[at + FRAME_JOIN + 3] as number) << 8)) >>
    (FRAME_SPELLING_SHIFT - 16)
  );
}

/** Reads the frame at byte offset `at` of a memory. */
export function readFrame(bytes: Uint8Array, at: number): Request {
  const cursor = new FrameArguments(bytes, at);
  const args: Uint8Array[] = [];
  for (; cursor.left !== 0; cursor.skip()) args.push(cursor.copy());
  return { command: cursor.command, args, spelling: spellingOf(bytes, at) };
}

/** A cursor over a frame's arguments. */
export class FrameArguments {
  readonly #bytes: Uint8Array;
  #at: number;
  readonly command: number;
  /** Number of arguments from the current one on. */
  left: number;

  constructor(bytes: Uint8Array, frame: number) {
    this.#bytes = bytes;
    this.#at = frame + FRAME_HEADER;
    this.command = readUint16(bytes, frame + FRAME_COMMAND);
    this.left = readUint32(bytes, frame + FRAME_ARGC);
  }

  /** The current argument's address. */
  get at(): number {
    return this.#at;
  }

  /** The current argument, or the one at an earlier address. Valid as long as the frame. */
  peek(at: number = this.#at): Uint8Array {
    const word = readUint32(this.#bytes, at);
    const length = word & ARG_LENGTH;
    const start = at + 4;
    if ((word & ARG_EXTERNAL) === 0) return this.#bytes.subarray(start, start + length);
    return readChunks(this.#bytes, readUint32(this.#bytes, start), length);
  }

  /** The current argument, in memory of its own. */
  copy(): Uint8Array {
    const word = readUint32(this.#bytes, this.#at);
    if ((word & ARG_EXTERNAL) !== 0) return this.peek();
    // `slice` of shared memory takes several times as long.
    const copy = new Uint8Array(word & ARG_LENGTH);
    copyBytes(copy, 0, this.#bytes, this.#at + 4, copy.length);
    return copy;
  }

  skip(): void {
    const word = readUint32(this.#bytes, this.#at);
    this.#at += (word & ARG_EXTERNAL) === 0 ? 4 + (((word & ARG_LENGTH) + 3) & ~3) : 8;
    this.left--;
  }
}

function readChunks(bytes: Uint8Array, first: number, length: number): Uint8Array {
  const whole = new Uint8Array(length);
  let at = 0;
  for (let chunk = first; chunk !== 0; chunk = readUint32(bytes, chunk + CHUNK_NEXT)) {
    const used = readUint32(bytes, chunk + CHUNK_USED);
    copyBytes(whole, at, bytes, chunk + CHUNK_HEADER, used);
    at += used;
  }
  return whole;
}

export interface BatchHeader {
  readonly connection: number;
  readonly exchange: number;
  readonly flags: number;
  readonly database: number;
  readonly protocol: number;
}

/** Bytes of a frame with these arguments. */
export function frameSize(args: readonly Uint8Array[]): number {
  let size = FRAME_HEADER;
  for (const arg of args) size += 4 + ((arg.byteLength + 3) & ~3);
  return (size + 7) & ~7;
}

/** Writes a frame of `frameSize` bytes. `hash` is that of the command's first key, 0n without one. */
export function writeFrame(view: DataView, command: number, args: readonly Uint8Array[], hash: bigint): void {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  bytes.fill(0, 0, FRAME_HEADER);
  view.setUint32(FRAME_SIZE, view.byteLength, true);
  view.setUint16(FRAME_COMMAND, command, true);
  view.setUint32(FRAME_ARGC, args.length, true);
  view.setBigUint64(FRAME_HASH, hash, true);
  let at = FRAME_HEADER;
  for (const arg of args) {
    view.setUint32(at, arg.byteLength, true);
    bytes.set(arg, at + 4);
    at += 4 + ((arg.byteLength + 3) & ~3);
  }
}

/** A batch of one frame. `bytes` are the zeros that it is written over. */
export function writeBatch(
  header: BatchHeader,
  command: number,
  args: readonly Uint8Array[],
  hash: bigint,
  bound = 0,
  bytes: Uint8Array = new Uint8Array(BATCH_HEADER + frameSize(args)),
): Uint8Array {
  const { buffer, byteOffset, length } = bytes;
  writeBatchHeader(new DataView(buffer, byteOffset), header, length);
  writeFrame(new DataView(buffer, byteOffset + BATCH_HEADER, length - BATCH_HEADER), command, args, hash);
  bytes[BATCH_HEADER + FRAME_BOUND] = bound;
  return bytes;
}

/** Space that `wrapBatch` needs before the argument. */
export const WRAP_BYTES: number = BATCH_HEADER + FRAME_HEADER + 4;

/**
 * Builds a one-frame batch in place around its only argument, to avoid a copy. The argument starts at `at`, its length
 * is a multiple of 8, and WRAP_BYTES must be free before it. Returns a view of the batch.
 */
export function wrapBatch(
  bytes: Uint8Array,
  at: number,
  length: number,
  header: BatchHeader,
  command: number,
): Uint8Array {
  // Pad the frame to a multiple of 8 bytes.
  const size = WRAP_BYTES + length + 4;
  const view = new DataView(bytes.buffer, bytes.byteOffset + at - WRAP_BYTES, size);
  bytes.fill(0, at - WRAP_BYTES, at);
  writeBatchHeader(view, header, size);
  view.setUint32(BATCH_HEADER + FRAME_SIZE, size - BATCH_HEADER, true);
  view.setUint16(BATCH_HEADER + FRAME_COMMAND, command, true);
  view.setUint32(BATCH_HEADER + FRAME_ARGC, 1, true);
  view.setUint32(WRAP_BYTES - 4, length, true);
  return new Uint8Array(bytes.buffer, view.byteOffset, size);
}

/** A batch that refers to a frame stored at `address` in memory number `memory` (wasm/loader.ts). */
export function writeRemoteBatch(header: BatchHeader, memory: number, address: number, frameBytes: number): Uint8Array {
  // Leave space for a frame without arguments, which replaces the real one if loading fails.
  const bytes = new Uint8Array(BATCH_HEADER + FRAME_HEADER);
  const view = new DataView(bytes.buffer);
  writeBatchHeader(view, { ...header, flags: header.flags | BATCH_REMOTE }, bytes.byteLength);
  view.setUint32(BATCH_HEADER, memory, true);
  view.setUint32(BATCH_HEADER + 4, address, true);
  view.setUint32(BATCH_HEADER + 8, frameBytes, true);
  return bytes;
}

export function writeBatchHeader(view: DataView, header: BatchHeader, size: number): void {
  view.setUint32(BATCH_SIZE, size, true);
  view.setUint32(BATCH_CONNECTION, header.connection, true);
  view.setUint32(BATCH_EXCHANGE, header.exchange, true);
  view.setUint16(BATCH_FRAMES, 1, true);
  view.setUint8(BATCH_FLAGS, header.flags);
  view.setUint8(BATCH_DATABASE, header.database);
  view.setUint8(BATCH_PROTOCOL, header.protocol);
  view.setUint8(BATCH_STALE, 0);
}

/** Calls `visit` with each batch of a memory from `start` to `end`. */
export function eachBatch(
  from: Uint8Array,
  start: number,
  end: number,
  visit: (at: number, size: number) => void,
): void {
  for (let at = start; at < end;) {
    const size = readUint32(from, at + BATCH_SIZE);
    visit(at, size);
    at += size;
  }
}
