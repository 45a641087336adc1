/**
 * The result of a run: the `--json` document, and the input of all reports. Times are microseconds unless stated
 * otherwise. `version` changes only for incompatible changes.
 */
import type { Machine } from './machine.js';

/** What was measured, and how. Older documents have neither. */
export interface Subject {
  /** Name and version, if the server gave them. */
  readonly server?: string;
  /** The command line, with passwords hidden. */
  readonly command?: string;
}

export interface LoadResult extends Subject {
  readonly format: 'ringshard-load';
  readonly version: 1;
  /** ISO 8601. */
  readonly startedAt: string;
  /** 'interrupted' means Ctrl-C. */
  readonly end: 'complete' | 'interrupted' | 'failed';
  /** The reason for 'failed', in one line. */
  readonly failure?: string;
  readonly settings: Settings;
  readonly machine: Machine;
  /** Measured seconds, without warm-up. */
  readonly seconds: number;
  readonly totals: OperationResult;
  readonly operations: readonly OperationResult[];
  /** One entry per measured second. The last may be shorter. */
  readonly series: readonly SeriesPoint[];
  readonly errors: readonly ErrorCount[];
  readonly generator: Generator;
  readonly verification?: Verification;
  readonly datagrams?: Datagrams;
  readonly trace?: TraceResult;
  readonly usage?: ServerUsage;
  readonly objectives: readonly ObjectiveResult[];
}

/** The plan as reports show it. `ttl`, `maxTtl`, `warmup` and `timeout` are seconds. */
export interface Settings {
  readonly target: string;
  readonly protocol: string;
  /** The replayed file and its format. `keys` is then 0. */
  readonly trace?: string;
  readonly load: 'closed loop' | 'open loop';
  readonly arrivals?: string;
  /** Open loop: the schedule as text and, in `offered`, its mean rate in requests per second. */
  readonly schedule?: string;
  readonly offered?: number;
  readonly connections: number;
  readonly pipeline: number;
  readonly threads: number;
  /** `get 50 %, set 50 %` */
  readonly operations: string;
  readonly keys: number;
  readonly distribution: string;
  readonly values: string;
  readonly ttl?: number;
  readonly maxTtl?: number;
  readonly warmup: number;
  readonly timeout: number;
  readonly seed: number;
  readonly verify: boolean;
}

export interface OperationResult {
  /** `all` for the totals. */
  readonly name: string;
  readonly sent: number;
  /** Non-error replies, including misses. */
  readonly succeeded: number;
  /** Error replies, timeouts, and requests whose connection broke. */
  readonly failed: number;
  /** Reads that found no value. */
  readonly misses: number;
  readonly hits: number;
  /** Bytes of the values that reads found, and of those that they missed. Older documents have neither. */
  readonly hitBytes?: number;
  readonly missedBytes?: number;
  /** Successful replies per second. */
  readonly throughput: number;
  readonly bytesSent: number;
  readonly bytesReceived: number;
  /** From the due time (open loop) or the send time (closed loop). A timeout counts with the time waited. */
  readonly latency: Latency;
  /** Open loop: latency from the actual send time, which omits the wait for a free connection. */
  readonly service?: Latency;
}

export interface Latency {
  readonly count: number;
  readonly mean: number;
  readonly min: number;
  readonly max: number;
  readonly stddev: number;
  readonly p50: number;
  readonly p90: number;
  readonly p95: number;
  readonly p99: number;
  readonly p999: number;
  readonly p9999: number;
  /** HdrHistogram V2, compressed, base64; values in nanoseconds, three digits. */
  readonly histogram: string;
}

export interface SeriesPoint {
  /** End of the interval in seconds since the measured period began and, in `seconds`, its length. */
  readonly at: number;
  readonly seconds: number;
  readonly succeeded: number;
  readonly failed: number;
  /** Open loop: requests scheduled in this interval. */
  readonly offered?: number;
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
  /** The longest event loop stall of any generator thread. */
  readonly stall: number;
}

export type ErrorKind =
  | 'refused'
  | 'reset'
  | 'timeout'
  | 'reply'
  | 'protocol'
  | 'moved'
  | 'unsent'
  | 'wrong value'
  | 'stale value'
  | 'missing value';

export interface ErrorCount {
  readonly kind: ErrorKind;
  /** An error reply's first word (`OOM`, `SERVER_ERROR`, `503`), or a system error code. */
  readonly code?: string;
  readonly count: number;
  /** Text of the first occurrence. */
  readonly example: string;
  /** Seconds since the measured period began; negative in the warm-up. */
  readonly firstAt: number;
}

/** Statistics of the load generator itself. */
export interface Generator {
  /** The process's CPU time during the measured period, in microseconds per request. */
  readonly cpuPerRequest: number;
  /** Utilisation of the busiest thread, 0 to 1. */
  readonly utilization: number;
  /** Number of event loop stalls above 1 ms, and the longest one. */
  readonly stalls: number;
  readonly longestStall: number;
  /** Open loop: how late requests were sent although a connection was free. */
  readonly lateness?: Latency;
  /** Signs that the generator has distorted the results, one line each. */
  readonly warnings: readonly string[];
  readonly valid: boolean;
}

export interface Verification {
  /** Reads, including those that have missed. */
  readonly checked: number;
  readonly wrong: number;
  readonly stale: number;
  readonly missing: number;
  /** Requests that were never answered. */
  readonly lost: number;
  readonly passed: boolean;
}

/** A replay, including its warm-up. */
export interface TraceResult {
  /** Lines that were read. */
  readonly lines: number;
  /** Requests that were not sent, by command or reason. */
  readonly skipped: Readonly<Record<string, number>>;
  /** Measured misses that are not in `missedBytes`, because the trace does not tell their size. */
  readonly unsizedMisses: number;
  /** What the replay has left out or made up, if that is enough to matter. Earlier releases wrote none. */
  readonly warnings?: readonly string[];
}

/** From a single server's INFO: its memory after a replay, and the CPU time of that with its warm-up. */
export interface ServerUsage {
  readonly usedBytes: number;
  readonly residentBytes: number;
  readonly cpuSeconds: number;
}

/** UDP. */
export interface Datagrams {
  readonly sent: number;
  /** Requests without a reply in time. */
  readonly lost: number;
  readonly duplicates: number;
  /** Replies that arrived after their request had timed out. */
  readonly late: number;
  /** Datagrams that matched no request or were malformed. */
  readonly strange: number;
}

export interface ObjectiveResult {
  readonly text: string;
  readonly measured: number;
  readonly met: boolean;
}
