/** The result of a sweep: the JSON document of `ringshard load sweep`. Times are microseconds. */
import type { Machine } from '../result/machine.js';
import type { LoadResult, Settings, Subject } from '../result/result.js';

export interface SweepResult extends Subject {
  readonly format: 'ringshard-sweep';
  readonly version: 1;
  readonly startedAt: string;
  readonly end: 'complete' | 'interrupted' | 'failed';
  /** Why the sweep failed or, with `end: 'complete'`, why its scaling part stopped early. */
  readonly failure?: string;
  readonly settings: Settings;
  readonly machine: Machine;
  /** The objectives of the rate steps as given (`p99<2ms`), except throughput objectives. */
  readonly objectives: readonly string[];
  /** Closed-loop steps, by ascending connection count. */
  readonly scaling: readonly ScalingPoint[];
  readonly scalability?: ScalabilityFit;
  /** Open-loop steps, by ascending rate. A retried rate appears twice. */
  readonly steps: readonly RateStep[];
  readonly queueing?: QueueingFit;
  /** The highest rate that was achieved with the objectives met, if any. */
  readonly knee?: RateStep;
}

export interface ScalingPoint {
  readonly connections: number;
  /** Requests per second. */
  readonly throughput: number;
  readonly latency: Summary;
  readonly errors: number;
  readonly generatorUtilization: number;
}

export interface RateStep {
  readonly offered: number;
  readonly achieved: number;
  readonly latency: Summary;
  /** Mean latency from the actual send time, so without generator lateness. The queueing model is fitted to it. */
  readonly response?: number;
  readonly errors: number;
  /** Share of requests without a reply; of interest with UDP. */
  readonly loss: number;
  readonly sustained: boolean;
  /** Why it was not sustained. */
  readonly reason?: string;
  readonly generatorValid: boolean;
}

export interface Summary {
  readonly mean: number;
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
}

export function summaryOf({ mean, p50, p99, p999, max }: LoadResult['totals']['latency']): Summary {
  return { mean, p50, p99, p999, max };
}

/** Gunther's Universal Scalability Law: X(N) = lambda N / (1 + sigma (N - 1) + kappa N (N - 1)). */
export interface ScalabilityFit {
  /** Requests per second with one connection. */
  readonly lambda: number;
  /** Contention, and coherency. */
  readonly sigma: number;
  readonly kappa: number;
  /**
   * The model's peak. With kappa = 0 there is none: `peakConnections` is null and `peakThroughput` is the asymptote or,
   * if sigma is 0 too, the modelled throughput at the highest measured connection count.
   */
  readonly peakConnections: number | null;
  readonly peakThroughput: number;
  /** Coefficient of determination of the throughputs. */
  readonly rSquared: number;
}

/** Mean response time over load: R(x) = base + wait * u / (1 - u), u = x / capacity. */
export interface QueueingFit {
  readonly base: number;
  readonly wait: number;
  /** Requests per second at which the model's queue becomes unbounded. */
  readonly capacity: number;
  readonly rSquared: number;
}
