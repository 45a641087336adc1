/**
 * Weighs bins and groups in three measures: bytes, keys and requests. A weight is a fraction of the whole cluster, and a
 * group's fair share follows its memory.
 */
import { SLOT_BINS } from '../../../engine/layout/bins.js';
import { isGuest } from '../../../rings/messages/guest-address.js';
import type { GroupId } from '../protocol/map.js';
import { type BinLoad, sizeOf } from '../protocol/report.js';
import type { GroupView } from './view.js';

/** One number for each measure. */
export type Weights = readonly [bytes: number, keys: number, requests: number];

/** What each measure counts for. Memory comes first: requests change quickly, and a move is slow. */
const IMPORTANCE: Weights = [1, 0.5, 0.15];
/** An imagined load, even over the slots. It spreads an empty cluster, and drowns differences too small to matter. */
const BASE: Weights = [4 * 1024 ** 2, 10_000, 2000];

/** A group with fewer bins of database 0 says nothing about a typical one. */
const TYPICAL_BINS_MIN = 4;

export interface Holder {
  readonly id: GroupId;
  readonly bins: readonly number[];
  /** 0: no limit. */
  readonly maxBytes: number;
  readonly hasGuests: boolean;
  readonly evicts: boolean;
  /** The group is to end up without bins. */
  readonly isEmptied: boolean;
}

function each(value: (measure: 0 | 1 | 2) => number): Weights {
  return [value(0), value(1), value(2)];
}

export function add(a: Weights, b: Weights, factor = 1): Weights {
  return each((i) => a[i] + factor * b[i]);
}

/** The sum over the measures, by their importance. */
export function combined(weights: Weights, shape: (value: number) => number = (value) => value): number {
  return IMPORTANCE[0] * shape(weights[0]) + IMPORTANCE[1] * shape(weights[1]) + IMPORTANCE[2] * shape(weights[2]);
}

export function holderOf({ id, bins, nodes, maxBytes, report }: GroupView, isEmptied: boolean): Holder {
  return { id, bins, maxBytes, hasGuests: nodes.some(isGuest), evicts: report?.evicts === true, isEmptied };
}

/**
 * The least that a bin of database 0 counts for. Full caches have equal sizes however many bins they have, and an inherited
 * bin is empty only at first. So where groups evict, it is the median in the group whose bins have had the most room.
 */
function typicalOf(holders: readonly Holder[], amountOf: (bin: number) => number): number {
  if (!holders.every(({ evicts }) => evicts)) return 0;
  const sizes = holders.map(({ bins }) =>
    bins
      .filter((bin) => bin < SLOT_BINS)
      .map(amountOf)
      .sort((a, b) => a - b),
  );
  return Math.max(
    0,
    ...sizes.map((all) => (all.length < TYPICAL_BINS_MIN ? 0 : (all[(all.length - 1) >> 1] as number))),
  );
}

export class Scales {
  readonly loadOf: (bin: number) => BinLoad;
  /** The number of groups that share the load. */
  readonly count: number;
  readonly #weights = new Map<number, Weights>();
  readonly #shares = new Map<GroupId, number>();

  constructor(holders: readonly Holder[], loadOf: (bin: number) => BinLoad) {
    this.loadOf = loadOf;
    const keepers = holders.filter(({ isEmptied }) => !isEmptied);
    this.count = keepers.length;
    const isLimited = keepers.every(({ maxBytes }) => maxBytes !== 0);
    const capacity = keepers.reduce((sum, { maxBytes }) => sum + maxBytes, 0);
    for (const { id, maxBytes } of keepers) this.#shares.set(id, isLimited ? maxBytes / capacity : 1 / this.count);
    const loads = holders.flatMap(({ bins }) => bins.map(loadOf));
    // A bin can't be divided, so requests beyond one group's share are no reason to move the bins around it.
    const hottest = loads.reduce((sum, { requests }) => sum + requests, 0) / this.count;
    const least = [
      typicalOf(holders, (bin) => sizeOf(loadOf(bin))),
      typicalOf(holders, (bin) => loadOf(bin).keys),
      0,
    ] as const;
    const amounts = loads.map((load) => {
      const amount: Weights = [sizeOf(load), load.keys, Math.min(load.requests, hottest)];
      return load.bin < SLOT_BINS ? each((i) => Math.max(amount[i], least[i]) + BASE[i] / SLOT_BINS) : amount;
    });
    const total = amounts.reduce((sum, amount) => add(sum, amount), [0, 0, 0]);
    for (const [at, { bin }] of loads.entries()) {
      const amount = amounts[at] as Weights;
      this.#weights.set(
        bin,
        each((i) => amount[i] / (total[i] || 1)),
      );
    }
  }

  weightOf(bin: number): Weights {
    return this.#weights.get(bin) as Weights;
  }

  shareOf({ id }: Holder): number {
    return this.#shares.get(id) ?? 0;
  }

  /** The group's load beyond its share; negative if it has less. */
  excessOf(holder: Holder): Weights {
    const share = this.shareOf(holder);
    return holder.bins.reduce((sum, bin) => add(sum, this.weightOf(bin)), [-share, -share, -share] as Weights);
  }

  bytesOf(bins: readonly number[]): number {
    return bins.reduce((sum, bin) => sum + this.loadOf(bin).bytes, 0);
  }
}
