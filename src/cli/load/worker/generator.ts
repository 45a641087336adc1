/**
 * Drives one load generator thread through its phases: connect, preload, run, drain. It knows nothing of threading;
 * worker.ts connects it to the main thread.
 */
import { performance } from 'node:perf_hooks';
import { FAIL_MOVED, FAIL_SETUP, FAIL_TIMEOUT } from '../engine/layout.js';
import type { Plan } from '../plan/plan.js';
import { Replay } from '../replay/replay.js';
import type { TracePart } from '../trace/file.js';
import { Failures } from './failures.js';
import type { Link } from './link.js';
import { connectionsOf, LinkPool, type LinkPoolOwner } from './link-pool.js';
import { LoadEngine } from './load-engine.js';
import { Measurements } from './measurements.js';
import type { Report, Topology, WorkerTask } from './messages.js';
import { Pacer } from './pacing.js';
import { beginRun, prepare, setSchedule } from './prepare.js';
import { StallMeter } from './stalls.js';

const SECOND = 1e6;
/** Interval of the checks for timeouts and for the end of a phase. */
const POLL_MS = 10;
/** How long a stopped run waits for outstanding replies. */
const STOP_US = 0.5 * SECOND;
/** A run without a duration aborts once the server is unresponsive for this long, or for two timeouts if longer. */
const UNRESPONSIVE_US = 5 * SECOND;

type Phase = 'connect' | 'preload' | 'idle' | 'run' | 'drain' | 'ended';

export class Generator implements LinkPoolOwner {
  readonly #task: WorkerTask;
  readonly #report: (report: Report) => void;
  readonly #engine: LoadEngine;
  readonly #pool: LinkPool;
  readonly #failures = new Failures();
  readonly #stalls: StallMeter;
  readonly #pacer: Pacer;
  readonly #measurements: Measurements;
  /** The source of the requests, if the engine does not draw them. */
  readonly #replay: Replay | undefined;
  #replayTurn: NodeJS.Immediate | undefined;
  #phase: Phase = 'connect';
  /** Zero of the engine's clock, in milliseconds since 1970. */
  #zeroMs = performance.timeOrigin + performance.now();
  /** Start and planned end of the measured period, on the engine's clock. */
  #measureFrom = 0;
  #measureTo = Number.POSITIVE_INFINITY;
  #boundary = 0;
  #intervalFrom = 0;
  #drainUntil = 0;
  #lastReply = 0;
  #isOpenLoop = false;
  #wasIdle = true;
  #lastTurn = 0;
  #preloadReported = 0;
  #unsent = 0;
  /** When the server last replied, or was connected with no request outstanding. */
  #aliveAt = 0;
  #gaveUp = false;
  #pollTimer: NodeJS.Timeout | undefined;
  #startTimer: NodeJS.Timeout | undefined;

  constructor(task: WorkerTask, report: (report: Report) => void) {
    this.#task = task;
    this.#report = report;
    const { plan, thread, module } = task;
    this.#engine = new LoadEngine(module, (_connection, kind, _operation, text) => this.#onFailed(kind, text));
    const engine = this.#engine;
    const { maxRequestBytes } = prepare(engine, plan, thread, connectionsOf(plan, thread), Date.now() / 1000);
    this.#pool = new LinkPool({ engine, task, failures: this.#failures, owner: this, maxRequestBytes });
    this.#measurements = new Measurements(engine, plan.workload.operations.length);
    const spins = plan.load.kind === 'open' && plan.pacing === 'spin';
    this.#stalls = new StallMeter(spins);
    this.#pacer = new Pacer(spins, () => this.#turn());
    this.#replay = plan.trace && new Replay(engine, this.#pool, plan, plan.trace, () => report({ type: 'read' }));
  }

  receive(part: TracePart): void {
    this.#replay?.receive(part);
    this.#advanceReplay();
  }

  /** Opens all connections; reports when each has been tried once. */
  connect(): void {
    this.#pollTimer = setInterval(() => this.#poll(), POLL_MS);
    this.#pool.open();
  }

  setTopology(topology: Topology): void {
    this.#pool.setTopology(topology);
  }

