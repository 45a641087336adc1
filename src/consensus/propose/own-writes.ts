/**
 * Gets this node's writes into the log: passes them to the leader, retries those that may have been lost, and withdraws
 * those that time out. Next: sequencer.ts, directly on the leader and through peers/forward.ts from a follower.
 */
import type { FromConsensus } from '../../rings/messages/consensus.js';
import {
  ENTRY_KIND,
  LOG_TICK,
  type Placement,
  readEntryHead,
  UNCONFIRMED,
  writeEntryHead,
} from '../../rings/messages/log-entry.js';
import type { ControlValue } from '../peers/control.js';
import type { NodeId } from '../raft/entry.js';
import type { OwnForwardLease } from './forward-leases.js';
import { Pending, type PendingEntry } from './pending.js';

/** Limit on the data passed to the leader in one batch. */
const PASS_BYTES = 4 * 1024 * 1024;
/** Forwarded entries are resent after this long without progress. */
const PASS_AGAIN_MS = 2000;
/** That timeout grows by the oldest entry's size at this rate, for disks and checksums, doubled with each attempt. */
const HANDLED_BYTES_PER_MS = 32 * 1024;
const DOUBLINGS_MAX = 6;
/** A slower transfer postpones no timeout. The rate is 1 Mbit/s for the way to the leader and back. */
const CARRIED_BYTES_PER_MS = 62;
/** An entry of this size may have kept later ones waiting for the link. */
const LARGE_BYTES = 64 * 1024;

const FAR_BEHIND = 'UNKNOWNOUTCOME this node was far behind: the write may be done';

/** The error for a withdrawn proposal. It is sent once the proposal is in a log, or never will be. */
interface Refusal {
  readonly sequence: number;
  readonly data: Uint8Array;
  readonly error: string;
  readonly isFinal: () => boolean;
}

export interface OwnWritesSettings extends Placement {
  readonly id: NodeId;
}

export interface OwnWritesParts {
  readonly post: (message: FromConsensus) => void;
  readonly lease: Pick<OwnForwardLease, 'take' | 'renew' | 'withdraw'>;
}

export class OwnWrites {
  readonly #settings: OwnWritesSettings;
  readonly #parts: OwnWritesParts;
  readonly pending = new Pending();
  /** Distinguishes this run's entries from those of earlier runs; 0 until the node has recovered. */
  boot = 0n;
  #refusals: Refusal[] = [];
  #passedAt = 0;
  /** Resends since an entry was last applied. */
  #attempts = 0;
  /** When a transfer that the writes wait for last made progress. Timeouts count from then. */
  #carriedAt = Number.NEGATIVE_INFINITY;

  constructor(settings: OwnWritesSettings, parts: OwnWritesParts) {
    this.#settings = settings;
    this.#parts = parts;
  }

  /** Takes the leader's offer of a forwarding lease, which also says whether it has dropped proposals. */
  takeOffer(offer: ControlValue): void {
    this.#parts.lease.take(offer);
    if (offer.hasDropped === true) this.pending.passAgain();
  }

  /** Call in every round in which there is a leader. `send` returns false if the leader cannot take entries now. */
  pass(now: number, leader: NodeId, send: (leader: NodeId, data: readonly Uint8Array[]) => boolean): void {
    const { pending } = this;
    if (pending.count === 0) return;
    const isLeader = leader === this.#settings.id;
    if (!isLeader && !this.#parts.lease.renew(leader, this.boot)) return;
    if (!isLeader && pending.isPassed && now - this.#passedAt >= this.#patienceMs) {
      pending.passAgain();
      this.#attempts++;
    }
    // The retry timer runs for the oldest entry. Sending newer ones must not reset it.
    if (!pending.isPassed) this.#passedAt = now;
    for (;;) {
      const batch = pending.toPass(PASS_BYTES);
      if (batch.length === 0) return;
      for (const entry of batch) this.#fillIn(entry, isLeader);
      const data = batch.map((entry) => entry.data);
      if (!send(leader, data)) return;
      pending.notePassed(batch);
    }
  }

  get #patienceMs(): number {
    const handlingMs = Math.floor((this.pending.oldest?.data.byteLength ?? 0) / HANDLED_BYTES_PER_MS);
    return PASS_AGAIN_MS + handlingMs * 2 ** Math.min(this.#attempts, DOUBLINGS_MAX);
  }

  /** A transfer of `bytes` to a peer or the disk has advanced. The writes are in it or behind it, and so not lost. */
  carrying(bytes: number, now: number): void {
    const { oldest, bytes: ownBytes } = this.pending;
    this.#passedAt = now;
    if (oldest !== undefined && now - oldest.since <= Math.max(bytes, ownBytes) / CARRIED_BYTES_PER_MS)
      this.#carriedAt = now;
  }

  #fillIn(entry: PendingEntry, isLeader: boolean): void {
    // A large entry is forwarded again as it is, because a copy would stall this thread.
    if (entry.isSent && !isLeader && entry.data.byteLength >= LARGE_BYTES) return;
    // A retry gets a copy, because the log or a socket may still reference the original.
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
    this.#attempts = 0;
    // A fractional sequence shows that the leader is making progress on this node's scripts.
    if (!Number.isInteger(sequence)) this.#carriedAt = now;
    if (entry !== undefined && entry.data.byteLength >= LARGE_BYTES) this.carrying(entry.data.byteLength, now);
    this.sendRefusals();
    return entry !== undefined && !entry.isWithdrawn;
  }

