/**
 * The tail of the log that is not yet known to be durable: entries, possibly preceded by a snapshot.
 *
 *   durable           │ handed to the disk, in batches │ not handed yet
 *                     offset                           #handed            last
 */
import type { Entry, SnapshotMeta } from './entry.js';

interface InFlight {
  readonly sequence: number;
  /** The last index that is stable once this batch completes. Lowered if its entries are overwritten. */
  last: number;
  readonly snapshot: SnapshotMeta | undefined;
}

export class Unstable {
  /** The first unstable index, even if there is no such entry yet. Earlier entries are read from the disk. */
  offset: number;
  /** A received snapshot that is not yet durable. While it is set, the log on disk is obsolete. */
  snapshot: SnapshotMeta | undefined = undefined;
  #entries: Entry[] = [];
  /** Index of the first entry that no batch holds yet. */
  #handed: number;
  #isSnapshotHanded = true;
  #inFlight: InFlight[] = [];

  constructor(offset: number) {
    this.offset = offset;
    this.#handed = offset;
  }

  /** Index of the last entry; offset - 1 if there is none. */
  get last(): number {
    return this.offset + this.#entries.length - 1;
  }

  get isSyncing(): boolean {
    return this.#inFlight.length > 0;
  }

  /** `index` must be between offset and last. */
  at(index: number): Entry {
    return this.#entries[index - this.offset] as Entry;
  }

  /** Both inclusive, within offset and last. */
  slice(from: number, to: number): Entry[] {
    return this.#entries.slice(from - this.offset, to - this.offset + 1);
  }

  /** Appends `entries`, replacing any existing entries from the first one's index on. */
  append(entries: readonly Entry[]): void {
    const first = (entries[0] as Entry).index;
    if (first <= this.last || first < this.offset) this.#truncate(first);
    for (const entry of entries) this.#entries.push(entry);
  }

  #truncate(first: number): void {
    if (first < this.offset) {
      this.offset = first;
      this.#entries = [];
    } else {
      this.#entries.length = first - this.offset;
    }
    this.#handed = Math.min(this.#handed, first);
    for (const batch of this.#inFlight) batch.last = Math.min(batch.last, first - 1);
  }

  /** Replaces all entries with the snapshot. */
  restore(snapshot: SnapshotMeta): void {
    for (const batch of this.#inFlight) batch.last = 0;
    this.snapshot = snapshot;
    this.#isSnapshotHanded = false;
    this.#entries = [];
    this.offset = snapshot.index + 1;
    this.#handed = this.offset;
  }

  /** The entries up to `index` are durable. There must be no unstable ones. */
  skipTo(index: number): void {
    this.offset = index + 1;
    this.#handed = this.offset;
  }

  get hasUnhanded(): boolean {
    return this.#handed <= this.last || !this.#isSnapshotHanded;
  }

  /** Puts everything not yet handed to the disk into the batch `sequence`. */
  hand(sequence: number): { readonly entries: Entry[]; readonly snapshot: SnapshotMeta | undefined } {
    const entries = this.#handed <= this.last ? this.slice(this.#handed, this.last) : [];
    const snapshot = this.#isSnapshotHanded ? undefined : this.snapshot;
    this.#handed = this.last + 1;
    this.#isSnapshotHanded = true;
    this.#inFlight.push({ sequence, last: this.last, snapshot });
    return { entries, snapshot };
  }

  /** Drops the batches up to `sequence`, which are now durable. Returns the snapshot if one of them held it. */
  stabilise(sequence: number): SnapshotMeta | undefined {
    let done: SnapshotMeta | undefined;
    let last = 0;
    let count = 0;
    for (const batch of this.#inFlight) {
      if (batch.sequence > sequence) break;
      last = batch.last;
      if (batch.snapshot !== undefined && batch.snapshot === this.snapshot) done = batch.snapshot;
      count++;
    }
    this.#inFlight.splice(0, count);
    if (done !== undefined) this.snapshot = undefined;
    if (last >= this.offset) {
      this.#entries.splice(0, last - this.offset + 1);
      this.offset = last + 1;
    }
    return done;
  }
}
