/**
 * Encodes appends into one buffer, for a single write. Copying the entries costs about 100 us per MiB, which is small
 * next to the sync. The cache keeps the original entries, so the buffer can be reused.
 */

import { KEPT_MAX, keepSum } from '../checksum.js';
import { STEP_BYTES } from '../own-bytes.js';
import type { HardState, SnapshotMeta } from '../raft/entry.js';
import type { StorageAppend } from '../raft/ready.js';
import { type BaseState, type Contents, membershipBytes, REPLACES_LOG } from './contents.js';
import type { EntryCache } from './entry-cache.js';
import { ENTRY, HARD_STATE, recordBytes, SNAPSHOT, TRUNCATION, writeRecord, writeRecordInSteps } from './record.js';

/** The hard state is written first, so that a torn batch never leaves entries of a term the node does not know. */
export type LogAppend = Pick<StorageAppend, 'snapshot' | 'entries' | 'hardState' | 'mustSync'> & {
  /** Records a completed local snapshot. Entries up to it may then be removed. */
  readonly mark?: SnapshotMeta;
};

const NO_DATA = new Uint8Array(0);
/** A sanity limit: a membership has only a handful of ids. */
const MEMBERSHIP_BYTES_MAX = 64 * 1024;

/** An upper bound on the encoded size. */
export function batchBytes({ entries, hardState, snapshot, mark }: LogAppend): number {
  let bytes = entries.length === 0 ? 0 : recordBytes(0);
  for (const { data } of entries) bytes += recordBytes(data.length);
  if (hardState !== undefined) bytes += recordBytes(hardState.votedFor.length);
  return bytes + snapshotBytes(snapshot) + snapshotBytes(mark);
}

function snapshotBytes(meta: SnapshotMeta | undefined): number {
  return meta === undefined ? 0 : recordBytes(membershipBytes(meta.membership).length);
}

/** Nearly every batch repeats the vote, with a new commit index. */
let vote = { votedFor: '', bytes: NO_DATA };

/** Where a batch will be written. */
export interface Target {
  readonly segment: number;
  readonly salt: number;
  /** Offset in the segment of the buffer's first byte. */
  readonly start: number;
  readonly synced: number;
}

/** Writes consecutive records into a buffer and updates the index and the cache. */
export class BatchWriter {
  readonly #bytes: Uint8Array;
  readonly #target: Target;
  #length = 0;
  /** Long records whose space is reserved. */
  readonly #unwritten: Generator<void, void>[] = [];

  constructor(bytes: Uint8Array, target: Target) {
    this.#bytes = bytes;
    this.#target = target;
  }

  /** Bytes written so far. */
  get length(): number {
    return this.#length;
  }

  /** Continues the long records. Returns true when the buffer is complete. */
  step(): boolean {
    while (this.#unwritten[0]?.next().done === true) this.#unwritten.shift();
    return this.#unwritten.length === 0;
  }

  append({ entries, hardState, snapshot, mark }: LogAppend, contents: Contents, cache: EntryCache): void {
    const { index } = contents;
    if (hardState !== undefined) this.hardState(hardState);
    if (snapshot !== undefined) {
      this.snapshot(snapshot, REPLACES_LOG);
      contents.snapshot = snapshot;
      index.reset(snapshot.index, snapshot.term);
      cache.clear();
    }
    // Skip the mark if a newer snapshot has replaced the log meanwhile.
    if (mark !== undefined && mark.index >= contents.snapshot.index) {
      this.snapshot(mark, 0);
      contents.snapshot = mark;
    }
    const from = entries[0]?.index ?? index.lastIndex + 1;
    if (from <= index.lastIndex) {
      const termBefore = index.term(from - 1);
      this.#write(TRUNCATION, 0, from, termBefore, NO_DATA);
      index.truncate(from, termBefore);
      cache.truncate(from);
    }
    for (const entry of entries) {
      const at = this.#length;
      keepSum(entry.data);
      this.#write(ENTRY, entry.kind, entry.index, entry.term, entry.data);
      index.append(entry.term, this.#target.segment, this.#target.start + at);
      cache.push(entry);
    }
    if (hardState !== undefined) contents.hardState = hardState;
  }

  /** Writes the records that start a segment. */
  baseState({ hardState, snapshot }: BaseState): void {
    this.hardState(hardState);
    this.snapshot(snapshot, 0);
  }

  hardState({ term, votedFor, commit }: HardState): void {
    if (votedFor !== vote.votedFor) vote = { votedFor, bytes: new Uint8Array(Buffer.from(votedFor)) };
    this.#write(HARD_STATE, 0, commit, term, vote.bytes);
  }

  snapshot({ index, term, membership }: SnapshotMeta, kind: number): void {
    const data = membershipBytes(membership);
    if (data.length > MEMBERSHIP_BYTES_MAX) throw new RangeError(`a membership of ${data.length} bytes`);
    this.#write(SNAPSHOT, kind, index, term, data);
  }

  #write(type: number, kind: number, index: number, term: number, data: Uint8Array): void {
    const { salt, synced } = this.#target;
    const fields = { type, kind, index, term, synced };
    const at = this.#length;
    if (data.length <= KEPT_MAX) writeRecord(this.#bytes, at, fields, data, salt);
    else this.#unwritten.push(writeRecordInSteps(this.#bytes, at, fields, data, salt, STEP_BYTES));
    this.#length += recordBytes(data.length);
  }
}

/** An upper bound on the size of the records that start a segment. */
export function baseStateBytes({ hardState, snapshot }: BaseState): number {
  return batchBytes({ entries: [], hardState, snapshot, mustSync: true });
}
