/**
 * Gives away the bins of a node that stops with the only copy of their keys in its memory. Each move sends the hottest keys
 * first, and forgets those for which there is no time or no room. If it fails, the others take the bins as after a crash.
 */

import { setTimeout as after } from 'node:timers/promises';
import { monotonic } from '../../../base/system/clocks.js';
import { pollWhile } from '../../../base/system/poll.js';
import { within } from '../../../base/system/within.js';
import { partingMove, roomOf } from '../plan/drain.js';
import { type GroupView, isOrphan, upGroups } from '../plan/view.js';
import { binsOf, findGroup, type GroupId } from '../protocol/map.js';
import { type BinLoad, sizeOf } from '../protocol/report.js';
import type { GroupState } from '../protocol/state.js';
import { currentView, type MembershipParts, type OwnGroup } from './own-group.js';

/** The part of the time that is for copying. The rest is for the last changes, and for telling the other nodes. */
const COPY_PART = 0.8;
/** The part of the remaining time for which a move waits for the holders of slot locks. */
const HOLDERS_PART = 0.6;
/** A target gets no keys after the first number of failed moves, and no bins after the second. */
const FAILURES_WITH_KEYS = 3;
const FAILURES_MAX = 5;
const BUSY_TARGET_MS = 50;

/** At least 1, so that it can divide. */
const sum = (loads: readonly BinLoad[], of: (load: BinLoad) => number): number =>
  loads.reduce((total, load) => total + of(load), 1);

/** The keys that went with the bins. Undefined if the group has not retired. */
export type HandedOver = 'all' | 'the hottest' | undefined;

export class HandOver {
  readonly #parts: MembershipParts;
  readonly #own: OwnGroup;
  /** By target: its failed moves, and how many bytes it may still have room for. */
  readonly #targets = new Map<GroupId, { readonly failures: number; readonly room: number }>();
  /** The targets that have taken bins. */
  readonly #served = new Set<GroupId>();
  #isOver = false;
  #hasLeftKeys = false;

  constructor(parts: MembershipParts, own: OwnGroup) {
    this.#parts = parts;
    this.#own = own;
  }

  /** Resolves within `limitMs`. */
  async run(limitMs: number): Promise<HandedOver> {
    const { log } = this.#parts;
    const began = monotonic();
    const problem = await Promise.race([
      this.#giveAll(began + COPY_PART * limitMs).catch((error: Error) => error.message),
      this.#watch(began + limitMs),
    ]);
    this.#isOver = true;
    const ms = Math.round(monotonic() - began);
    const { state } = this.#own;
    if (state === undefined || findGroup(state.map, state.id)?.isRetired !== true) {
      log.notice('This node stops without handing all its slots over', { reason: problem ?? 'it was expelled', ms });
      return undefined;
    }
    const keys = this.#hasLeftKeys ? 'the hottest' : 'all';
    log.notice(`This node has handed its slots over, with ${keys} keys`, { ms });
    return keys;
  }

  async #watch(until: number): Promise<string> {
    await this.#waitWhile(() => monotonic() < until && this.#own.standing.incarnation?.hasLease === true);
    return monotonic() < until ? 'it has no lease' : 'shutdown-timeout is too short';
  }

  #waitWhile(holds: () => boolean): Promise<void> {
    return pollWhile(() => !this.#isOver && holds());
  }

  get #state(): GroupState {
    return this.#own.state as GroupState;
  }

  async #giveAll(until: number): Promise<undefined> {
    const own = this.#own;
    await own.propose({ type: 'drain', node: this.#parts.config.current.nodeId, isDraining: true });
    while (!this.#isOver) {
      await this.#endOtherMoves();
      if (binsOf(this.#state.map, this.#state.id).length === 0) break;
      await this.#giveSome(until);
    }
    await own.propose({ type: 'retire' });
    await this.#briefly(own.gossip.push([this.#state.id]));
  }

  /** A silent node must not use up the time. */
  #briefly(work: Promise<unknown>): Promise<unknown> {
    return within(this.#own.links.times.replacedMs, work);
  }

  /** The balancer's moves keep their groups busy, and may last longer than this node has. */
  async #endOtherMoves(): Promise<void> {
    const own = this.#own;
    await this.#briefly(own.gossip.askAll());
    const sources = upGroups(currentView(this.#parts, own)).filter((group) => !isOrphan(group));
    const cancelled = sources.flatMap(({ id, report }) =>
      report?.isExporting ? own.links.callGroup(id, ['GROUP', 'CANCEL', report.exports], { purpose: 'balance' }) : [],
    );
    await this.#briefly(Promise.allSettled(cancelled));
    const { incoming, outgoing } = this.#state;
    if (incoming !== undefined) await own.moves.importer.decide(incoming, false);
    // A sealed move ends by itself.
    if (outgoing !== undefined) await own.propose({ type: 'cancel', number: outgoing.number }).catch(() => {});
    await this.#waitWhile(() => own.moves.mover.isBusy);
  }

  /** The sizes in a report are estimates, and miss the latest writes. */
  async #roomOf(target: GroupView): Promise<number> {
    if (!Number.isFinite(roomOf(target))) return Number.POSITIVE_INFINITY;
    const options = { purpose: 'balance', isPrompt: true };
    const info = await this.#own.links.callGroup(target.id, ['INFO', 'memory'], options).catch(() => '');
    return roomOf({ ...target, bytes: Number(/^used_memory:(\d+)/m.exec(String(info))?.[1] ?? target.bytes) });
  }

  async #giveSome(until: number): Promise<void> {
    const own = this.#own;
    const { mover } = own.moves;
    const groups = upGroups(currentView(this.#parts, own));
    const source = groups.find(({ id }) => id === this.#state.id) as GroupView;
    const isFit = ({ id }: GroupView): boolean =>
      own.gossip.heardOf(id).error === '' && (this.#targets.get(id)?.failures ?? 0) < FAILURES_MAX;
    const targets = groups.filter((group) => !isOrphan(group) && isFit(group));
    if (targets.length === 0) throw new Error('no other node takes them');
    const { to, bins } = partingMove(source, targets, this.#served);
    const target = targets.find(({ id }) => id === to) as GroupView;
    if (target.report?.isImporting === true) return after(BUSY_TARGET_MS);
    const { failures = 0, room = await this.#roomOf(target) } = this.#targets.get(to) ?? {};
    const all = source.report?.bins ?? [];
    const loads = all.filter(({ bin }) => bins.includes(bin));
    // Keys that are too new to be measured must get time too.
    const ms = (until - monotonic()) * Math.max(sum(loads, sizeOf) / sum(all, sizeOf), 1 / (2 * targets.length));
    // A long script must not use up the time of the later moves.
    const holdersMs = HOLDERS_PART * (until - monotonic());
    // A short key takes far more memory than its record has bytes.
    const keyBytes = sum(loads, ({ bytes }) => bytes) / sum(loads, ({ keys }) => keys);
    const bytes = failures < FAILURES_WITH_KEYS ? room : 0;
    await own.move(to, bins, { ms, bytes, keys: room / keyBytes, holdersMs });
    await this.#waitWhile(() => mover.isBusy);
    const { phase, error = '', sentBytes = 0, sentKeys = 0, isCut = false } = mover.reports.at(-1) ?? {};
    const sent = Math.max(sentBytes, sentKeys * keyBytes);
    if (phase === 'done') {
      this.#hasLeftKeys ||= isCut;
      this.#served.add(to);
      this.#targets.set(to, { failures, room: room - sent });
    } else this.#targets.set(to, { failures: failures + 1, room: error.includes('OOM') ? sent / 2 : room });
  }
}
