/**
 * The log's side of a single node's dry runs (transactions/logged/dry-runs/queue.ts).
 *
 * An entry of writes is appended only if the log still ends with its base. An acceptor that keeps losing that race asks
 * for a *log reservation*: nothing else is appended until its entry has come. Reservations only ensure progress. The
 * applier checks the base again, so a late or lost one does no harm.
 *
 * Next: proposer.ts. The other side is own-reservation.ts.
 */
import { baseOf } from '../../rings/messages/writes-entry.js';
import type { RaftNode } from '../raft/node.js';
import type { Proposer } from './proposer.js';

/** A reservation ends this many ticks after its base is committed, or after it was last renewed. */
const OPEN_TICKS = 4;

export type ReservationRequest = 'ask' | 'renew' | 'release';

export interface ReservationsParts {
  readonly raft: RaftNode;
  readonly proposer: Proposer;
  /** Says that the log will end with `base` until the entry comes. */
  readonly grant: (base: number) => void;
}

export class Reservations {
  readonly #tickMs: number;
  readonly #parts: ReservationsParts;
  #isAsked = false;
  #open: { readonly base: number; until: number } | undefined;
  #term = 0;

  constructor(tickMs: number, parts: ReservationsParts) {
    this.#tickMs = tickMs;
    this.#parts = parts;
  }

  /** Whether other writes must wait. */
  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  get isIdle(): boolean {
    return this.#open === undefined && !this.#isAsked;
  }

  /** `base` names the reservation that is renewed or released. */
  request(request: ReservationRequest, base: number, now: number): void {
    if (!this.#leads()) return;
    const open = this.#open;
    if (request === 'ask') {
      if (open === undefined) this.#isAsked = true;
      else this.#parts.grant(open.base);
    } else if (open?.base === base) {
      if (request === 'release') this.#open = undefined;
      else open.until = now + OPEN_TICKS * this.#tickMs;
    }
  }

  /** Takes an entry of writes. Returns false if the core refuses it, which a later try may change. */
  offer(data: Uint8Array): boolean {
    const { raft, proposer } = this.#parts;
    if (!this.#leads()) return false;
    this.#open = undefined;
    // An entry with an outdated base is dropped. The acceptor learns that from the entry that has taken its place.
    return baseOf(data) !== raft.lastIndex || proposer.proposeTimed([data]);
  }

  /** Ends a reservation that has run out. Call before proposing in a round. */
  review(now: number): void {
    const open = this.#open;
    if (open === undefined || !this.#leads()) return;
    if (open.until === Number.POSITIVE_INFINITY && this.#parts.raft.commit >= open.base)
      open.until = now + OPEN_TICKS * this.#tickMs;
    if (now >= open.until) this.#open = undefined;
  }

  /** Opens the next reservation. Call after proposing, so that plain writes get a turn between two reservations. */
  grantNext(): void {
    const { raft, grant } = this.#parts;
    if (!this.#isAsked || !this.#leads() || this.#open !== undefined) return;
    this.#isAsked = false;
    this.#open = { base: raft.lastIndex, until: Number.POSITIVE_INFINITY };
    grant(raft.lastIndex);
  }

  /** Reservations end with their term. */
  #leads(): boolean {
    const { raft } = this.#parts;
    const term = raft.role === 'leader' ? raft.term : 0;
    if (term !== this.#term) {
      this.#term = term;
      this.#isAsked = false;
      this.#open = undefined;
    }
    return term !== 0;
  }
}
