/**
 * The core's synchronous, read-only view of the log on disk. Entries whose append has not completed may or may not be
 * visible; the core never reads those from here.
 */
import type { Entry, SnapshotMeta } from './entry.js';

export interface LogView {
  /** Index of the first stored entry; lastIndex + 1 if there is none. */
  readonly firstIndex: number;
  /** Index of the last entry; that of the snapshot if there is none. */
  readonly lastIndex: number;
  /**
   * The latest snapshot. Its index may be anything from firstIndex - 1 on: entries before it may be kept for peers that
   * are not far behind. An empty log of a new group has one with index 0, term 0 and the first membership.
   */
  readonly snapshot: SnapshotMeta;
  /** The term of entry `index`, from firstIndex - 1 to lastIndex; -1 outside of that. */
  term(index: number): number;
  /**
   * Returns entries `from` to `to` inclusive, limited to `maxBytes` of data but at least one. Both indexes must be
   * between firstIndex and lastIndex.
   */
  entries(from: number, to: number, maxBytes: number): Entry[];
}
