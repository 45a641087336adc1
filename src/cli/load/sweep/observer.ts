/** Progress callbacks and cancellation of a sweep. */
import type { RunObserver } from '../run/observer.js';
import type { RateStep, ScalingPoint } from './result.js';

export type StepStart =
  | { readonly kind: 'scaling'; readonly connections: number }
  /** `again`: a retry after a narrow failure. */
  | { readonly kind: 'rate'; readonly offered: number; readonly again: boolean };

export type StepDone =
  { readonly kind: 'scaling'; readonly point: ScalingPoint } | { readonly kind: 'rate'; readonly step: RateStep };

/** `signal` stops the whole sweep. `onProgress` reports on the current step. */
export interface SweepObserver extends RunObserver {
  readonly onStart?: (step: StepStart) => void;
  readonly onStep?: (step: StepDone) => void;
}
