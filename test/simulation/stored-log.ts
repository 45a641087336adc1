/** An in-memory model of a log's durable contents. Appends are applied record by record, so they can be torn. */
import { assert } from '../../src/base/assert.js';
import type { Entry, HardState, SnapshotMeta } from '../../src/consensus/raft/entry.js';
import type { LogView } from '../../src/consensus/raft/log-view.js';
import type { StorageAppend } from '../../src/consensus/raft/ready.js';

export class StoredLog implements LogView {
  hardState: HardState = { term: 0, votedFor: '', commit: 0 };
  snapshot: SnapshotMeta;
  snapshotData: Uint8Array;
  /** Without gaps. */
  #entries: Entry[] = [];
  /** Index and term of the entry before the first one. */
  #base: { index: number; term: number };

  constructor(snapshot: SnapshotMeta, data: Uint8Array) {
    this.snapshot = snapshot;
    this.snapshotData = data;
    this.#base = { index: snapshot.index, term: snapshot.term };
  }

  get firstIndex(): number {
    return this.#base.index + 1;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  term(index: number): number {
    if (index === this.#base.index) return this.#base.term;
    return this.#entries[index - this.firstIndex]?.term ?? -1;
  }

  at(index: number): Entry | undefined {
    return this.#entries[index - this.firstIndex];
  }

  entries(from: number, to: number, maxBytes: number): Entry[] {
    assert(from >= this.firstIndex && to <= this.lastIndex, `entries ${from} to ${to} are in the log`);
    const entries: Entry[] = [];
    let bytes = 0;
    for (let index = from; index <= to; index++) {
      const entry = this.at(index) as Entry;
      bytes += entry.data.byteLength;
      if (entries.length > 0 && bytes > maxBytes) break;
      entries.push(entry);
    }
    return entries;
  }

  /** Writes the first `records` of an append. A record is a snapshot, an entry or a hard state. */
  write({ snapshot, entries, hardState }: StorageAppend, data: Uint8Array | undefined, records = Infinity): void {
    let left = records;
    if (snapshot !== undefined && data !== undefined && left-- > 0) this.install(snapshot, data);
    for (const entry of entries) if (left-- > 0) this.#append(entry);
    if (hardState !== undefined && left > 0) this.hardState = hardState;
  }

  #append(entry: Entry): void {
    assert(entry.index >= this.firstIndex && entry.index <= this.lastIndex + 1, `entry ${entry.index} has a place`);
    this.#entries.length = entry.index - this.firstIndex;
    this.#entries.push(entry);
  }

  /** Drops the last `count` entries, as a faulty disk would. */
  lose(count: number): void {
    this.#entries.splice(-count);
  }

  install(snapshot: SnapshotMeta, data: Uint8Array): void {
    this.snapshot = snapshot;
    this.snapshotData = data;
    this.#entries = [];
    this.#base = { index: snapshot.index, term: snapshot.term };
  }

  /** Stores a local snapshot and removes the entries that it covers, except the last `keep`. */
  compact(snapshot: SnapshotMeta, data: Uint8Array, keep: number): void {
    this.snapshot = snapshot;
    this.snapshotData = data;
    const index = Math.max(this.#base.index, snapshot.index - keep);
    const term = this.term(index);
    this.#entries.splice(0, index - this.#base.index);
    this.#base = { index, term };
  }
}

export function recordsOf({ snapshot, entries, hardState }: StorageAppend): number {
  return entries.length + (snapshot === undefined ? 0 : 1) + (hardState === undefined ? 0 : 1);
}
