/** Short ways to write entries and logs in the tests of the core. */
import { ENTRY_COMMANDS, type Entry } from '../../../../src/consensus/raft/entry.js';
import { NO_MEMBERS } from '../../../../src/consensus/raft/membership.js';
import { StoredLog } from '../../../simulation/stored-log.js';

export function entry(index: number, term: number, bytes = 0): Entry {
  return { index, term, kind: ENTRY_COMMANDS, data: new Uint8Array(bytes) };
}

/** Entries from `first` on with these terms. */
export function entriesOf(first: number, ...terms: readonly number[]): Entry[] {
  return terms.map((term, i) => entry(first + i, term));
}

/** A log with these entries, from index 1. */
export function storedLogOf(entries: readonly Entry[]): StoredLog {
  const stored = new StoredLog({ index: 0, term: 0, membership: NO_MEMBERS }, new Uint8Array(0));
  write(stored, entries);
  return stored;
}

export function write(stored: StoredLog, entries: readonly Entry[]): void {
  const nothing = { sequence: 1, chunk: undefined, snapshot: undefined, hardState: undefined, mustSync: true };
  stored.write({ ...nothing, entries, messages: [] }, undefined);
}

export function placesOf(entries: readonly Entry[]): string[] {
  return entries.map(({ index, term }) => `${term}/${index}`);
}
