/**
 * Connects both sides of dry runs (own-reservation.ts, reservations.ts) to the acceptor, to each other and to the
 * peers.
 *
 * Next: own-reservation.ts for the acceptor's messages, which arrive through consensus/main-messages.ts.
 */
import type { FromConsensus, ReservationAction } from '../../rings/messages/consensus.js';
import { baseOf, isWrites } from '../../rings/messages/writes-entry.js';
import type { ControlValue } from '../peers/control.js';
import type { NodeId } from '../raft/entry.js';
import type { Transport } from '../transport.js';
import { OwnReservation } from './own-reservation.js';
import { type ReservationRequest, Reservations, type ReservationsParts } from './reservations.js';

/** Kind of the control frames about log reservations. The value is part of the peer protocol, and must not change. */
export const RESERVATION = 'window';

export interface DryRunsParts extends Omit<ReservationsParts, 'grant'> {
  readonly transport: Transport;
  readonly post: (message: FromConsensus) => void;
  readonly monotonic: () => number;
  /** Whether this node's log can be written. */
  readonly mayAppend: () => boolean;
  /** The error for an entry of this size, if it must not be proposed. */
  readonly refusal: (bytes: number) => string | undefined;
}

export class DryRuns {
  readonly #id: NodeId;
  readonly #parts: DryRunsParts;
  readonly reservations: Reservations;
  readonly own: OwnReservation;

  constructor(settings: { readonly id: NodeId; readonly tickMs: number }, parts: DryRunsParts) {
    const { post, transport } = parts;
    this.#id = settings.id;
    this.#parts = parts;
    this.reservations = new Reservations(settings, { ...parts, grant: (to, base) => this.#tell(to, 'grant', base) });
    this.own = new OwnReservation({
      post,
      offer: (leader, data) => (leader === this.#id ? this.#offer(leader, data) : transport.forward(leader, [data])),
      request: (leader, request, base) => this.#tell(leader, request, base),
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

  /** Takes a follower's entry of writes, and its other entries during a reservation. Returns false for the rest. */
  takeForwarded(from: NodeId, data: readonly Uint8Array[]): boolean {
    const [first] = data;
    if (first === undefined || !isWrites(first)) return this.reservations.hold(from, data);
    this.#offer(from, first);
    return true;
  }

  takeControl(from: NodeId, { request, base }: ControlValue): void {
    if (typeof base !== 'number') return;
    if (request === 'grant') this.own.grant(base);
    else if (request === 'ask' || request === 'renew' || request === 'release')
      this.reservations.request(from, request, base, this.#parts.monotonic());
  }

  #offer(from: NodeId, data: Uint8Array): boolean {
    return this.#parts.mayAppend() && this.reservations.offer(from, data);
  }

  #tell(to: NodeId, request: ReservationRequest | 'grant', base: number): boolean {
    const value = { kind: RESERVATION, request, base };
    if (to !== this.#id) return this.#parts.transport.control(to, value);
    this.takeControl(to, value);
    return true;
  }
}
