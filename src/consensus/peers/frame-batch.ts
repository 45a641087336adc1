/**
 * Builds frames that are sent together. Numbers and short data are copied into the batch's buffers. Long data is only
 * referenced, so it must not change until the socket has written it.
 */
import { crc32 } from 'node:zlib';
import { FRAME_HEAD, FRAME_TYPE } from './frame.js';

/** A separate write costs about as much as copying this many bytes. */
export const COPY_MAX = 8192;
const BUFFER_BYTES = 4096;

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
    let crc = 0;
    for (let i = this.#firstChunk; i < chunks.length; i++) {
      const chunk = chunks[i] as Uint8Array;
      crc = crc32(i === this.#firstChunk ? chunk.subarray(FRAME_TYPE) : chunk, crc);
    }
    this.#headBuffer.writeUInt32LE(this.#bytes - this.#before - FRAME_HEAD, this.#head);
    this.#headBuffer.writeUInt32LE(crc, this.#head + 4);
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
