/**
 * Accumulates a reply that arrives in many parts. It uses the acceptor's linear memory, because megabytes of
 * short-lived Buffers would cause garbage collection pauses.
 */
import type { Engine } from '../../wasm/engine.js';
import { type Keeper, letGo, type Reference } from '../shards/reference.js';

/** Up to this many bytes are kept in ordinary Buffers. */
const SHORT = 16 * 1024;
const ROOM = 256 * 1024;

/** Allocates blocks in the acceptor's memory for bytes that wait to be sent. */
export class Rooms implements Keeper {
  readonly engine: Engine;
  readonly epoch = 0;

  constructor(engine: Engine) {
    this.engine = engine;
  }

  /** Returns the address of a new block, or 0 if memory is exhausted. */
  take(): number {
    return this.engine.exports.takeRoom(ROOM) >>> 0;
  }

  noteRead(room: number): void {
    this.engine.exports.giveRoom(room);
  }
}

export class LongText {
  readonly #rooms: Rooms;
  readonly #pieces: (Buffer | Reference)[] = [];
  /** Address of the current block, and the bytes used in it. */
  #room = 0;
  #used = 0;
  #short = 0;

  constructor(rooms: Rooms) {
    this.#rooms = rooms;
  }

  /** Appends a copy of the bytes. */
  add(bytes: Uint8Array): void {
    if (this.#room === 0 && this.#short + bytes.byteLength <= SHORT) {
      this.#short += bytes.byteLength;
      this.#pieces.push(Buffer.from(bytes));
      return;
    }
    for (let at = 0; at < bytes.byteLength; ) {
      if (this.#room === 0 && !this.#begin()) {
        this.#pieces.push(Buffer.from(bytes.subarray(at)));
        return;
      }
      const part = Math.min(bytes.byteLength - at, ROOM - this.#used);
      this.#rooms.engine.bytes.set(bytes.subarray(at, at + part), this.#room + this.#used);
      this.#used += part;
      at += part;
      if (this.#used === ROOM) this.#finish();
    }
  }

  #begin(): boolean {
    this.#room = this.#rooms.take();
    this.#used = 0;
    return this.#room !== 0;
  }

  #finish(): void {
    const { epoch } = this.#rooms;
    this.#pieces.push({ keeper: this.#rooms, address: this.#room, length: this.#used, blob: this.#room, epoch });
    this.#room = 0;
  }

  /** Returns all chunks. The caller must send or release them. */
  end(): (Buffer | Reference)[] {
    if (this.#room !== 0) this.#finish();
    return this.#pieces;
  }

  /** Frees the text without sending it. */
  drop(): void {
    letGo(this.end());
  }
}
