/**
 * Decides when to move bins, and between which groups (docs/internals/partitioning.md). Every leader keeps one up to
 * date, so that any can take over as coordinator.
 */
import type { GroupId } from '../protocol/map.js';
import type { BinLoad } from '../protocol/report.js';
import { balancingMove, emptyingMove, gatheringMove, type Move } from './choose.js';
import { type Evacuation, evacuationOf, gatheringOf } from './drain.js';
import { Loads } from './loads.js';
import { combined, type Holder, holderOf, Scales, type Weights } from './scales.js';
import { isSeating } from './seats.js';
import { Traffic } from './traffic.js';
import { type GroupView, hasData, hasSpareNodes, isComplete, isOrphan, upGroups, type View } from './view.js';

/** How far a group may be from its share, as a part of that share, before balancing begins. */
const TOLERANCE: Weights = [0.07, 0.1, 0.25];
/** A difference must last this long, unless a group has less than half its share, or evicts with this much beyond it. */
const PATIENCE_MS = 10_000;
const OVERLOAD = 0.25;
/** A group that is down or incomplete is waited for this long: its share would otherwise move twice. */
const MISSED_MS = 10_000;
/** How often groups are weighed while nothing moves. */
const CHECK_MS = 2000;
/** Bounds the search in a large cluster: only so many of the fullest and emptiest groups are paired. */
const CANDIDATES = 6;

export class Balancer {
  readonly traffic = new Traffic();
  readonly #loads = new Loads();
  #checked = { members: '', at: 0 };
  #unevenSince: number | undefined;
  #missedSince: number | undefined;
  /** Once begun, balancing goes on until nothing is to be gained, also under another coordinator. */
  #isBalancing = false;

  /** Returns the next move to start, if any. Called about twice a second, and when the map changes. */
  plan(view: View, now: number): Move | undefined {
    this.#loads.note(view, now);
    if (this.traffic.note(view, now)) this.#isBalancing = true;
    const evacuation = evacuationOf(view);
    if (evacuation.targets.length !== 0 && evacuation.sources.some(({ bins }) => bins.length !== 0))
      return this.#evacuate(evacuation, emptyingMove, now);
    const gathering = gatheringOf(view);
    if (gathering !== undefined) return isSeating(view) ? undefined : this.#evacuate(gathering, gatheringMove, now);
    if (view.groups.filter(hasData).length === 1 && !hasSpareNodes(view)) return undefined;
    const groups = upGroups(view).filter((group) => isComplete(view, group) && !isOrphan(group));
    const isSeated = view.isAutomatic && !isSeating(view);
    const isMissed = isSeated && view.groups.some((group) => !isOrphan(group) && !groups.includes(group));
    this.#missedSince = isMissed ? (this.#missedSince ?? now) : undefined;
    const waits = this.#missedSince !== undefined && now - this.#missedSince < MISSED_MS;
    return isSeated && !waits ? this.#balance(groups, now) : undefined;
  }

  #evacuate({ sources, targets }: Evacuation, choose: typeof emptyingMove, now: number): Move | undefined {
    const holders = [...sources, ...targets].map((group) => this.#holderOf(group, sources.includes(group)));
    const scales = this.#weigh(holders);
    if (scales === undefined) return undefined;
    const ranked = this.#ranked(scales, holders);
    const givers = ranked.filter(({ id, isEmptied }) => isEmptied && this.traffic.mayGive(id));
    const takers = ranked.filter(({ id, isEmptied }) => !isEmptied && this.traffic.mayTake(id, now)).reverse();
    return firstMove(givers, takers, (from, to) => choose(scales, from, to));
  }

  #balance(groups: readonly GroupView[], now: number): Move | undefined {
    const members = groups.map(({ id }) => id).join();
    if (!this.#isBalancing && members === this.#checked.members && now - this.#checked.at < CHECK_MS) return undefined;
    const holders = groups.map((group) => this.#holderOf(group, false));
    const scales = holders.length < 2 ? undefined : this.#weigh(holders);
    if (scales === undefined) return undefined;
    this.#checked = { members, at: now };
    this.#isBalancing ||= this.#isDue(scales, holders, now);
    if (!this.#isBalancing) return undefined;
    const ranked = this.#ranked(scales, holders);
    const givers = ranked.filter(({ id }) => this.traffic.mayGive(id));
    const takers = ranked.filter(({ id }) => this.traffic.mayTake(id, now)).reverse();
    // Bins that a busy group needs much more would otherwise move twice.
    const lack = (holder: Holder): number => -combined(scales.excessOf(holder));
    const busy = ranked.findLast(({ id }) => !this.traffic.mayGive(id));
    const needy = takers.filter((taker) => busy === undefined || lack(taker) > lack(busy) / 2);
    const move = firstMove(givers, needy, (from, to) => balancingMove(scales, from, to));
    if (move === undefined && takers.length === ranked.length) {
      this.#isBalancing = false;
      this.#unevenSince = undefined;
    }
    return move;
  }

  #isDue(scales: Scales, holders: readonly Holder[], now: number): boolean {
    const offsets = holders.map((holder) => scales.excessOf(holder).map((excess) => excess / scales.shareOf(holder)));
    const isUneven = offsets.some((offset) => offset.some((part, i) => Math.abs(part) > (TOLERANCE[i] as number)));
    this.#unevenSince = isUneven ? (this.#unevenSince ?? now) : undefined;
    const hasEmpty = offsets.some((offset) => offset.every((part) => part < -0.5));
    const hasOverload = offsets.some(
      ([bytes = 0, keys = 0], i) => holders[i]?.evicts && Math.min(bytes, keys) > OVERLOAD,
    );
    return hasEmpty || hasOverload || now - (this.#unevenSince ?? now) >= PATIENCE_MS;
  }

  #holderOf(group: GroupView, isEmptied: boolean): Holder {
    return { ...holderOf(group, isEmptied), bins: this.traffic.binsAfter(group.id, group.bins) };
  }

  /** Undefined until all bins have been measured. */
  #weigh(holders: readonly Holder[]): Scales | undefined {
    const isKnown = holders.every(({ bins }) => bins.every((bin) => this.#loads.of(bin) !== undefined));
    return isKnown ? new Scales(holders, (bin) => this.#loads.of(bin) as BinLoad) : undefined;
  }

  /** The fullest first. */
  #ranked(scales: Scales, holders: readonly Holder[]): Holder[] {
    const excesses = new Map<GroupId, number>(holders.map((one) => [one.id, combined(scales.excessOf(one))]));
    return holders.toSorted((a, b) => (excesses.get(b.id) as number) - (excesses.get(a.id) as number));
  }
}

function firstMove(
  givers: readonly Holder[],
  takers: readonly Holder[],
  between: (from: Holder, to: Holder) => Move | undefined,
): Move | undefined {
  for (const to of takers.slice(0, CANDIDATES)) {
    for (const from of givers.slice(0, CANDIDATES)) {
      const move = from === to ? undefined : between(from, to);
      if (move !== undefined) return move;
    }
  }
  return undefined;
}
