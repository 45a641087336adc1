/**
 * One server's part in a cluster without disks: it serves only under its node's lease, tells the roster about its
 * group, and carries out what the roster has decided.
 */

import { setTimeout as after } from 'node:timers/promises';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { monotonic } from '../../../base/system/clocks.js';
import { MISS_WAIT_MS } from '../../../rings/messages/trouble.js';
import type { MembershipParts, OwnGroup } from '../membership/own-group.js';
import { type ClusterMap, findGroup, type GroupId } from '../protocol/map.js';
import { checkMap } from '../protocol/parse.js';
import type { Incarnation } from './incarnation.js';
import { inherit, unsettledGroups } from './inheritance.js';
import type { Keeper } from './keeper.js';
import type { Holdings, Roster } from './roster.js';

const POLL_MS = 10;

export type StandingParts = MembershipParts & Pick<TrackingParts, 'tracking'> & Pick<RequestParts, 'acceptor'>;

export class Standing {
  readonly #parts: StandingParts;
  readonly #own: OwnGroup;
  /** The node's, if it has a roster to keep. */
  keeper: Keeper | undefined;
  /** The incarnation for which this server has opened its log. */
  incarnation: Incarnation | undefined;
  /** How often this node has seen the cluster forget keys. */
  forgotten = 0;
  /** Since when the group has waited for silent nodes, although this node has a lease. */
  #waitingSince: number | undefined;
  #isBusy = false;
  /** While the server is out of service for want of a lease: when that trouble began, on the clock of liveness.ts. */
  #troubleAt: number | undefined;
  #service: Promise<void> | undefined;

  constructor(parts: StandingParts, own: OwnGroup) {
    this.#parts = parts;
    this.#own = own;
  }

  /** Call when this server opens its log for an incarnation. */
  serveFor(incarnation: Incarnation): void {
    this.incarnation = incarnation;
    this.#parts.acceptor.input.checks.add(this.#checkLease);
  }

  /**
   * Runs between reading requests and running them. Those have then begun before the lease has ended, and so before any
   * write of another owner, however long they take.
   */
  readonly #checkLease = (): void => {
    if (this.incarnation === undefined) return;
    const { gate, tracking } = this.#parts;
    const isFenced = !this.incarnation.mayServe(this.#own.state?.id);
    if (isFenced === gate.isFenced) return;
    if (!gate.isLoading) this.#troubleAt = this.#own.links.liveness.now() - (this.keeper?.silentMs ?? 0);
    gate.set({ isFenced });
    if (isFenced) tracking.invalidateAll();
  };

  /** Resolves when this server serves again, or has lacked its lease for too long. Undefined if there is no more time. */
  awaitService(): Promise<void> | undefined {
    if (!this.#isAwaited) return undefined;
    this.#service ??= (async () => {
      while (this.#isAwaited) await after(POLL_MS, undefined, { ref: false });
      this.#service = undefined;
    })();
    return this.#service;
  }

  get #isAwaited(): boolean {
    const { gate, isStopping } = this.#parts;
    const troubleMs = this.#own.links.liveness.now() - (this.#troubleAt ?? Number.NEGATIVE_INFINITY);
    return gate.isLoading && troubleMs < MISS_WAIT_MS && !isStopping();
  }

  /** Whether the roster has given this group up. */
  isLost(group: GroupId): boolean {
    return this.incarnation?.roster?.lost.includes(group) === true;
  }

  /** Call in every round of the roster: it also times how long the group has waited. */
  holdings(): Pick<Holdings, 'logs' | 'leads' | 'copies' | 'awaited'> {
    const { state, map, leads } = this.#own;
    const outlook = this.#parts.replication()?.status?.outlook ?? 'blank';
    const isWaiting = (outlook === 'waiting' || outlook === 'alone') && this.incarnation?.hasLease === true;
    this.#waitingSince = isWaiting ? (this.#waitingSince ?? monotonic()) : undefined;
    const isHopeless =
      outlook === 'lost' || monotonic() - (this.#waitingSince ?? Infinity) > this.#own.links.times.patienceMs;
    // A server has no state while it loads a snapshot.
    const copies = outlook === 'blank' ? [] : state && [state.id];
    if (state === undefined || outlook === 'blank' || isHopeless || findGroup(map as ClusterMap, state.id)?.isRetired)
      return { logs: [], leads: [], copies, awaited: [] };
    return { logs: [state.id], leads: leads ? [state.id] : [], copies, awaited: this.#awaited };
  }

  /** The other voter of two, while it is silent. */
  get #awaited(): string[] {
    const { id, outlook, peers = [] } = this.#parts.replication()?.status ?? {};
    return outlook === 'alone' ? peers.flatMap((peer) => (peer.id !== id && peer.isVoter ? peer.id : [])) : [];
  }

  /** Called periodically. */
  review(): void {
    this.#checkLease();
    const { incarnation } = this;
    const { state, map, leads } = this.#own;
    if (incarnation?.isSettled !== true || state === undefined || this.#isBusy || this.isLost(state.id)) return;
    const roster = incarnation.roster as Roster;
    const gone = this.#awaited;
    if (leads && roster.heir === state.id && unsettledGroups(roster, map as ClusterMap).length !== 0)
      this.#run(this.#inherit(roster));
    else if (gone.length !== 0) this.#run(this.#goOn(gone, roster, state.id));
  }

  #run(task: Promise<void>): void {
    this.#isBusy = true;
    void task
      .catch(({ message: error }: Error) => this.#parts.log.verbose('a group is not mended yet', { error }))
      .finally(() => {
        this.#isBusy = false;
      });
  }

  async #inherit(roster: Roster): Promise<void> {
    const own = this.#own;
    const fence = async (group: GroupId, lost: readonly GroupId[]): Promise<void> => {
      const reply = await own.links.callGroup(group, ['GROUP', 'FENCE', ...lost], {
        purpose: 'fence',
        timeoutMs: own.links.times.answerMs,
      });
      own.hear(checkMap(JSON.parse(String(reply))));
    };
    const bins = await inherit(
      {
        log: own,
        map: () => own.map as ClusterMap,
        fence,
        knowsAllGroups: (map) => this.incarnation?.hasEnded === false && (this.keeper as Keeper).knowsAllGroups(map),
        purge: (purged) => this.#parts.data.purge(purged, 0),
      },
      roster,
    );
    this.#parts.log.notice('this group has taken over the bins of lost groups, without their keys', { bins });
  }

  /**
   * Takes over if the other voter has been expelled. A member with its name may be a new incarnation at another address,
   * which Raft does not reach. That one lacks the log, and cannot get it while the group has no leader.
   */
  async #goOn(gone: readonly string[], { members }: Roster, group: GroupId): Promise<void> {
    const replication = this.#parts.replication();
    const term = replication?.status?.term;
    for (const member of members)
      if (gone.includes(member.name) && !(await this.keeper?.lacksCopy(member, group))) return;
    if (replication?.status?.term !== term) return;
    const outcome = await replication?.administer({ action: 'recover', gone });
    if (outcome?.error !== undefined) throw new Error(outcome.error);
    this.#parts.log.notice('the other voter was expelled: this node goes on with its data', { node: gone.join(' ') });
  }
}
