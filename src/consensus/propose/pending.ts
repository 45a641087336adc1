/**
 * What this node has proposed and not yet seen applied. It is proposed again when the leader has changed or seems to have
 * lost it, until it is applied: only its clients give up, after some time, and are told that the outcome is unknown.
 */
export interface PendingEntry {
  readonly sequence: number;
  /** What was passed to somebody must not change any more. */
  data: Uint8Array;
  /** When it came, by a clock that never goes back, in milliseconds. */
  readonly since: number;
  /** It may be in somebody's log. */
  isSent: boolean;
  /** Its clients have been told that nobody knows. */
  isGivenUp: boolean;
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

  /** Of what came last; 0: nothing has. */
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

  /** Takes data in; returns its sequence. */
  add(data: Uint8Array, since: number): PendingEntry {
    const entry = { sequence: ++this.#sequence, data, since, isSent: false, isGivenUp: false };
    this.#entries.push(entry);
    this.bytes += data.byteLength;
    return entry;
  }

  /** What has not been passed to the present leader, oldest first, in pieces of at most so many bytes. */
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

  /** There is another leader, or it may have lost something: all of it is passed again. */
  passAgain(): void {
    this.#passed = (this.oldest?.sequence ?? this.#sequence + 1) - 1;
  }

  /** The entry of that sequence, which is the oldest, has been applied. */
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

  /** Removes the newest entries that nobody has been passed; they have no sequence that others rely on. */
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

  /** Calls `visit` with those that came before a moment. */
  eachBefore(moment: number, visit: (entry: PendingEntry) => void): void {
    for (let i = this.#head; i < this.#entries.length; i++) {
      const entry = this.#entries[i] as PendingEntry;
      if (entry.since >= moment) return;
      visit(entry);
    }
  }
}
