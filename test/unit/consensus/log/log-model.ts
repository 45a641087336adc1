/** A reference model of the log: the list of its states, one for each record written. */
import type { LogAppend } from '../../../../src/consensus/log/batch.js';
import type { DiskLog } from '../../../../src/consensus/log/disk-log.js';
import type { Entry, HardState, SnapshotMeta } from '../../../../src/consensus/raft/entry.js';

interface ModelState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMeta;
  /** Index of the entry before the first of `entries`. */
  readonly base: number;
  readonly entries: readonly Entry[];
}

export class LogModel {
  /** The state of the last completed append, and all later ones. */
  #states: ModelState[];

  constructor(initial: SnapshotMeta) {
    const hardState = { term: 0, votedFor: '', commit: 0 };
    this.#states = [{ hardState, snapshot: initial, base: initial.index, entries: [] }];
  }

  get last(): ModelState {
    return this.#states.at(-1) as ModelState;
  }

  get lastIndex(): number {
    return this.last.base + this.last.entries.length;
  }

  /** Returns a function to call when the append completes. */
  append({ entries, hardState, snapshot, mark }: LogAppend): () => void {
    if (hardState !== undefined) this.#next({ hardState });
    if (snapshot !== undefined) this.#next({ snapshot, base: snapshot.index, entries: [] });
    if (mark !== undefined) this.#next({ snapshot: mark });
    const from = entries[0]?.index ?? this.lastIndex + 1;
    const kept = this.last.entries.slice(0, from - this.last.base - 1);
    if (kept.length < this.last.entries.length) this.#next({ entries: kept });
    for (const entry of entries) this.#next({ entries: [...this.last.entries, copyOf(entry)] });
    const { last } = this;
    return () => {
      this.#states.splice(0, this.#states.indexOf(last));
    };
  }

  /** Checks that a reopened log is in one of the possible states, and continues from that one. */
  recovered(log: DiskLog): void {
    const found = this.#states.findLast((state) => isLike(log, state));
    if (found === undefined)
      throw new Error(`the log has ${describe(log)}, none of ${this.#states.map(describeState).join(' | ')}`);
    this.#states = [found];
  }

  /** Checks that the log is in the latest state. All appends must have completed. */
  equals(log: DiskLog): void {
    if (!isLike(log, this.last)) throw new Error(`the log has ${describe(log)}, not ${describeState(this.last)}`);
  }

  #next(change: Partial<ModelState>): void {
    this.#states.push({ ...this.last, ...change });
  }
}

function copyOf(entry: Entry): Entry {
  return { ...entry, data: Buffer.from(entry.data) };
}

function isLike(log: DiskLog, state: ModelState): boolean {
  const last = state.base + state.entries.length;
  const { term, votedFor, commit } = state.hardState;
  const clamped = Math.max(state.snapshot.index, Math.min(commit, last));
  if (log.lastIndex !== last || JSON.stringify(log.snapshot) !== JSON.stringify(state.snapshot)) return false;
  const { hardState } = log;
  if (hardState.term !== term || hardState.votedFor !== votedFor || hardState.commit !== clamped) return false;
  if (log.firstIndex > last) return true;
  const entries = log.entries(log.firstIndex, last, Number.POSITIVE_INFINITY);
  return entries.every((entry, i) => {
    const wanted = state.entries[log.firstIndex + i - state.base - 1];
    return (
      wanted?.index === entry.index &&
      wanted.term === entry.term &&
      wanted.kind === entry.kind &&
      Buffer.compare(wanted.data, entry.data) === 0 &&
      log.term(entry.index) === entry.term
    );
  });
}

function describe(log: DiskLog): string {
  return `${log.firstIndex}..${log.lastIndex} (snapshot ${log.snapshot.index}, ${JSON.stringify(log.hardState)})`;
}

function describeState({ base, entries, snapshot, hardState }: ModelState): string {
  return `..${base + entries.length} (snapshot ${snapshot.index}, ${JSON.stringify(hardState)})`;
}
