/**
 * A node's log: the durable part (LogView), followed by the part that is not yet durable (Unstable), with the commit
 * and applied indexes.
 *
 *   snapshot ... applied <= applying <= committed <= last        applying <= stable <= last
 */
import { violated } from '../../base/assert.js';
import type { Entry, SnapshotMeta } from './entry.js';
import { InFlight } from './in-flight.js';
import type { LogView } from './log-view.js';
import type { StorageApply } from './ready.js';
import { Unstable } from './unstable.js';

export class RaftLog {
  readonly view: LogView;
  readonly unstable: Unstable;
  /** The highest index known to be durable on a quorum. Never decreases. */
  committed: number;
  /** The highest index that the state machine has confirmed. */
  applied: number;
  /** The highest index handed to the state machine. */
  #applying: number;
  readonly #inFlight = new InFlight();
  /** A received snapshot that is durable but not yet handed to the state machine. */
  #restored: SnapshotMeta | undefined = undefined;

  constructor(view: LogView, commit: number, applied: number) {
    this.view = view;
    this.unstable = new Unstable(view.lastIndex + 1);
    this.applied = applied;
    this.#applying = applied;
    this.committed = Math.min(Math.max(commit, applied), view.lastIndex);
  }

  get applying(): number {
    return this.#applying;
  }

  get lastIndex(): number {
    return this.unstable.last;
  }

  get lastTerm(): number {
    return this.term(this.lastIndex);
  }

  get firstIndex(): number {
    const { snapshot } = this.unstable;
    return snapshot === undefined ? this.view.firstIndex : snapshot.index + 1;
  }

  /** The highest index that is durable on this node. */
  get stable(): number {
    return this.unstable.snapshot === undefined ? this.unstable.offset - 1 : 0;
  }

  /** Returns -1 if the index is past the end or has been compacted. */
  term(index: number): number {
    const { offset, last, snapshot } = this.unstable;
    if (index > last || index < 0) return -1;
    if (index >= offset) return this.unstable.at(index).term;
    if (snapshot === undefined) return this.view.term(index);
    return index === snapshot.index ? snapshot.term : -1;
  }

  matches(index: number, term: number): boolean {
    return this.term(index) === term;
  }

  /** Returns entries `from` to `to` inclusive, which must exist, limited to `maxBytes` of data but at least one. */
  entries(from: number, to: number, maxBytes: number): Entry[] {
    if (from > to) return [];
    const { offset } = this.unstable;
    if (from >= offset) return this.unstable.slice(from, this.#fit(from, to, maxBytes));
    const stableTo = Math.min(to, offset - 1);
    const entries = this.view.entries(from, stableTo, maxBytes);
    if (stableTo === to || entries.length <= stableTo - from) return entries;
    const left = maxBytes - bytesOf(entries);
    if (this.unstable.at(offset).data.byteLength > left) return entries;
    const last = this.#fit(offset, to, left);
    for (let i = offset; i <= last; i++) entries.push(this.unstable.at(i));
    return entries;
  }

  /** Index of the last unstable entry that fits into `maxBytes`. */
  #fit(from: number, to: number, maxBytes: number): number {
    let bytes = this.unstable.at(from).data.byteLength;
    let last = from;
    while (last < to) {
      bytes += this.unstable.at(last + 1).data.byteLength;
      if (bytes > maxBytes) break;
      last++;
    }
    return last;
  }

  /** Index of the first of `entries` that is absent or conflicts; undefined if the log has them all. */
  firstMissing(entries: readonly Entry[]): number | undefined {
    return entries.find((entry) => !this.matches(entry.index, entry.term))?.index;
  }

  /** Appends `entries`, replacing any existing entries from the first one's index on. */
  append(entries: readonly Entry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    if (first.index <= this.committed) violated(`entry ${first.index} is committed and can't be overwritten`);
    if (first.index > this.lastIndex + 1) violated(`no gap before entry ${first.index}`);
    this.unstable.append(entries);
  }

  /** The largest index up to `index` whose term is at most `term`: the last point where the logs can match. */
  findByTerm(index: number, term: number): number {
    let low = this.firstIndex - 1;
    let high = Math.min(index, this.lastIndex);
    // Terms never decrease along the log. Compacted entries are assumed to match.
    while (low < high) {
      const middle = low + Math.ceil((high - low) / 2);
      if (this.term(middle) <= term) low = middle;
      else high = middle - 1;
    }
    return Math.max(Math.min(low, index), 0);
  }

  /** Returns whether the commit index advanced. */
  commitTo(index: number): boolean {
    if (index <= this.committed) return false;
    if (index > this.lastIndex) violated(`entry ${index} is committed elsewhere, this log ends at ${this.lastIndex}`);
    this.committed = index;
    return true;
  }

  /** Replaces the whole log with the snapshot. */
  restore(snapshot: SnapshotMeta): void {
    this.unstable.restore(snapshot);
    this.committed = snapshot.index;
  }

  stabilise(sequence: number): void {
    this.#restored = this.unstable.stabilise(sequence) ?? this.#restored;
  }

  /** The next batch for the state machine; undefined if there is none or `maxBytes` are already outstanding. */
  takeApply(maxBytes: number): StorageApply | undefined {
    const snapshot = this.#restored;
    if (snapshot !== undefined) {
      this.#restored = undefined;
      this.#applying = snapshot.index;
    }
    const entries = this.#applicable(maxBytes - this.#inFlight.bytes);
    if (snapshot === undefined && entries.length === 0) return undefined;
    this.#applying += entries.length;
    this.#inFlight.add(this.#applying, bytesOf(entries));
    return { snapshot, entries };
  }

  #applicable(maxBytes: number): Entry[] {
    const to = Math.min(this.committed, this.stable);
    if (this.unstable.snapshot !== undefined || this.#applying >= to || maxBytes <= 0) return [];
    return this.entries(this.#applying + 1, to, maxBytes);
  }

  /** The state machine has loaded committed state up to `index`. Only later entries are handed to it. */
  skipTo(index: number): void {
    this.commitTo(index);
    this.#applying = Math.max(this.#applying, index);
    this.appliedTo(index);
  }

  appliedTo(index: number): void {
    if (index > this.#applying) violated(`entry ${index} was not handed to the state machine`);
    this.applied = Math.max(this.applied, index);
    this.#inFlight.release(index);
  }
}

export function bytesOf(entries: readonly Entry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += entry.data.byteLength;
  return bytes;
}
