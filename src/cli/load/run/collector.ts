/** Merges the threads' reports into a per-second series, totals and failure counts. */
import {
  COUNT_BYTES_RECEIVED,
  COUNT_BYTES_SENT,
  COUNT_FAILED,
  COUNT_HIT_BYTES,
  COUNT_HITS,
  COUNT_MISSED_BYTES,
  COUNT_MISSES,
  COUNT_SENT,
  COUNT_SUCCEEDED,
  COUNTS,
} from '../engine/layout.js';
import { addCells, type Histogram, latencyOf, merged, microsAt, newHistogram } from '../result/histogram.js';
import type { IntervalCells } from '../result/interval.js';
import type { OperationResult, SeriesPoint } from '../result/result.js';
import type { FailureCount, Interval } from '../worker/messages.js';

const SECOND = 1e6;
/** A warm-up interval may end this many microseconds into the measured period. */
const WARMUP_TOLERANCE_US = 50_000;

/** Totals of one operation over the measured period. */
interface Tally {
  readonly counts: Float64Array;
  readonly latency: Histogram;
  readonly service: Histogram;
}

export interface CollectorOptions {
  readonly operations: readonly string[];
  readonly threads: number;
  readonly isOpenLoop: boolean;
  /** Open loop: the requests due between two times, in seconds since the measured period began. */
  readonly offered: ((from: number, to: number) => number) | undefined;
  /** Called once all threads have reported a second. */
  readonly onPoint: (point: SeriesPoint, isWarmup: boolean) => void;
}

export class Collector {
  readonly #options: CollectorOptions;
  readonly #tallies: Tally[];
  /** Intervals of the seconds that not all threads have reported yet. */
  readonly #pending = new Map<number, Interval[]>();
  /** The last second that each thread has reported. A stalled thread may skip seconds. */
  readonly #reported: number[];
  readonly series: SeriesPoint[] = [];
  readonly intervals: IntervalCells[] = [];
  readonly lateness = newHistogram();
  /** Busy microseconds of each thread in the measured period. */
  readonly busy: number[];
  stalls = 0;
  longestStall = 0;
  /** Start of the measured period, in milliseconds since 1970. */
  startMs = 0;
  readonly #failures = new Map<string, { -readonly [K in keyof FailureCount]: FailureCount[K] }>();

