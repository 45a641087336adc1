/**
 * Reassembles frames from a socket's byte stream. A body is copied at most once, into memory that its entries then share
 * for as long as the log caches them.
 */
import { readUint16, readUint32 } from '../../rings/messages/numbers.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import { KEPT_ABOVE, sumRange } from '../checksum.js';
import { entryBytes, ownBytes } from '../own-bytes.js';
import {
  ALIVE,
  FORWARD,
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
import { STEP_BYTES } from './frame-batch.js';
import { APPEND, bodyMax } from './message-types.js';
import { sumAppend } from './read-message.js';

/** Node.js reads a socket up to 32 times in a row, so this bounds the time for which others wait. */
const GAP_MAX = 256 * 1024;

function newBody(type: number, length: number): Uint8Array {
  if (type === APPEND || type === FORWARD) return entryBytes(length);
  return length <= SMALL_MAX ? new Uint8Array(length) : ownBytes(length);
}

export class FrameReader {
  readonly #onFrame: (type: number, body: Uint8Array) => void;
  /** Until this is set, only handshake and keep-alive frames are accepted. */
  isGreeted = false;
  #hasPreamble = false;
  /** Collects the preamble or a frame header. */
  readonly #head = new Uint8Array(FRAME_HEAD);
  #headBytes = 0;
  #body: Uint8Array | undefined;
  #bodyBytes = 0;
  #gap: Uint8Array | undefined;
  #crc = 0;
  /** The body is summed when it is complete, instead of piece by piece. */
  #sumsEntries = false;
  /** How much of this body had arrived at the last call of `slowFrameBytes`; -1 if it began later. */
  #seenBytes = -1;

  /** The callback may keep `body`. It is a plain Uint8Array, so slice() copies. */
  constructor(onFrame: (type: number, body: Uint8Array) => void) {
    this.#onFrame = onFrame;
  }

  /** Takes the first `length` bytes. Throws Malformed or OtherVersion, after which the reader is unusable. */
  take(chunk: Uint8Array, length: number = chunk.length): void {
    for (let at = 0; at < length;) {
      if (this.#body !== undefined) at = this.#takeBody(this.#body, chunk, at, length);
      else if (this.#hasPreamble) at = this.#takeHead(chunk, at, length);
      else at = this.#takePreamble(chunk, at, length);
    }
  }

  /** The place of the next bytes, if a body lacks at least `least`. `take` does not copy what was read into it. */
  gap(least: number): Uint8Array | undefined {
    const body = this.#body;
    const at = this.#bodyBytes;
    this.#gap = body !== undefined && body.length - at >= least ? body.subarray(at, at + GAP_MAX) : undefined;
    return this.#gap;
  }

  /** The size of the current frame if it was arriving at the last call already, and has advanced. Otherwise 0. */
  slowFrameBytes(): number {
    const hasAdvanced = this.#seenBytes >= 0 && this.#bodyBytes > this.#seenBytes;
    this.#seenBytes = this.#bodyBytes;
    return hasAdvanced ? (this.#body?.byteLength ?? 0) : 0;
  }

  #takePreamble(chunk: Uint8Array, at: number, limit: number): number {
    const end = this.#fill(chunk, at, limit, PREAMBLE_BYTES);
    const known = Math.min(this.#headBytes, MAGIC.length);
    if (String.fromCharCode(...this.#head.subarray(0, known)) !== MAGIC.slice(0, known))
      throw new Malformed('it is no ringshard node');
    if (this.#headBytes < PREAMBLE_BYTES) return end;
    const version = readUint16(this.#head, MAGIC.length);
    if (version !== VERSION) throw new OtherVersion(version);
    this.#hasPreamble = true;
    this.#headBytes = 0;
    return end;
  }

  #takeHead(chunk: Uint8Array, at: number, limit: number): number {
    const end = this.#fill(chunk, at, limit, FRAME_HEAD);
    if (this.#headBytes < FRAME_HEAD) return end;
    const length = readUint32(this.#head, 0);
    const type = readUint32(this.#head, FRAME_TYPE);
    const max = bodyMax(type);
    if (!this.isGreeted && type !== ALIVE && !HANDSHAKE_TYPES.includes(type))
      throw new Malformed('it has not said who it is');
    if (max < 0) throw new Malformed(`there are no frames of type ${type}`);
    if (length > max) throw new Malformed(`a frame of type ${type} has ${length} bytes, more than ${max}`);
    this.#body = newBody(type, length);
    this.#sumsEntries = type === APPEND && length > KEPT_ABOVE && length <= STEP_BYTES;
    this.#bodyBytes = 0;
    this.#seenBytes = -1;
    this.#crc = sumRange(this.#head, FRAME_TYPE, FRAME_HEAD, 0);
    if (length === 0) this.#finish(this.#body);
    return end;
  }

  #takeBody(body: Uint8Array, chunk: Uint8Array, at: number, limit: number): number {
    const end = Math.min(limit, at + body.byteLength - this.#bodyBytes);
    if (chunk !== this.#gap) copyBytes(body, this.#bodyBytes, chunk, at, end - at);
    if (!this.#sumsEntries) this.#crc = sumRange(chunk, at, end, this.#crc);
    this.#bodyBytes += end - at;
    if (this.#bodyBytes === body.byteLength) this.#finish(body);
    return end;
  }

  #finish(body: Uint8Array): void {
    const type = readUint32(this.#head, FRAME_TYPE);
    const crc = this.#sumsEntries ? sumAppend(body, this.#crc) : this.#crc;
    if (crc !== readUint32(this.#head, 4)) throw new Malformed(`a frame of type ${type} has a wrong checksum`);
    this.#body = undefined;
    this.#headBytes = 0;
    this.#onFrame(type, body);
  }

  /** Fills the header up to `size` bytes. Returns the next offset in `chunk`. */
  #fill(chunk: Uint8Array, at: number, limit: number, size: number): number {
    const end = Math.min(limit, at + size - this.#headBytes);
    copyBytes(this.#head, this.#headBytes, chunk, at, end - at);
    this.#headBytes += end - at;
    return end;
  }
}
