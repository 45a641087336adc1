/**
 * Builds frames that are sent together. Numbers and short data are copied into a shared buffer. Long data is only
 * referenced, so it must not change until the socket has written it.
 */
import { writeFloat64, writeUint32 } from '../../rings/messages/numbers.js';
import { KEPT_ABOVE, sumAll, sumRange } from '../checksum.js';
import { ownBytes } from '../own-bytes.js';
import { FRAME_HEAD, FRAME_TYPE } from './frame.js';

/** A separate write costs about as much as copying this many bytes. */
export const COPY_MAX: number = KEPT_ABOVE;
const BUFFER_BYTES = 64 * 1024;
/** The checksum of a longer frame is left to `sum`. */
export const STEP_BYTES: number = 2 * 1024 ** 2;

export function* piecesOf(chunks: readonly Uint8Array[]): Generator<Uint8Array> {
  for (const chunk of chunks) {
    for (let at = 0; at < chunk.byteLength; at += STEP_BYTES) yield chunk.subarray(at, at + STEP_BYTES);
  }
}

/** All batches of a thread fill one buffer after another. No byte is written twice, so a socket may keep its chunks. */
const shared: { buffer: Uint8Array; used: number } = { buffer: new Uint8Array(0), used: 0 };

export class FrameBatch {
  readonly #chunks: Uint8Array[] = [];
  /** The bytes from `#start` to `#at` are in no chunk yet. */
  #buffer = shared.buffer;
  #start = shared.used;
  #at = shared.used;
  /** The current frame's first chunk, its offset in that, and the number of bytes before it. */
  #firstChunk = 0;
  #head = 0;
  #before = 0;
  /** The chunks of each frame that lacks its checksum. */
  #unsummed: Uint8Array[][] | undefined;
  /** The total size. */
  bytes = 0;

  /** The buffers to write, in order. */
  get chunks(): readonly Uint8Array[] {
    this.#close();
    return this.#chunks;
  }

  begin(type: number): void {
    this.#before = this.bytes;
    const at = this.#claim(FRAME_HEAD);
    this.#head = at - this.#start;
    this.#firstChunk = this.#chunks.length;
    writeUint32(this.#buffer, at + FRAME_TYPE, type);
  }

  end(): void {
    const length = this.bytes - this.#before - FRAME_HEAD;
    if (this.#firstChunk !== this.#chunks.length) {
      this.#endChunks(length);
      return;
    }
    const head = this.#start + this.#head;
    writeUint32(this.#buffer, head, length);
    writeUint32(this.#buffer, head + 4, sumRange(this.#buffer, head + FRAME_TYPE, this.#at, 0));
  }

  /** Ends a frame that is not in one piece. */
  #endChunks(length: number): void {
    const head = (this.#chunks[this.#firstChunk] as Uint8Array).subarray(this.#head);
    const rest = this.chunks.slice(this.#firstChunk + 1);
    writeUint32(head, 0, length);
    if (length > STEP_BYTES) {
      this.#unsummed = [...(this.#unsummed ?? []), [head, ...rest]];
      return;
    }
    let crc = sumRange(head, FRAME_TYPE, head.length, 0);
    for (const chunk of rest) crc = sumAll(chunk, crc);
    writeUint32(head, 4, crc);
  }

  /** If not, `sum` must run before the batch is written. */
  get isSummed(): boolean {
    return this.#unsummed === undefined;
  }

  /** Fills in the checksums of long frames, in steps of about a millisecond. */
  *sum(): Generator<void> {
    for (const [first, ...rest] of this.#unsummed ?? []) {
      const head = first as Uint8Array;
      let crc = 0;
      let bytes = 0;
      for (const piece of piecesOf([head.subarray(FRAME_TYPE), ...rest])) {
        crc = sumAll(piece, crc);
        bytes += piece.byteLength;
        if (bytes < STEP_BYTES) continue;
        bytes = 0;
        yield;
      }
      writeUint32(head, 4, crc);
    }
    this.#unsummed = undefined;
  }

  u8(value: number): void {
    const at = this.#claim(1);
    this.#buffer[at] = value;
  }

  u32(value: number): void {
    const at = this.#claim(4);
    writeUint32(this.#buffer, at, value);
  }

  /** For the core's integers, which may exceed 48 bits. */
  f64(value: number): void {
    const at = this.#claim(8);
    writeFloat64(this.#buffer, at, value);
  }

  bytesOf(data: Uint8Array): void {
    if (data.length > COPY_MAX) {
      this.#close();
      this.#chunks.push(data);
      this.bytes += data.length;
      return;
    }
    const at = this.#claim(data.length);
    this.#buffer.set(data, at);
  }

  /** Returns an offset in `#buffer`, which it may replace. */
  #claim(bytes: number): number {
    const isLast = this.#buffer === shared.buffer && this.#at === shared.used;
    if (!isLast || this.#at + bytes > this.#buffer.length) this.#renew();
    this.bytes += bytes;
    this.#at += bytes;
    shared.used = this.#at;
    return this.#at - bytes;
  }

  #renew(): void {
    this.#close();
    shared.buffer = ownBytes(BUFFER_BYTES);
    this.#buffer = shared.buffer;
    this.#start = 0;
    this.#at = 0;
  }

  #close(): void {
    if (this.#at === this.#start) return;
    this.#chunks.push(this.#buffer.subarray(this.#start, this.#at));
    this.#start = this.#at;
  }
}
