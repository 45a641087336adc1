/**
 * What goes out to one client. Replies are copied out of the shards' memories and handed to the socket; long values
 * stay where they are, and the socket is shown piece after piece of them, as the client takes them.
 */
import { copyOf } from '../../wasm/copy.js';
import { type Keeper, letGo, type Reference } from '../shards/reference.js';
import type { ClientSocket } from './client-socket.js';
import { Outbox } from './outbox.js';
import type { Text } from './slab.js';
import { type Place, WRITE_MOST, type WritePool } from './write-pool.js';

/** A long value is copied at once up to this size, unless the client has as much before it already. */
const COPY_AT_ONCE = 128 * 1024;
/** Pieces of longer ones, and how much of long replies the socket is given ahead. */
const PIECE = 256 * 1024;
/** One client is given no more than this at once, so that the others don't wait for it. */
const PUMP_MOST = 2 * PIECE;

/** A long value, and how much of it the socket has been shown. */
interface LongValue {
  readonly reference: Reference;
  sent: number;
}

export class Output {
  readonly #socket: ClientSocket;
  readonly #pool: WritePool;
  /** What waits behind a reference, in order. */
  readonly #waiting: (Buffer | LongValue)[] = [];
  #waitingBytes = 0;
  #referenced = 0;
  /** Values that the socket may still read from, the waiting ones apart. */
  readonly #shown = new Set<Reference>();
  /** What is sent together (pubsub/posts.ts), or before what is sent until then. */
  readonly #outbox = new Outbox();
  /** The socket has kept a piece of a slab since the last `flushPosts`. */
  #keepsSlab = false;
  #ending = false;
  #pumping = false;
  /** Called when the client has taken what it has been sent. */
  #onDrained: (() => void)[] = [];

