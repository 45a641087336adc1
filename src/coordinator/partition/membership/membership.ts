/** How nodes come and go, and bins follow them (docs/reference/partitioning.md). partition/plan decides; this folder acts. */
import { setTimeout as after } from 'node:timers/promises';
import { fullDatabasesOf } from '../plan/full-databases.js';
import { coordinatorOf, type View } from '../plan/view.js';
import { type ClusterMap, type GroupId, liveGroups, nextGeneration } from '../protocol/map.js';
import type { Duties } from './duties.js';
import type { HandedOver } from './hand-over.js';
import { type JoinReply, type JoinRequest, sharesSecret } from './join-protocol.js';
import type { DrainFlag, ForgetFlag } from './operator.js';
import { currentView, type MembershipParts, type OwnGroup } from './own-group.js';

const REVIEW_MS = 500;
/** The time in which a node notices that it is being drained (lifecycle/place/watch.ts). */
const DISMISS_MS = 600;
/** A database that fills its group again within this time gets no further warning. */
const RELIEVED_MS = 3_600_000;

export class Membership {
  /** The answer to GROUP JOIN while this node has no place itself. */
  unplaced: JoinReply | undefined;
  /** Meanwhile, when each new node with the same list has last asked, by its name. */
  readonly applicants = new Map<string, number>();
  /** This node has been told to stop. */
  isStopping = false;
  /** This node's group has yet to become part of the cluster. */
  isBeginning = false;
  /** The cluster no longer has this node. */
  hasLeft = false;
  /** The node has left permanently, because an operator has drained it. */
  isDrained = false;
  readonly #parts: MembershipParts;
  readonly #own: OwnGroup;
  #duties: Duties | undefined;
  /** By database, when it last filled this group. */
  readonly #fullAt = new Map<number, number>();
  #reviewAt = 0;

  constructor(parts: MembershipParts, own: OwnGroup) {
    this.#parts = parts;
    this.#own = own;
    own.onChange(() => {
      this.#reviewAt = 0;
    });
  }

  /** A node of a cluster calls this at its start: by its stop, an upgrade may have replaced the files. */
  async load(): Promise<Duties> {
    if (this.#duties !== undefined) return this.#duties;
    const { dutiesOf } = await import('./duties.js');
    this.#duties ??= dutiesOf(this.#parts, this.#own);
    return this.#duties;
  }

  /** Undefined before `load`. */
  get describe(): Duties['describe'] | undefined {
    return this.#duties?.describe;
  }

  /** Called periodically on a group's leader. */
  review(): void {
    const now = this.#parts.elapsed();
    if (now < this.#reviewAt || this.isStopping || this.#duties === undefined) return;
    this.#reviewAt = now + REVIEW_MS;
    const view = currentView(this.#parts, this.#own);
    this.#duties.upkeep.review(view);
    this.#duties.balancing.review(view);
    this.#dropRetired(view);
    this.#warnOfFullDatabase(view, now);
  }

  #warnOfFullDatabase(view: View, now: number): void {
    const full = fullDatabasesOf(view).find(({ group }) => group === this.#own.state?.id);
    if (full === undefined) return;
    const { database, group, remedy: action } = full;
    if (now - (this.#fullAt.get(database) ?? Number.NEGATIVE_INFINITY) > RELIEVED_MS)
      this.#parts.log.warning(`Database ${database} fills its group while other groups have room`, { group, action });
    this.#fullAt.set(database, now);
  }

  /** The new map reaches the log and the other nodes like any that was heard of. */
  #dropRetired(view: View): void {
    const own = this.#own;
    const isCalm = view.groups.every(({ report }) => report?.isExporting === false);
    if (!isCalm || coordinatorOf(view)?.id !== own.state?.id) return;
    const next = nextGeneration(own.map as ClusterMap, own.standing.incarnation?.roster?.heir);
    if (next !== undefined) own.hear(next);
  }

  async join(request: JoinRequest): Promise<JoinReply> {
    if (this.unplaced === undefined) return (await this.load()).admission.answer(request);
    const { config, elapsed } = this.#parts;
    if (request.join === config.current.join && request.cluster === '' && sharesSecret(config.current, request))
      this.applicants.set(request.name, elapsed());
    return this.unplaced;
  }

  /** Resolves within `limitMs`, and at once unless this node has the only copy of its keys. */
  async handOver(limitMs: number): Promise<HandedOver> {
    const { map, leads, standing } = this.#own;
    this.isStopping = true;
    const isNeeded = standing.incarnation !== undefined && map?.replicas === 1 && leads && !this.hasLeft;
    if (!isNeeded || limitMs === 0 || liveGroups(map).length === 1) return undefined;
    return (await this.load()).handOver(limitMs);
  }

  async drain(node: string, flag: DrainFlag): Promise<void> {
    return (await this.load()).drain(node, flag);
  }

  /** Called before an operator removes a node, which would otherwise join again at once. */
  async dismiss(node: string): Promise<void> {
    if (this.#own.state === undefined) return;
    // A failure is ignored here: the removal that follows reports the same problem.
    await this.#own.propose({ type: 'drain', node, isDraining: true }).then(
      () => after(DISMISS_MS),
      () => {},
    );
  }

  async forget(group: GroupId, flag: ForgetFlag): Promise<void> {
    return (await this.load()).forget(group, flag);
  }
}
