/**
 * The leader's queue in front of the log. Each node's proposals become entries in their order, most of them at once.
 * Proposals of scripts are never logged: the acceptor runs them on the state at the end of the log, and returns entries
 * with their writes and results. Later proposals wait for that, but never for a follower outside the quorum.
 *
 * Next: transactions/logged/leader/leader-runs.ts for scripts, and proposer.ts.
 */
import type { FromConsensus } from '../../rings/messages/consensus.js';
import { RUN_BYTES, type RunDone, type RunEntry, UNITS_MAX } from '../../rings/messages/leader-run.js';
import {
  ENTRY_KIND,
  LOG_LEVEL,
  LOG_SCRIPTS,
  LOG_UNITS,
  mayWrite,
  readEntryHead,
  stampEntry,
} from '../../rings/messages/log-entry.js';
import { stringMaxOf } from '../../rings/messages/string-max.js';
import type { Applier } from '../apply/applier.js';
import { Origins } from '../apply/origins.js';
import { ENTRY_COMMANDS, type Entry, type NodeId } from '../raft/entry.js';
import { bytesOf } from '../raft/log.js';
import type { RaftNode } from '../raft/node.js';
import type { Proposer } from './proposer.js';

/** A run gets at most this much of the log. It may exceed RUN_BYTES by the replies of scripts, which are not replayed. */
const UNAPPLIED_BYTES = 4 * 1024 ** 2;
/** Waiting proposals are appended in groups of about this size, because the core takes all of a group or none. */
const GROUP_BYTES = 1024 ** 2;

export interface SequencerSettings {
  readonly id: NodeId;
  readonly databases: number;
  readonly maxPendingBytes: number;
}

export interface SequencerParts {
  readonly raft: RaftNode;
  readonly proposer: Proposer;
  readonly applier: Applier;
  /** As of the last entry that has been applied. */
  readonly origins: Origins;
  readonly post: (message: FromConsensus) => void;
  /** Whether the log can be written, and is not reserved (reservations.ts). */
  readonly mayAppend: () => boolean;
  /** False for a proposal that its node may have withdrawn (forward-leases.ts). It is asked just before the append. */
  readonly admits: (from: NodeId, data: Uint8Array) => boolean;
  readonly entryBytesMax: () => number;
  /** Schedules a round. */
  readonly wake: () => void;
}

interface Proposal {
  readonly from: NodeId;
  readonly data: Uint8Array;
}

/** A dry run that the acceptor has been asked for. */
interface Run {
  readonly number: number;
  /** The log's last index. The run's entries are valid only directly after it. */
  readonly base: number;
  done?: RunDone;
}

const hasScripts = (data: Uint8Array): boolean => data[ENTRY_KIND] === LOG_SCRIPTS;

export class Sequencer {
  readonly #settings: SequencerSettings;
  readonly #parts: SequencerParts;
  #queue: Proposal[] = [];
  /** The bytes in the queue, by node. */
  readonly #bytes = new Map<NodeId, number>();
  #term = 0;
  #run: Run | undefined;
  #runs = 0;
  /** No run starts until the entry with this index has been applied. */
  #needsApplied = 0;

  constructor(settings: SequencerSettings, parts: SequencerParts) {
    this.#settings = settings;
    this.#parts = parts;
  }

  get isIdle(): boolean {
    return this.#queue.length === 0;
  }

  get hasForwarded(): boolean {
    return this.#queue.some(({ from }) => from !== this.#settings.id);
  }

  /** The node whose scripts are running. Any other entry would now make them run again. */
  get runsFor(): NodeId | undefined {
    return this.#run && this.#queue[0]?.from;
  }

