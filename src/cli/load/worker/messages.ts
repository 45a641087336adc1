/** Messages between the load generator's main thread and its worker threads. */

import type { MessagePort } from 'node:worker_threads';
import type { Address } from '../../shared/dialer.js';
import type { Plan } from '../plan/plan.js';
import type { ErrorKind, TraceResult } from '../result/result.js';
import type { TracePart } from '../trace/file.js';

/** The servers to connect to: one node, or the nodes of a cluster that serve slots. */
export interface Topology {
  readonly nodes: readonly Address[];
  /** The node of each slot; empty without a cluster. */
  readonly slots: Uint16Array;
}

export interface WorkerTask {
  readonly plan: Plan;
  readonly module: WebAssembly.Module;
  readonly thread: number;
  readonly topology: Topology;
  readonly port: MessagePort;
}

export type WorkerCommand =
  | { readonly type: 'preload' }
  /** `at`: milliseconds since 1970 when the warm-up begins. */
  | { readonly type: 'run'; readonly at: number }
  | { readonly type: 'stop' }
  /** The answer to `read`. */
  | { readonly type: 'part'; readonly part: TracePart }
  | { readonly type: 'topology'; readonly topology: Topology };

export type Report =
  /** All connections have been tried. */
  | { readonly type: 'connected'; readonly open: number; readonly failures: readonly FailureCount[] }
  | { readonly type: 'preloading'; readonly keys: number }
  | { readonly type: 'preloaded'; readonly failures: readonly FailureCount[] }
  | ({ readonly type: 'interval' } & Interval)
  /** A redirection or a lost connection suggests that the topology has changed. */
  | { readonly type: 'moved' }
  /** Asks for the next part of the trace. */
  | { readonly type: 'read' }
  | { readonly type: 'ended'; readonly summary: Summary };

/** Measurements since the previous interval. */
export interface Interval {
  /** Microseconds since the measured period began; negative in the warm-up. */
  readonly from: number;
  readonly to: number;
  /** This interval holds the replies that arrived after the measured period. */
  readonly isDrain: boolean;
  readonly operations: readonly OperationInterval[];
  readonly lateness: Uint32Array;
  readonly failures: readonly FailureCount[];
  /** The longest event loop stall in microseconds, and the number of stalls above 1 ms. */
  readonly stall: number;
  readonly stalls: number;
  /** The thread's busy time in microseconds. */
  readonly busy: number;
}

export interface OperationInterval {
  /** Indexed by COUNT_... (engine/layout.ts). */
  readonly counts: Float64Array;
  /** Pairs of cell and count. */
  readonly latency: Uint32Array;
  readonly service: Uint32Array;
}

export interface FailureCount {
  readonly kind: ErrorKind | 'setup' | 'preload';
  readonly code: string;
  readonly count: number;
  readonly example: string;
  /** Microseconds since the measured period began. */
  readonly firstAt: number;
}

export interface Summary {
  /** Requests that were due but never sent. */
  readonly unsent: number;
  readonly checked: number;
  readonly sent: number;
  readonly lost: number;
  readonly duplicates: number;
  readonly late: number;
  readonly strange: number;
  /** The run was aborted because the server was unresponsive for too long. */
  readonly gaveUp: boolean;
  readonly replay?: ReplaySummary;
}

export interface ReplaySummary extends TraceResult {
  /** Why the trace could not be replayed to its end. */
  readonly failure: string | undefined;
}
