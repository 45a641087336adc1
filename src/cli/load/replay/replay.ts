/** Starts the requests of a trace when they are due, or as fast as earlier ones end. Times are microseconds. */
import { HISTOGRAM_LATENESS } from '../engine/layout.js';
import type { Plan } from '../plan/plan.js';
import type { Trace } from '../plan/trace.js';
import type { TracePart } from '../trace/file.js';
import { TraceReader } from '../trace/reader.js';
import { YEAR_SECONDS } from '../trace/request.js';
import type { LoadEngine } from '../worker/load-engine.js';
import type { ReplaySummary } from '../worker/messages.js';
import type { Links } from './routes.js';
import { Sender } from './sender.js';

/** Limits of the requests that have started and not ended. */
const IN_FLIGHT_MAX = 16_384;
const IN_FLIGHT_BYTES_MAX = 64 * 1024 ** 2;
/** A warm-up by requests is not paced, so it would fill the deep pipelines of an open loop. */
const WARMUP_IN_FLIGHT_MAX = 256;
/** No replay waits this long for a time that cannot be right. */
const STALL_SECONDS = 3600;

/** A part of the trace: the warm-up by requests, or the run. */
export interface Stage {
  /** The requests that are due in this period are measured, and none starts after it. */
  readonly from: number;
  readonly to: number;
  /** How many requests may start in the period. */
  readonly requests: number;
  readonly isWarmup: boolean;
}

export class Replay {
  /** Requests that have started. */
  started = 0;
  readonly #engine: LoadEngine;
  readonly #plan: Plan;
  readonly #trace: Trace;
  readonly #reader: TraceReader;
  readonly #sender: Sender;
  #stage: Stage = { from: 0, to: 0, requests: 0, isWarmup: true };
  #left = 0;
  #inFlightLimit = 0;
  /** The recorded time of the last request that has started, and when it was due. */
  #lastTime: number | undefined;
  #lastDue = 0;
  #nextDue = Number.POSITIVE_INFINITY;
  #isFull = false;
  /**
   * When the requests in flight last fell below their limit. Waiting for that is the server's doing, and no lateness.
   */
  #roomSince = 0;
  #isAborted = false;
  #isAfterInvalidation = false;

  constructor(engine: LoadEngine, pool: Links, plan: Plan, trace: Trace, askForPart: () => void) {
    this.#engine = engine;
    this.#plan = plan;
    this.#trace = trace;
    this.#reader = new TraceReader(trace, askForPart);
    this.#sender = new Sender(engine, pool, plan, trace, this);
  }

  receive(part: TracePart): void {
    this.#reader.receive(part);
  }

  begin(stage: Stage): void {
    const { connections, pipeline } = this.#plan;
    this.#stage = stage;
    this.#left = stage.requests;
    this.#inFlightLimit = Math.min(connections * pipeline, stage.isWarmup ? WARMUP_IN_FLIGHT_MAX : IN_FLIGHT_MAX);
    this.#isFull = false;
    this.#roomSince = 0;
  }

  get outstanding(): number {
    return this.#sender.outstanding;
  }

  /** No more requests will start in this stage. */
  get isOver(): boolean {
    return this.#left === 0 || this.#reader.isDone;
  }

  /** When to call `advance` again. Infinite if only a reply or more text can help. */
  get nextDue(): number {
    return this.#nextDue;
  }

  advance(now: number): void {
    this.#engine.exports.setNow(now);
    if (this.#isFull) this.#roomSince = now;
    this.#nextDue = Number.POSITIVE_INFINITY;
    do {
      while (this.#startNext(now));
      this.#sender.send(now);
      // A request that is skipped makes room without a reply.
    } while (this.#isFull && this.#hasRoom());
  }

  #hasRoom(): boolean {
    // An invalidation may reach any key, so it runs alone.
    const isAlone = this.#isAfterInvalidation || this.#reader.peek()?.action === 'invalidate';
    return this.#sender.outstanding < (isAlone ? 1 : this.#inFlightLimit) && this.#sender.weight < IN_FLIGHT_BYTES_MAX;
  }

  #startNext(now: number): boolean {
    this.#isFull = !this.#hasRoom();
    const request = this.#isFull || this.#left === 0 ? undefined : this.#reader.peek();
    if (request === undefined) return false;
    const { from, to, isWarmup } = this.#stage;
    const isPaced = !isWarmup && this.#trace.speed !== undefined;
    const due = isPaced ? this.#dueAt(request.time, now) : now;
    if (due >= to) return false;
    if (due > now) {
      this.#nextDue = due;
      return false;
    }
    const isMeasured = !isWarmup && due >= from;
    if (isPaced) {
      this.#lastTime = Math.max(request.time, this.#lastTime ?? request.time);
      this.#lastDue = due;
      if (isMeasured) this.#engine.exports.record(0, HISTOGRAM_LATENESS, now - Math.max(due, this.#roomSince));
    }
    if (due >= from) this.#left--;
    this.started++;
    this.#isAfterInvalidation = request.action === 'invalidate';
    this.#reader.take();
    this.#sender.add(request, isPaced ? due : undefined, isMeasured);
    return true;
  }

  /** A request whose time goes backwards is due with the one before it. So is one after a leap that would stall the run. */
  #dueAt(time: number, now: number): number {
    if (this.#lastTime === undefined) return now;
    const [gap, speed] = [Math.max(0, time - this.#lastTime), this.#trace.speed ?? 1];
    return gap > YEAR_SECONDS && gap / speed > STALL_SECONDS ? this.#lastDue : this.#lastDue + (gap * 1e6) / speed;
  }

  /** Starts no more requests. */
  stop(): void {
    this.#stage = { ...this.#stage, to: Number.NEGATIVE_INFINITY };
  }

  skip(reason: string, matters?: boolean): void {
    this.#reader.skip(reason, matters);
  }

  warn(text: string): void {
    this.#reader.warn(text);
  }

  /** Starts no more requests, and fails the run. The first reason counts. */
  abort(failure: string): void {
    if (!this.#isAborted) this.#reader.abort(failure);
    this.#isAborted = true;
  }

  summary(): ReplaySummary {
    const { lines, omissions, paddedBytes, failure, isDone } = this.#reader;
    return {
      lines,
      skipped: Object.fromEntries([...omissions.skipped].sort(([, a], [, b]) => b - a)),
      unsizedMisses: this.#sender.unsizedMisses,
      warnings: omissions.warnings(paddedBytes),
      // A line that was only read ahead does not fail a run that ends before it.
      failure: isDone && (this.#isAborted || this.#left > 0) ? failure : undefined,
    };
  }
}