  constructor(options: CollectorOptions) {
    this.#options = options;
    this.#tallies = options.operations.map(() => ({
      counts: new Float64Array(COUNTS),
      latency: newHistogram(),
      service: newHistogram(),
    }));
    this.#reported = Array.from({ length: options.threads }, () => Number.NEGATIVE_INFINITY);
    this.busy = Array.from({ length: options.threads }, () => 0);
  }

  /** Total failures, including the warm-up. */
  get failureCount(): number {
    let sum = 0;
    for (const { count } of this.#failures.values()) sum += count;
    return sum;
  }

  get failures(): FailureCount[] {
    return [...this.#failures.values()].sort((a, b) => b.count - a.count);
  }

  addFailures(failures: readonly FailureCount[]): void {
    for (const failure of failures) {
      const key = `${failure.kind} ${failure.code}`;
      const known = this.#failures.get(key);
      if (known === undefined) this.#failures.set(key, { ...failure });
      else {
        known.count += failure.count;
        if (failure.firstAt < known.firstAt)
          Object.assign(known, { firstAt: failure.firstAt, example: failure.example });
      }
    }
  }

  add(thread: number, interval: Interval): void {
    this.addFailures(interval.failures);
    this.#tally(interval);
    if (interval.isDrain) return;
    if (!isWarmupInterval(interval.from, interval.to)) {
      this.busy[thread] = (this.busy[thread] ?? 0) + interval.busy;
      this.stalls += interval.stalls;
      this.longestStall = Math.max(this.longestStall, interval.stall);
    }
    const second = secondOf(interval);
    this.#reported[thread] = second;
    this.#pending.getOrInsert(second, []).push(interval);
    this.#emit();
  }

  /** Call after a thread's last report. */
  end(thread: number): void {
    this.#reported[thread] = Number.POSITIVE_INFINITY;
    this.#emit();
  }

  #tally({ operations, lateness, to }: Interval): void {
    for (const [i, { counts, latency, service }] of operations.entries()) {
      const tally = this.#tallies[i] as Tally;
      for (let j = 0; j < COUNTS; j++) tally.counts[j] = (tally.counts[j] ?? 0) + (counts[j] ?? 0);
      addCells(tally.latency, latency);
      addCells(tally.service, service);
    }
    if (to > 0) addCells(this.lateness, lateness);
  }

  /** Emits the seconds that all threads have passed. */
  #emit(): void {
    const complete = Math.min(...this.#reported);
    for (const second of [...this.#pending.keys()].sort((a, b) => a - b)) {
      if (second > complete) return;
      const intervals = this.#pending.get(second) ?? [];
      this.#pending.delete(second);
      this.#emitSecond(intervals);
    }
  }

  #emitSecond(intervals: readonly Interval[]): void {
    const to = Math.max(...intervals.map((interval) => interval.to));
    const begin = Math.min(...intervals.map((interval) => interval.from));
    const isWarmup = isWarmupInterval(begin, to);
    const from = isWarmup ? begin : Math.max(begin, 0);
    const all = newHistogram();
    let succeeded = 0;
    let failed = 0;
    for (const { operations } of intervals) {
      for (const [i, { counts, latency }] of operations.entries()) {
        succeeded += counts[COUNT_SUCCEEDED] ?? 0;
        failed += counts[COUNT_FAILED] ?? 0;
        addCells(all, latency);
        if (!isWarmup && latency.length > 0) this.#keep(i, from, to, latency);
      }
    }
    // A thread that ends exactly on a boundary reports an empty last interval.
    if (to <= from && succeeded + failed === 0) return;
    const offered = this.#options.offered?.(Math.max(from, 0) / SECOND, to / SECOND);
    const point: SeriesPoint = {
      at: to / SECOND,
      seconds: (to - from) / SECOND,
      succeeded,
      failed,
      ...(offered === undefined ? {} : { offered }),
      p50: microsAt(all, 50),
      p99: microsAt(all, 99),
      p999: microsAt(all, 99.9),
      max: microsAt(all, 100),
      stall: Math.max(...intervals.map(({ stall }) => stall)),
    };
    if (!isWarmup) this.series.push(point);
    this.#options.onPoint(point, isWarmup);
  }

  #keep(operation: number, from: number, to: number, cells: Uint32Array): void {
    this.intervals.push({
      operation: this.#options.operations[operation] as string,
      startMs: this.startMs + from / 1000,
      endMs: this.startMs + to / 1000,
      cells,
    });
  }

  /** `seconds`: length of the measured period. */
  results(seconds: number): { totals: OperationResult; operations: OperationResult[] } {
    const operations = this.#tallies.map((tally, i) =>
      this.#resultOf(this.#options.operations[i] as string, tally, seconds),
    );
    const all: Tally = {
      counts: new Float64Array(COUNTS).map((_, j) =>
        this.#tallies.reduce((sum, { counts }) => sum + (counts[j] ?? 0), 0),
      ),
      latency: merged(this.#tallies.map(({ latency }) => latency)),
      service: merged(this.#tallies.map(({ service }) => service)),
    };
    const totals = this.#resultOf('all', all, seconds);
    const inTime = this.series.reduce((sum, { succeeded }) => sum + succeeded, 0);
    // Replies after the end count as successes, but not towards throughput.
    return { totals: { ...totals, throughput: seconds > 0 ? inTime / seconds : 0 }, operations };
  }

  #resultOf(name: string, { counts, latency, service }: Tally, seconds: number): OperationResult {
    const count = (which: number) => counts[which] ?? 0;
    return {
      name,
      sent: count(COUNT_SENT),
      succeeded: count(COUNT_SUCCEEDED),
      failed: count(COUNT_FAILED),
      misses: count(COUNT_MISSES),
      hits: count(COUNT_HITS),
      hitBytes: count(COUNT_HIT_BYTES),
      missedBytes: count(COUNT_MISSED_BYTES),
      throughput: seconds > 0 ? count(COUNT_SUCCEEDED) / seconds : 0,
      bytesSent: count(COUNT_BYTES_SENT),
      bytesReceived: count(COUNT_BYTES_RECEIVED),
      latency: latencyOf(latency),
      ...(this.#options.isOpenLoop ? { service: latencyOf(service) } : {}),
    };
  }
}

/** `from < 0` matters for a run without warm-up that ends within the tolerance. */
function isWarmupInterval(from: number, to: number): boolean {
  return from < 0 && to <= WARMUP_TOLERANCE_US;
}

/** The second that an interval belongs to: 1 is the first measured one, 0 the last of the warm-up. */
function secondOf({ from, to }: Interval): number {
  // An interval starts on a full second, or after it if the thread was late.
  const second = Math.floor((from + 1) / SECOND) + 1;
  return second <= 0 && to > WARMUP_TOLERANCE_US ? 1 : second;
}
