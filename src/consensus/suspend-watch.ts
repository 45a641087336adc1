/**
 * Revokes this node's leases after the machine has been suspended. The monotonic clock stands still during a suspend,
 * so no tick has passed here, while the other nodes have seen the leases expire.
 */
import { wallLead } from '../rings/lane-memory.js';
import type { DriverParts } from './driver-parts.js';
import type { Freshness } from './read/freshness.js';

type Parts = Pick<DriverParts, 'raft' | 'lane' | 'suspendedMs'>;

export class SuspendWatch {
  readonly #parts: Parts;
  readonly #freshness: Freshness;
  /** The total length of all suspends at the last check. */
  #suspendedMs = 0;

  constructor(parts: Parts, freshness: Freshness) {
    this.#parts = parts;
    this.#freshness = freshness;
  }

  /** Call in every round: after a suspend, the acceptor trusts no deadline until this has run. */
  revokeLeasesIfSuspended(): void {
    const { raft, lane, suspendedMs } = this.#parts;
    // The lead is read first, so that it includes no suspend that `total` lacks.
    const lead = wallLead();
    const total = suspendedMs?.() ?? 0;
    if (total !== this.#suspendedMs) {
      raft.distrustClock();
      this.#freshness.age(total - this.#suspendedMs);
      lane.revokeAll();
    }
    this.#suspendedMs = total;
    lane.noteClocks(lead);
  }
}
