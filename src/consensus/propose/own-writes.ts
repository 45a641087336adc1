/**
 * What this node's clients have written, on its way into the log: it is passed to whoever leads, again if it may have been lost,
 * and clients that have waited too long are told what is known.
 */
import type { FromConsensus } from '../../message/consensus.js';
import { ENTRY_KIND, writeEntryHead } from '../../message/log-entry.js';
import type { NodeId } from '../../raft/entry.js';
import { Pending, type PendingEntry } from './pending.js';

/** Data that is passed to the leader, or proposed, at once. */
const PASS_BYTES = 4 * 1024 * 1024;
/** What has been passed to a leader and not applied for so long is passed again, in milliseconds. */
const PASS_AGAIN_MS = 2000;

export interface OwnWritesSettings {
  readonly id: NodeId;
  /** How many commands this version knows. */
  readonly commands: number;
}

export interface OwnWritesParts {
  readonly post: (message: FromConsensus) => void;
  /** Hands entries to a node that leads, which may be this one; false: it takes none now. */
  readonly pass: (leader: NodeId, data: readonly Uint8Array[]) => boolean;
}

export class OwnWrites {
  readonly #settings: OwnWritesSettings;
  readonly #parts: OwnWritesParts;
  readonly pending = new Pending();
  /** Tells the entries of this run of the node from those of earlier ones; 0: there are none yet. */
  boot = 0n;
  #passedAt = 0;

  constructor(settings: OwnWritesSettings, parts: OwnWritesParts) {
    this.#settings = settings;
    this.#parts = parts;
  }

  /** To be called in every round in which somebody leads. */
  pass(now: number, leader: NodeId): void {
    const { pending } = this;
    if (pending.count === 0) return;
    if (now - this.#passedAt >= PASS_AGAIN_MS && leader !== this.#settings.id) pending.passAgain();
    // What comes behind something that was lost is no sign that it arrived.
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
    // An entry that is proposed again is another one: the log, or a connection, may still have the first.
    if (entry.isSent) entry.data = entry.data.slice();
    const { sequence, data } = entry;
    const kind = data[ENTRY_KIND] as number;
    const { id: origin, commands } = this.#settings;
    writeEntryHead(data, { kind, commands, timeMs: 0, sequence, boot: this.boot, origin });
  }

  /** An entry of this run has been applied; returns whether its clients still wait for the answer. */
  applied(sequence: number, now: number): boolean {
    const entry = this.pending.take(sequence);
    this.#passedAt = now;
    return entry !== undefined && !entry.isGivenUp;
  }

  /** What nobody has been passed will not be, and its clients are told so. `reason` begins the error. */
  dropUnsent(reason: string): void {
    const error = `${reason}: the write was not done`;
    this.pending.dropUnsent(({ data }) => this.#refuse(data, error));
  }

  /** Tells clients that have waited since before a moment; `reason` is why writes are not passed on. */
  giveUp(before: number, reason: () => string): void {
    const { oldest } = this.pending;
    if (oldest === undefined || oldest.since >= before) return;
    this.dropUnsent(reason());
    this.pending.eachBefore(before, (entry) => {
      if (entry.isGivenUp) return;
      entry.isGivenUp = true;
      this.#refuse(
        entry.data,
        'UNKNOWNOUTCOME the write was not confirmed in time: it may be done, or still be done later',
      );
    });
  }

  /** The state has become that of a snapshot, which has these entries up to a sequence in it: their answers are lost. */
  restored(done: number): void {
    const { pending } = this;
    for (let entry = pending.oldest; entry !== undefined && entry.sequence <= done; entry = pending.oldest) {
      pending.take(entry.sequence);
      if (!entry.isGivenUp) this.#refuse(entry.data, 'UNKNOWNOUTCOME this node was far behind: the write may be done');
    }
  }

  #refuse(data: Uint8Array, error: string): void {
    this.#parts.post({ type: 'refused', data, error });
  }
}
