/**
 * How a shard's part of a snapshot gets from the shard's thread to the one that writes it: in pieces, which stay in the shard's
 * memory and are chained there (engine/layout/snapshot.ts). Only their count travels: the reader has the address of the next
 * piece from the one before, which therefore stays until then, without what it refers to.
 */
import {
  SNAPSHOT_ENDED,
  SNAPSHOT_FIRST,
  SNAPSHOT_NUMBER,
  SNAPSHOT_PIECES,
  SNAPSHOT_READ,
} from '../engine/layout/control.js';
import { CONTROL } from '../engine/layout/memory.js';
import { PIECE_BYTES, PIECE_HEADER, PIECE_NEXT, SNAPSHOT_LOST } from '../engine/layout/snapshot.js';
import { Doorbell } from './doorbell.js';
import { Flag } from './flag.js';
import { DOORBELL } from './shard-rings.js';

class SnapshotQueue {
  readonly number: Flag;
  readonly first: Flag;
  readonly pieces: Flag;
  readonly ended: Flag;
  readonly read: Flag;

  constructor(words: Int32Array) {
    this.number = new Flag(words, CONTROL + SNAPSHOT_NUMBER);
    this.first = new Flag(words, CONTROL + SNAPSHOT_FIRST);
    this.pieces = new Flag(words, CONTROL + SNAPSHOT_PIECES);
    this.ended = new Flag(words, CONTROL + SNAPSHOT_ENDED);
    this.read = new Flag(words, CONTROL + SNAPSHOT_READ);
  }
}

/** The shard's end. */
export class SnapshotSender {
  readonly #lane: SnapshotQueue;
  /** The snapshot that is being sent, 0: none. A thread that takes another's place goes on with its snapshot. */
  #number: number;

  constructor(words: Int32Array) {
    this.#lane = new SnapshotQueue(words);
    this.#number = this.#lane.ended.get() === 0 ? this.#lane.number.get() : 0;
  }

  /** Whether the reader waits for more of a snapshot. */
  get isOpen(): boolean {
    return this.#number !== 0;
  }

  get number(): number {
    return this.#number;
  }

  begin(number: number): void {
    this.#lane.first.set(0);
    this.#lane.pieces.set(0);
    this.#lane.read.set(0);
    this.#lane.ended.set(0);
    this.#lane.number.set(number);
    this.#number = number;
  }

  /** Hands pieces over: `count` of them in all, the first of all at `first`. */
  send(count: number, first: number): void {
    const before = this.#lane.pieces.get();
    if (count === before) return;
    if (before === 0) this.#lane.first.set(first | 0);
    this.#lane.pieces.set(count);
  }

  /** There will be no more pieces; `how`: SNAPSHOT_... */
  end(how: number): void {
    this.#lane.ended.set(how);
    this.#number = 0;
  }

  /** The snapshot that was begun last, whether or not it has ended. */
  get last(): number {
    return this.#lane.number.get();
  }

  /** How many pieces have been read, and can go. */
  get read(): number {
    return this.#lane.read.get();
  }
}

/**
 * A shard is about to be emptied after a failure: whoever reads its part of snapshot `number`, or waits for it, must not take what
 * comes next in that memory for it.
 */
export function loseSnapshot(words: Int32Array, number: number): void {
  const lane = new SnapshotQueue(words);
  lane.ended.set(SNAPSHOT_LOST);
  lane.number.set(number);
}

/** Where a piece's records are, in the shard's memory. */
export interface PieceOfSnapshot {
  readonly from: number;
  readonly end: number;
}

/** The reader's end. */
export class SnapshotReceiver {
  readonly #lane: SnapshotQueue;
  readonly #unsigned: Uint32Array;
  readonly #bell: Doorbell;
  readonly #number: number;
  #taken = 0;
  #piece = 0;

  constructor(memory: WebAssembly.Memory, number: number) {
    const words = new Int32Array(memory.buffer);
    this.#lane = new SnapshotQueue(words);
    this.#unsigned = new Uint32Array(memory.buffer);
    this.#bell = new Doorbell(words, DOORBELL);
    this.#number = number;
  }

  /** The next piece, if there is one. It stays as it is until the next call. */
  next(): PieceOfSnapshot | undefined {
    if (this.#lane.number.get() !== this.#number) return undefined;
    const hasNext = this.#taken !== this.#lane.pieces.get();
    if (hasNext) {
      this.#piece =
        this.#taken === 0 ? this.#lane.first.get() >>> 0 : (this.#unsigned[(this.#piece + PIECE_NEXT) >>> 2] as number);
    }
    if (this.#lane.read.get() !== this.#taken) {
      this.#lane.read.set(this.#taken);
      // The shard may be waiting for it.
      this.#bell.ring();
    }
    if (!hasNext) return undefined;
    this.#taken++;
    const from = this.#piece + PIECE_HEADER;
    return { from, end: from + (this.#unsigned[(this.#piece + PIECE_BYTES) >>> 2] as number) };
  }

  /** How the shard's part has ended (SNAPSHOT_...), 0 while it has not. What was read before this said LOST means nothing. */
  get ended(): number {
    if (this.#lane.number.get() !== this.#number) return 0;
    const ended = this.#lane.ended.get();
    return ended === SNAPSHOT_LOST || this.#taken === this.#lane.pieces.get() ? ended : 0;
  }
}
