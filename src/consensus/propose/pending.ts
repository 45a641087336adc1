/**
 * This node's proposals that are not yet applied. Once sent, an entry is retried after each leader change or apparent
 * loss until it is applied. One that is withdrawn keeps its place in the sequence, but loses its content.
 */
import { ENTRY_HEADER, ENTRY_KIND, LOG_TICK } from '../../rings/messages/log-entry.js';

export interface PendingEntry {
  readonly sequence: number;
  /** The number of the acceptor's last proposal before those in this entry. */
  readonly follows: number;
  /** Must not be modified once it has been sent. */
  data: Uint8Array;
  /** Arrival time on the monotonic clock, in milliseconds. */
  since: number;
  /** The entry may be in some node's log. */
  isSent: boolean;
  /** The entry's clients get UNKNOWNOUTCOME, even if it is applied. */
  isWithdrawn: boolean;
}

export class Pending {
  readonly #entries: PendingEntry[] = [];
  #head = 0;
  #sequence = 0;
  /** Entries up to this sequence have been passed to the present leader. */
  #passed = 0;
  bytes = 0;

  get count(): number {
    return this.#entries.length - this.#head;
  }

  get oldest(): PendingEntry | undefined {
    return this.#entries[this.#head];
  }

  /** The latest sequence assigned; 0 if none. */
  get newest(): number {
    return this.#sequence;
  }

  /** Whether all up to a sequence has been applied. */
  isDone(sequence: number): boolean {
    return (this.oldest?.sequence ?? Number.POSITIVE_INFINITY) > sequence;
  }

  /** Whether the oldest has been passed to the present leader. */
  get isPassed(): boolean {
    return this.count !== 0 && (this.oldest as PendingEntry).sequence <= this.#passed;
  }

  /** Queues `data` under the next sequence. */
  add(data: Uint8Array, since: number, follows = 0): PendingEntry {
    const entry = { sequence: ++this.#sequence, follows, data, since, isSent: false, isWithdrawn: false };
    this.#entries.push(entry);
    this.bytes += data.byteLength;
    return entry;
  }

  /** The oldest entries not yet passed to the current leader, limited to `maxBytes` but at least one. */
  toPass(maxBytes: number): PendingEntry[] {
    const batch: PendingEntry[] = [];
    let bytes = 0;
    for (let i = Math.max(this.#head, this.#indexOf(this.#passed + 1)); i < this.#entries.length; i++) {
      const entry = this.#entries[i] as PendingEntry;
      bytes += entry.data.byteLength;
      if (batch.length !== 0 && bytes > maxBytes) break;
      batch.push(entry);
    }
    return batch;
  }

  #indexOf(sequence: number): number {
    const first = this.oldest;
    return first === undefined ? this.#entries.length : this.#head + Math.max(0, sequence - first.sequence);
  }

  notePassed(batch: readonly PendingEntry[]): void {
    for (const entry of batch) entry.isSent = true;
    this.#passed = batch.at(-1)?.sequence ?? this.#passed;
  }

  /** Marks all entries for resending, after a leader change or a possible loss. */
  passAgain(): void {
    this.#passed = (this.oldest?.sequence ?? this.#sequence + 1) - 1;
  }

  /** Removes and returns the oldest entry if it has this sequence. */
  take(sequence: number): PendingEntry | undefined {
    const entry = this.oldest;
    if (entry === undefined || entry.sequence !== sequence) return undefined;
    this.#head++;
    this.bytes -= entry.data.byteLength;
    this.#passed = Math.max(this.#passed, sequence);
    if (this.#head * 2 >= this.#entries.length) {
      this.#entries.splice(0, this.#head);
      this.#head = 0;
    }
    return entry;
  }

  /** Empties an entry, and returns its data. */
  withdraw(entry: PendingEntry): Uint8Array {
    const { data } = entry;
    entry.isWithdrawn = true;
    entry.data = new Uint8Array(ENTRY_HEADER);
    entry.data[ENTRY_KIND] = LOG_TICK;
    this.bytes += ENTRY_HEADER - data.byteLength;
    return data;
  }

  isWithdrawn(sequence: number): boolean {
    const entry = this.#entries[this.#indexOf(sequence)];
    return entry?.sequence === sequence && entry.isWithdrawn;
  }

  /** Removes the entries that were never sent. No log has seen their sequences, so those are reused. */
  dropUnsent(drop: (entry: PendingEntry) => void): void {
    while (this.count !== 0) {
      const entry = this.#entries.at(-1) as PendingEntry;
      if (entry.isSent) return;
      this.#entries.pop();
      this.bytes -= entry.data.byteLength;
      this.#sequence = entry.sequence - 1;
      drop(entry);
    }
  }

  /** Visits the entries that arrived before `moment`. */
  eachBefore(moment: number, visit: (entry: PendingEntry) => void): void {
    for (let i = this.#head; i < this.#entries.length; i++) {
      const entry = this.#entries[i] as PendingEntry;
      if (entry.since < moment) visit(entry);
      // Only the oldest may be out of order (`OwnWrites.prolong`).
      else if (i !== this.#head) return;
    }
  }
}
