/**
 * A model of nodes that come and go, for the plans about seats (partition/plan). Each leader acts on its own view, in
 * which the other groups are up to a second and a half old. Raft, the copying of data and the balancer are models.
 */

import { LOWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { evacuationOf } from '../../../src/coordinator/partition/plan/drain.js';
import { groupToJoin, isSeating } from '../../../src/coordinator/partition/plan/seats.js';
import { mustSettle, nextStep, type Step } from '../../../src/coordinator/partition/plan/steps.js';
import { Transits } from '../../../src/coordinator/partition/plan/transits.js';
import {
  type GroupView,
  isComplete,
  isOrphan,
  type View,
  viewOf,
} from '../../../src/coordinator/partition/plan/view.js';
import {
  binsOf,
  type ClusterMap,
  findGroup,
  firstMap,
  type Group,
  type GroupNode,
  homeOf,
  liveGroups,
  newGroup,
  withGroup,
} from '../../../src/coordinator/partition/protocol/map.js';
import type { GroupReport } from '../../../src/coordinator/partition/protocol/report.js';
import { BINS, SLOT_BINS } from '../../../src/engine/layout/bins.js';
import { NOWHERE } from '../../../src/rings/messages/client-address.js';
import { isGuest } from '../../../src/rings/messages/guest-address.js';
import type { Random } from '../../support/random.js';

export const MAXMEMORY = 3000;
const TICK_MS = 500;
const REPLACE_MS = 10_000;
const LAG_TICKS = 3;
/** As in partition/membership/upkeep.ts. */
const SETTLE_TICKS = 3;
const BINS_A_TICK = 4;
/** The leaders of more groups share one view, or a tick would take too long. */
const OWN_VIEWS_MAX = 30;

export class World {
  readonly #random: Random;
  readonly replicas: number;
  readonly #binBytes: number;
  map: ClusterMap;
  now = 0;
  /** The number of guests that have been invited to a group with data. */
  copies = 0;
  /** And to any group. */
  invitations = 0;
  /** The nodes that run, or are expected to. */
  readonly names = new Set<string>();
  readonly #diedAt = new Map<string, number>();
  /** The nodes without a home, and when each asks for one. */
  readonly #joining = new Map<string, number>();
  /** The learners that are to vote, as `group node`, and when they will have caught up. */
  readonly #nominees = new Map<string, number>();
  readonly #due = new Map<string, { step: string; ticks: number }>();
  readonly #transits = new Map<string, Transits>();
  /** When the others have a group's first report. */
  readonly #reportedAt = new Map<string, number>();
  readonly #lags = new Map<string, number>();
  #history: ClusterMap[] = [];
  #count = 0;

  /** By node. */
  readonly zones = new Map<string, string>();

  constructor(random: Random, replicas: number, bytes: number, zone = '') {
    this.#random = random;
    this.replicas = replicas;
    this.#binBytes = bytes / SLOT_BINS;
    const id = this.#newId();
    this.map = firstMap('cluster', replicas, id);
    this.#begin(id, this.#newName(zone));
  }

  #newId(): string {
    return this.#random.word().toString(16).padStart(8, '0');
  }

  #newName(zone: string): string {
    const name = `n${++this.#count}`;
    this.names.add(name);
    this.zones.set(name, zone);
    return name;
  }

  #begin(id: string, name: string): void {
    this.#reportedAt.set(id, this.now + TICK_MS * this.#random.between(1, LAG_TICKS + 3));
    this.map = withGroup(this.map, { ...newGroup(id), leader: name, nodes: [this.#member(name, `${name}:1`, true)] });
  }

  #change(id: string, change: (group: Group) => Partial<Group>): void {
    const group = findGroup(this.map, id) as Group;
    this.map = withGroup(this.map, { ...group, ...change(group), version: group.version + 1 });
  }

  #member(name: string, peerAddress: string, isVoter: boolean): GroupNode {
    return { name, peerAddress, address: { ...NOWHERE, zone: this.zones.get(name) ?? '' }, isVoter };
  }

  join(zone = ''): void {
    this.#joining.set(this.#newName(zone), this.now);
  }

  /** As CONFIG SET does. */
  setZone(name: string, zone: string): void {
    this.zones.set(name, zone);
    for (const { id } of liveGroups(this.map))
      this.#change(id, ({ nodes }) => ({
        nodes: nodes.map((one) => this.#member(one.name, one.peerAddress, one.isVoter)),
      }));
  }

  drain(name: string): void {
    this.names.delete(name);
    this.#change(homeOf(this.map, name)?.id ?? '', ({ draining }) => ({ draining: [...draining, name] }));
  }

  kill(name: string): void {
    this.names.delete(name);
    this.#diedAt.set(name, this.now);
  }

  revive(name: string): void {
    this.names.add(name);
    this.#diedAt.delete(name);
  }

  bytesOf(name: string): number {
    const groups = liveGroups(this.map).filter(({ nodes }) => nodes.some((node) => node.name === name));
    return groups.reduce((sum, { id }) => sum + this.#bytesIn(this.map, id), 0);
  }

  #bytesIn(map: ClusterMap, id: string): number {
    return binsOf(map, id).filter((bin) => bin < SLOT_BINS).length * this.#binBytes;
  }

  view(map = this.map, awaitsNode = false, hasReported = (_: string) => true): View {
    const reportOf = (id: string) => (hasReported(id) ? this.#reportOf(map, id) : undefined);
    return viewOf(map, reportOf, { isAutomatic: true, awaitsNode, replaceAfterMs: REPLACE_MS });
  }

  #reportOf(map: ClusterMap, group: string): GroupReport {
    const { nodes, leader } = findGroup(map, group) as Group;
    const bytes = this.#bytesIn(map, group);
    return {
      ...{ group, leader, exports: 0, isExporting: false, isImporting: false, moves: [] },
      ...{
        maxBytes: MAXMEMORY,
        knowsGuests: true,
        level: LOWEST_LEVEL,
        bins: [{ bin: 0, keys: 0, requests: 0, bytes }],
      },
      nodes: nodes.map(({ name }) => ({ name, lag: 0, silentMs: this.now - (this.#diedAt.get(name) ?? this.now) })),
    };
  }

  /** Returns whether anything has changed, or is about to. */
  tick(): boolean {
    const before = this.map;
    this.now += TICK_MS;
    this.#history = [this.map, ...this.#history.slice(0, LAG_TICKS)];
    for (const [name, at] of this.#joining) if (at <= this.now) this.#admit(name);
    let isWaiting = false;
    const shared = liveGroups(this.map).length > OWN_VIEWS_MAX ? this.view() : undefined;
    for (const { id } of liveGroups(this.map)) isWaiting = this.#lead(id, shared) || isWaiting;
    this.#moveBins();
    const isListed = (name: string) => liveGroups(this.map).some(({ nodes }) => nodes.some((one) => one.name === name));
    const isMissed = [...this.#diedAt].some(([name, at]) => isListed(name) && this.now <= at + 2 * REPLACE_MS);
    return this.map !== before || isWaiting || isMissed || this.#joining.size + this.#nominees.size !== 0;
  }

  #admit(name: string): void {
    this.#joining.delete(name);
    const group = groupToJoin(this.view(), name, this.zones.get(name));
    if (group === undefined) this.#begin(this.#newId(), name);
    else {
      this.#change(group.id, ({ nodes }) => ({ nodes: [...nodes, this.#member(name, `${name}:1`, false)] }));
      this.#carryOut(group.id, { type: 'promote', node: name });
    }
  }

  #viewAt(id: string): View {
    const lag = Math.min(this.#random.below(LAG_TICKS + 1), (this.#lags.get(id) ?? 0) + 1, this.#history.length - 1);
    const map = withGroup(this.#history[lag] as ClusterMap, findGroup(this.map, id) as Group);
    const transits = this.#transits.get(id) ?? new Transits();
    this.#lags.set(id, lag);
    this.#transits.set(id, transits);
    const isMine = ({ owner }: { owner: string }) => owner === id;
    const claims = map.claims.map((old, bin) => {
      const claim = this.map.claims[bin] as typeof old;
      return isMine(old) || isMine(claim) ? claim : old;
    });
    const hasReported = (group: string) => group === id || (this.#reportedAt.get(group) as number) <= this.now;
    return this.view({ ...map, claims }, transits.note(map, this.now, hasReported), hasReported);
  }

  /** Returns whether the leader waits for something. */
  #lead(id: string, shared: View | undefined): boolean {
    this.#elect(id);
    const view = shared ?? this.#viewAt(id);
    const own = view.groups.find((one) => one.id === id) as GroupView;
    const step = nextStep(view, own);
    const last = this.#due.get(id);
    const due = { step: JSON.stringify(step), ticks: last?.step === JSON.stringify(step) ? (last?.ticks ?? 0) + 1 : 0 };
    this.#due.set(id, due);
    if (step !== undefined && (!mustSettle(view, own, step) || due.ticks >= SETTLE_TICKS)) this.#carryOut(id, step);
    return step !== undefined || view.awaitsNode;
  }

  /** Promotes the nominees that have caught up. A resident that stays takes the lead from a guest. */
  #elect(id: string): void {
    for (const [key, at] of this.#nominees) {
      const [group, name] = key.split(' ');
      if (group !== id || at > this.now) continue;
      this.#nominees.delete(key);
      this.#change(id, ({ nodes }) => ({
        nodes: nodes.map((one) => (one.name === name ? { ...one, isVoter: true } : one)),
      }));
    }
    const { nodes, leader, draining } = findGroup(this.map, id) as Group;
    const able = nodes.filter(({ name, isVoter }) => isVoter && !this.#diedAt.has(name));
    const current = able.find(({ name }) => name === leader);
    const next =
      current && !isGuest(current)
        ? current
        : (able.find((one) => !isGuest(one) && !draining.includes(one.name)) ?? current ?? able[0]);
    if (next?.name !== leader) this.#change(id, () => ({ leader: next?.name ?? '' }));
  }

  #carryOut(id: string, step: Step): void {
    const hasBins = binsOf(this.map, id).length !== 0;
    if (step.type === 'retire') {
      if (!hasBins) this.#change(id, () => ({ isRetired: true }));
      for (const key of this.#nominees.keys()) if (!hasBins && key.startsWith(id)) this.#nominees.delete(key);
    } else if (step.type === 'invite') {
      this.copies += Number(hasBins);
      this.invitations++;
      this.#change(id, ({ nodes }) => ({ nodes: [...nodes, this.#member(step.node, step.address, false)] }));
    } else if (step.type === 'promote') {
      const key = `${id} ${step.node}`;
      if (!this.#nominees.has(key))
        this.#nominees.set(key, this.now + TICK_MS * this.#random.between(1, hasBins ? 8 : 2));
    } else if (step.type === 'transfer') this.#change(id, () => ({ leader: step.node }));
    else this.#remove(id, step.node, hasBins);
  }

  #remove(id: string, name: string, hasBins: boolean): void {
    const { nodes } = findGroup(this.map, id) as Group;
    const node = nodes.find((one) => one.name === name) as GroupNode;
    const left = nodes.filter((one) => one !== node);
    const copies = left.filter((one) => one.isVoter && !this.#diedAt.has(one.name)).length;
    if (hasBins && node.isVoter && copies < this.replicas) throw new Error(`group ${id} is left with ${copies} copies`);
    this.#change(id, ({ draining }) => ({ nodes: left, draining: draining.filter((one) => one !== name) }));
    this.#nominees.delete(`${id} ${name}`);
    if (!isGuest(node) && this.names.has(name))
      this.#joining.set(name, this.now + TICK_MS * this.#random.between(2, 10));
  }

  #moveBins(): void {
    for (let i = 0; i < BINS_A_TICK; i++) {
      const view = this.view(this.map, this.#joining.size !== 0);
      const slots = ({ bins }: GroupView) => bins.filter((bin) => bin < SLOT_BINS).length;
      const bySize = (groups: readonly GroupView[]) => groups.toSorted((a, b) => slots(a) - slots(b));
      const { sources, targets } = evacuationOf(view);
      const even = isSeating(view) ? [] : bySize(view.groups.filter((one) => isComplete(view, one) && !isOrphan(one)));
      const isEvacuating = sources.length !== 0 && targets.length !== 0;
      const [from, to] = isEvacuating ? [sources[0], bySize(targets)[0]] : [even.at(-1), even[0]];
      if (from === undefined || to === undefined || (!isEvacuating && slots(from) - slots(to) < 2)) return;
      if (to.bytes + this.#binBytes > 0.9 * to.maxBytes && slots(from) !== 0) return;
      const moved = slots(from) === 0 ? from.bins : from.bins.slice(0, 1);
      const claims = Array.from({ length: BINS }, (_, bin) =>
        moved.includes(bin) ? { owner: to.id, epoch: 1 } : (this.map.claims[bin] as ClusterMap['claims'][number]),
      );
      this.map = { ...this.map, claims };
    }
  }
}
