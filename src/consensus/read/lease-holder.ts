/**
 * Keeps a read lease (raft/hold.ts) while this follower's clients read, and publishes it with the pending writes.
 *
 * Next: replication/reads/leased-reads.ts.
 */

import type { LaneMemory } from '../../rings/lane-memory.js';
import type { Entry } from '../raft/entry.js';
import type { LeaseGrant } from '../raft/message.js';
import type { RaftNode } from '../raft/node.js';
import type { TickClock } from '../tick-clock.js';
import { WrittenKeys } from './written-keys.js';

/** Writes depend on a holder, so it takes this many turns with reads to get a lease, less one for every other heartbeat. */
const READS_MIN = 10;
/** The lease is given back after this many heartbeats without a read. */
const IDLE_HEARTBEATS = 20;
/** Both clocks count whole milliseconds. */
const ROUNDING_MS = 2;

export interface HolderParts {
  readonly raft: RaftNode;
  readonly lane: LaneMemory;
  readonly ticks: TickClock;
  readonly nextRequest: () => number;
  /** Whether leases are on, and this node can serve. */
  readonly mayHold: () => boolean;
}

export class LeaseHolder {
  readonly #parts: HolderParts;
  readonly #keys: WrittenKeys;
  #reads = 0;
  /** The heartbeats for which the lease is still wanted. */
  #wanted = 0;
  #isStopped = false;
  /** The request whose round trip is being timed. */
  #timed = -1;
  #timedAt = 0;
  /** Whether the acceptor may have a lease. For as long, all new entries are among the pending writes. */
  isHeld = false;

  constructor(parts: HolderParts) {
    this.#parts = parts;
    this.#keys = new WrittenKeys(parts.lane.pending);
  }

  /** Call after a heartbeat. The request travels with the reply, which renews the leader's own lease. */
  renew(now: number): void {
    const { raft, lane, nextRequest, mayHold } = this.#parts;
    const reads = lane.pending.reads.take();
    this.#reads = Math.min(Math.max(0, this.#reads - 0.5) + reads, READS_MIN);
    if (reads !== 0 && (this.#wanted !== 0 || this.#reads === READS_MIN)) this.#wanted = IDLE_HEARTBEATS;
    if (this.#wanted === 0) return;
    if (--this.#wanted === 0 || this.#isStopped || !mayHold()) {
      raft.releaseLease();
      return;
    }
    const request = nextRequest();
    raft.requestLease(request);
    this.#timed = request;
    this.#timedAt = now;
  }

  /** This node's clock follows the leader's messages, so it is behind by less than a round trip. */
  noteGrant({ request, ticks }: LeaseGrant, now: number, tickMs: number): void {
    const roundTripMs = request === this.#timed ? now - this.#timedAt : ticks * tickMs;
    this.#parts.lane.pending.clockLag.set(Math.ceil(roundTripMs) + ROUNDING_MS);
  }

  /** Gives the lease back for good, so that writes do not wait for a node that is shutting down. */
  stop(): void {
    this.#isStopped = true;
    this.#parts.raft.releaseLease();
  }

  /** Call before the core's messages are sent, since one may release the lease. */
  publish(now: number): void {
    const { raft, lane, ticks, mayHold } = this.#parts;
    const lease = raft.readLease;
    if (lease === undefined && !this.isHeld) return;
    const isHeld = lease !== undefined && mayHold();
    if (isHeld && !this.isHeld) lane.pending.noteEntry(raft.lastIndex, false);
    this.isHeld = isHeld;
    lane.setReadLease(now, isHeld ? ticks.leaseEnd(lease.since + lease.ticks - raft.ticks, lease.ticks) - now : 0);
  }

  /** Call before the entries are acknowledged. */
  noteAppended(entries: readonly Entry[]): void {
    if (this.isHeld) for (const entry of entries) this.#keys.note(entry);
  }
}
