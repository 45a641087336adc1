/**
 * Passes snapshot chunks from a shard's thread to the snapshot thread. The chunks stay in the shard's memory as a
 * linked list (engine/layout/snapshot.ts), and only their count is published. The reader finds each chunk through the
 * previous one, so the last chunk read stays allocated, though the blobs it refers to are released.
 */

import {
  SNAPSHOT_CHUNKS,
  SNAPSHOT_ENDED,
  SNAPSHOT_FIRST,
  SNAPSHOT_NUMBER,
  SNAPSHOT_READ,
} from '../engine/layout/control.js';
import { CONTROL } from '../engine/layout/memory.js';
import {
  SNAPSHOT_CHUNK_BYTES,
  SNAPSHOT_CHUNK_HEADER,
  SNAPSHOT_CHUNK_NEXT,
  SNAPSHOT_COMPLETE,
  SNAPSHOT_LOST,
} from '../engine/layout/snapshot.js';
import { Doorbell } from './doorbell.js';
import { Flag } from './flag.js';
import { DOORBELL } from './shard-rings.js';

class SnapshotQueue {
  readonly number: Flag;
  readonly first: Flag;
  readonly chunks: Flag;
  readonly ended: Flag;
  readonly read: Flag;

  constructor(words: Int32Array) {
    this.number = new Flag(words, CONTROL + SNAPSHOT_NUMBER);
    this.first = new Flag(words, CONTROL + SNAPSHOT_FIRST);
    this.chunks = new Flag(words, CONTROL + SNAPSHOT_CHUNKS);
    this.ended = new Flag(words, CONTROL + SNAPSHOT_ENDED);
    this.read = new Flag(words, CONTROL + SNAPSHOT_READ);
  }
}

/** The shard's end. */
export class SnapshotSender {
  readonly #queue: SnapshotQueue;
  /** Number of the snapshot being sent, or 0. A restarted shard thread continues the same snapshot. */
  #number: number;

  constructor(words: Int32Array) {
    this.#queue = new SnapshotQueue(words);
    this.#number = this.#queue.ended.get() === 0 ? this.#queue.number.get() : 0;
  }

  /** Whether the reader expects more chunks. */
  get isOpen(): boolean {
    return this.#number !== 0;
  }

  get number(): number {
    return this.#number;
  }

  begin(number: number): void {
    this.#queue.first.set(0);
    this.#queue.chunks.set(0);
    this.#queue.read.set(0);
    this.#queue.ended.set(0);
    this.#queue.number.set(number);
    this.#number = number;
  }

  /** Publishes chunks. `count` is the total so far, `first` the address of the snapshot's first chunk. */
  send(count: number, first: number): void {
    const before = this.#queue.chunks.get();
    if (count === before) return;
    if (before === 0) this.#queue.first.set(first | 0);
    this.#queue.chunks.set(count);
  }

  /** Marks the end of the chunks. `how` is a SNAPSHOT_... status. */
  end(how: number): void {
    this.#queue.ended.set(how);
    this.#number = 0;
  }

  /** Number of the most recently started snapshot, even if it has ended. */
  get last(): number {
    return this.#queue.number.get();
  }

  /** Number of chunks that have been read and can be freed. */
  get read(): number {
    return this.#queue.read.get();
  }
}

/**
 * Marks snapshot `number` as lost. Call it before emptying a failed shard, so that the reader does not mistake the
 * memory's new contents for chunks.
 */
export function loseSnapshot(words: Int32Array, number: number): void {
  const queue = new SnapshotQueue(words);
  queue.ended.set(SNAPSHOT_LOST);
  // A shard that was emptied before has forgotten its snapshot, whose reader may not have seen the loss yet.
  if (number !== 0) queue.number.set(number);
}

/** The address range of a chunk's records in the shard's memory. */
export interface SnapshotChunk {
  readonly from: number;
  readonly end: number;
}

/** The reader's end. */
export class SnapshotReceiver {
  readonly #queue: SnapshotQueue;
  readonly #unsigned: Uint32Array;
  readonly #bell: Doorbell;
  readonly #number: number;
  #taken = 0;
  #chunk = 0;

  /** The views must cover the shard's whole memory, also when that grows. */
  constructor({ words, unsigned }: { readonly words: Int32Array; readonly unsigned: Uint32Array }, number: number) {
    this.#queue = new SnapshotQueue(words);
    this.#unsigned = unsigned;
    this.#bell = new Doorbell(words, DOORBELL);
    this.#number = number;
  }

  /** Returns the next chunk, if any. It is valid until the next call. */
  next(): SnapshotChunk | undefined {
    if (this.#queue.number.get() !== this.#number || this.#queue.ended.get() === SNAPSHOT_LOST) return undefined;
    const hasNext = this.#taken !== this.#queue.chunks.get();
    if (hasNext) {
      this.#chunk =
        this.#taken === 0
          ? this.#queue.first.get() >>> 0
          : (this.#unsigned[(this.#chunk + SNAPSHOT_CHUNK_NEXT) >>> 2] as number);
    }
    if (this.#queue.read.get() !== this.#taken) {
      this.#queue.read.set(this.#taken);
      // The shard may be waiting for the reader to catch up.
      this.#bell.ring();
    }
    if (!hasNext) return undefined;
    this.#taken++;
    const from = this.#chunk + SNAPSHOT_CHUNK_HEADER;
    return { from, end: from + (this.#unsigned[(this.#chunk + SNAPSHOT_CHUNK_BYTES) >>> 2] as number) };
  }

  /** The status of a snapshot that has failed, even if chunks are unread; otherwise 0. */
  get failure(): number {
    const ended = this.#queue.number.get() === this.#number ? this.#queue.ended.get() : 0;
    return ended === SNAPSHOT_COMPLETE ? 0 : ended;
  }

  /** The shard's final status (SNAPSHOT_...), or 0 until then. SNAPSHOT_LOST invalidates all chunks read so far. */
  get ended(): number {
    if (this.#queue.number.get() !== this.#number) return 0;
    const ended = this.#queue.ended.get();
    return ended === SNAPSHOT_LOST || this.#taken === this.#queue.chunks.get() ? ended : 0;
  }
}
