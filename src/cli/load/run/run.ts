/** Coordinates a run on the main thread: probe the server, start the workers, preload, measure, build the result. */

import { openFilesLimit } from '../../../base/files/open-files.js';
import { settingsOf } from '../plan/describe.js';
import type { Plan } from '../plan/plan.js';
import { leastConnections } from '../plan/typed-workloads.js';
import { describeMachine } from '../result/machine.js';
import { evaluate } from '../result/objectives.js';
import type { LoadResult } from '../result/result.js';
import type { TraceFile } from '../trace/file.js';
import type { FailureCount, Report, Summary, Topology } from '../worker/messages.js';
import { Collector } from './collector.js';
import { Findings } from './findings.js';
import { checkGenerator } from './generator-check.js';
import type { Outcome, Progress, RunObserver } from './observer.js';
import { offeredBetween } from './offered.js';
import { CannotRun, findServer } from './probe.js';
import { findTopology, singleNode } from './topology.js';
import { WorkerThreads } from './worker-threads.js';

const CONNECT_MS = 5000;
/** Delay from the `run` message to the first request, so that all threads start together. */
const LEAD_MS = 20;
/** The preload fails after this long without progress, or after two timeouts if that is longer. */
const PRELOAD_STALL_MS = 5000;

const INTERRUPTED = 'interrupted before the measured time began';

/** File descriptors needed besides the connections: for the process, and per thread. */
const OWN_FILES = 40;
const FILES_PER_THREAD = 6;

/** Throws if the open-file limit is too low. Some connections would otherwise fail for no visible reason. */
export function checkOpenFiles({ connections, threads }: Plan, limit = openFilesLimit()): void {
  const needed = connections + OWN_FILES + threads * FILES_PER_THREAD;
  if (limit === undefined || needed <= limit) return;
  throw new CannotRun(
    `${connections} connections need ${needed} open files, and there can be ${limit}: see 'ulimit -n'`,
  );
}

/** `file` has the text of the plan's trace. */
export async function runPlan(plan: Plan, observer: RunObserver, file?: TraceFile): Promise<Outcome> {
  const run = new Run(plan, observer, file);
  return run.execute();
}

class Run {
  readonly #plan: Plan;
  readonly #observer: RunObserver;
  readonly #file: TraceFile | undefined;
  /** Keeps the parts of the trace in order. */
  #reading: Promise<void> = Promise.resolve();
  readonly #collector: Collector;
  readonly #summaries: Summary[] = [];
  readonly #startedAt = new Date();
  #topology: Topology | undefined;
  #workers: WorkerThreads | undefined;
  #cpu = { user: 0, system: 0 };
  #cpuMicros = 0;
  /** Each thread's report for the current step. */
  readonly #reports = new Map<number, Report>();
  #onStep: ((error?: Error) => void) | undefined;
  readonly #preloaded = new Map<number, number>();
  #lastProgress = 0;
  #isInterrupted = false;

