/** Checks Raft's five safety properties (figure 3.2) from outside, after each step of each node. */
import { ENTRY_COMMANDS, type Entry, type NodeId } from '../../src/consensus/raft/entry.js';
import type { StorageAppend } from '../../src/consensus/raft/ready.js';
import type { RaftStatus } from '../../src/consensus/raft/status.js';
import { must } from './failure.js';
import type { StoredLog } from './stored-log.js';

/** An upper bound on terms, for packing an index and a term into one number. */
const TERMS = 2 ** 20;

/** The terms of a node's log, reconstructed from the appends it has issued. */
interface Shadow {
  first: number;
  terms: number[];
}

interface Seen {
  readonly previousTerm: number;
  readonly data: Uint8Array;
}

interface Committed {
  readonly entryTerm: number;
  /** The term of the first node to see the commit. Leaders of later terms must have the entry. */
  readonly term: number;
}

export class SafetyChecks {
  readonly #leaders: Map<number, NodeId> = new Map();
  readonly #shadows: Map<NodeId, Shadow> = new Map();
  readonly #entries: Map<number, Seen> = new Map();
  readonly #committed: Committed[] = [];
  readonly #applied: Entry[] = [];
  /** When each command was first applied, keyed by its bytes, which are unique. */
  readonly appliedAt: Map<string, number> = new Map();
  readonly #terms: Map<NodeId, number> = new Map();
  readonly #commits: Map<NodeId, number> = new Map();

  get lastCommitted(): number {
    return this.#committed.length - 1;
  }

  onStart(id: NodeId, stored: StoredLog): void {
    const first = stored.firstIndex - 1;
    const terms: number[] = [];
    for (let index = first; index <= stored.lastIndex; index++) terms.push(stored.term(index));
    this.#shadows.set(id, { first, terms });
    this.#commits.set(id, stored.snapshot.index);
    // A crash may lose a term that was never persisted.
    this.#terms.set(id, stored.hardState.term);
  }

  /** Leader append-only, and log matching: an entry's index and term determine its data and the previous term. */
  onAppend({ id, role }: RaftStatus, { snapshot, entries }: StorageAppend): void {
    const shadow = this.#shadows.get(id) as Shadow;
    if (snapshot !== undefined) {
      shadow.first = snapshot.index;
      shadow.terms = [snapshot.term];
    }
    for (const { index, term, data } of entries) {
      const place = index - shadow.first;
      must(place > 0 && place <= shadow.terms.length, () => `${id} writes entry ${index} behind a gap`);
      must(role !== 'leader' || place === shadow.terms.length, () => `leader append-only: ${id} overwrites ${index}`);
      const previousTerm = shadow.terms[place - 1] as number;
      shadow.terms.length = place;
      shadow.terms.push(term);
      this.#match(id, index, term, { previousTerm, data });
    }
  }

  #match(id: NodeId, index: number, term: number, { previousTerm, data }: Seen): void {
    const key = index * TERMS + term;
    const seen = this.#entries.get(key);
    if (seen === undefined) {
      this.#entries.set(key, { previousTerm, data });
      return;
    }
    const isSame = seen.previousTerm === previousTerm && Buffer.compare(seen.data, data) === 0;
    must(isSame, () => `log matching: entry ${index} of term ${term} on ${id} is not what it is elsewhere`);
  }

  onStep(status: RaftStatus): void {
    const { id, term, role, commit } = status;
    must(term >= (this.#terms.get(id) ?? 0), () => `${id} goes back to term ${term}`);
    this.#terms.set(id, term);
    this.#noteCommits(id, term, commit);
    if (role === 'leader') this.#noteLeader(id, term);
  }

  /** A node with a read lease has every entry that any node knows to be committed. */
  onReadLease(id: NodeId): void {
    const own = this.#termAt(id, this.lastCommitted);
    const isThere = own === undefined || own === this.#committed.at(-1)?.entryTerm;
    must(isThere, () => `${id} holds a read lease without entry ${this.lastCommitted}`);
  }

  /** Election safety, and leader completeness. */
  #noteLeader(id: NodeId, term: number): void {
    const leader = this.#leaders.get(term);
    if (leader === id) return;
    must(leader === undefined, () => `election safety: ${leader} and ${id} lead in term ${term}`);
    this.#leaders.set(term, id);
    for (let index = 1; index <= this.lastCommitted; index++) {
      const committed = this.#committed[index] as Committed;
      if (committed.term >= term) continue;
      const own = this.#termAt(id, index);
      const isThere = own === undefined || own === committed.entryTerm;
      must(isThere, () => `leader completeness: ${id} leads in term ${term} without entry ${index}`);
    }
  }

  /** Undefined if the entry has been compacted. */
  #termAt(id: NodeId, index: number): number | undefined {
    const { first, terms } = this.#shadows.get(id) as Shadow;
    return index < first ? undefined : (terms[index - first] ?? -1);
  }

  #noteCommits(id: NodeId, term: number, commit: number): void {
    const known = this.#commits.get(id) ?? 0;
    must(commit >= known, () => `${id} takes its commit index back from ${known} to ${commit}`);
    this.#commits.set(id, commit);
    for (let index = known + 1; index <= commit; index++) {
      const entryTerm = this.#termAt(id, index);
      if (entryTerm === undefined) continue;
      const committed = this.#committed[index]?.entryTerm ?? entryTerm;
      this.#committed[index] ??= { entryTerm, term };
      must(committed === entryTerm, () => `entry ${index}: ${id} commits term ${entryTerm}, others ${committed}`);
    }
  }

  /** State machine safety. */
  onApply(id: NodeId, applied: number, entry: Entry, now: number): void {
    must(entry.index === applied + 1, () => `${id} applies entry ${entry.index} after ${applied}`);
    const other = this.#applied[entry.index] ?? entry;
    if (other === entry) {
      this.#applied[entry.index] = entry;
      if (entry.kind === ENTRY_COMMANDS) this.appliedAt.set(Buffer.from(entry.data).toString(), now);
    }
    const isSame = other.term === entry.term && Buffer.compare(other.data, entry.data) === 0;
    must(isSame, () => `state machine safety: ${id} applies another entry ${entry.index} than others`);
  }
}
