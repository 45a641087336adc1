/**
 * An exchange: what one connection asked for in one go, and the replies it is owed. Exchanges end in the order in which
 * they began; what was answered too early waits.
 */
import type { PlacedReference, Reference } from '../shards/reference.js';

/** Replies of one shard: payload in some memory, and references with their positions in it. */
export interface Part {
  readonly shard: number;
  readonly from: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly references: readonly PlacedReference[];
}

export class Exchange {
  readonly id: number;
  /** Replies in all, and those of a single shard that have been handed on. */
  readonly count: number;
  answered = 0;
  /** Shards that have not said their last word: bit k for shard k, in two words. */
  #low: number;
  #high: number;
  /** Replies of several shards must be put in order: what each has answered. */
  readonly parts: Part[] | undefined;
  /** Output that is ready but must wait for earlier exchanges. */
  ready: (Buffer | Reference)[] = [];
  /** Frame in the acceptor's memory that is to be released when the exchange ends; 0: none. */
  frame = 0;
  /** It goes through the log. */
  isLogged = false;
  /** Some of its requests change data. */
  changes = false;
  /** Bytes of its batches there. */
  logBytes = 0;
  /** Nothing of it is sent (CLIENT REPLY). */
  readonly muted: boolean;
  /** Set when a shard has failed: its replies are errors. */
  failure: Buffer | undefined;
  /** Some replies are the parts of arrays: with one of them missing, nobody can tell where a reply begins. */
  readonly hasArrays: boolean;

  constructor(id: number, count: number, low: number, high: number, muted: boolean, hasArrays = false) {
    this.id = id;
    this.count = count;
    this.#low = low;
    this.#high = high;
    this.muted = muted;
    this.hasArrays = hasArrays;
    const single = high === 0 ? (low & (low - 1)) === 0 : low === 0 && (high & (high - 1)) === 0;
    this.parts = single ? undefined : [];
  }

  get isComplete(): boolean {
    return this.#low === 0 && this.#high === 0;
  }

  isWaitingFor(shard: number): boolean {
    const word = shard < 32 ? this.#low : this.#high;
    return ((word >>> (shard & 31)) & 1) !== 0;
  }

  /** A shard has said its last word. */
  finishShard(shard: number): void {
    if (shard < 32) this.#low &= ~(1 << shard);
    else this.#high &= ~(1 << (shard - 32));
  }
}

/** A batch for the log that waits for reads of its connection. */
export interface DeferredBatch {
  readonly shard: number;
  readonly bytes: Uint8Array;
}
