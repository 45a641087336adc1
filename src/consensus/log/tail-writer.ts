/**
 * Appends entries on the main thread, while the consensus thread lends it the end of the log (../tail.ts). The records are
 * the same as that thread's. A reply leaves only after `append`, so a killed process loses nothing.
 */

import {
  type LogTail,
  TAIL_AHEAD,
  TAIL_COUNT,
  TAIL_DESCRIPTOR,
  TAIL_DIRTY,
  TAIL_END,
  TAIL_ENTRIES_MAX,
  TAIL_ERRNO,
  TAIL_INDEX,
  TAIL_LENT_AT,
  TAIL_LIMIT,
  TAIL_SALT,
  TAIL_SYNCED,
  TAIL_TERM,
  TAIL_TIME,
  TAIL_WAKE,
  type TailAppender,
} from '../../rings/log-tail.js';
import { stampEntry } from '../../rings/messages/log-entry.js';
import { ENTRY_COMMANDS } from '../raft/entry.js';
import { ENTRY, recordBytes, writeRecord } from './record.js';

/** A longer entry would delay other clients, so the consensus thread writes it. */
const DATA_MAX = 256 * 1024;
/** The loan is void after this long. The process may have been suspended, and have lost its directory. */
const LOAN_MS = 1000;
/** After a write that takes longer, the disk is left to the consensus thread for PAUSE_TIMES as long. */
const SLOW_MS = 20;
const PAUSE_TIMES = 10;

export interface TailWriterParts {
  readonly tail: LogTail;
  /** Writes the first `length` bytes at offset `at` of a file, or throws. Undefined for a log in memory. */
  readonly write: ((descriptor: number, bytes: Uint8Array, length: number, at: number) => void) | undefined;
  /** The wall clock in Unix milliseconds. */
  readonly now: () => number;
  /** Asks the consensus thread for a round. */
  readonly wake: () => void;
}

export class TailWriter implements TailAppender {
  readonly #parts: TailWriterParts;
  readonly #fields: Float64Array;
  readonly #buffer = Buffer.allocUnsafeSlow(recordBytes(DATA_MAX));
  #pausedUntil = 0;

  constructor(parts: TailWriterParts) {
    this.#parts = parts;
    this.#fields = parts.tail.fields;
  }

  get index(): number {
    return this.#fields[TAIL_INDEX] as number;
  }

  get timeMs(): number {
    return this.#fields[TAIL_TIME] as number;
  }

  tryTake(): boolean {
    const { tail, now } = this.#parts;
    if (!tail.tryTake()) return false;
    const fields = this.#fields;
    const time = now();
    const isPaused = time < this.#pausedUntil && this.#pausedUntil - time < PAUSE_TIMES * LOAN_MS;
    const isFresh = Math.abs(time - (fields[TAIL_LENT_AT] as number)) < LOAN_MS;
    if (isFresh && !isPaused && fields[TAIL_DIRTY] === 0 && fields[TAIL_COUNT] !== TAIL_ENTRIES_MAX) return true;
    tail.lend();
    return false;
  }

  append(data: Uint8Array, timeMs: number, aheadMs: number): boolean {
    const { tail, wake } = this.#parts;
    const fields = this.#fields;
    const at = fields[TAIL_END] as number;
    const count = fields[TAIL_COUNT] as number;
    const end = at + recordBytes(data.length);
    if (data.length > DATA_MAX || end > (fields[TAIL_LIMIT] as number)) return false;
    const index = this.index + 1;
    stampEntry(data, timeMs, aheadMs);
    if (!this.#store(data, index, at, end)) return false;
    tail.lengths[count] = data.length;
    fields[TAIL_COUNT] = count + 1;
    fields[TAIL_END] = end;
    fields[TAIL_INDEX] = index;
    fields[TAIL_TIME] = timeMs;
    fields[TAIL_AHEAD] = aheadMs;
    const wakeAt = fields[TAIL_WAKE] as number;
    if ((at <= wakeAt && end > wakeAt) || count === TAIL_ENTRIES_MAX / 2) wake();
    return true;
  }

  #store(data: Uint8Array, index: number, at: number, end: number): boolean {
    const { write, now, wake } = this.#parts;
    if (write === undefined) return true;
    const fields = this.#fields;
    const term = fields[TAIL_TERM] as number;
    const record = { type: ENTRY, kind: ENTRY_COMMANDS, index, term, synced: fields[TAIL_SYNCED] as number };
    writeRecord(this.#buffer, 0, record, data, fields[TAIL_SALT] as number);
    const began = now();
    try {
      write(fields[TAIL_DESCRIPTOR] as number, this.#buffer, end - at, at);
    } catch (error) {
      fields[TAIL_ERRNO] = (error as NodeJS.ErrnoException).errno ?? 0;
      fields[TAIL_DIRTY] = end;
      wake();
      return false;
    }
    const ended = now();
    if (ended - began > SLOW_MS) this.#pausedUntil = ended + PAUSE_TIMES * Math.min(ended - began, LOAN_MS / 2);
    return true;
  }

  giveBack(): void {
    this.#parts.tail.lend();
  }
}
