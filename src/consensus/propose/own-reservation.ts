/**
 * The acceptor's side of dry runs: gets reservations for it, passes its entry of writes to the log, and
 * reports what has become of that. One entry is in flight at a time. The entry after its base decides it, so it may be
 * sent any number of times.
 *
 * Next: `offer` in reservations.ts, through dry-runs.ts. Reports go back to `take` in
 * transactions/logged/dry-runs/queue.ts.
 */
import type { FromConsensus, ReservationAction } from '../../rings/messages/consensus.js';
import { UNCONFIRMED } from '../../rings/messages/log-entry.js';
import { baseOf } from '../../rings/messages/writes-entry.js';
import type { ReservationRequest } from './reservations.js';

/** An entry is sent again after this long, and after this much more for each MiB. */
const RESEND_MS = 250;
const MIB = 1024 ** 2;

export interface OwnReservationParts {
  readonly post: (message: FromConsensus) => void;
  /** Returns false if the log cannot take the entry now. */
  readonly offer: (data: Uint8Array) => boolean;
  readonly request: (request: ReservationRequest, base: number) => void;
}

/** Something that has yet to be answered. Times are on the monotonic clock. */
interface Outstanding {
  readonly since: number;
  dueAt: number;
}

interface Flight extends Outstanding {
  readonly data: Uint8Array;
  readonly base: number;
  /** The entry may be in the log. */
  isSent: boolean;
}

export class OwnReservation {
  readonly #parts: OwnReservationParts;
  #flight: Flight | undefined;
  #wish: Outstanding | undefined;
  /** The base of the granted reservation, and whether the acceptor knows of it. */
  #granted: number | undefined;
  #isAnnounced = false;

  constructor(parts: OwnReservationParts) {
    this.#parts = parts;
  }

  get isIdle(): boolean {
    return this.#flight === undefined && this.#wish === undefined && this.#granted === undefined;
  }

  take(message: ReservationAction, now: number): void {
    if (message.action === 'ask') {
      this.#wish ??= { since: now, dueAt: now };
      return;
    }
    if (message.action === 'propose') {
      const { data } = message;
      this.#flight = { data, base: baseOf(data), since: now, dueAt: now, isSent: false };
    } else if (this.#granted !== undefined) {
      this.#parts.request(message.action, this.#granted);
    }
    if (message.action !== 'renew' && this.#isAnnounced) this.#forgetGrant();
  }

  /** The log's side has opened a reservation. */
  grant(base: number): void {
    if (this.#isAnnounced) return;
    if (this.#wish !== undefined) this.#granted = base;
    else this.#parts.request('release', base);
  }

  /** Call in every round in which this node leads. The entry goes first, or it would be taken for the end of the next reservation. */
  pass(now: number): void {
    const flight = this.#flight;
    if (flight !== undefined && now >= flight.dueAt) {
      if (!this.#parts.offer(flight.data)) return;
      flight.isSent = true;
      flight.dueAt = now + RESEND_MS * (1 + flight.data.length / MIB);
    }
    const wish = this.#wish;
    if (wish === undefined || this.#granted !== undefined || now < wish.dueAt) return;
    this.#parts.request('ask', 0);
    wish.dueAt = now + RESEND_MS;
  }

  /** Call after a new term or a rollback of the log. */
  passAgain(): void {
    if (this.#flight !== undefined) this.#flight.dueAt = 0;
    if (this.#wish !== undefined) this.#wish.dueAt = 0;
    if (!this.#isAnnounced) this.#granted = undefined;
  }

  /** The entries up to `applied` have reached the acceptor or the commit rings. */
  settle(applied: number): void {
    const { post } = this.#parts;
    if (this.#flight !== undefined && applied > this.#flight.base) {
      post({ type: 'reservation', news: 'decided', base: this.#flight.base });
      this.#flight = undefined;
    }
    if (this.#granted === undefined || this.#isAnnounced || applied < this.#granted) return;
    this.#wish = undefined;
    this.#isAnnounced = true;
    post({ type: 'reservation', news: 'granted', base: this.#granted });
  }

  /**
   * Fails the entry and the request for a reservation if they are older than `before`. `reason` starts the error for a
   * write that was certainly not done.
   */
  expire(before: number, reason: () => string): void {
    const flight = this.#flight;
    if (flight !== undefined && flight.since < before)
      this.#fail(flight, flight.isSent ? UNCONFIRMED : `${reason()}: the write was not done`);
    if (this.#wish === undefined || this.#wish.since >= before) return;
    this.#wish = undefined;
    if (this.#granted !== undefined && !this.#isAnnounced) {
      this.#parts.request('release', this.#granted);
      this.#forgetGrant();
    }
    this.#parts.post({ type: 'reservation', news: 'refused', error: `${reason()}: the write was not done` });
  }

  /** Like `expire`, for all that has not been sent. */
  dropUnsent(reason: string): void {
    if (this.#flight?.isSent === false) this.#fail(this.#flight, `${reason}: the write was not done`);
    if (this.#flight === undefined) this.expire(Number.POSITIVE_INFINITY, () => reason);
  }

  #fail({ base }: Flight, error: string): void {
    this.#flight = undefined;
    this.#parts.post({ type: 'reservation', news: 'failed', base, error });
  }

  #forgetGrant(): void {
    this.#granted = undefined;
    this.#isAnnounced = false;
  }
}
