/** Finds signs that a run had no steady state, so that its totals describe no moment of it. */
import type { LoadResult, SeriesPoint } from './result.js';

const SECONDS_MIN = 5;
/** A second is out of line if its throughput is this far from the median; a run is, if this share of its seconds is. */
const SWING = 0.3;
const SWINGING_SHARE = 0.1;
/** The last third of a run may differ from the first by this share in throughput, and by this factor in latency. */
const DRIFT = 0.2;
const LATENCY_DRIFT = 2;
/** Random arrivals vary by the square root of their number. This many times as much is still put down to chance. */
const CHANCE = 4;
/** The median latency of fewer requests a second is itself unsteady. */
const LATENCY_RATE_MIN = 20;

/** One line for each sign. There are none for a short run, a replay, or for a rate that changes on purpose. */
export function unsteadiness({ series, trace }: Pick<LoadResult, 'series' | 'trace'>): string[] {
  if (trace !== undefined) return [];
  const points = series.filter(({ seconds }) => seconds > 0.9);
  const offered = points.map((point) => (point.offered ?? 0) / point.seconds);
  if (
    points.length < SECONDS_MIN ||
    offered.some((rate) => Math.abs(rate - (offered[0] as number)) > 0.01 * rate + 1)
  ) {
    return [];
  }
  const rateOf = ({ succeeded, seconds }: SeriesPoint) => succeeded / seconds;
  const usual = median(points.map(rateOf));
  const exceeds = (difference: number, share: number) =>
    Math.abs(difference) > Math.max(share * usual, CHANCE * Math.sqrt(usual + 1));
  const third = Math.floor(points.length / 3 + 0.5);
  const ends = (of: (point: SeriesPoint) => number) =>
    [median(points.slice(0, third).map(of)), median(points.slice(-third).map(of))] as const;

  const lines: string[] = [];
  const swings = points.filter((point) => exceeds(rateOf(point) - usual, SWING)).length;
  if (swings >= SWINGING_SHARE * points.length) {
    lines.push(`in ${swings} of ${points.length} seconds, throughput was over ${SWING * 100} % away from its median`);
  }
  const [first, last] = ends(rateOf);
  if (first > 0 && exceeds(last - first, DRIFT)) {
    const change = `${last > first ? 'rose' : 'fell'} by ${Math.round((100 * Math.abs(last - first)) / first)} %`;
    lines.push(`throughput ${change} from the first third of the run to the last`);
  }
  const [early, late] = ends(({ p50 }) => p50);
  const factor = Math.max(early, late) / Math.min(early, late);
  if (Math.min(first, last) >= LATENCY_RATE_MIN && factor > LATENCY_DRIFT) {
    const change = `${factor.toFixed(1)} times ${late > early ? 'higher' : 'lower'}`;
    lines.push(`median latency was ${change} in the last third of the run than in the first`);
  }
  return lines;
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return ((sorted[(sorted.length - 1) >> 1] as number) + (sorted[sorted.length >> 1] as number)) / 2;
}
