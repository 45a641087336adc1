/**
 * A model of groups and their load, for the balancer alone. Each leader has its own `Balancer` and hears noisy reports up
 * to a second late. Moves take time, and the meter of a bin's new owner starts from zero, as the real one does.
 */

import { Balancer } from '../../../src/coordinator/partition/plan/balancer.js';
import type { Move } from '../../../src/coordinator/partition/plan/choose.js';
import { coordinatorOf, viewOf } from '../../../src/coordinator/partition/plan/view.js';
import {
  binsOf,
  type ClusterMap,
  firstMap,
  liveGroups,
  newGroup,
  withGroup,
} from '../../../src/coordinator/partition/protocol/map.js';
import type { GroupReport, MoveReport } from '../../../src/coordinator/partition/protocol/report.js';
import { BINS, SLOT_BINS } from '../../../src/engine/layout/bins.js';
import { NOWHERE } from '../../../src/rings/messages/client-address.js';
import { Random } from '../../support/random.js';

export const MIB = 1024 ** 2;
export const BYTES_PER_SECOND = 64 * MIB;
const TICK_MS = 500;
const METER_MS = 5000;

export interface Load {
  bytes: number;
  keys: number;
  requests: number;
}

interface Member {
  readonly balancer: Balancer;
  readonly maxBytes: number;
  readonly moves: MoveReport[];
  report?: GroupReport;
}

export class World {
  readonly random: Random;
  /** By bin. */
  readonly loads: Load[] = Array.from({ length: BINS }, () => ({ bytes: 0, keys: 0, requests: 0 }));
  /** Every move that was started. */
  readonly moves: (Move & { readonly at: number })[] = [];
  /** Moves to these groups fail. */
  readonly failing = new Set<string>();
  /** These groups do not report. */
  readonly silent = new Set<string>();
  /** How far a reported rate of requests may be off. */
  noise = 0;
  /** The groups are full caches: each bin's size tends to an equal part of its group's memory. */
  evicts = false;
  /** With a disk cache: the part of a bin's bytes that is in memory. */
  hotPart: (bin: number) => number = () => 1;
  now = 0;
  map!: ClusterMap;
  readonly #members = new Map<string, Member>();
  readonly #movedAt = new Map<number, number>();
  #running: { readonly move: MoveReport; readonly until: number }[] = [];

  constructor(seed: number) {
    this.random = new Random(seed);
  }

  get ids(): string[] {
    return liveGroups(this.map).map(({ id }) => id);
  }

  /** Adds a group of one node. The first owns everything. */
  add(maxBytes = 64 * 1024 * MIB): string {
    const id = this.random.word().toString(16).padStart(8, '0');
    const nodes = [{ name: id, peerAddress: '', address: NOWHERE, isVoter: true }];
    this.map = withGroup(this.map ?? firstMap('cluster', 1, id), { ...newGroup(id), nodes, leader: id });
    this.#members.set(id, { balancer: new Balancer(), maxBytes, moves: [] });
    return id;
  }

  drain(id: string): void {
    this.map = {
      ...this.map,
      groups: this.map.groups.map((one) => (one.id === id ? { ...one, draining: [id] } : one)),
    };
  }

  sum(id: string, measure: keyof Load): number {
    return this.sumOf(binsOf(this.map, id), measure);
  }

  sumOf(bins: readonly number[], measure: keyof Load): number {
    return bins.reduce((sum, bin) => sum + (this.loads[bin] as Load)[measure], 0);
  }

  /** The largest distance of a group from the mean, as a part of the mean. */
  spread(measure: keyof Load, ids = this.ids): number {
    const sums = ids.map((id) => this.sum(id, measure));
    const mean = sums.reduce((a, b) => a + b) / sums.length;
    return Math.max(...sums.map((sum) => Math.abs(sum / mean - 1)));
  }

  /** Returns the moves that were started meanwhile. */
  run(seconds: number, until: () => boolean = () => false): Move[] {
    const before = this.moves.length;
    for (const end = this.now + seconds * 1000; this.now < end && !until(); this.now += TICK_MS) this.#tick();
    return this.moves.slice(before);
  }

