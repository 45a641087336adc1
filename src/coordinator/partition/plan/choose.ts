/**
 * Chooses the bins of one move. Each bin of a balancing move lowers the sum of the groups' squared excesses by a
 * minimum, so under a steady load the moves come to an end.
 */
import type { GroupId } from '../protocol/map.js';
import { sizeOf } from '../protocol/report.js';
import { add, combined, type Holder, type Scales, type Weights } from './scales.js';

/** No move fills a group beyond this part of its memory, unless it evicts. */
export const FILL_LIMIT = 0.9;
/** A move that fails starts from the beginning, so it takes no further bins beyond this size. */
const MOVE_BYTES = 1024 ** 3;
/** A node that is in both groups has the moving keys twice. So a move has at most this part of the target's memory. */
const SHARED_MOVE_PART = 0.25;
/** In squared shares of one group. Moving 3 % of a share between groups that are 6 % apart gains about twice as much. */
const MIN_GAIN = 0.0012;
/** The part of a bin's weight that must go towards both groups' shares, and not beyond one of them. */
const MIN_USE = 0.15;
/** Preference for a bin next to the target's, and for one at the end of a source's range: clients get fewer ranges. */
const ADJACENT = 3;
const AT_EDGE = 1.5;

interface Limits {
  /** The size that the target may have after the move. */
  readonly targetBytes?: number;
  readonly moveBytes?: number;
}

export interface Move {
  readonly from: GroupId;
  readonly to: GroupId;
  readonly bins: readonly number[];
}

/** Rates a bin, given both groups' excesses so far. It is left out unless the result is positive. */
type Rating = (weight: Weights, from: Weights, to: Weights, taken: number) => number;

/** The bins that bring two groups closer to their shares. */
export function balancingMove(scales: Scales, from: Holder, to: Holder): Move | undefined {
  const square = (value: number): number => (value * scales.count) ** 2;
  return gather(scales, from, to, (weight, source, target) => {
    const gain = (shape: (value: number) => number): number =>
      combined(source, shape) +
      combined(target, shape) -
      combined(add(source, weight, -1), shape) -
      combined(add(target, weight), shape);
    return gain(Math.abs) > 2 * MIN_USE * combined(weight) && gain(square) > MIN_GAIN ? gain(square) : 0;
  });
}

/** The bins of a group that is being emptied which fill `to` up to its share; at least one, if it fits. */
export function emptyingMove(scales: Scales, from: Holder, to: Holder, limits?: Limits): Move | undefined {
  return gather(
    scales,
    from,
    to,
    (weight, _, target, taken) =>
      Number(taken === 0 || combined(weight) === 0 || combined(add(target, weight, 0.5)) < 0),
    limits,
  );
}

/** Any bins of `from`. Both groups have the same nodes, so `to` may go beyond its share of their memory. */
export function gatheringMove(scales: Scales, from: Holder, to: Holder): Move | undefined {
  return gather(scales, from, to, () => 1, { targetBytes: Number.POSITIVE_INFINITY });
}

function preference(bin: number, source: ReadonlySet<number>, target: ReadonlySet<number>): number {
  if (target.has(bin - 1) || target.has(bin + 1)) return ADJACENT;
  return source.has(bin - 1) && source.has(bin + 1) ? 1 : AT_EDGE;
}

function gather(
  scales: Scales,
  from: Holder,
  to: Holder,
  rate: Rating,
  { targetBytes = to.evicts ? 0 : FILL_LIMIT * to.maxBytes, moveBytes = MOVE_BYTES }: Limits = {},
): Move | undefined {
  const left = new Set(from.bins);
  const owned = new Set(to.bins);
  const bins: number[] = [];
  let room = (targetBytes || Number.POSITIVE_INFINITY) - scales.bytesOf(to.bins);
  let [source, target] = [scales.excessOf(from), scales.excessOf(to)];
  const most = Math.min(moveBytes, (to.hasGuests && SHARED_MOVE_PART * to.maxBytes) || moveBytes);
  for (let bytes = 0; bytes < most;) {
    let [best, bestScore] = [-1, 0];
    for (const bin of left) {
      const memory = scales.loadOf(bin).bytes;
      if (memory !== 0 && memory > room) continue;
      const score = preference(bin, left, owned) * rate(scales.weightOf(bin), source, target, bins.length);
      if (score > bestScore) [best, bestScore] = [bin, score];
    }
    if (best < 0) break;
    left.delete(best);
    owned.add(best);
    bins.push(best);
    bytes += sizeOf(scales.loadOf(best));
    room -= scales.loadOf(best).bytes;
    [source, target] = [add(source, scales.weightOf(best), -1), add(target, scales.weightOf(best))];
  }
  return bins.length === 0 ? undefined : { from: from.id, to: to.id, bins: bins.sort((a, b) => a - b) };
}
