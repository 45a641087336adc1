/**
 * One incarnation of a node: its roster, its votes on the next one, and its lease. All that is safe about a roster
 * follows from this file, and from one rule: **whatever a roster drops is over one lease after any node has learned it.**
 *
 * - A lease needs the grants of a quorum, under the roster that its holder has.
 * - A member that has accepted a next roster grants nothing more under the present one. So once the next is chosen, no
 *   lease begins under any earlier roster.
 * - A lease also needs so many nodes that the rest cannot begin another cluster while it lasts. A stopped node whose port
 *   is closed counts for that, but only to prolong a lease: in a gap, another cluster may have come and gone.
 */
import { assert } from '../../../base/assert.js';
import { CLOCK_DRIFT } from '../../../rings/messages/trouble.js';
import type { GroupId } from '../protocol/map.js';
import {
  blockingOf,
  hasMember,
  type Member,
  type Proposal,
  quorumOf,
  type Report,
  type Roster,
  stoppedOf,
  type Vote,
} from './roster.js';

export class Incarnation {
  readonly id: string;
  readonly #leaseMs: number;
  readonly #now: () => number;
  readonly #leaseClock: () => number;
  readonly #since: number;
  /** Undefined until one lists it. */
  roster: Roster | undefined;
  /** The incarnation has been expelled, or has given up. Its servers never serve again. */
  hasEnded = false;
  #promised = 0;
  accepted: Proposal | undefined;
  /** By member, when the latest request that it has granted was sent. */
  readonly #granted = new Map<string, number>();
  /** The same by stopped node, for the requests that have found its port closed. */
  readonly #closed = new Map<string, number>();
  #leaseUntil = Number.NEGATIVE_INFINITY;
  /** When it last learned that a member or a group was dropped. */
  #droppedAt = 0;

  /** `now` is a monotonic clock in milliseconds. `leaseClock` may jump ahead, so it times only this node's own lease. */
  constructor(id: string, leaseMs: number, now: () => number, leaseClock: () => number) {
    this.id = id;
    this.#leaseMs = leaseMs;
    this.#now = now;
    this.#leaseClock = leaseClock;
    this.#since = now();
  }

  get isIdle(): boolean {
    return this.roster === undefined && !this.hasEnded && this.#hasOutlasted(this.#since);
  }

  get hasLease(): boolean {
    return this.#leaseClock() < this.#leaseUntil;
  }

  /** The votes that this node needs for a next roster. */
  get quorum(): number {
    const roster = this.roster as Roster;
    return Math.max(quorumOf(roster), this.hasLease ? 0 : blockingOf(roster));
  }

  mayServe(group: GroupId | undefined): boolean {
    return this.hasLease && (group === undefined || !(this.roster as Roster).lost.includes(group));
  }

  /** Whether the members and groups that the roster has dropped are known to serve nothing. */
  get isSettled(): boolean {
    return this.hasLease && this.#hasOutlasted(this.#droppedAt);
  }

  #hasOutlasted(since: number): boolean {
    return this.#now() - since > this.#leaseMs * CLOCK_DRIFT;
  }

  /** Takes a roster that has been chosen. Returns whether it was news. */
  learn(roster: Roster): boolean {
    const known = this.roster;
    const isListed = hasMember(roster, this.id);
    const isNews = known === undefined ? isListed : roster.cluster === known.cluster && roster.number > known.number;
    if (!isNews || this.hasEnded) return false;
    assert(known?.lost.every((group) => roster.lost.includes(group)) !== false, 'a lost group stays lost');
    // Rosters that it has missed may have dropped members that it never knew.
    const isGrowth =
      known?.number === roster.number - 1 &&
      known.lost.length === roster.lost.length &&
      known.members.every(({ id }) => hasMember(roster, id));
    if (!isGrowth) this.#droppedAt = this.#now();
    this.roster = roster;
    this.#promised = 0;
    this.accepted = undefined;
    this.#granted.clear();
    this.#closed.clear();
    if (!isListed) this.end();
    return true;
  }

  end(): void {
    this.hasEnded = true;
    this.#leaseUntil = Number.NEGATIVE_INFINITY;
  }

  /** Whether the sender is a member, and has the same roster. */
  isPeer({ self, cluster, number }: Pick<Report, 'self' | 'cluster' | 'number'>): boolean {
    const { roster } = this;
    return !this.hasEnded && roster?.cluster === cluster && roster.number === number && hasMember(roster, self.id);
  }

  grants(request: Report): boolean {
    return this.isPeer(request) && this.accepted === undefined;
  }

  /** `askedAt` is when the request was sent, by the lease clock. */
  noteGrant(reply: Report, askedAt: number): void {
    if (!this.isPeer(reply)) return;
    this.#granted.set(reply.self.id, Math.max(askedAt, this.#granted.get(reply.self.id) ?? askedAt));
    this.#prolong();
  }

  /** A process that starts there afterwards is not idle within a lease. */
  noteClosed({ id }: Member, askedAt: number): void {
    if (this.hasEnded || !stoppedOf(this.roster as Roster).some((node) => node.id === id)) return;
    this.#closed.set(id, askedAt);
    this.#prolong();
  }

  #prolong(): void {
    const roster = this.roster as Roster;
    const newest = (count: number, times: number[]): number => times.sort((a, b) => b - a)[count - 1] ?? -Infinity;
    const grants = [...this.#granted.values()];
    const all = this.hasLease ? [...grants, ...this.#closed.values()] : grants;
    const since = Math.min(newest(quorumOf(roster), grants), newest(blockingOf(roster), all));
    this.#leaseUntil = Math.max(this.#leaseUntil, since + this.#leaseMs);
  }

  /** As an acceptor of Paxos. The proposal must be from a peer. */
  vote(proposal: Proposal): Vote {
    if (proposal.ballot >= this.#promised) {
      this.#promised = proposal.ballot;
      if (proposal.next !== undefined) this.accepted = proposal;
    }
    return { ballot: this.#promised, accepted: this.accepted };
  }
}