  /** Ends a group, and gives its bins to another without their keys. */
  lose(id: string, heir: string): void {
    for (const bin of binsOf(this.map, id)) Object.assign(this.loads[bin] as Load, { bytes: 0, keys: 0 });
    const claims = this.map.claims.map((claim) => (claim.owner === id ? { ...claim, owner: heir } : claim));
    this.map = { ...this.map, claims, groups: this.map.groups.filter((group) => group.id !== id) };
  }

  #refill(id: string, { maxBytes }: Member): void {
    const loads = binsOf(this.map, id).flatMap((bin) => (bin < SLOT_BINS ? (this.loads[bin] as Load) : []));
    const kept = Math.min(1, (0.99 * maxBytes) / this.sum(id, 'bytes'));
    for (const load of loads) {
      load.bytes = kept * load.bytes + (0.01 * maxBytes) / loads.length;
      load.keys = load.bytes / 200;
    }
  }

  #tick(): void {
    if (this.evicts) for (const [id, member] of this.#members) this.#refill(id, member);
    for (const { move } of this.#running.filter(({ until }) => until <= this.now)) this.#end(move);
    for (const [i, [id, member]] of [...this.#members].entries()) {
      if ((this.now / TICK_MS + i) % 2 === 0) member.report = this.#reportOf(id, member);
    }
    const reportOf = (id: string) => (this.silent.has(id) ? undefined : this.#members.get(id)?.report);
    const view = viewOf(this.map, reportOf, { isAutomatic: true, awaitsNode: false, replaceAfterMs: 0 });
    for (const [id, { balancer }] of this.#members) {
      const move = balancer.plan(view, this.now);
      if (move !== undefined && coordinatorOf(view)?.id === id) this.#start(move, balancer.traffic.ask(move, this.now));
    }
  }

  #start(move: Move, refuse: () => void): void {
    const { from, to, bins } = move;
    if (this.#running.some((one) => one.move.from === from)) {
      refuse();
      return;
    }
    const { moves } = this.#members.get(from) as Member;
    const counts = { keys: 0, sentKeys: 0, sentBytes: 0, startMs: this.now, endMs: 0, heldMs: 0 };
    const report: MoveReport = { ...move, number: moves.length + 1, phase: 'copying', error: '', ...counts };
    const fails = this.failing.has(to) || this.#running.some((one) => one.move.to === to);
    moves.push(report);
    this.moves.push({ ...move, at: this.now });
    if (fails) moves[moves.length - 1] = { ...report, phase: 'failed', endMs: this.now + 1 };
    else this.#running.push({ move: report, until: this.now + (1000 * this.sumOf(bins, 'bytes')) / BYTES_PER_SECOND });
  }

  #end(move: MoveReport): void {
    const { moves } = this.#members.get(move.from) as Member;
    moves[move.number - 1] = { ...move, phase: 'done', endMs: this.now };
    this.#running = this.#running.filter((one) => one.move !== move);
    const claims = this.map.claims.map((claim, bin) =>
      move.bins.includes(bin) ? { ...claim, owner: move.to } : claim,
    );
    this.map = { ...this.map, claims };
    for (const bin of move.bins) this.#movedAt.set(bin, this.now);
  }

  #reportOf(group: string, { maxBytes, moves }: Member): GroupReport {
    const off = (): number => 1 + (this.noise * this.random.between(-100, 100)) / 100;
    const ofGroup = off();
    const bins = binsOf(this.map, group).map((bin) => {
      const load = this.loads[bin] as Load;
      const measured = 1 - Math.exp(((this.#movedAt.get(bin) ?? Number.NEGATIVE_INFINITY) - this.now) / METER_MS);
      const bytes = load.bytes * this.hotPart(bin);
      const requests = load.requests * measured * ofGroup * off();
      return { bin, keys: load.keys, bytes, diskBytes: load.bytes - bytes, requests };
    });
    return {
      ...{ group, leader: group, exports: moves.length, maxBytes, bins, nodes: [], moves: moves.slice(-16) },
      evicts: this.evicts,
      isExporting: this.#running.some(({ move }) => move.from === group),
      isImporting: this.#running.some(({ move }) => move.to === group),
    };
  }
}