  /** On the leader: whether one of its own proposals may still be appended. */
  admits(data: Uint8Array): boolean {
    if (data[ENTRY_KIND] === LOG_TICK || !this.pending.isWithdrawn(readEntryHead(data).sequence)) return true;
    this.pending.passAgain();
    return false;
  }

  /** Fails the writes that were never sent. The error reply starts with `reason`. */
  dropUnsent(reason: string): void {
    const error = `${reason}: the write was not done`;
    this.pending.dropUnsent(({ data }) => this.#refuse(data, error));
  }

  /** If a write has waited since before `before`, fails all unsent writes with `reason` and withdraws the old ones. */
  expire(before: number, reason: () => string): void {
    if (this.#carriedAt > before) return;
    const overdue: PendingEntry[] = [];
    this.pending.eachBefore(before, (entry) => entry.isWithdrawn || overdue.push(entry));
    if (overdue.length === 0) return;
    this.dropUnsent(reason());
    this.#withdraw(
      overdue.filter(({ isSent }) => isSent),
      UNCONFIRMED,
    );
  }

  #withdraw(entries: readonly PendingEntry[], error: string): void {
    if (entries.length === 0) return;
    const { pending } = this;
    const refusals = entries.map((entry) => ({ sequence: entry.sequence, data: pending.withdraw(entry), error }));
    const all: number[] = [];
    pending.eachBefore(Number.POSITIVE_INFINITY, ({ sequence, isWithdrawn }) => isWithdrawn && all.push(sequence));
    const isFinal = this.#parts.lease.withdraw(all[0] as number, all.at(-1) as number);
    for (const refusal of refusals) this.#refusals.push({ ...refusal, isFinal });
    this.sendRefusals();
  }

  /** Sends the errors for withdrawn proposals that can no longer enter the log. Call in every round. */
  sendRefusals(): void {
    if (this.#refusals.length === 0) return;
    this.#refusals = this.#refusals.filter(({ sequence, data, error, isFinal }) => {
      const isDue = this.pending.isDone(sequence) || isFinal();
      if (isDue) this.#refuse(data, error);
      return !isDue;
    });
  }

  /** Whether the clients of all pending proposals have been sent their errors. */
  get isAnswered(): boolean {
    let isAwaited = this.#refusals.length !== 0;
    this.pending.eachBefore(Number.POSITIVE_INFINITY, ({ isWithdrawn }) => {
      isAwaited ||= !isWithdrawn;
    });
    return !isAwaited;
  }

  /** A loaded snapshot covers this node's entries up to sequence `done`, so their replies are lost. */
  restored(done: number): void {
    const { pending } = this;
    for (let entry = pending.oldest; entry !== undefined && entry.sequence <= done; entry = pending.oldest) {
      if (!entry.isWithdrawn) this.#refuse(entry.data, FAR_BEHIND);
      pending.take(entry.sequence);
    }
    // A fractional `done` means that only some of the oldest proposal's scripts have run.
    const { oldest } = pending;
    if (oldest?.isWithdrawn === false && oldest.sequence < done + 1) this.#withdraw([oldest], FAR_BEHIND);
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
