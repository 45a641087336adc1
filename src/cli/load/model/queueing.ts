/**
 * Queueing model of mean response time against load: R(x) = base + wait u / (1 - u), with u = x / capacity. For a
 * single server with Poisson arrivals and exponential service (M/M/1), base and wait both equal the service time.
 */
import type { QueueingFit } from '../sweep/result.js';
import { rSquared } from './goodness.js';
import { type NonNegativeFit, nonNegativeLeastSquares } from './non-negative.js';

export interface ResponsePoint {
  /** Requests per second. The server must have kept up: a growing queue has no steady-state mean. */
  readonly rate: number;
  /** Mean response time. */
  readonly response: number;
}

/** Three parameters fit any three points, so a meaningful fit needs four. */
export const RESPONSE_POINTS_MIN = 4;
/** Search range of the capacity, as a relative margin above the highest rate. The grid is logarithmic. */
const MARGIN_MIN = 1e-4;
const MARGIN_MAX = 20;
const GRID_STEPS = 120;
/** A response time that grows by less than this share from the lowest to the highest rate is flat. */
const GROWTH_MIN = 0.1;
const GOLDEN = (Math.sqrt(5) - 1) / 2;
const GOLDEN_STEPS = 60;

/**
 * Returns undefined for fewer than four distinct rates, or if the response times show no asymptote (they are flat, or
 * linear up to the highest rate).
 */
export function fitQueueing(measured: readonly ResponsePoint[]): QueueingFit | undefined {
  const points = measured.filter((p) => p.rate > 0 && p.response > 0 && Number.isFinite(p.rate + p.response));
  if (new Set(points.map((p) => p.rate)).size < RESPONSE_POINTS_MIN) return undefined;
  const highest = Math.max(...points.map((p) => p.rate));
  const capacityOf = (logMargin: number) => highest * (1 + Math.exp(logMargin));
  const errorAt = (logMargin: number) => fitWith(points, capacityOf(logMargin)).error;
  const found = minimum(errorAt, Math.log(MARGIN_MIN), Math.log(MARGIN_MAX));
  if (found === undefined) return undefined;
  const capacity = capacityOf(found);
  const [base = 0, wait = 0] = fitWith(points, capacity).coefficients;
  const modelled = points.map((p) => responseAt({ base, wait, capacity }, p.rate));
  if (Math.max(...modelled) < Math.min(...modelled) * (1 + GROWTH_MIN)) return undefined;
  const responses = points.map((p) => p.response);
  return { base, wait, capacity, rSquared: rSquared(responses, modelled) };
}

/** Infinite at and above the capacity. */
export function responseAt(fit: Pick<QueueingFit, 'base' | 'wait' | 'capacity'>, rate: number): number {
  return rate < fit.capacity ? fit.base + fit.wait * requestsInSystem(rate, fit.capacity) : Number.POSITIVE_INFINITY;
}

/** u / (1 - u): the mean number of requests in an M/M/1 system. */
function requestsInSystem(rate: number, capacity: number): number {
  return rate / (capacity - rate);
}

/** For a fixed capacity the fit is linear in base and wait. Residuals are relative: R(x) / R - 1. */
function fitWith(points: readonly ResponsePoint[], capacity: number): NonNegativeFit {
  const columns = [
    points.map((p) => 1 / p.response),
    points.map((p) => requestsInSystem(p.rate, capacity) / p.response),
  ];
  const target = points.map(() => 1);
  return nonNegativeLeastSquares(columns, target);
}

/**
 * Minimises `f` by a grid search, then a golden-section search around the best point. Returns undefined if `f` is still
 * falling at the upper end.
 */
function minimum(f: (x: number) => number, from: number, to: number): number | undefined {
  const width = (to - from) / GRID_STEPS;
  let best = 0;
  let least = Number.POSITIVE_INFINITY;
  for (let i = 0; i <= GRID_STEPS; i++) {
    const value = f(from + i * width);
    if (value < least) [best, least] = [i, value];
  }
  if (best === GRID_STEPS) return undefined;
  let low = from + Math.max(0, best - 1) * width;
  let high = from + (best + 1) * width;
  for (let i = 0; i < GOLDEN_STEPS; i++) {
    const span = GOLDEN * (high - low);
    if (f(high - span) <= f(low + span)) high = low + span;
    else low = high - span;
  }
  return (low + high) / 2;
}
