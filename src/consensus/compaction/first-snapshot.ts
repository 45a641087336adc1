/**
 * Starts a log from data that the server saved without one: the saved file becomes the log's first snapshot. The same
 * happens if the log was switched off and the server saved afterwards.
 *
 *   1. the main thread loads the saved file and writes the snapshot under the name FIRST
 *   2. the log records and syncs that it starts after the snapshot
 *   3. the snapshot is renamed to its final name
 *
 * A crash before step 2 leaves the log unchanged, so the next start repeats all steps. After it, only step 3 remains.
 */

import { readGenesis } from '../../rings/messages/genesis.js';
import { ENTRY_KIND, LOG_ACCEPTORS, mayWrite, readEntryHead } from '../../rings/messages/log-entry.js';
import { writeSharedState } from '../apply/shared-state.js';
import type { Disk } from '../log/disk.js';
import type { DiskLog } from '../log/disk-log.js';
import { ENTRY_COMMANDS, ENTRY_EMPTY, type Membership } from '../raft/entry.js';
import { ENDED, endedAt, isReplacedMark } from './end-marks.js';
import { SnapshotStore } from './snapshot-store.js';

export const FIRST = 'first.rdb';
/** Bytes read at a time when scanning the log. */
const READ_BYTES = 1024 ** 2;

export interface FirstSnapshotParts {
  readonly log: DiskLog;
  readonly snapshotDisk: Disk;
  /** The initial membership: only this node. */
  readonly membership: Membership;
  /** Creates the genesis entry, whose contents go into the snapshot. */
  readonly genesis: () => Uint8Array;
  readonly now: () => number;
  /** The saved file is newer than the log. */
  readonly isNewer: boolean;
  /** Writes the snapshot to `path` with `state` in its header. `done` gets '' once it is synced, or an error. */
  readonly write: (path: string, state: string, done: (error: string) => void) => void;
}

/** Starts the log from the saved file, unless the log's own data takes precedence. `done` gets '' or an error. */
export function beginWithSaved(parts: FirstSnapshotParts, done: (error: string) => void): void {
  const { log, snapshotDisk, membership, genesis, now, isNewer, write } = parts;
  const store = new SnapshotStore(snapshotDisk);
  const goesOn = store.snapshots.length !== 0 || !isUnwritten(log);
  const hasEnded = (name: string): boolean => name === endedAt(log.lastIndex) || isReplacedMark(name);
  if (goesOn && !(isNewer && snapshotDisk.list().some(hasEnded))) {
    done('');
    return;
  }
  const index = log.lastIndex + 1;
  const term = Math.max(1, log.hardState.term);
  const meta = { index, term, membership };
  const state = writeSharedState({ ...meta, timeMs: now(), genesis: readGenesis(genesis()), origins: new Map() });
  write(store.pathOf(FIRST), state, (error) => {
    if (error !== '') {
      done(error);
      return;
    }
    const hardState = { ...log.hardState, term, commit: index };
    log.append({ snapshot: meta, entries: [], hardState, mustSync: true }, (failure) => {
      if (failure === undefined) store.keep(FIRST, index, term);
      done(failure?.message ?? '');
    });
  });
}

/** Completes or cleans up a first snapshot that a crash interrupted. Call before reading the snapshots. */
export function finishFirstSnapshot(log: DiskLog, snapshotDisk: Disk): void {
  const left = snapshotDisk.list().filter((name) => name.startsWith(FIRST));
  if (left.length === 0) return;
  const store = new SnapshotStore(snapshotDisk);
  const { index, term } = log.snapshot;
  const isBegun = index !== 0 && index === log.lastIndex && log.firstIndex > index && store.at(index) === undefined;
  if (isBegun && left.includes(FIRST)) store.keep(FIRST, index, term);
  for (const name of snapshotDisk.list()) if (name.startsWith(FIRST)) snapshotDisk.remove(name);
}

/** Records that the log was switched off after entry `index`. */
export function noteEnd(snapshotDisk: Disk, index: number): void {
  snapshotDisk.create(endedAt(index)).close();
  snapshotDisk.syncDirectory();
}

/** Removes the marks of end-marks.ts. Call before appending to the log. */
export function forgetEnds(snapshotDisk: Disk): void {
  const marks = snapshotDisk.list().filter((name) => name.startsWith(ENDED));
  for (const name of marks) snapshotDisk.remove(name);
  if (marks.length !== 0) snapshotDisk.syncDirectory();
}

/** Whether the log has only housekeeping entries, such as genesis and ticks: no writes or membership changes. */
function isUnwritten(log: DiskLog): boolean {
  if (log.firstIndex !== 1) return false;
  for (let next = 1; next <= log.lastIndex;) {
    const entries = log.entries(next, log.lastIndex, READ_BYTES);
    for (const { kind, data } of entries) {
      if (kind !== ENTRY_EMPTY && (kind !== ENTRY_COMMANDS || mayWrite(readEntryHead(data)))) return false;
      // The data may then be in the registers alone.
      if (kind === ENTRY_COMMANDS && data[ENTRY_KIND] === LOG_ACCEPTORS) return false;
    }
    next += entries.length;
  }
  return true;
}
