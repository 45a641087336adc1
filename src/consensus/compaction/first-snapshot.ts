/**
 * A log that begins with data which a server had before it kept one: what it saved last becomes the snapshot that the log begins
 * behind. So it is with a log that was ended while the server went on and saved.
 *
 *   1. the main thread has the shards read that file, and writes the snapshot under the name FIRST
 *   2. the log is told that it begins behind the snapshot, and syncs that
 *   3. the snapshot gets its name
 *
 * A crash before the second step leaves the log as it was, so the next start does all of it again; after it only the name is missing.
 */

import { readGenesis } from '../../message/genesis.js';
import { readEntryHead } from '../../message/log-entry.js';
import { writeSharedState } from '../../message/shared-state.js';
import { ENTRY_COMMANDS, ENTRY_EMPTY, type Membership } from '../../raft/entry.js';
import type { Disk } from '../log/disk.js';
import type { DiskLog } from '../log/disk-log.js';
import { SnapshotStore } from './snapshot-store.js';

export const FIRST = 'first.rdb';
/** `ended-<index>`: the server went on without the log behind that entry. It says nothing once the log has gone on. */
const ENDED = 'ended-';
/** Of the log, at once. */
const READ_BYTES = 1024 ** 2;

export interface FirstSnapshotParts {
  readonly log: DiskLog;
  readonly images: Disk;
  /** Who begins the log: this node alone. */
  readonly membership: Membership;
  /** The first entry of a log, which the snapshot stands for. */
  readonly genesis: () => Uint8Array;
  readonly now: () => number;
  /** What the server has saved is newer than the log. */
  readonly isNewer: boolean;
  /** Writes the snapshot to that file, with `state` at its head; '' when it is on the disk, else why it is not. */
  readonly write: (path: string, state: string, done: (error: string) => void) => void;
}

/** `done` gets '' when the log can be used: it has begun with the data now, or long ago, or with other data. */
export function beginWithSaved(parts: FirstSnapshotParts, done: (error: string) => void): void {
  const { log, images, membership, genesis, now, isNewer, write } = parts;
  const store = new SnapshotStore(images);
  const goesOn = store.images.length !== 0 || !isUnwritten(log);
  if (goesOn && !(isNewer && images.list().includes(`${ENDED}${log.lastIndex}`))) {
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

/** To be called before anybody looks at the snapshots: finishes what a crash has interrupted, or removes what is left of it. */
export function finishFirstSnapshot(log: DiskLog, images: Disk): void {
  const left = images.list().filter((name) => name.startsWith(FIRST));
  if (left.length === 0) return;
  const store = new SnapshotStore(images);
  const { index, term } = log.snapshot;
  const isBegun = index !== 0 && index === log.lastIndex && log.firstIndex > index && store.at(index) === undefined;
  if (isBegun && left.includes(FIRST)) store.keep(FIRST, index, term);
  for (const name of images.list()) if (name.startsWith(FIRST)) images.remove(name);
}

/** The server goes on without the log, whose last entry that is. */
export function noteEnd(images: Disk, index: number): void {
  images.create(`${ENDED}${index}`).close();
  images.syncDirectory();
}

/** The log goes on: to be called before anything is added to it. */
export function forgetEnds(images: Disk): void {
  for (const name of images.list()) if (name.startsWith(ENDED)) images.remove(name);
}

/** Whether no client has ever written, and no other node was added: it says that the log has begun, and that time went on. */
function isUnwritten(log: DiskLog): boolean {
  if (log.firstIndex !== 1) return false;
  for (let next = 1; next <= log.lastIndex; ) {
    const entries = log.entries(next, log.lastIndex, READ_BYTES);
    for (const { kind, data } of entries) {
      if (kind !== ENTRY_EMPTY && (kind !== ENTRY_COMMANDS || readEntryHead(data).origin !== '')) return false;
    }
    next += entries.length;
  }
  return true;
}
