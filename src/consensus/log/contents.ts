/**
 * The log's logical state: entry index, hard state and snapshot. Appending and replaying records build the same state.
 */
import type { Entry, HardState, Membership, SnapshotMeta } from '../raft/entry.js';
import { EntryIndex, type Place } from './entry-index.js';
import { dataOf, ENTRY, HARD_STATE, type RecordHead, SNAPSHOT, TRUNCATION } from './record.js';

/** The `kind` of a SNAPSHOT record that replaces the whole log. */
export const REPLACES_LOG = 1;

/** The state repeated at the start of each segment, so that older segments can be removed. */
export interface BaseState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMeta;
}

export class Contents {
  readonly index: EntryIndex;
  hardState: HardState = { term: 0, votedFor: '', commit: 0 };
  snapshot: SnapshotMeta;

  constructor(index: number, termBefore: number, snapshot: SnapshotMeta) {
    this.index = new EntryIndex(index, termBefore);
    this.snapshot = snapshot;
  }

  /** Replays an intact record. Returns a description of the problem if it contradicts earlier records. */
  read(bytes: Buffer, at: number, head: RecordHead, { segment, offset }: Place): string | undefined {
    const { index } = this;
    switch (head.type) {
      case ENTRY:
        if (head.index !== index.lastIndex + 1) return `entry ${head.index} follows entry ${index.lastIndex}`;
        index.append(head.term, segment, offset);
        return undefined;
      case TRUNCATION:
        if (head.index > index.lastIndex + 1) return `entry ${head.index} is truncated behind the last one`;
        index.truncate(head.index, head.term);
        return undefined;
      case HARD_STATE:
        this.hardState = { term: head.term, votedFor: dataOf(bytes, at, head).toString(), commit: head.index };
        return undefined;
      case SNAPSHOT:
        this.snapshot = readSnapshot(bytes, at, head);
        if (head.kind === REPLACES_LOG) index.reset(head.index, head.term);
        return undefined;
      default:
        return `record of type ${head.type}`;
    }
  }

  /** Clamps the commit index: a torn batch may have kept its hard state but lost its entries. */
  get baseState(): BaseState {
    const { hardState, snapshot, index } = this;
    const commit = Math.max(snapshot.index, Math.min(hardState.commit, index.lastIndex));
    return { hardState: { ...hardState, commit }, snapshot };
  }
}

export function readEntry(bytes: Buffer, at: number, head: RecordHead): Entry {
  return { index: head.index, term: head.term, kind: head.kind as Entry['kind'], data: dataOf(bytes, at, head) };
}

export function membershipBytes(membership: Membership): Buffer {
  return Buffer.from(JSON.stringify(membership));
}

function readSnapshot(bytes: Buffer, at: number, head: RecordHead): SnapshotMeta {
  const membership = JSON.parse(dataOf(bytes, at, head).toString()) as Membership;
  return { index: head.index, term: head.term, membership };
}
