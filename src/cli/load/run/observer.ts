/** The caller's interface to a run: progress, cancellation and outcome. */
import type { Plan } from '../plan/plan.js';
import type { IntervalCells } from '../result/interval.js';
import type { LoadResult, SeriesPoint } from '../result/result.js';

export interface Progress {
  readonly phase: 'connect' | 'preload' | 'warm-up' | 'run' | 'drain';
  /** Progress within the phase, in `unit`. The total is 0 if it is not known. */
  readonly done: number;
  readonly total: number;
  readonly unit: 'seconds' | 'requests' | 'connections' | 'bytes';
  /** The second that has just ended. */
  readonly point?: SeriesPoint;
  /** Total errors so far. */
  readonly errors: number;
}

export interface RunObserver {
  /** Stops the run. The measurements so far are still reported. */
  readonly signal: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
}

export interface Outcome {
  readonly result: LoadResult;
  /** Latencies per second and operation, for the histogram log. */
  readonly intervals: readonly IntervalCells[];
}

/** The type of `runPlan` (run.ts). A server fault never throws; it gives a result with `end: 'failed'`. */
export type RunPlan = (plan: Plan, observer: RunObserver) => Promise<Outcome>;
