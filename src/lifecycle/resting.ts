/** Decides when a server may skip the periodic reviews that only follow changes of its log and cluster. */
import type { ConsensusStatus } from '../rings/messages/consensus.js';

/** Reviews keep their pace for this long after a change. That covers the waits that one starts, such as a handover's. */
const AWAKE_MS = 3000;
/** The pause between reviews at rest. Gossip and balancing are due no more often. */
const REST_MS = 500;

/** A text that changes with the group's members, roles and health, but not as its log advances. */
export function conditionOf(status: ConsensusStatus | undefined): string {
  if (status === undefined) return '';
  const { role, term, leader, level, quorum, logError, trouble, isDown, isRemoved, outlook } = status;
  const peers = status.peers.map((peer) => [
    peer.id,
    peer.peerAddress,
    peer.clientAddress,
    peer.isVoter,
    peer.isConnected,
  ]);
  return JSON.stringify([role, term, leader, level, quorum, logError, trouble, isDown, isRemoved, outlook, peers]);
}

export class Rest {
  readonly #host: Rest | undefined;
  #signs: readonly unknown[] = [];
  #changedAt = Number.NEGATIVE_INFINITY;
  #reviewedAt = Number.NEGATIVE_INFINITY;

  /** A guest's changes also wake its host, which shares out the node's memory. */
  constructor(host?: Rest) {
    this.#host = host;
  }

  /** `signs` are compared with those of the last call, by identity. Times are monotonic milliseconds. */
  isDue(signs: readonly unknown[], now: number): boolean {
    if (signs.some((sign, i) => sign !== this.#signs[i])) {
      this.#signs = signs;
      this.#changedAt = now;
      if (this.#host !== undefined) this.#host.#changedAt = now;
    }
    return now - this.#changedAt < AWAKE_MS || now - this.#reviewedAt >= REST_MS;
  }

  /** Call at the end of a review, so that the next finds a period of REST_MS over that has begun during this one. */
  noteReviewed(now: number): void {
    this.#reviewedAt = now;
  }
}
