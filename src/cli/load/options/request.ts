/** The parsed command line of `ringshard load`. */
import type { Plan } from '../plan/plan.js';
import type { TraceOption } from './trace-of.js';

export interface Output {
  /** Paths of the requested output files. */
  readonly json?: string;
  readonly hlog?: string;
  readonly html?: string;
  /** Print only the summary line. */
  readonly quiet: boolean;
}

export interface SweepSettings {
  /** Connection counts for the scaling curve, ascending. */
  readonly connections: readonly number[];
  /** Offered rates in requests per second, ascending. If undefined, they are derived from the scaling curve. */
  readonly rates?: readonly number[];
  readonly stepSeconds: number;
}

interface Measurement {
  readonly plan: Plan;
  readonly output: Output;
  /** The command line, for reports. */
  readonly command: string;
}

export type LoadRequest =
  /** With `trace`, the plan to run is the one that it gives. */
  | (Measurement & { readonly kind: 'run'; readonly baseline?: string; readonly trace?: TraceOption })
  | (Measurement & { readonly kind: 'sweep'; readonly sweep: SweepSettings })
  | { readonly kind: 'compare'; readonly before: string; readonly after: string; readonly output: Output }
  | { readonly kind: 'help'; readonly text: string }
  /** A usage error (exit code 2): one line, prefixed with the command's name. */
  | { readonly kind: 'error'; readonly message: string };
