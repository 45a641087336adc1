/**
 * Gets this node's writes into the log: passes them to the leader, retries those that may have been lost, and times out
 * waiting clients. Next: sequencer.ts, directly on the leader and through peers/forward.ts from a follower.
 */
import type { FromConsensus } from '../../message/consensus.js';
import { ENTRY_KIND, type Placement, writeEntryHead } from '../../message/log-entry.js';
import type { NodeId } from '../../raft/entry.js';
import { Pending, type PendingEntry } from './pending.js';

/** Limit on the data passed to the leader in one batch. */
const PASS_BYTES = 4 * 1024 * 1024;
/** Forwarded entries are resent after this long without progress. */
const PASS_AGAIN_MS = 2000;

export interface OwnWritesSettings extends Placement {
  readonly id: NodeId;
}

export interface OwnWritesParts {
  readonly post: (message: FromConsensus) => void;
  /** Hands entries to the leader, which may be this node. Returns false if that is not possible now. */
  readonly pass: (leader: NodeId, data: readonly Uint8Array[]) => boolean;
}

export class OwnWrites {
  readonly #settings: OwnWritesSettings;
  readonly #parts: OwnWritesParts;
  readonly pending = new Pending();
  /** Distinguishes this run's entries from those of earlier runs; 0 until the node has recovered. */
  boot = 0n;
  #passedAt = 0;

  constructor(settings: OwnWritesSettings, parts: OwnWritesParts) {
    this.#settings = settings;
    this.#parts = parts;
  }

  /** Call in every round in which there is a leader. */
  pass(now: number, leader: NodeId): void {
    const { pending } = this;
    if (pending.count === 0) return;
    if (now - this.#passedAt >= PASS_AGAIN_MS && leader !== this.#settings.id) pending.passAgain();
    // The retry timer runs for the oldest entry. Sending newer ones must not reset it.
    if (!pending.isPassed) this.#passedAt = now;
    for (;;) {
      const batch = pending.toPass(PASS_BYTES);
      if (batch.length === 0) return;
      for (const entry of batch) this.#fillIn(entry);
      const data = batch.map((entry) => entry.data);
      if (!this.#parts.pass(leader, data)) return;
      pending.notePassed(batch);
    }
  }

  #fillIn(entry: PendingEntry): void {
    // Copy on retry: the log or a socket may still reference the original.
    if (entry.isSent) entry.data = entry.data.slice();
    const { sequence, data } = entry;
    const kind = data[ENTRY_KIND] as number;
    const { id: origin, shards, databases } = this.#settings;
    writeEntryHead(data, { kind, timeMs: 0, sequence, boot: this.boot, origin, shards, databases });
  }

  /** An entry of this run has been applied; returns whether its clients still wait for the answer. */
  applied(sequence: number, now: number): boolean {
    const entry = Number.isInteger(sequence) ? this.pending.take(sequence) : this.pending.oldest;
    this.#passedAt = now;
    return entry !== undefined && !entry.isTimedOut;
  }

  /** Fails the writes that were never sent. The error reply starts with `reason`. */
  dropUnsent(reason: string): void {
    const error = `${reason}: the write was not done`;
    this.pending.dropUnsent(({ data }) => this.#refuse(data, error));
  }

  /** If a write has waited since before `before`, fails all unsent writes with `reason` and times out the old ones. */
  expire(before: number, reason: () => string): void {
    let isOverdue = false;
    this.pending.eachBefore(before, ({ isTimedOut }) => {
      isOverdue ||= !isTimedOut;
    });
    if (isOverdue) this.dropUnsent(reason());
    this.pending.eachBefore(before, (entry) => {
      if (entry.isTimedOut) return;
      entry.isTimedOut = true;
      this.#refuse(
        entry.data,
        'UNKNOWNOUTCOME the write was not confirmed in time: it may be done, or still be done later',
      );
    });
  }

  /** A loaded snapshot covers this node's entries up to sequence `done`, so their replies are lost. */
  restored(done: number): void {
    const { pending } = this;
    for (let entry = pending.oldest; entry !== undefined && entry.sequence < done + 1; entry = pending.oldest) {
      if (!entry.isTimedOut) this.#refuse(entry.data, 'UNKNOWNOUTCOME this node was far behind: the write may be done');
      entry.isTimedOut = true;
      // Only some of its scripts have run, so it keeps its place in the sequence.
      if (entry.sequence > done) return;
      pending.take(entry.sequence);
    }
  }

  /**
   * The leader has been running a script of the oldest entry for `ms`. That entry does not time out meanwhile, and the
   * time of the others counts from the script's start.
   */
  prolong(now: number, ms: number): void {
    const { oldest } = this.pending;
    this.#passedAt = now;
    this.pending.eachBefore(Number.POSITIVE_INFINITY, (entry) => {
      entry.since = entry === oldest ? now : Math.max(entry.since, now - ms);
    });
  }

  #refuse(data: Uint8Array, error: string): void {
    this.#parts.post({ type: 'refused', data, error });
  }
}
