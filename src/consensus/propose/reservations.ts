/**
 * The leader's side of dry runs on a client's node (transactions/logged/dry-runs/queue.ts).
 *
 * An entry of writes is appended only if the log still ends with its base. A node that keeps losing that race asks for a
 * *log reservation*: the leader appends nothing else until that node's entry has come. Reservations only ensure
 * progress. The applier checks the base again, so a late or lost one does no harm.
 *
 * Next: proposer.ts. The other side is own-reservation.ts.
 */
import { readEntryHead } from '../../rings/messages/log-entry.js';
import { baseOf } from '../../rings/messages/writes-entry.js';
import type { NodeId } from '../raft/entry.js';
import type { RaftNode } from '../raft/node.js';
import type { Proposer } from './proposer.js';

/** A reservation ends this many ticks after its base is committed, or after its holder has last renewed it. */
const OPEN_TICKS = 4;
/**
 * After a reservation that has run out, its holder gets none for this many ticks. A slow node must not stall the group.
 */
const PENALTY_TICKS = 12;
/** Forwarded entries beyond this many bytes are dropped during a reservation. Their origins send them again. */
const HELD_BYTES_MAX = 16 * 1024 ** 2;
/** How far a follower's clock may be ahead of the leader's. */
const AHEAD_MAX_MS = 1000;

export type ReservationRequest = 'ask' | 'renew' | 'release';

export interface ReservationsParts {
  readonly raft: RaftNode;
  readonly proposer: Proposer;
  /** Tells a node that the log will end with `base` until its entry comes. */
  readonly grant: (to: NodeId, base: number) => void;
  /** Takes a follower's entries again, which have waited for the end of a reservation. */
  readonly resume: (from: NodeId, data: readonly Uint8Array[]) => void;
}

interface Open {
  readonly holder: NodeId;
  readonly base: number;
  until: number;
}

export class Reservations {
  readonly #id: NodeId;
  readonly #tickMs: number;
  readonly #parts: ReservationsParts;
  /** In order of arrival. */
  readonly #asking = new Set<NodeId>();
  readonly #penalties = new Map<NodeId, number>();
  #open: Open | undefined;
  #term = 0;
  #held: (readonly [from: NodeId, data: readonly Uint8Array[]])[] = [];
  #heldBytes = 0;

  constructor({ id, tickMs }: { readonly id: NodeId; readonly tickMs: number }, parts: ReservationsParts) {
    this.#id = id;
    this.#tickMs = tickMs;
    this.#parts = parts;
  }

  /** The node for which other writes wait. */
  get holder(): NodeId | undefined {
    return this.#open?.holder;
  }

  get isIdle(): boolean {
    return this.#open === undefined && this.#asking.size === 0;
  }

  /** `base` names the reservation that is renewed or released. */
  request(from: NodeId, request: ReservationRequest, base: number, now: number): void {
    if (!this.#leads()) return;
    const open = this.#open?.holder === from ? this.#open : undefined;
    if (request === 'ask') {
      if (open === undefined) this.#asking.add(from);
      else this.#parts.grant(from, open.base);
    } else if (open?.base === base) {
      if (request === 'release') this.#close();
      else open.until = now + OPEN_TICKS * this.#tickMs;
    }
  }

  /** Takes an entry of writes. Returns false if the core refuses it, which a later try may change. */
  offer(from: NodeId, data: Uint8Array): boolean {
    const { raft, proposer } = this.#parts;
    if (!this.#leads()) return false;
    const isHolder = this.#open?.holder === from;
    if (this.#open !== undefined && !isHolder) return this.hold(from, [data]);
    let isTaken = true;
    // An entry with an outdated base is dropped. Its node learns that from the entry that has taken its place.
    if (baseOf(data) === raft.lastIndex) {
      isTaken = this.#isTimely(from, data, isHolder) ? proposer.proposeTimed([data]) : proposer.proposeTick();
    }
    if (from !== this.#id) raft.hurryCommit(from);
    this.#close();
    return isTaken;
  }

  /**
   * A follower's clock follows the entries that it applies, so an idle one lags, and its keys would expire early. The tick
   * that replaces its entry sets its clock.
   */
  #isTimely(from: NodeId, data: Uint8Array, isHolder: boolean): boolean {
    const age = this.#parts.proposer.time() - readEntryHead(data).timeMs;
    return from === this.#id || (age > -AHEAD_MAX_MS && (isHolder || age <= this.#tickMs / 2));
  }

  /** Returns false if no reservation is open, so that the entries may be appended now. */
  hold(from: NodeId, data: readonly Uint8Array[]): boolean {
    if (!this.#leads() || this.#open === undefined) return false;
    if (this.#heldBytes < HELD_BYTES_MAX) this.#held.push([from, data]);
    for (const { byteLength } of data) this.#heldBytes += byteLength;
    return true;
  }

  /** Ends a reservation whose holder is silent. Call before proposing in a round. */
  review(now: number): void {
    const open = this.#open;
    if (open === undefined || !this.#leads()) return;
    if (open.until === Number.POSITIVE_INFINITY && this.#parts.raft.commit >= open.base)
      open.until = now + OPEN_TICKS * this.#tickMs;
    if (now < open.until) return;
    if (open.holder !== this.#id) this.#penalties.set(open.holder, now + PENALTY_TICKS * this.#tickMs);
    this.#close();
  }

  /** Opens the next reservation. Call after proposing, so that plain writes get a turn between two reservations. */
  grantNext(now: number): void {
    const { raft, grant } = this.#parts;
    if (this.#asking.size === 0 || !this.#leads() || this.#open !== undefined) return;
    for (const holder of this.#asking) {
      if (now < (this.#penalties.get(holder) ?? now)) continue;
      this.#penalties.delete(holder);
      this.#asking.delete(holder);
      this.#open = { holder, base: raft.lastIndex, until: Number.POSITIVE_INFINITY };
      if (holder !== this.#id) raft.hurryCommit(holder);
      grant(holder, raft.lastIndex);
      return;
    }
  }

  /** Reservations end with their term. */
  #leads(): boolean {
    const { raft } = this.#parts;
    const term = raft.role === 'leader' ? raft.term : 0;
    if (term !== this.#term) {
      this.#term = term;
      this.#asking.clear();
      this.#held = [];
      this.#close();
    }
    return term !== 0;
  }

  #close(): void {
    this.#open = undefined;
    this.#heldBytes = 0;
    for (const [from, data] of this.#held.splice(0)) this.#parts.resume(from, data);
  }
}
