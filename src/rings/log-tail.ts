/**
 * The end of the log, which the consensus thread of a single node lends to the acceptor between its rounds
 * (consensus/tail.ts). One word says who may use it. The other fields belong to that thread.
 */

/** The consensus thread has it. */
const WITHHELD = 0;
const LENT = 1;
/** The acceptor is appending. */
const TAKEN = 2;
/** The acceptor holds it for a burst of scripts or a write, so the consensus thread polls. */
const POLL_MS = 0.1;

/** Indexes of `fields`. The acceptor changes those from TAIL_END on. */
export const TAIL_DESCRIPTOR = 0;
/** The seed of the segment's checksums, and the offset up to which it is synced. */
export const TAIL_SALT = 1;
export const TAIL_SYNCED = 2;
export const TAIL_TERM = 3;
/** Records must end by this offset. Beyond the next one, the consensus thread wants to know soon. */
export const TAIL_LIMIT = 4;
export const TAIL_WAKE = 5;
/** The wall clock when it was lent. The directory's lock was then known to be held. */
export const TAIL_LENT_AT = 6;
export const TAIL_END = 7;
/** The last entry's index and time. */
export const TAIL_INDEX = 8;
export const TAIL_TIME = 9;
export const TAIL_AHEAD = 10;
/** The number of entries that the acceptor has appended. */
export const TAIL_COUNT = 11;
/** After a failed write: the offset up to which it may have left bytes, otherwise 0; and its error number. */
export const TAIL_DIRTY = 12;
export const TAIL_ERRNO = 13;
const FIELDS = 14;

export const TAIL_ENTRIES_MAX = 16 * 1024;
const FIELDS_AT = 64;
const LENGTHS_AT = FIELDS_AT + 8 * FIELDS;
export const TAIL_BYTES: number = LENGTHS_AT + 4 * TAIL_ENTRIES_MAX;

/** The acceptor's use of the tail: `tryTake`, at most one `append`, and `giveBack`, without a pause. */
export interface TailAppender {
  /** The last entry's index and time, when it was last lent. */
  readonly index: number;
  readonly timeMs: number;
  tryTake(): boolean;
  /** Stamps the entry with the time and commits it. Returns false if the consensus thread must do that. */
  append(data: Uint8Array, timeMs: number, aheadMs: number): boolean;
  giveBack(): void;
}

export class LogTail {
  readonly #state: Int32Array;
  readonly fields: Float64Array;
  /** The data length of each appended entry. */
  readonly lengths: Uint32Array;

  /** Takes TAIL_BYTES from byte offset `at`. */
  constructor(buffer: SharedArrayBuffer, at: number) {
    this.#state = new Int32Array(buffer, at, 1);
    this.fields = new Float64Array(buffer, at + FIELDS_AT, FIELDS);
    this.lengths = new Uint32Array(buffer, at + LENGTHS_AT, TAIL_ENTRIES_MAX);
  }

  /** Consensus thread, or the acceptor after `tryTake`. */
  lend(): void {
    Atomics.store(this.#state, 0, LENT);
  }

  /** Consensus thread: waits while the acceptor has it. */
  recall(): void {
    while (Atomics.compareExchange(this.#state, 0, LENT, WITHHELD) === TAKEN)
      Atomics.wait(this.#state, 0, TAKEN, POLL_MS);
  }

  /** Acceptor: must be followed by `lend` within the same turn. */
  tryTake(): boolean {
    return Atomics.compareExchange(this.#state, 0, LENT, TAKEN) === LENT;
  }
}
