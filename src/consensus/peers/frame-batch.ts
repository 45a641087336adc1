/**
 * Builds frames that are sent together. Numbers and short data are copied into the batch's buffers. Long data is only
 * referenced, so it must not change until the socket has written it.
 */
import { crc32 } from 'node:zlib';
import { FRAME_HEAD, FRAME_TYPE } from './frame.js';

/** A separate write costs about as much as copying this many bytes. */
export const COPY_MAX = 8192;
const ROOM_BYTES = 4096;

export class FrameBatch {
  /** The buffers to write, in order. */
  readonly pieces: Uint8Array[] = [];
  #room: Buffer;
  #start = 0;
  #at = 0;
  #head = 0;
  #headRoom: Buffer;
  /** The current frame's first chunk, and the number of bytes before it. */
  #firstPiece = 0;
  #before = 0;
  #bytes = 0;

  /** `capacity` is the expected number of copied bytes. */
  constructor(roomBytes = ROOM_BYTES) {
    this.#room = Buffer.allocUnsafe(Math.max(roomBytes, FRAME_HEAD));
    this.#headRoom = this.#room;
  }

  /** Total size of the completed frames. */
  get bytes(): number {
    return this.#bytes;
  }

  begin(type: number): void {
    this.#need(FRAME_HEAD);
    this.#headRoom = this.#room;
    this.#head = this.#at;
    this.#firstPiece = this.pieces.length;
    this.#before = this.#bytes;
    this.#room.writeUInt32LE(type, this.#at + FRAME_TYPE);
    this.#at += FRAME_HEAD;
  }

  end(): void {
    this.#close();
    const { pieces } = this;
    let crc = 0;
    for (let i = this.#firstPiece; i < pieces.length; i++) {
      const piece = pieces[i] as Uint8Array;
      crc = crc32(i === this.#firstPiece ? piece.subarray(FRAME_TYPE) : piece, crc);
    }
    this.#headRoom.writeUInt32LE(this.#bytes - this.#before - FRAME_HEAD, this.#head);
    this.#headRoom.writeUInt32LE(crc, this.#head + 4);
  }

  u8(value: number): void {
    this.#need(1);
    this.#room[this.#at++] = value;
  }

  u32(value: number): void {
    this.#need(4);
    this.#at = this.#room.writeUInt32LE(value, this.#at);
  }

  /** For the core's integers, which may exceed 48 bits. */
  f64(value: number): void {
    this.#need(8);
    this.#at = this.#room.writeDoubleLE(value, this.#at);
  }

  bytesOf(data: Uint8Array): void {
    if (data.byteLength > COPY_MAX) {
      this.#close();
      this.#push(data);
      return;
    }
    this.#need(data.byteLength);
    this.#room.set(data, this.#at);
    this.#at += data.byteLength;
  }

  #need(bytes: number): void {
    if (this.#at + bytes <= this.#room.length) return;
    this.#close();
    this.#room = Buffer.allocUnsafe(Math.max(bytes, ROOM_BYTES));
    this.#start = 0;
    this.#at = 0;
  }

  #close(): void {
    if (this.#at === this.#start) return;
    this.#push(this.#room.subarray(this.#start, this.#at));
    this.#start = this.#at;
  }

  #push(piece: Uint8Array): void {
    this.pieces.push(piece);
    this.#bytes += piece.byteLength;
  }
}
