/**
 * The Raft log of `cluster-storage memory`. The shards are its only snapshot, so it keeps just the entries that they have
 * not applied, and a bounded tail for nodes that lag. An append completes at once.
 *
 *   dropped ... | archive (archive.ts) | recent entries, as they were appended ... last
 */
import { ENTRY_MEMBERSHIP, type Entry, type HardState, type Membership, type SnapshotMeta } from '../raft/entry.js';
import { decodeMembership } from '../raft/membership-codec.js';
import type { AppendDone, LogEnd } from './appender.js';
import { Archive } from './archive.js';
import type { LogAppend } from './batch.js';
import { EntryCache } from './entry-cache.js';
import type { Log } from './log.js';

/** The last entries are not copied to the archive yet: usually all members have them before they exceed either limit. */
const RECENT_BYTES = 2 * 1024 * 1024;
const RECENT_ENTRIES = 128;
const ENDLESS: LogEnd = { descriptor: -1, salt: 0, synced: 0, offset: 0, limit: Infinity, wakeAt: Infinity };

export class MemoryLog implements Log {
  readonly #tailBytes: number;
  readonly #archive: Archive;
  readonly #recent = new EntryCache(Number.POSITIVE_INFINITY);
  /** The memberships in the archive, oldest first. */
  readonly #memberships: { readonly index: number; readonly membership: Membership }[] = [];
  /** Stands for the last entry that was dropped. */
  snapshot: SnapshotMeta;
  lastIndex: number;
  hardState: HardState = { term: 0, votedFor: '', commit: 0 };
  readonly failure = undefined;
  readonly hasUnsynced = false;
  readonly segmentCount = 0;
  beforeChange: () => void = () => {};

  /** `tailBytes` limits the applied entries. */
  constructor(initial: SnapshotMeta, tailBytes: number) {
    this.snapshot = initial;
    this.lastIndex = initial.index;
    this.#tailBytes = tailBytes;
    this.#archive = new Archive(tailBytes);
  }

  get firstIndex(): number {
    return this.snapshot.index + 1;
  }

  get sizeBytes(): number {
    return this.#archive.bytes + this.#recent.bytes;
  }

  /** The size of the entries that have not been applied, or only just. */
  get recentBytes(): number {
    return this.#recent.bytes;
  }

  /** By how much pinned entries take the tail beyond its limit. */
  get excessBytes(): number {
    return this.#archive.bytes - this.#tailBytes;
  }

  term(index: number): number {
    if (index > this.lastIndex || index < this.snapshot.index) return -1;
    if (index >= this.#recent.firstIndex) return this.#recent.get(index).term;
    return index === this.snapshot.index ? this.snapshot.term : this.#archive.term(index);
  }

  entries(from: number, to: number, maxBytes: number): Entry[] {
    if (from < this.firstIndex || to > this.lastIndex || from > to)
      throw new RangeError(`entries ${from} to ${to} of ${this.firstIndex} to ${this.lastIndex}`);
    const entries: Entry[] = [];
    let left = maxBytes;
    for (let next = from; next <= to; next = from + entries.length) {
      for (const entry of next >= this.#recent.firstIndex
        ? [this.#recent.get(next)]
        : this.#archive.read(next, to, left)) {
        left -= entry.data.length;
        if (left < 0 && entries.length > 0) return entries;
        entries.push(entry);
      }
    }
    return entries;
  }

  append({ snapshot, entries, hardState }: LogAppend, done: AppendDone): void {
    this.beforeChange();
    if (snapshot !== undefined) this.#restart(snapshot);
    this.hardState = hardState ?? this.hardState;
    for (const entry of entries) {
      if (entry.index <= this.lastIndex) this.#recent.truncate(entry.index);
      this.#recent.push(entry);
      this.lastIndex = entry.index;
    }
    done(undefined);
  }

  /**
   * Archives or drops the entries up to `applied`. All members have those up to `passedOn`. The entries after `pinned`
   * are kept beyond the limit.
   */
  compact(applied: number, passedOn: number, pinned = Number.POSITIVE_INFINITY): void {
    const unneeded = Math.min(applied, passedOn, pinned);
    this.#dropArchived(unneeded, pinned);
    for (let index = this.#recent.firstIndex; index <= applied; index++) {
      const entry = this.#recent.get(index);
      const isDropped = index <= unneeded && index === this.firstIndex;
      if (!isDropped && this.#recent.bytes <= RECENT_BYTES && this.lastIndex - index < RECENT_ENTRIES) break;
      if (entry.kind === ENTRY_MEMBERSHIP) this.#memberships.push({ index, membership: decodeMembership(entry.data) });
      if (isDropped) this.#dropThrough(index, entry.term);
      else this.#archive.add(entry);
      this.#recent.release(index);
    }
    this.#dropArchived(unneeded, pinned);
  }

  #dropArchived(unneeded: number, pinned: number): void {
    for (let end = this.#archive.oldestEnd; end !== undefined; end = this.#archive.oldestEnd) {
      if (end > unneeded && (end > pinned || this.excessBytes <= 0)) return;
      this.#dropThrough(end, this.#archive.term(end));
      this.#archive.shift();
    }
  }

  #dropThrough(index: number, term: number): void {
    let { membership } = this.snapshot;
    while ((this.#memberships[0]?.index ?? Infinity) <= index)
      membership = this.#memberships.shift()?.membership as Membership;
    this.snapshot = { index, term, membership };
  }

  #restart(snapshot: SnapshotMeta): void {
    while (this.#archive.oldestEnd !== undefined) this.#archive.shift();
    this.#recent.clear();
    this.#memberships.length = 0;
    this.snapshot = snapshot;
    this.lastIndex = snapshot.index;
  }

  lendEnd(): LogEnd | undefined {
    return this.firstIndex > this.lastIndex ? ENDLESS : undefined;
  }

  /** The group has no other member, so these entries were never stored. */
  adopt(term: number, lengths: Uint32Array): number {
    this.lastIndex += lengths.length;
    this.#dropThrough(this.lastIndex, term);
    return lengths.reduce((sum, length) => sum + length, 0);
  }

  close(done: AppendDone): void {
    done(undefined);
  }
}
