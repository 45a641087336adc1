/**
 * Keeps a write that has been answered with an error from entering the log later. A follower's proposal may be on its way
 * for any time, so the leader appends it only under a *forwarding lease*:
 *
 *   offer   the leader sends a reading of its monotonic clock
 *   lease   the follower names an end by that clock, and the proposals that it has *withdrawn*
 *
 * The follower answers a withdrawn proposal once the leader has heard of that, the lease has ended, or another term has
 * a leader. Each frame is valid by itself, so they may be lost or overtake each other.
 */
import { ENTRY_KIND, LOG_TICK, readEntryHead } from '../../rings/messages/log-entry.js';
import { CLOCK_DRIFT, forwardLeaseMs } from '../../rings/messages/trouble.js';
import type { ControlValue } from '../peers/control.js';
import type { NodeId } from '../raft/entry.js';
import { votersOf } from '../raft/membership.js';
import type { RaftNode } from '../raft/node.js';
import type { Transport } from '../transport.js';

/** Kinds of the control frames. */
export const FORWARD_OFFER = 'forward-offer';
export const FORWARD_LEASE = 'forward-lease';

const OFFERS_PER_LEASE = 4;

/** `boot` and `version` are those of the leader's newest lease. */
type Offer = Readonly<Record<'term' | 'clock' | 'boot' | 'version', number>>;
/** The sequences from `first` to `last` are withdrawn. `version` counts their changes. */
type Lease = Readonly<Record<'term' | 'until' | 'boot' | 'version' | 'first' | 'last', number>>;

export interface ForwardLeaseParts {
  readonly raft: Pick<RaftNode, 'role' | 'term' | 'leader' | 'status'>;
  readonly transport: Pick<Transport, 'control'>;
  readonly monotonic: () => number;
}

/** The leader's side. */
export class ForwardLeases {
  readonly #parts: ForwardLeaseParts;
  readonly #everyMs: number;
  readonly #leases = new Map<NodeId, Lease>();
  readonly #offeredAt = new Map<NodeId, number>();
  /** The nodes that have been told of a dropped proposal since their last lease. */
  readonly #told = new Set<NodeId>();

  constructor(tickMs: number, parts: ForwardLeaseParts) {
    this.#parts = parts;
    this.#everyMs = forwardLeaseMs(tickMs) / OFFERS_PER_LEASE;
  }

  /** Call when the leader has changed. */
  offerToAll(): void {
    const { membership } = this.#parts.raft.status;
    for (const id of [...votersOf(membership), ...membership.learners]) this.offer(id);
  }

  /** Call when a node asks for a read index, so that the offer wakes nobody. */
  offerIfDue(to: NodeId): void {
    if (this.#parts.monotonic() - (this.#offeredAt.get(to) ?? -Infinity) >= this.#everyMs) this.offer(to);
  }

  offer(to: NodeId, hasDropped = false): void {
    const { raft, transport, monotonic } = this.#parts;
    if (raft.role !== 'leader') return;
    const { boot = 0, version = 0 } = this.#leases.get(to) ?? {};
    const offer: Offer = { term: raft.term, clock: monotonic(), boot, version };
    if (transport.control(to, { kind: FORWARD_OFFER, ...offer, hasDropped }, undefined, true))
      this.#offeredAt.set(to, offer.clock);
  }

  take(from: NodeId, { term, until, boot, version, first, last }: ControlValue): void {
    const lease = { term, until, boot, version, first, last } as Lease;
    const known = this.#leases.get(from);
    if (!Object.values(lease).every(Number.isFinite) || term !== this.#parts.raft.term) return;
    if (known !== undefined && compare(lease, known) <= 0) return;
    this.#leases.set(from, lease);
    this.#told.delete(from);
    if (version !== (known?.version ?? 0)) this.offer(from);
  }

  /** Whether a follower's proposal may be appended now. If not, the follower is told to pass its proposals again. */
  admits(from: NodeId, data: Uint8Array): boolean {
    if (data[ENTRY_KIND] === LOG_TICK || this.#covers(from, data)) return true;
    if (!this.#told.has(from)) this.offer(from, true);
    this.#told.add(from);
    return false;
  }

  #covers(from: NodeId, data: Uint8Array): boolean {
    const { raft, monotonic } = this.#parts;
    const { boot, sequence } = readEntryHead(data);
    const lease = this.#leases.get(from);
    if (lease === undefined || Number(boot) > lease.boot) return false;
    const isWithdrawn = Number(boot) < lease.boot || (sequence >= lease.first && sequence <= lease.last);
    return lease.term === raft.term && monotonic() < lease.until && !isWithdrawn;
  }
}

function compare(a: Lease, b: Lease): number {
  return a.term - b.term || a.until - b.until || a.boot - b.boot || a.version - b.version;
}

/** The follower's side. */
export class OwnForwardLease {
  readonly #parts: ForwardLeaseParts;
  readonly #leaseMs: number;
  /** The newest offer, and when it arrived. */
  #offer: (Offer & { readonly at: number }) | undefined;
  #withdrawn = { version: 0, first: 0, last: 0 };
  /** The last lease that may have been sent. `endsAt` is by this node's clock. */
  #given = { term: 0, boot: 0, endsAt: Number.NEGATIVE_INFINITY };
  #isSent = false;

  constructor(tickMs: number, parts: ForwardLeaseParts) {
    this.#parts = parts;
    this.#leaseMs = forwardLeaseMs(tickMs);
  }

  take({ term, clock, boot, version }: ControlValue): void {
    const offer = { term, clock, boot, version } as Offer;
    const known = this.#offer ?? offer;
    if (!Object.values(offer).every(Number.isFinite) || (offer.term - known.term || offer.clock - known.clock) < 0)
      return;
    this.#offer = { ...offer, at: this.#parts.monotonic() };
    this.#isSent = false;
  }

  /** Call in each round with pending proposals, before they are forwarded. Returns false if they must wait. */
  renew(leader: NodeId, boot: bigint): boolean {
    const { raft, transport, monotonic } = this.#parts;
    const offer = this.#offer;
    if (offer?.term !== raft.term || monotonic() - offer.at > this.#leaseMs) return false;
    if (this.#isSent) return true;
    const lease: Lease = {
      term: offer.term,
      until: offer.clock + this.#leaseMs,
      boot: Number(boot),
      ...this.#withdrawn,
    };
    const frame = { kind: FORWARD_LEASE, ...lease };
    this.#given = { term: lease.term, boot: lease.boot, endsAt: offer.at + this.#leaseMs * CLOCK_DRIFT };
    // One copy precedes the proposals. The other overtakes a large one that is still on its way.
    this.#isSent = transport.control(leader, frame) && transport.control(leader, frame, undefined, true);
    return this.#isSent;
  }

  /** Call with all pending sequences that are withdrawn. Returns a test of whether no leader can append them any more. */
  withdraw(first: number, last: number): () => boolean {
    const { raft, monotonic } = this.#parts;
    const { term, boot, endsAt } = this.#given;
    const version = this.#withdrawn.version + 1;
    this.#withdrawn = { version, first, last };
    this.#isSent = false;
    return () =>
      monotonic() >= endsAt ||
      (raft.term > term && raft.leader !== '') ||
      (this.#offer?.boot === boot && this.#offer.version >= version);
  }
}
