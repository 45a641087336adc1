/** The complete description of a run. It is plain data, so that it can be sent to worker threads. */
import type { Target } from './target.js';
import type { Trace } from './trace.js';
import type { Workload } from './workload.js';

/** Part of an open loop's schedule. The rate changes linearly from `from` to `to`, in requests per second. */
export interface Phase {
  readonly from: number;
  readonly to: number;
  readonly seconds: number;
}

export type Load =
  /** Each connection sends `pipeline` requests, waits for all replies, and repeats. */
  | { readonly kind: 'closed' }
  /**
   * Requests are due on a schedule, regardless of the server, and latency counts from the due time. If every connection
   * has `pipeline` requests in flight, a request waits, which adds to its latency.
   */
  | { readonly kind: 'open'; readonly arrivals: 'poisson' | 'constant'; readonly phases: readonly Phase[] };

export interface Plan {
  readonly target: Target;
  readonly workload: Workload;
  /** If given, the requests come from it, and `workload` only supplies what it does not tell of the values. */
  readonly trace?: Trace;
  readonly load: Load;
  /** Total over all threads. */
  readonly connections: number;
  /** Maximum number of in-flight requests per connection. */
  readonly pipeline: number;
  readonly threads: number;
  /** Measured time in seconds, after the warm-up; undefined with `requests`. */
  readonly duration?: number;
  /** Total number of measured requests; undefined with `duration`. A trace may have neither. */
  readonly requests?: number;
  /** Seconds at the beginning that are not measured. */
  readonly warmup: number;
  /** Store every key once before the run. */
  readonly preload: boolean;
  /** Seconds after which a request counts as unanswered. */
  readonly timeout: number;
  readonly seed: number;
  /** How an open loop waits for the next arrival. `spin` is precise but takes a core; `sleep` is accurate to 1 ms. */
  readonly pacing: 'spin' | 'sleep';
  readonly objectives: readonly Objective[];
}

export type Metric = 'throughput' | 'errors' | 'mean' | 'max' | `p${number}`;

/** For example `p99<2ms`. `limit` is in microseconds, in requests per second, or (errors) a fraction from 0 to 1. */
export interface Objective {
  readonly text: string;
  readonly metric: Metric;
  readonly comparison: '<' | '<=' | '>' | '>=';
  readonly limit: number;
}
