/**
 * Builds frames that are sent together. Numbers and short data are copied into the batch's buffers. Long data is only
 * referenced, so it must not change until the socket has written it.
 */
import { crc32 } from 'node:zlib';
import { FRAME_HEAD, FRAME_TYPE } from './frame.js';

/** A separate write costs about as much as copying this many bytes. */
export const COPY_MAX = 8192;
const BUFFER_BYTES = 4096;
/** The checksum of a longer frame is left to `sum`. */
export const STEP_BYTES: number = 2 * 1024 ** 2;

export function* piecesOf(chunks: readonly Uint8Array[]): Generator<Uint8Array> {
  for (const chunk of chunks) {
    for (let at = 0; at < chunk.byteLength; at += STEP_BYTES) yield chunk.subarray(at, at + STEP_BYTES);
  }
}

export class FrameBatch {
  /** The buffers to write, in order. */
  readonly chunks: Uint8Array[] = [];
  #buffer: Buffer;
  #start = 0;
  #at = 0;
  #head = 0;
  #headBuffer: Buffer;
  /** The current frame's first chunk, and the number of bytes before it. */
  #firstChunk = 0;
  #before = 0;
  #bytes = 0;
  /** The chunks of each frame that lacks its checksum. */
  #unsummed: Uint8Array[][] | undefined;

  /** `capacity` is the expected number of copied bytes. */
  constructor(capacity = BUFFER_BYTES) {
    this.#buffer = Buffer.allocUnsafe(Math.max(capacity, FRAME_HEAD));
    this.#headBuffer = this.#buffer;
  }

  /** Total size of the completed frames. */
  get bytes(): number {
    return this.#bytes;
  }

  begin(type: number): void {
    this.#need(FRAME_HEAD);
    this.#headBuffer = this.#buffer;
    this.#head = this.#at;
    this.#firstChunk = this.chunks.length;
    this.#before = this.#bytes;
    this.#buffer.writeUInt32LE(type, this.#at + FRAME_TYPE);
    this.#at += FRAME_HEAD;
  }

  end(): void {
    this.#close();
    const { chunks } = this;
    const length = this.#bytes - this.#before - FRAME_HEAD;
    this.#headBuffer.writeUInt32LE(length, this.#head);
    if (length > STEP_BYTES) {
      this.#unsummed = [...(this.#unsummed ?? []), chunks.slice(this.#firstChunk)];
      return;
    }
    let crc = 0;
    for (let i = this.#firstChunk; i < chunks.length; i++) {
      const chunk = chunks[i] as Uint8Array;
      crc = crc32(i === this.#firstChunk ? chunk.subarray(FRAME_TYPE) : chunk, crc);
    }
    this.#headBuffer.writeUInt32LE(crc, this.#head + 4);
  }

  /** If not, `sum` must run before the batch is written. */
  get isSummed(): boolean {
    return this.#unsummed === undefined;
  }

  /** Fills in the checksums of long frames, in steps of about a millisecond. */
  *sum(): Generator<void> {
    for (const [first, ...rest] of this.#unsummed ?? []) {
      const head = first as Buffer;
      let crc = 0;
      let bytes = 0;
      for (const piece of piecesOf([head.subarray(FRAME_TYPE), ...rest])) {
        crc = crc32(piece, crc);
        bytes += piece.byteLength;
        if (bytes < STEP_BYTES) continue;
        bytes = 0;
        yield;
      }
      head.writeUInt32LE(crc, 4);
    }
    this.#unsummed = undefined;
  }

  u8(value: number): void {
    this.#need(1);
    this.#buffer[this.#at++] = value;
  }

  u32(value: number): void {
    this.#need(4);
    this.#at = this.#buffer.writeUInt32LE(value, this.#at);
  }

  /** For the core's integers, which may exceed 48 bits. */
  f64(value: number): void {
    this.#need(8);
    this.#at = this.#buffer.writeDoubleLE(value, this.#at);
  }

  bytesOf(data: Uint8Array): void {
    if (data.byteLength > COPY_MAX) {
      this.#close();
      this.#push(data);
      return;
    }
    this.#need(data.byteLength);
    this.#buffer.set(data, this.#at);
    this.#at += data.byteLength;
  }

  #need(bytes: number): void {
    if (this.#at + bytes <= this.#buffer.length) return;
    this.#close();
    this.#buffer = Buffer.allocUnsafe(Math.max(bytes, BUFFER_BYTES));
    this.#start = 0;
    this.#at = 0;
  }

  #close(): void {
    if (this.#at === this.#start) return;
    this.#push(this.#buffer.subarray(this.#start, this.#at));
    this.#start = this.#at;
  }

  #push(chunk: Uint8Array): void {
    this.chunks.push(chunk);
    this.#bytes += chunk.byteLength;
  }
}