  constructor(plan: Plan, observer: RunObserver, file: TraceFile | undefined) {
    this.#file = file;
    this.#plan = plan;
    this.#observer = observer;
    const { load } = plan;
    this.#collector = new Collector({
      operations: plan.workload.operations.map(({ name }) => name),
      threads: plan.threads,
      isOpenLoop: load.kind === 'open',
      offered:
        load.kind === 'open' && plan.trace === undefined
          ? (from, to) => offeredBetween(load.phases, from, to)
          : undefined,
      onPoint: (point, isWarmup) => this.#onPoint(point, isWarmup),
    });
  }

  async execute(): Promise<Outcome> {
    // Before the measurement there is no run to stop, so an interrupt rejects the pending wait.
    const { promise: interrupted, reject: rejectWait } = Promise.withResolvers<never>();
    interrupted.catch(() => {});
    const stop = () => {
      this.#isInterrupted = true;
      this.#workers?.broadcast({ type: 'stop' });
      if (this.#isMeasuring) return;
      rejectWait(new CannotRun(INTERRUPTED));
      this.#onStep?.(new CannotRun(INTERRUPTED));
    };
    this.#observer.signal.addEventListener('abort', stop, { once: true });
    let failure: string | undefined;
    try {
      this.#isInterrupted = this.#observer.signal.aborted;
      if (this.#isInterrupted) throw new CannotRun(INTERRUPTED);
      await Promise.race([this.#getReady(), interrupted]);
      await this.#measure();
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error);
      if (!(error instanceof CannotRun)) failure = `the load generator has failed: ${failure}`;
    } finally {
      this.#observer.signal.removeEventListener('abort', stop);
      await this.#workers?.end();
    }
    return this.#outcome(failure);
  }

  #isMeasuring = false;
  /** A topology refresh is in progress. */
  #isRefreshing = false;

  async #getReady(): Promise<void> {
    checkOpenFiles(this.#plan);
    await this.#connect();
    if (this.#plan.preload) await this.#preload();
  }

  #progress(progress: Omit<Progress, 'errors'>): void {
    this.#observer.onProgress?.({ ...progress, errors: this.#collector.failureCount });
  }

  async #connect(): Promise<void> {
    const { target, connections, timeout } = this.#plan;
    const timeoutMs = Math.min(CONNECT_MS, timeout * 1000);
    this.#progress({ phase: 'connect', done: 0, total: connections, unit: 'connections' });
    const waitLimit = { timeoutMs, signal: this.#observer.signal };
    const address = await findServer(target, waitLimit);
    const topology = target.cluster ? await findTopology(target, [address], waitLimit) : singleNode(address);
    if (this.#isInterrupted) throw new CannotRun(INTERRUPTED);
    checkConnections(this.#plan, topology);
    this.#topology = topology;
    const reports = await this.#step('connected', () => {
      this.#workers = new WorkerThreads({
        plan: this.#plan,
        topology,
        onReport: (thread, report) => this.#onReport(thread, report),
        onFailure: (error) => this.#onStep?.(error),
      });
    });
    let open = 0;
    const failures: FailureCount[] = [];
    for (const report of reports) {
      if (report.type !== 'connected') continue;
      open += report.open;
      failures.push(...report.failures);
    }
    const refused = failures.find(({ kind }) => kind === 'setup');
    if (refused !== undefined) throw new CannotRun(`the server does not let us in: ${refused.example}`);
    if (open === 0) throw new CannotRun(`no connection could be opened: ${failures[0]?.example ?? 'no reason given'}`);
    this.#collector.addFailures(failures);
    this.#progress({ phase: 'connect', done: open, total: connections, unit: 'connections' });
  }

  async #preload(): Promise<void> {
    const total = this.#preloadProgress(0);
    this.#lastProgress = performance.now();
    const waitLimit = Math.max(PRELOAD_STALL_MS, 2 * this.#plan.timeout * 1000);
    const watchdog = setInterval(() => {
      if (performance.now() - this.#lastProgress > waitLimit) {
        this.#onStep?.(
          new CannotRun(
            `${this.#plan.trace ? 'the warm-up' : 'storing the keys'} got stuck at ${this.#storedKeys()} of ${total}`,
          ),
        );
      }
    }, 100);
    try {
      const reports = await this.#step('preloaded', () => this.#workers?.broadcast({ type: 'preload' }));
      const failures = reports.flatMap((report) => (report.type === 'preloaded' ? report.failures : []));
      const refused = failures.filter(({ kind }) => kind === 'preload');
      const count = refused.reduce((sum, failure) => sum + failure.count, 0);
      if (count > 0) {
        throw new CannotRun(`${count} of ${total} keys could not be stored before the run: ${refused[0]?.example}`);
      }
      this.#preloadProgress(total);
    } finally {
      clearInterval(watchdog);
    }
  }

  /** Returns the total. */
  #preloadProgress(done: number): number {
    const { trace, workload } = this.#plan;
    const total = trace?.warmupRequests ?? workload.keys;
    this.#progress({ phase: trace === undefined ? 'preload' : 'warm-up', done, total, unit: 'requests' });
    return total;
  }

  #storedKeys(): number {
    return [...this.#preloaded.values()].reduce((sum, keys) => sum + keys, 0);
  }

  async #measure(): Promise<void> {
    const { warmup } = this.#plan;
    const at = Date.now() + LEAD_MS;
    this.#isMeasuring = true;
    this.#collector.startMs = at + warmup * 1000;
    if (warmup === 0) this.#cpu = process.cpuUsage();
    const timer =
      warmup === 0 ? undefined : setTimeout(() => (this.#cpu = process.cpuUsage()), LEAD_MS + warmup * 1000);
    this.#progress({ phase: warmup > 0 ? 'warm-up' : 'run', done: 0, ...this.#extent(warmup > 0) });
    try {
      await this.#step('ended', () => this.#workers?.broadcast({ type: 'run', at }));
    } finally {
      clearTimeout(timer);
    }
    const { user, system } = process.cpuUsage(this.#cpu);
    this.#cpuMicros = user + system;
  }

  #extent(isWarmup: boolean): Pick<Progress, 'total' | 'unit'> {
    const { warmup, duration, requests } = this.#plan;
    if (isWarmup) return { total: warmup, unit: 'seconds' };
    if (duration !== undefined) return { total: duration, unit: 'seconds' };
    return requests === undefined
      ? { total: this.#file?.bytes ?? 0, unit: 'bytes' }
      : { total: requests, unit: 'requests' };
  }

  #onPoint(point: LoadResult['series'][number], isWarmup: boolean): void {
    const { warmup } = this.#plan;
    const extent = this.#extent(isWarmup);
    const answered = this.#collector.series.reduce((sum, { succeeded, failed }) => sum + succeeded + failed, 0);
    const soFar = extent.unit === 'seconds' ? point.at + (isWarmup ? warmup : 0) : answered;
    const done = extent.unit === 'bytes' ? (this.#file?.bytesRead ?? 0) : Math.min(soFar, extent.total);
    const shown = isWarmup ? {} : { point };
    this.#progress({ phase: isWarmup ? 'warm-up' : 'run', done, ...extent, ...shown });
  }

  /** Starts a step and waits until every thread has reported its end. */
  #step(end: Report['type'], start: () => void): Promise<Report[]> {
    this.#reports.clear();
    return new Promise((resolve, reject) => {
      this.#onStep = (error) => {
        if (error !== undefined) {
          this.#onStep = undefined;
          reject(error);
          return;
        }
        const reports = [...this.#reports.values()].filter(({ type }) => type === end);
        if (reports.length !== this.#plan.threads) return;
        this.#onStep = undefined;
        resolve(reports);
      };
      start();
    });
  }

  #onReport(thread: number, report: Report): void {
    switch (report.type) {
      case 'interval':
        this.#collector.add(thread, report);
        return;
      case 'preloading':
        this.#preloaded.set(thread, report.keys);
        this.#lastProgress = performance.now();
        this.#preloadProgress(this.#storedKeys());
        return;
      case 'read':
        this.#reading = this.#reading.then(async () => {
          const part = (await this.#file?.read()) ?? {};
          this.#workers?.broadcast({ type: 'part', part });
        });
        return;
      case 'moved':
        void this.#refreshTopology();
        return;
      case 'ended':
        this.#collector.end(thread);
        this.#summaries.push(report.summary);
    }
    this.#reports.set(thread, report);
    this.#onStep?.();
  }

  /** Reads the cluster's topology again and sends it to the threads. */
  async #refreshTopology(): Promise<void> {
    const known = this.#topology;
    if (known === undefined || this.#isRefreshing) return;
    this.#isRefreshing = true;
    try {
      this.#topology = await findTopology(this.#plan.target, known.nodes, {
        timeoutMs: CONNECT_MS,
        signal: this.#observer.signal,
      });
    } catch {
      // The threads will request another refresh.
      return;
    } finally {
      this.#isRefreshing = false;
    }
    this.#workers?.broadcast({ type: 'topology', topology: this.#topology });
  }

  #outcome(failure: string | undefined): Outcome {
    const collector = this.#collector;
    const { workload, target, load, objectives } = this.#plan;
    const seconds = this.#seconds();
    const { totals, operations } = collector.results(seconds);
    const isOpenLoop = load.kind === 'open';
    const generator = checkGenerator({
      collector,
      totals,
      seconds,
      isOpenLoop,
      cpuMicros: this.#cpuMicros,
      canAddThreads: this.#plan.trace === undefined,
    });
    const findings = new Findings(this.#plan, collector.failures, this.#summaries);
    const why = failure ?? findings.whyFailed(totals);
    const ended = why !== undefined && !(this.#isInterrupted && failure === undefined) ? 'failed' : 'complete';
    const result: LoadResult = {
      format: 'ringshard-load',
      version: 1,
      startedAt: this.#startedAt.toISOString(),
      end: this.#isInterrupted ? 'interrupted' : ended,
      ...(why === undefined ? {} : { failure: why }),
      settings: settingsOf(this.#plan),
      machine: describeMachine(),
      seconds,
      totals,
      // A trace need not have every kind of request.
      operations: this.#plan.trace === undefined ? operations : operations.filter(({ sent }) => sent > 0),
      series: collector.series,
      errors: findings.errors(seconds),
      generator,
      ...(workload.verify ? { verification: findings.verification() } : {}),
      ...(target.protocol === 'memcached-udp' ? { datagrams: findings.datagrams() } : {}),
      ...findings.trace(totals),
      objectives: evaluate(objectives, { totals }),
    };
    return { result, intervals: collector.intervals };
  }

  #seconds(): number {
    const { series } = this.#collector;
    return series.at(-1)?.at ?? 0;
  }
}

/** Every thread needs a connection to every node. */
function checkConnections({ connections, threads, workload }: Plan, { nodes }: Topology): void {
  const least = nodes.length * leastConnections(workload);
  if (Math.floor(connections / threads) >= least) return;
  const count = least === nodes.length ? 'as many' : least;
  const each = threads === 1 ? '' : ' for each thread';
  throw new CannotRun(`the cluster has ${nodes.length} nodes: give at least ${count} --connections${each}`);
}
