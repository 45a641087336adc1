/** Short ways to write entries and logs in the tests of the core. */
import { ENTRY_COMMANDS, type Entry } from '../../../src/raft/entry.js';
import { NO_MEMBERS } from '../../../src/raft/membership.js';
import { LogSnapshot } from '../../simulation/snapshot.js';

export function entry(index: number, term: number, bytes = 0): Entry {
  return { index, term, kind: ENTRY_COMMANDS, data: new Uint8Array(bytes) };
}

/** Entries from `first` on with these terms. */
export function entriesOf(first: number, ...terms: readonly number[]): Entry[] {
  return terms.map((term, i) => entry(first + i, term));
}

/** A log with these entries, from index 1. */
export function snapshotOf(entries: readonly Entry[]): LogSnapshot {
  const image = new LogSnapshot({ index: 0, term: 0, membership: NO_MEMBERS }, new Uint8Array(0));
  write(image, entries);
  return image;
}

export function write(image: LogSnapshot, entries: readonly Entry[]): void {
  const nothing = { sequence: 1, chunk: undefined, snapshot: undefined, hardState: undefined, mustSync: true };
  image.write({ ...nothing, entries, messages: [] }, undefined);
}

export function placesOf(entries: readonly Entry[]): string[] {
  return entries.map(({ index, term }) => `${term}/${index}`);
}