  /** Stores every key once, or replays the first requests of a trace. */
  preload(): void {
    this.#phase = 'preload';
    if (this.#replay !== undefined) {
      const requests = this.#task.plan.trace?.warmupRequests ?? 0;
      this.#replay.begin({ from: 0, to: Number.POSITIVE_INFINITY, requests, isWarmup: true });
      this.#advanceReplay();
      return;
    }
    beginRun(this.#engine, this.#task.plan, true);
    this.#engine.exports.measure(Number.POSITIVE_INFINITY, 0, Number.POSITIVE_INFINITY);
    this.#engine.exports.startPreload();
    this.#fillAll();
  }

  /** Starts the run, warm-up first, at `at` (milliseconds since 1970). */
  run(at: number): void {
    const { plan, thread } = this.#task;
    const { exports } = this.#engine;
    this.#phase = 'idle';
    this.#startTimer = setTimeout(
      () => {
        this.#zeroMs = performance.timeOrigin + performance.now();
        this.#measureFrom = plan.warmup * SECOND;
        this.#measureTo =
          plan.duration === undefined ? Number.POSITIVE_INFINITY : this.#measureFrom + plan.duration * SECOND;
        this.#boundary = Math.min(SECOND, plan.warmup > 0 ? this.#measureFrom : this.#measureTo);
        this.#intervalFrom = 0;
        exports.endPreload();
        beginRun(this.#engine, plan, false);
        setSchedule(this.#engine, plan, thread);
        const requests = requestsOf(plan, thread);
        exports.measure(this.#measureFrom, this.#measureTo, requests);
        this.#replay?.begin({ from: this.#measureFrom, to: this.#measureTo, requests, isWarmup: false });
        this.#isOpenLoop = plan.load.kind === 'open';
        this.#phase = 'run';
        this.#measurements.begin();
        this.#aliveAt = 0;
        this.#lastReply = 0;
        this.#failures.take();
        this.#stalls.start();
        this.#lastTurn = this.time();
        if (this.#isOpenLoop) this.#turn();
        else this.#fillAll();
      },
      Math.max(0, at - Date.now()),
    );
  }

  /** Ends the run early. */
  stop(): void {
    const now = this.time();
    if (this.#phase === 'run') this.#beginDrain(now);
    if (this.#phase === 'drain') this.#drainUntil = Math.min(this.#drainUntil, now + STOP_US);
    else this.#end();
  }

  time(): number {
    return (performance.timeOrigin + performance.now() - this.#zeroMs) * 1000;
  }

  sinceMeasured(): number {
    return this.time() - this.#measureFrom;
  }

  #fillAll(): void {
    if (this.#replay !== undefined) this.#advanceReplay();
    else for (const link of this.#pool.links) this.#fill(link);
  }

  /** Call whenever a request of a trace may have become free to start. */
  #advanceReplay(): void {
    if (this.#replay === undefined || this.#phase === 'ended') return;
    // After the reads of all connections, so that their replies lead to one write each.
    this.#replayTurn ??= setImmediate(() => {
      this.#replayTurn = undefined;
      if (this.#phase === 'run' && this.#isOpenLoop) this.#turn();
      else this.#replay?.advance(this.time());
    });
  }

  /** Number of requests that have started and not ended. */
  #outstanding(): number {
    return this.#replay?.outstanding ?? this.#engine.exports.outstanding();
  }

  #fill(link: Link, now = this.time()): void {
    const { exports } = this.#engine;
    // Start no requests after the end: they would not be measured.
    const hasMore = now < this.#measureTo ? exports.fill(link.number, now) : exports.hasUnbuilt(link.number);
    if (hasMore !== 0) link.flush();
    this.#pool.sendPushes();
  }

  onReceived(link: Link): void {
    this.#lastReply = this.time();
    this.#aliveAt = this.#lastReply;
    this.#wasIdle = false;
    if (this.#phase === 'run' && !this.#isOpenLoop && this.#lastReply >= this.#measureTo) {
      this.#beginDrain(this.#lastReply);
    }
    if (this.#replay !== undefined) this.#advanceReplay();
    else if (this.#isFilling()) this.#fill(link, this.#lastReply);
    else if (this.#task.plan.workload.isQueue) this.#pool.sendPushes();
    // The second half of a read-modify-write or a lookup.
    else if (this.#engine.exports.hasUnbuilt(link.number) !== 0) link.flush();
  }

  onOpen(link: Link): void {
    if (this.#replay !== undefined) this.#advanceReplay();
    else if (this.#isFilling()) this.#fill(link);
  }

  /** Whether a connection gets new requests as soon as it is idle. */
  #isFilling(): boolean {
    return this.#phase === 'preload' || (this.#phase === 'run' && !this.#isOpenLoop);
  }

  onTried(): void {
    if (this.#phase !== 'connect') return;
    this.#phase = 'idle';
    this.#report({ type: 'connected', open: this.#pool.openCount, failures: this.#failures.take() });
  }

  onMoved(): void {
    this.#report({ type: 'moved' });
  }

  /** The engine's callback for a failed request. */
  #onFailed(kind: number, text: string): void {
    this.#failures.addCode(kind, text, this.sinceMeasured());
    if (kind === FAIL_MOVED) this.#pool.follow(text);
    // Otherwise the commands of one database would go to another.
    if (kind === FAIL_SETUP) this.#replay?.abort(`the server has refused a database or the login: ${text}`);
  }

  /** Open loop: sends the requests that are due and schedules the next turn. */
  #turn(): void {
    if (this.#phase !== 'run') return;
    const { exports } = this.#engine;
    const now = this.time();
    const count = exports.begin(now);
    const started = this.#replay?.started;
    this.#replay?.advance(now);
    this.#pool.flushDirty(count);
    this.#pool.sendPushes();
    if (count > 0 || started !== this.#replay?.started || !this.#wasIdle) this.#stalls.addBusy(now - this.#lastTurn);
    this.#wasIdle = true;
    this.#lastTurn = now;
    if (now >= this.#boundary) this.#onBoundary(now);
    // Negative if all connections are full, because the next request is then overdue.
    const wait = Math.min(this.#replay?.nextDue ?? exports.nextDue(), this.#boundary) - now;
    this.#pacer.after(Math.max(0, wait));
  }

  #poll(): void {
    const now = this.time();
    this.#expireRequests(now);
    this.#advanceReplay();
    if (this.#phase === 'preload') this.#pollPreload();
    else if (this.#phase === 'run') this.#pollRun(now);
    else if (this.#phase === 'drain') this.#pollDrain(now);
  }

  /** Fails timed-out requests and replaces their TCP connections. */
  #expireRequests(now: number): void {
    const { exports } = this.#engine;
    for (let i = exports.findTimedOut(0, now); i >= 0; i = exports.findTimedOut(i + 1, now)) {
      this.#pool.links[i]?.abandon(FAIL_TIMEOUT);
    }
    if (this.#task.plan.target.protocol !== 'memcached-udp') return;
    if (this.#isFilling()) this.#fillAll();
  }

  #pollPreload(): void {
    const { exports } = this.#engine;
    const replay = this.#replay;
    const keys = replay?.started ?? exports.preloadedKeys();
    if (replay === undefined ? keys === this.#partitionSize() : replay.isOver && replay.outstanding === 0) {
      this.#phase = 'idle';
      this.#report({ type: 'preloaded', failures: this.#failures.take() });
    } else if (keys !== this.#preloadReported) {
      this.#preloadReported = keys;
      this.#report({ type: 'preloading', keys });
    } else {
      // No progress: requeued writes are only sent when a connection is filled.
      this.#fillAll();
    }
  }

  /** Number of keys that this thread preloads. */
  #partitionSize(): number {
    const { plan, thread } = this.#task;
    const { keys } = plan.workload;
    return Math.floor(keys / plan.threads) + Number(keys % plan.threads > thread);
  }

  #pollRun(now: number): void {
    const { exports } = this.#engine;
    if (!this.#isOpenLoop) {
      // Send the requests that are waiting for a connection to their node.
      this.#pool.flushDirty(exports.begin(now));
      if (now >= this.#boundary) this.#onBoundary(now);
    }
    if (this.#phase !== 'run') return;
    const isSent = exports.remainingRequests() <= 0;
    const isOver = this.#isOpenLoop && this.#measureTo === Number.POSITIVE_INFINITY && exports.nextDue() > 1e300;
    if ((this.#replay?.isOver ?? (isSent || isOver)) && this.#outstanding() === 0) {
      this.#reportInterval(Math.max(this.#intervalFrom, this.#lastReply), false);
      this.#end();
    } else if (this.#isUnresponsive(now)) {
      this.#gaveUp = true;
      this.#beginDrain(now);
    }
  }

  /** Without this check, a run without a duration against a dead server would never end. */
  #isUnresponsive(now: number): boolean {
    const { duration, timeout } = this.#task.plan;
    if (duration !== undefined) return false;
    if (this.#pool.openCount > 0 && this.#outstanding() === 0) this.#aliveAt = now;
    return now - this.#aliveAt > Math.max(UNRESPONSIVE_US, 2 * timeout * SECOND);
  }

  #onBoundary(now: number): void {
    if (now >= this.#measureTo) {
      this.#beginDrain(now);
      return;
    }
    this.#reportInterval(now, false);
    // Intervals are aligned to the start of the warm-up, then to the start of the measured period.
    this.#boundary += SECOND;
    if (this.#intervalFrom < this.#measureFrom) this.#boundary = Math.min(this.#boundary, this.#measureFrom);
    while (this.#boundary <= now) this.#boundary += SECOND;
    this.#boundary = Math.min(this.#boundary, this.#measureTo);
  }

  /** Stops starting requests and waits for outstanding replies. */
  #beginDrain(now: number): void {
    this.#pacer.stop();
    this.#unsent = this.#countUnsent(now);
    this.#engine.exports.endRun();
    this.#replay?.stop();
    this.#reportInterval(now, false);
    this.#phase = 'drain';
    this.#drainUntil = now + this.#task.plan.timeout * SECOND + 2 * POLL_MS * 1000;
    this.#pollDrain(now);
  }

  /** Number of measured requests that were due by now but have not started. */
  #countUnsent(now: number): number {
    if (!this.#isOpenLoop) return 0;
    const { exports } = this.#engine;
    const end = Math.min(now, this.#measureTo);
    if (exports.nextDue() >= end) return 0;
    return Math.round(exports.dueUntil(end) - exports.dueUntil(Math.max(exports.nextDue(), this.#measureFrom)));
  }

  #pollDrain(now: number): void {
    const { exports } = this.#engine;
    this.#pool.flushDirty(exports.drain(now));
    if (this.#outstanding() !== 0 && now < this.#drainUntil) return;
    this.#reportInterval(now, true);
    this.#end();
  }

  #reportInterval(now: number, isDrain: boolean): void {
    const { longest, count, busy } = this.#stalls.take();
    this.#report({
      type: 'interval',
      from: this.#intervalFrom - this.#measureFrom,
      to: now - this.#measureFrom,
      isDrain,
      operations: this.#measurements.takeOperations(),
      lateness: this.#measurements.takeLateness(),
      failures: this.#failures.take(),
      stall: longest,
      stalls: count,
      busy,
    });
    this.#intervalFrom = now;
  }

  #end(): void {
    if (this.#phase === 'ended') return;
    this.#phase = 'ended';
    clearInterval(this.#pollTimer);
    clearTimeout(this.#startTimer);
    clearImmediate(this.#replayTurn);
    this.#stalls.stop();
    this.#pacer.stop();
    this.#pool.close();
    const { exports } = this.#engine;
    this.#report({
      type: 'ended',
      summary: {
        ...this.#measurements.datagrams(),
        unsent: this.#unsent + exports.unsentRequests(),
        checked: exports.checkedValues(),
        gaveUp: this.#gaveUp,
        ...(this.#replay && { replay: this.#replay.summary() }),
      },
    });
  }
}

function requestsOf({ requests, threads }: Plan, thread: number): number {
  if (requests === undefined) return Number.POSITIVE_INFINITY;
  return Math.floor(requests / threads) + Number(requests % threads > thread);
}
