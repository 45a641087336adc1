/**
 * Pending read index requests (section 6.4). All that arrive before the next heartbeat share its round, and one quorum
 * of replies confirms them together.
 */
import type { NodeId } from './entry.js';

export interface PendingRead {
  readonly request: number;
  /** The requester: this node or a follower. */
  readonly from: NodeId;
  /** The commit index at the time of the request. */
  readonly index: number;
  /** Confirmed by answers to heartbeats of this round or later. */
  readonly round: number;
}

export class LeaderReads {
  /** The latest round that has been sent. */
  round = 0;
  #confirmable: PendingRead[] = [];
  /** Requests from before the leader's first commit in its term, when it did not yet know the commit index. */
  #early: { readonly request: number; readonly from: NodeId }[] = [];

  get count(): number {
    return this.#confirmable.length + this.#early.length;
  }

  add(request: number, from: NodeId, index: number): void {
    this.#confirmable.push({ request, from, index, round: this.round + 1 });
  }

  addEarly(request: number, from: NodeId): void {
    this.#early.push({ request, from });
  }

  /** Call once the leader has committed an entry of its term. */
  releaseEarly(index: number): void {
    for (const { request, from } of this.#early.splice(0)) this.add(request, from, index);
  }

  /** Some read waits for a round that was not sent yet. */
  get isRoundDue(): boolean {
    const last = this.#confirmable[this.#confirmable.length - 1];
    return last !== undefined && last.round > this.round;
  }

  /** Removes and returns the reads confirmed by a quorum of replies to `round`. */
  confirm(round: number): PendingRead[] {
    let count = 0;
    while (count < this.#confirmable.length && (this.#confirmable[count] as PendingRead).round <= round) count++;
    return count === 0 ? [] : this.#confirmable.splice(0, count);
  }

  /** Removes and returns all pending reads, when leadership ends. */
  clear(): { readonly request: number; readonly from: NodeId }[] {
    return [...this.#confirmable.splice(0), ...this.#early.splice(0)];
  }
}

/** A follower's read index requests to its leader. They expire because replies can be lost. */
export class FollowerReads {
  readonly #expiries: Map<number, number> = new Map();

  get count(): number {
    return this.#expiries.size;
  }

  add(request: number, expiry: number): void {
    this.#expiries.set(request, expiry);
  }

  /** Returns false if the request is no longer pending. */
  answer(request: number): boolean {
    return this.#expiries.delete(request);
  }

  /** Removes and returns the expired requests. They expire in arrival order. */
  expire(tick: number): number[] {
    const expired: number[] = [];
    for (const [request, expiry] of this.#expiries) {
      if (expiry > tick) break;
      expired.push(request);
    }
    for (const request of expired) this.#expiries.delete(request);
    return expired;
  }

  clear(): number[] {
    return this.expire(Number.POSITIVE_INFINITY);
  }
}
