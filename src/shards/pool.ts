/**
 * The shard threads: one long-lived Piscina task (worker.ts) per shard. A pool that defers its threads runs the shards on
 * the main thread (inline-cycle.ts) until they take much of its time.
 */

import { Piscina } from 'piscina';
import { THREAD_LIMITS } from '../base/system/thread-limits.js';
import { within } from '../base/system/within.js';
import { TimeShare } from '../base/time-share.js';
import { ORDER_NONE, ORDER_STOP } from '../engine/layout/control.js';
import { Doorbell } from '../rings/doorbell.js';
import { DOORBELL, orderFlag } from '../rings/shard-rings.js';
import { cycleOn, runInline } from './inline-cycle.js';
import type { Engine } from './wasm/engine.js';
import { type ShardTask, serverClock } from './worker.js';

/**
 * Shard threads that have not stopped by then are terminated. Generous because on a busy machine a thread may still be
 * loading its modules, and terminating it then makes Node.js abort the process.
 */
const STOP_MS = 8000;
/** Fewer rounds on the main thread than this start no threads, however long they take. */
const BUSY_ROUNDS = 100;

interface InlineShards {
  /** The acceptor's engines of the shards. */
  readonly engines: readonly Engine[];
  /** The threads start once the rounds of all shards have taken this long within a second. */
  readonly busyMs: number;
  /** Called if they cannot be started. The shards then stay on the main thread. */
  readonly onNoThreads: (error: Error) => void;
}

export interface ShardPoolOptions {
  readonly module: WebAssembly.Module;
  readonly shards: number;
  /** All memories by number: the acceptor's is 0, shard k's is k + 1. */
  readonly memories: readonly WebAssembly.Memory[];
  readonly disk?: WebAssembly.Memory | undefined;
  /** If this is given, the threads are deferred. */
  readonly inline?: InlineShards | undefined;
  /** Called when a shard's task ends unexpectedly. */
  readonly onFailure: (shard: number, error: Error) => void;
}

/** Piscina's internal record of a thread. It keeps the process alive while a task runs. */
interface WorkerInfo {
  unref(): void;
}

export class ShardPool {
  readonly #options: ShardPoolOptions;
  /** Undefined while the threads are deferred. */
  #piscina: Piscina | undefined;
  /** Set once the deferred threads are needed. */
  #starting: Promise<void> | undefined;
  #isInline: boolean;
  readonly #inlineShare: TimeShare;
  readonly #running: Promise<void>[] = [];
  readonly #workers = new Set<WorkerInfo>();
  /** Shards that are being stopped on purpose and will be restarted. */
  readonly #pausing = new Set<number>();
  #holdsProcess = true;
  #stopping = false;
  #hasStopped = false;

