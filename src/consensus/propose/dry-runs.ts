/**
 * Connects both sides of a single node's dry runs (own-reservation.ts, reservations.ts) to the acceptor and to each other.
 *
 * Next: own-reservation.ts for the acceptor's messages, which arrive through consensus/main-messages.ts.
 */
import type { FromConsensus, ReservationAction } from '../../rings/messages/consensus.js';
import { baseOf } from '../../rings/messages/writes-entry.js';
import { OwnReservation } from './own-reservation.js';
import { Reservations, type ReservationsParts } from './reservations.js';

export interface DryRunsParts extends Omit<ReservationsParts, 'grant'> {
  readonly post: (message: FromConsensus) => void;
  readonly monotonic: () => number;
  /** Whether this node's log can be written. */
  readonly mayAppend: () => boolean;
  /** The error for an entry of this size, if it must not be proposed. */
  readonly refusal: (bytes: number) => string | undefined;
}

export class DryRuns {
  readonly #parts: DryRunsParts;
  readonly reservations: Reservations;
  readonly own: OwnReservation;

  constructor(tickMs: number, parts: DryRunsParts) {
    const { post, monotonic, mayAppend } = parts;
    this.#parts = parts;
    this.reservations = new Reservations(tickMs, { ...parts, grant: (base) => this.own.grant(base) });
    this.own = new OwnReservation({
      post,
      offer: (data) => mayAppend() && this.reservations.offer(data),
      request: (request, base) => this.reservations.request(request, base, monotonic()),
    });
  }

  get isIdle(): boolean {
    return this.own.isIdle && this.reservations.isIdle;
  }

  /** A message from the acceptor. */
  take(message: ReservationAction): void {
    const { post, monotonic, refusal } = this.#parts;
    const error = message.action === 'propose' ? refusal(message.data.length) : undefined;
    if (message.action === 'propose' && error !== undefined) {
      post({ type: 'reservation', news: 'failed', base: baseOf(message.data), error });
      this.own.take({ type: 'reservation', action: 'release' }, monotonic());
    } else {
      this.own.take(message, monotonic());
    }
  }
}
