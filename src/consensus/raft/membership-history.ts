/**
 * The memberships in the log, by index. The latest is in force, committed or not (section 4.1). If its entry is
 * overwritten, the previous one is in force again.
 */
import { ENTRY_MEMBERSHIP, type Entry, type Membership, type SnapshotMeta } from './entry.js';
import type { LogView } from './log-view.js';
import { decodeMembership } from './membership-codec.js';

/** Bytes read at a time when scanning the log. */
const SCAN_BYTES = 1 << 20;

interface Version {
  readonly index: number;
  readonly membership: Membership;
}

export class MembershipHistory {
  /** Oldest first; never empty. */
  #versions: Version[];

  constructor(view: LogView) {
    const { index, membership } = view.snapshot;
    this.#versions = [{ index, membership }];
    for (let from = index + 1; from <= view.lastIndex;) {
      const entries = view.entries(from, view.lastIndex, SCAN_BYTES);
      this.note(entries);
      from += entries.length;
    }
  }

  get latest(): Membership {
    return this.#last.membership;
  }

  /** Index of the entry with the latest membership. */
  get latestIndex(): number {
    return this.#last.index;
  }

  get #last(): Version {
    return this.#versions[this.#versions.length - 1] as Version;
  }

  /** Records the memberships among newly appended entries. Returns whether there were any. */
  note(entries: readonly Entry[]): boolean {
    let isChanged = false;
    for (const { index, kind, data } of entries) {
      if (kind !== ENTRY_MEMBERSHIP) continue;
      this.#versions.push({ index, membership: decodeMembership(data) });
      isChanged = true;
    }
    return isChanged;
  }

  /** Drops the memberships from index `first` on. */
  truncate(first: number): void {
    while (this.#versions.length > 1 && this.#last.index >= first) this.#versions.pop();
  }

  restore({ index, membership }: SnapshotMeta): void {
    this.#versions = [{ index, membership }];
  }

  /** The membership in force at `index`, which must not precede the log's snapshot. */
  at(index: number): Membership {
    const version = this.#versions.findLast((candidate) => candidate.index <= index);
    return (version ?? (this.#versions[0] as Version)).membership;
  }

  /** Drops the memberships that were already superseded at `index`. */
  forget(index: number): void {
    const keep = this.#versions.findLastIndex((version) => version.index <= index);
    if (keep > 0) this.#versions.splice(0, keep);
  }
}