  constructor(options: ShardPoolOptions) {
    this.#options = options;
    this.#isInline = options.inline !== undefined;
    const { busyMs = 0 } = options.inline ?? {};
    this.#inlineShare = new TimeShare(busyMs, busyMs / BUSY_ROUNDS);
    if (!this.#isInline) this.#makeThreads();
  }

  #noteRound(start: number, end: number): void {
    if (this.#starting === undefined && this.#inlineShare.isUsedUpBy(start, end)) this.startThreads();
  }

  get hasThreads(): boolean {
    return !this.#isInline;
  }

  /** Starts the deferred threads, unless that has been tried. */
  startThreads(): void {
    if (this.#isInline && !this.#stopping)
      this.#starting ??= this.#moveToThreads().catch(this.#options.inline?.onNoThreads);
  }

  /** The main thread goes on with the shards until all threads have loaded their code, so that no request waits. */
  async #moveToThreads(): Promise<void> {
    const piscina = this.#makeThreads();
    await Promise.all(this.#running.map(() => piscina.run(null)));
    this.#isInline = false;
    for (let shard = 0; shard < this.#running.length; shard++) this.#bell(shard).ring();
  }

  #makeThreads(): Piscina {
    const { shards } = this.#options;
    const piscina = new Piscina({
      filename: new URL('./worker.js', import.meta.url).href,
      minThreads: shards,
      maxThreads: shards,
      concurrentTasksPerWorker: 1,
      // Unused, and loading its histograms would slow startup.
      recordTiming: false,
      // A shard's thread hardly allocates, and would never give back what V8 adds while it loads its code.
      resourceLimits: { ...THREAD_LIMITS, maxYoungGenerationSizeMb: 1 },
    });
    // Piscina replaces an idle thread that dies. A busy thread's death rejects its task.
    piscina.on('error', () => {});
    piscina.on('workerCreate', (worker: object) => {
      const info = infoOf(worker);
      this.#workers.add(info);
      // Deferred because the worker gets its task, and is referenced again, after this event.
      setImmediate(() => !this.#holdsProcess && info.unref());
    });
    piscina.on('workerDestroy', (worker: object) => this.#workers.delete(infoOf(worker)));
    this.#piscina = piscina;
    return piscina;
  }

  /** `hasMoved`: the shard's memory has been replaced since its last task. */
  start(shard: number, hasMoved = false): void {
    const { module, memories, disk, onFailure } = this.#options;
    const isNeeded = (number: number) => number === 0 || number === shard + 1 || number === memories.length - 1;
    const needed = memories.map((memory, number) => (isNeeded(number) ? memory : undefined));
    const task: ShardTask = { shard, module, memories: needed, disk, hasMoved };
    this.#pausing.delete(shard);
    orderFlag(this.#words(shard)).set(ORDER_NONE);
    this.#running[shard] = this.#run(task).then(
      () => {
        if (!this.#stopping && !this.#pausing.has(shard)) onFailure(shard, new Error('the task returned'));
      },
      (error: unknown) => {
        this.#pausing.delete(shard);
        if (!this.#stopping) onFailure(shard, error instanceof Error ? error : new Error(String(error)));
      },
    );
  }

  async #run(task: ShardTask): Promise<void> {
    const engine = this.#options.inline?.engines[task.shard];
    if (engine !== undefined && this.#isInline) {
      const clock = serverClock(engine.memory);
      const order = orderFlag(this.#words(task.shard));
      await runInline({
        cycle: cycleOn(engine, task.memories, clock),
        bell: this.#bell(task.shard),
        elapsed: clock.elapsed,
        onRound: (start, end) => this.#noteRound(start, end),
        shouldLeave: () => !this.#isInline || order.get() === ORDER_STOP,
        isAbandoned: () => this.#hasStopped,
      });
      if (order.get() === ORDER_STOP) return;
    }
    // A new task makes an existing thread keep the process alive again.
    if (!this.#holdsProcess) setImmediate(() => this.unref());
    await this.#piscina?.run(task);
  }

  /** From now on the threads don't keep the process alive. */
  unref(): void {
    this.#holdsProcess = false;
    for (const info of this.#workers) info.unref();
  }

  /**
   * Stops a shard's task once it is idle. The caller must `start` it again, unless the result is false: then the task
   * failed and the supervisor has taken over.
   */
  async pause(shard: number): Promise<boolean> {
    this.#pausing.add(shard);
    this.#requestStop(shard);
    await this.#running[shard];
    return this.#pausing.has(shard);
  }

  #requestStop(shard: number): void {
    orderFlag(this.#words(shard)).set(ORDER_STOP);
    this.#bell(shard).ring();
  }

  #bell(shard: number): Doorbell {
    return new Doorbell(this.#words(shard), DOORBELL);
  }

  #words(shard: number): Int32Array {
    return new Int32Array((this.#options.memories[shard + 1] as WebAssembly.Memory).buffer);
  }

  /** Asks all shards to finish their work, and waits up to STOP_MS for them. */
  async stop(): Promise<void> {
    this.#stopping = true;
    for (let shard = 0; shard < this.#running.length; shard++) this.#requestStop(shard);
    await within(STOP_MS, Promise.all([...this.#running, this.#starting]), { ref: true });
    this.#hasStopped = true;
    await this.#piscina?.destroy();
  }
}

/** The record is stored under a symbol that Piscina does not export. */
function infoOf(worker: object): WorkerInfo {
  const [key] = Object.getOwnPropertySymbols(worker);
  return (worker as Record<symbol, WorkerInfo>)[key as symbol] as WorkerInfo;
}