  constructor(socket: ClientSocket, pool: WritePool) {
    this.#socket = socket;
    this.#pool = pool;
    socket.on('drain', () => this.#drain());
  }

  /** Bytes that the client has not taken yet. */
  get pending(): number {
    return this.#socket.writableLength + this.#waitingBytes + this.#outbox.size;
  }

  /** The part of it that takes memory: long values wait where they are. */
  get buffered(): number {
    return this.pending - this.#referenced;
  }

  /** Pieces that wait behind a long value. */
  get pieces(): number {
    return this.#waiting.length;
  }

  /** For the limits on unread replies (clients.ts): bytes taken at the last look, and since when none were, or too many. */
  taken = 0;
  stalledSince = 0;
  aboveSince = 0;

  /** Sends bytes of a memory that will change. */
  write(from: Uint8Array, start: number, length: number): void {
    if (length === 0) return;
    if (this.#outbox.size !== 0) this.#sendPosts();
    if (this.#waiting.length === 0) this.#pool.write(this.#socket, from, start, length);
    else this.#wait(copyOf(from, start, start + length), length);
  }

  /** Sends bytes that nobody else changes. */
  writeBuffer(bytes: Buffer): void {
    if (bytes.length === 0) return;
    if (this.#outbox.size !== 0) this.#sendPosts();
    if (this.#waiting.length === 0 && this.pending + bytes.length <= PIECE) {
      this.#socket.write(bytes);
      return;
    }
    this.#wait(bytes, bytes.length);
    this.#pumpLater();
  }

  /** Sends bytes that a reply refers to; the shard is told when they have been read. */
  writeReference(reference: Reference): void {
    if (this.#outbox.size !== 0) this.#sendPosts();
    const { keeper, address, length, blob, epoch } = reference;
    if (length <= COPY_AT_ONCE && this.pending < COPY_AT_ONCE && epoch === keeper.epoch) {
      this.write(keeper.engine.bytes, address, length);
      keeper.noteRead(blob);
      return;
    }
    this.#wait({ reference, sent: 0 }, length);
    this.#pumpLater();
  }

  /** Sends pieces in order; what is short enough goes out together, in one write. */
  writeAll(pieces: readonly (Buffer | Reference)[]): void {
    let group: (Buffer | Reference)[] = [];
    let bytes = 0;
    for (const piece of pieces) {
      if (bytes + piece.length > WRITE_MOST) {
        this.#writeGroup(group);
        group = [];
        bytes = 0;
      }
      group.push(piece);
      bytes += piece.length;
    }
    this.#writeGroup(group);
  }

  /** No more than WRITE_MOST bytes, or one piece. */
  #writeGroup(group: readonly (Buffer | Reference)[]): void {
    const isCurrent = (piece: Buffer | Reference) => Buffer.isBuffer(piece) || piece.epoch === piece.keeper.epoch;
    if (group.length < 2 || this.#waiting.length !== 0 || this.pending >= COPY_AT_ONCE || !group.every(isCurrent)) {
      for (const piece of group) {
        if (Buffer.isBuffer(piece)) this.writeBuffer(piece);
        else this.writeReference(piece);
      }
      return;
    }
    if (this.#outbox.size !== 0) this.#sendPosts();
    this.#pool.writeTogether(this.#socket, group.map(placeOf));
    letGo(group);
  }

  /** Sends a text when flushPosts() is called; whether it is the first one. */
  post(text: Text): boolean {
    if (this.#ending) return false;
    const isFirst = this.#outbox.size === 0;
    this.#outbox.add(text);
    return isFirst;
  }

  /** Sends bytes that never change if nothing is before them; false: they have to wait their turn. */
  sendAtOnce(bytes: Buffer): boolean {
    if (this.#ending || this.pending !== 0) return false;
    this.#socket.write(bytes);
    return true;
  }

  /** Sends what was posted. Whether the socket has kept a piece of a slab. */
  flushPosts(): boolean {
    if (this.#outbox.size !== 0) this.#sendPosts();
    const kept = this.#keepsSlab;
    this.#keepsSlab = false;
    return kept;
  }

  #sendPosts(): void {
    if (this.#waiting.length !== 0) {
      for (const piece of this.#outbox.take(true)) this.#wait(piece, piece.length);
      return;
    }
    // A client that has not taken what it was sent before is given copies: it must not keep whole slabs.
    const isBehind = this.#socket.writableLength !== 0;
    const only = isBehind ? undefined : this.#outbox.takeOnly();
    if (only === undefined) this.#writePieces(this.#outbox.take(isBehind));
    else this.#socket.write(only);
    if (!isBehind && this.#socket.writableLength !== 0) this.#keepsSlab = true;
  }

  #writePieces(pieces: readonly Buffer[]): void {
    if (pieces.length === 1) {
      this.#socket.write(pieces[0] as Buffer);
      return;
    }
    this.#socket.cork?.();
    for (const piece of pieces) this.#socket.write(piece);
    this.#socket.uncork?.();
  }

  #wait(item: Buffer | LongValue, bytes: number): void {
    this.#waiting.push(item);
    this.#waitingBytes += bytes;
    if (!Buffer.isBuffer(item)) this.#referenced += bytes;
  }

  #pumpLater(): void {
    if (this.#pumping) return;
    this.#pumping = true;
    setImmediate(this.#pump);
  }

  /** Gives the socket some of what it takes. */
  readonly #pump = (): void => {
    this.#pumping = false;
    const enough = this.#waitingBytes - PUMP_MOST;
    while (this.#waiting.length !== 0 && this.#socket.writableLength < PIECE) {
      if (this.#waitingBytes < enough) {
        this.#pumpLater();
        return;
      }
      const first = this.#waiting[0] as Buffer | LongValue;
      if (Buffer.isBuffer(first)) this.#writeFirst(first);
      else this.#writePiece(first);
    }
    if (this.#waiting.length !== 0) return;
    if (this.#ending) this.end();
    this.#noteDrained();
  };

  #writeFirst(bytes: Buffer): void {
    const rest = bytes.subarray(PIECE);
    if (rest.length === 0) this.#waiting.shift();
    else this.#waiting[0] = rest;
    const piece = bytes.subarray(0, PIECE);
    this.#waitingBytes -= piece.length;
    this.#socket.write(piece);
  }

  #writePiece(value: LongValue): void {
    const { reference } = value;
    const { keeper, address, length, blob, epoch } = reference;
    if (epoch !== keeper.epoch) {
      this.#breakOff();
      return;
    }
    const bytes = Math.min(length - value.sent, PIECE);
    const memory = keeper.engine.bytes;
    const piece = Buffer.from(memory.buffer, memory.byteOffset + address + value.sent, bytes);
    value.sent += bytes;
    this.#waitingBytes -= bytes;
    this.#referenced -= bytes;
    if (value.sent !== length) {
      this.#socket.write(piece);
      return;
    }
    this.#waiting.shift();
    this.#shown.add(reference);
    // Also called when the socket is closed before.
    this.#socket.write(piece, () => {
      this.#shown.delete(reference);
      keeper.noteRead(blob, epoch);
    });
  }

  /** A shard has lost what it kept: a reply that has begun with it can't be finished. */
  lose(keeper: Keeper): void {
    const isIn = (reference: Reference) => reference.keeper === keeper;
    const first = this.#waiting[0];
    const isBegun = first !== undefined && !Buffer.isBuffer(first) && first.sent !== 0 && isIn(first.reference);
    if (isBegun || [...this.#shown].some(isIn)) this.#breakOff();
  }

  /** Nothing can be said in the middle of a value: the client learns of it by losing its connection. */
  #breakOff(): void {
    this.abandon();
    this.#socket.destroy();
  }

  /** Ends the connection when the client has been given all that there is for it. */
  end(): void {
    if (this.#outbox.size !== 0) this.#sendPosts();
    this.#ending = true;
    if (this.#waiting.length === 0) this.#socket.end(() => this.#socket.destroySoon());
  }

  /** The client has taken all, or nearly all: the socket will not say when it has taken the rest. */
  get isDrained(): boolean {
    return this.#waiting.length === 0 && !this.#socket.writableNeedDrain;
  }

  #drain(): void {
    if (this.#waiting.length !== 0) this.#pumpLater();
    this.#noteDrained();
  }

  #noteDrained(): void {
    if (!this.isDrained) return;
    const waiting = this.#onDrained;
    this.#onDrained = [];
    for (const go of waiting) go();
  }

  /** Calls back when `isDrained` has become true. */
  whenDrained(callback: () => void): void {
    this.#onDrained.push(callback);
  }

  /** The client is gone: lets go of what it did not take. */
  abandon(): void {
    this.#outbox.clear();
    for (const item of this.#waiting) {
      if (!Buffer.isBuffer(item)) item.reference.keeper.noteRead(item.reference.blob, item.reference.epoch);
    }
    this.#waiting.length = 0;
    this.#waitingBytes = 0;
    this.#referenced = 0;
  }
}

function placeOf(piece: Buffer | Reference): Place {
  if (Buffer.isBuffer(piece)) return { from: piece, start: 0, length: piece.length };
  return { from: piece.keeper.engine.bytes, start: piece.address, length: piece.length };
}
