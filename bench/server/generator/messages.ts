/** IPC messages between the benchmark and its load generator process. */
import type { Keys } from '../../support/requests.js';

/** Closed loop: every connection sends a pipeline of requests when the one before has been answered in full. */
export interface ClosedLoop {
  readonly kind: 'closed-loop';
  readonly port: number;
  /** The server's pid, for reading its CPU time before and after the measurement. */
  readonly pid: number;
  readonly command: 'GET' | 'SET';
  readonly keys: Keys;
  readonly valueBytes: number;
  readonly connections: number;
  readonly pipeline: number;
  readonly seconds: number;
  /** If set, the job ends after this many requests instead of `seconds`. */
  readonly requests?: number | undefined;
  readonly warmupSeconds: number;
}

/** Every connection sends a GET at fixed times, one at a time. Runs until `stop` comes. */
export interface PacedGets {
  readonly kind: 'paced-gets';
  readonly port: number;
  readonly pid: number;
  readonly keys: Keys;
  readonly valueBytes: number;
  readonly connections: number;
  /** Requests per second per connection. */
  readonly rate: number;
}

/** SETs every key once; `options` follow the value. */
export interface Fill {
  readonly kind: 'fill';
  readonly port: number;
  readonly keys: Keys;
  readonly valueBytes: number;
  readonly options: readonly string[];
}

/** Repeats `KEYS *` until stopped. Every reply must have `count` elements of 16 bytes. */
export interface KeysLoop {
  readonly kind: 'keys-loop';
  readonly port: number;
  readonly count: number;
}

/** Repeats one command over all `keys` until stopped. The keys must exist, and still do afterwards. */
export interface ManyKeys {
  readonly kind: 'many-keys';
  readonly port: number;
  readonly command: 'MGET' | 'MSET' | 'EXISTS' | 'DEL';
  readonly keys: Keys;
  readonly valueBytes: number;
}

/** Zipf-distributed GETs, with a SET after each miss. */
export interface ReadThrough {
  readonly kind: 'read-through';
  readonly port: number;
  readonly pid: number;
  readonly keys: Keys;
  readonly valueBytes: number;
  readonly connections: number;
  readonly pipeline: number;
  /** Zipf exponent. */
  readonly skew: number;
  /** Number of measured GETs, which follow `warmupRequests` unmeasured ones. */
  readonly requests: number;
  readonly warmupRequests: number;
}

export type Job = ClosedLoop | PacedGets | Fill | KeysLoop | ManyKeys | ReadThrough;

export type ToGenerator =
  | { readonly type: 'start'; readonly job: Job }
  /** Discards the measurements so far. */
  | { readonly type: 'reset' }
  | { readonly type: 'stop' };

export type FromGenerator =
  | { readonly type: 'result'; readonly result: Outcome }
  | { readonly type: 'error'; readonly message: string };

/** In microseconds. */
export interface Latency {
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
}

/** The optional fields depend on the kind of job. */
export interface Outcome {
  /** Requests answered correctly during the measurement. */
  readonly requests: number;
  readonly seconds: number;
  readonly hits?: number;
  readonly latency?: Latency;
  readonly serverCpuSeconds?: number | undefined;
  readonly own: GeneratorStats;
}

/** The generator's own load, which shows whether it distorted the result. */
interface GeneratorStats {
  readonly cpuSeconds: number;
  /** Event loop delay. */
  readonly stallP99Ms: number;
  readonly stallMaxMs: number;
}
