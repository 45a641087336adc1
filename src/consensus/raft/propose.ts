/**
 * Appends proposals to the leader's own log (section 3.5). Next: replicate.ts sends them to the followers and commits
 * them once a quorum has them. consensus/driver.ts performs the I/O and passes them to consensus/apply/applier.ts.
 */
import { REFUSED_NOT_LEADER, REFUSED_TOO_MUCH, REFUSED_TRANSFERRING } from './codes.js';
import type { Core } from './core.js';
import { ENTRY_COMMANDS, type Entry, type EntryKind } from './entry.js';

/** Appends an entry for each element of `data`. Returns the first index. */
export function appendOwn(core: Core, kind: EntryKind, data: readonly Uint8Array[]): number {
  const { log, term } = core;
  const first = log.lastIndex + 1;
  const entries: Entry[] = [];
  for (let i = 0; i < data.length; i++) {
    entries.push({ index: first + i, term, kind, data: data[i] as Uint8Array });
  }
  log.append(entries);
  core.noteAppended(entries);
  return first;
}

/** Appends all of `data`, which must not be empty, or none of it. Returns the first index, or a refusal. */
export function propose(core: Core, data: readonly Uint8Array[]): number {
  const { leadership, options } = core;
  if (leadership === undefined) return REFUSED_NOT_LEADER;
  if (leadership.transfer !== undefined) return REFUSED_TRANSFERRING;
  const { unapplied } = leadership;
  let bytes = 0;
  for (const each of data) bytes += each.byteLength;
  if (unapplied.count > 0 && unapplied.bytes + bytes > options.maxUncommittedBytes) return REFUSED_TOO_MUCH;
  const first = appendOwn(core, ENTRY_COMMANDS, data);
  unapplied.add(first + data.length - 1, bytes);
  return first;
}
