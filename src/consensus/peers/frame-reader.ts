/**
 * Reassembles frames from a socket's byte stream. Each body is copied once into its own buffer, which its entries then
 * share for as long as the log caches them.
 */
import { crc32 } from 'node:zlib';
import { ownBytes } from '../own-bytes.js';
import {
  ALIVE,
  FRAME_HEAD,
  FRAME_TYPE,
  HANDSHAKE_TYPES,
  MAGIC,
  Malformed,
  OtherVersion,
  PREAMBLE_BYTES,
  SMALL_MAX,
  VERSION,
} from './frame.js';
import { bodyMax } from './message-types.js';

export class FrameReader {
  readonly #onFrame: (type: number, body: Uint8Array) => void;
  /** Until this is set, only handshake and keep-alive frames are accepted. */
  isGreeted = false;
  #hasPreamble = false;
  /** Collects the preamble or a frame header. */
  readonly #head = Buffer.alloc(FRAME_HEAD);
  #headBytes = 0;
  #body: Uint8Array | undefined;
  #bodyBytes = 0;
  #crc = 0;
  /** How much of this body had arrived at the last call of `slowFrameBytes`; -1 if it began later. */
  #seenBytes = -1;

  /** The callback may keep `body`. It is a plain Uint8Array, so slice() copies. */
  constructor(onFrame: (type: number, body: Uint8Array) => void) {
    this.#onFrame = onFrame;
  }

  /** Throws Malformed or OtherVersion, after which the reader is unusable. */
  take(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.byteLength; ) {
      if (this.#body !== undefined) at = this.#takeBody(this.#body, chunk, at);
      else if (this.#hasPreamble) at = this.#takeHead(chunk, at);
      else at = this.#takePreamble(chunk, at);
    }
  }

  /** The size of the current frame if it was arriving at the last call already, and has advanced. Otherwise 0. */
  slowFrameBytes(): number {
    const hasAdvanced = this.#seenBytes >= 0 && this.#bodyBytes > this.#seenBytes;
    this.#seenBytes = this.#bodyBytes;
    return hasAdvanced ? (this.#body?.byteLength ?? 0) : 0;
  }

  #takePreamble(chunk: Uint8Array, at: number): number {
    const end = this.#fill(chunk, at, PREAMBLE_BYTES);
    const known = Math.min(this.#headBytes, MAGIC.length);
    if (this.#head.toString('latin1', 0, known) !== MAGIC.slice(0, known))
      throw new Malformed('it is no ringshard node');
    if (this.#headBytes < PREAMBLE_BYTES) return end;
    const version = this.#head.readUInt16LE(MAGIC.length);
    if (version !== VERSION) throw new OtherVersion(version);
    this.#hasPreamble = true;
    this.#headBytes = 0;
    return end;
  }

  #takeHead(chunk: Uint8Array, at: number): number {
    const end = this.#fill(chunk, at, FRAME_HEAD);
    if (this.#headBytes < FRAME_HEAD) return end;
    const length = this.#head.readUInt32LE(0);
    const type = this.#head.readUInt32LE(FRAME_TYPE);
    const max = bodyMax(type);
    if (!this.isGreeted && type !== ALIVE && !HANDSHAKE_TYPES.includes(type))
      throw new Malformed('it has not said who it is');
    if (max < 0) throw new Malformed(`there are no frames of type ${type}`);
    if (length > max) throw new Malformed(`a frame of type ${type} has ${length} bytes, more than ${max}`);
    this.#body = length <= SMALL_MAX ? new Uint8Array(length) : ownBytes(length);
    this.#bodyBytes = 0;
    this.#seenBytes = -1;
    this.#crc = crc32(this.#head.subarray(FRAME_TYPE));
    if (length === 0) this.#finish(this.#body);
    return end;
  }

  #takeBody(body: Uint8Array, chunk: Uint8Array, at: number): number {
    const end = Math.min(chunk.byteLength, at + body.byteLength - this.#bodyBytes);
    const piece = chunk.subarray(at, end);
    body.set(piece, this.#bodyBytes);
    this.#crc = crc32(piece, this.#crc);
    this.#bodyBytes += end - at;
    if (this.#bodyBytes === body.byteLength) this.#finish(body);
    return end;
  }

  #finish(body: Uint8Array): void {
    const type = this.#head.readUInt32LE(FRAME_TYPE);
    if (this.#crc !== this.#head.readUInt32LE(4)) throw new Malformed(`a frame of type ${type} has a wrong checksum`);
    this.#body = undefined;
    this.#headBytes = 0;
    this.#onFrame(type, body);
  }

  /** Fills the header up to `size` bytes. Returns the next offset in `chunk`. */
  #fill(chunk: Uint8Array, at: number, size: number): number {
    const end = Math.min(chunk.byteLength, at + size - this.#headBytes);
    this.#head.set(chunk.subarray(at, end), this.#headBytes);
    this.#headBytes += end - at;
    return end;
  }
}