  /** Takes a node's next proposals. Returns false if it must pass them again later. */
  add(from: NodeId, data: readonly Uint8Array[]): boolean {
    const { id, maxPendingBytes } = this.#settings;
    const { raft, proposer, mayAppend, admits } = this.#parts;
    // The leader's own proposals wait outside, where a timeout can still tell that they were not done.
    if (!this.#leads() || (from === id && (this.#run !== undefined || !mayAppend()))) return false;
    if (from !== id && !data.every((one) => admits(from, one))) return false;
    if (this.isIdle && !data.some(hasScripts) && mayAppend()) {
      const isAppended = proposer.propose(data);
      if (isAppended && from !== id) raft.hurryCommit(from);
      if (isAppended || from === id) return isAppended;
    }
    // A node has no more than this in flight, so anything further is a repetition.
    if ((this.#bytes.get(from) ?? 0) > maxPendingBytes) return false;
    for (const one of data) {
      this.#queue.push({ from, data: one });
      this.#bytes.set(from, (this.#bytes.get(from) ?? 0) + one.length);
    }
    return true;
  }

  takeResult(done: RunDone): void {
    if (this.#run?.number !== done.number) return;
    this.#run.done = done;
    this.#parts.applier.isPaused = false;
  }

  /** Appends a finished run's entries, and the proposals up to the next scripts. Call in every round. */
  append(): void {
    const { raft, proposer, mayAppend } = this.#parts;
    if (this.isIdle || !this.#leads()) return;
    if (this.#run?.base !== raft.lastIndex || !mayAppend()) this.#cancel();
    if (this.#run?.done !== undefined) this.#appendRun(this.#run.done);
    if (this.#run === undefined) this.#dropWithdrawn();
    while (this.#run === undefined && mayAppend()) {
      const group: Uint8Array[] = [];
      let bytes = 0;
      for (const { data } of this.#queue) {
        if (hasScripts(data) || bytes >= GROUP_BYTES) break;
        group.push(data);
        bytes += data.length;
      }
      if (group.length === 0 || !proposer.propose(group)) return;
      this.#hurry(group.length);
      this.#remove(0, group.length);
    }
  }

  #dropWithdrawn(): void {
    for (let at = this.#queue.length - 1; at >= 0; at--) {
      const { from, data } = this.#queue[at] as Proposal;
      if (!this.#parts.admits(from, data)) this.#remove(at, 1);
    }
  }

  #appendRun({ entries, needsApplied }: RunDone): void {
    const group: Uint8Array[] = [];
    for (let used = 0; used < entries.length;) {
      const { from, data } = this.#queue[group.length] as Proposal;
      if (!this.#parts.admits(from, data)) break;
      group.push(hasScripts(data) ? (entries[used++] as Uint8Array) : data);
    }
    const last = group.at(-1);
    if (last !== undefined) {
      if (!this.#parts.proposer.proposeTimed(group)) return;
      const served = (this.#queue[0] as Proposal).from;
      this.#hurry(group.length);
      this.#remove(0, Number.isInteger(readEntryHead(last).sequence) ? group.length : group.length - 1);
      // The nodes take turns, so that a series of long scripts holds up the others for only one of them.
      this.#queue.sort((a, b) => Number(a.from === served) - Number(b.from === served));
    }
    this.#needsApplied = needsApplied;
    this.#run = undefined;
  }

  /** Asks for a run if scripts are next. Call last in a round, when the committed entries have been applied. */
  startRun(): void {
    const { raft, applier, post, mayAppend, entryBytesMax } = this.#parts;
    if (this.isIdle || !this.#leads() || this.#run !== undefined || !mayAppend()) return;
    if (!hasScripts((this.#queue[0] as Proposal).data) || applier.isBehind) return;
    if (applier.index < Math.min(this.#needsApplied, raft.lastIndex)) return;
    const unapplied = raft.entriesAfter(applier.index, UNAPPLIED_BYTES);
    if (unapplied === undefined || bytesOf(unapplied.filter(({ data }) => data[ENTRY_KIND] !== LOG_UNITS)) > RUN_BYTES)
      return;
    const plan = this.#plan(unapplied);
    if (plan === undefined) {
      this.#parts.wake();
      return;
    }
    this.#run = { number: ++this.#runs, base: raft.lastIndex };
    applier.isPaused = true;
    post({ type: 'run', number: this.#runs, entries: plan.entries, data: plan.join(), bytesMax: entryBytesMax() });
  }

  /** Drops the proposals that every node would skip. Undefined if no scripts are next after that. */
  #plan(unapplied: readonly Entry[]): Plan | undefined {
    const { raft, applier, origins, proposer } = this.#parts;
    const plan = new Plan(origins, applier.timeMs, this.#settings.databases);
    for (const { kind, index, data } of unapplied) if (kind === ENTRY_COMMANDS) plan.add(index, data);
    const timeMs = Math.max(proposer.reserveTime(), plan.timeMs);
    const bytesMax = plan.bytes + RUN_BYTES;
    for (let count = 0; count < this.#queue.length && plan.bytes < bytesMax;) {
      const { data } = this.#queue[count] as Proposal;
      if (count !== 0 && data.length > RUN_BYTES) break;
      stampEntry(data, timeMs, proposer.aheadMs);
      if (plan.add(raft.lastIndex + count + 1, data)) count++;
      else this.#remove(count, 1);
    }
    return this.#queue[0] !== undefined && hasScripts(this.#queue[0].data) ? plan : undefined;
  }

  #hurry(count: number): void {
    for (let i = 0; i < count; i++) {
      const { from } = this.#queue[i] as Proposal;
      if (from !== this.#settings.id) this.#parts.raft.hurryCommit(from);
    }
  }

  #remove(start: number, count: number): void {
    for (const { from, data } of this.#queue.splice(start, count))
      this.#bytes.set(from, (this.#bytes.get(from) as number) - data.length);
  }

  #cancel(): void {
    if (this.#run === undefined) return;
    this.#run = undefined;
    this.#parts.applier.isPaused = false;
    this.#parts.post({ type: 'run-cancelled' });
  }

  /** The queue ends with its term. Its nodes pass their proposals to the next leader. */
  #leads(): boolean {
    const { raft } = this.#parts;
    const term = raft.role === 'leader' ? raft.term : 0;
    if (term !== this.#term) {
      this.#term = term;
      this.#cancel();
      this.#queue = [];
      this.#bytes.clear();
      this.#needsApplied = 0;
    }
    return term !== 0;
  }
}

/** Foresees which entries the applier will accept, and the marks that it will give them. */
class Plan {
  readonly entries: RunEntry[] = [];
  readonly #data: Uint8Array[] = [];
  readonly #origins = new Origins();
  readonly #databases: number;
  timeMs: number;
  bytes = 0;

  constructor(applied: Origins, timeMs: number, databases: number) {
    this.#origins.restore(applied.state);
    this.timeMs = timeMs;
    this.#databases = databases;
  }

  /** Returns false for an entry without an effect on scripts. */
  add(index: number, data: Uint8Array): boolean {
    const head = readEntryHead(data);
    const unitsDone = (this.#origins.sequenceOf(head.origin, head.boot) % 1) * UNITS_MAX;
    this.timeMs = Math.max(this.timeMs, head.timeMs);
    if (mayWrite(head) ? !this.#origins.takesEffect(index, data, head) : head.kind !== LOG_LEVEL) return false;
    this.entries.push({
      index,
      timeMs: this.timeMs,
      aheadMs: head.aheadMs,
      databases: head.databases || this.#databases,
      stringMax: stringMaxOf(data),
      start: this.bytes,
      end: this.bytes + data.length,
      unitsDone,
    });
    this.#data.push(data);
    this.bytes += data.length + (-data.length & 7);
    return true;
  }

  join(): Uint8Array {
    const joined = new Uint8Array(this.bytes);
    for (const [i, { start }] of this.entries.entries()) joined.set(this.#data[i] as Uint8Array, start);
    return joined;
  }
}
