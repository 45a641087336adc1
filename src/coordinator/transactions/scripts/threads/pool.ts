/** The script threads. They start on demand, one at a time, and end when they have been idle for a while. */

import type { Logger } from '../../../../base/logger/index.js';
import { ENDS_IDLE_THREADS } from '../../../../base/system/runtime.js';
import type { ThreadSetup } from './messages.js';
import { ScriptThread } from './thread.js';

const IDLE_MS = 30_000;

export class ThreadPool {
  readonly #max: number;
  readonly #log: Logger;
  readonly #setup: () => ThreadSetup;
  readonly all = new Set<ScriptThread>();
  /** Jobs so far. */
  runs = 0;
  /** Each with the timer that ends it. */
  readonly #idle = new Map<ScriptThread, NodeJS.Timeout | undefined>();
  /** These stay with their user between two jobs. */
  readonly #reserved = new Set<ScriptThread>();
  readonly #waiting: (() => void)[] = [];
  /** The last thread died before it was ready. */
  #hasFailed = false;
  #starting: ScriptThread | undefined;

  constructor(max: number, log: Logger, setup: () => ThreadSetup) {
    this.#log = log;
    this.#max = max;
    this.#setup = setup;
  }

  /** Whether a script can get a thread without waiting for another script. */
  get hasCapacity(): boolean {
    return this.#idle.size !== 0 || this.#starting !== undefined || this.all.size < this.#max;
  }

  /** After a failed start, a script gets a new thread instead: if that fails too, so does the script. */
  takeIdle(): ScriptThread | undefined {
    return this.#idle.size !== 0 || (this.#hasFailed && this.hasCapacity) ? this.take() : undefined;
  }

  /** Ignores the limit, for a unit that already has its shards. The caller must run a job on the thread at once. */
  take(): ScriptThread {
    // The most recently used one, so that the others can end.
    const thread = [...this.#idle.keys()].pop() ?? this.#start();
    this.#leaveIdle(thread);
    this.runs++;
    return thread;
  }

  /** Resolves when `takeIdle` is worth another try. */
  whenIdle(): Promise<void> {
    if (this.all.size < this.#max) this.#starting ??= this.#start();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Waits for a thread, and keeps it for any number of jobs until `release`. */
  async reserve(): Promise<ScriptThread> {
    let thread = this.takeIdle();
    for (; thread === undefined; thread = this.takeIdle()) await this.whenIdle();
    this.#reserved.add(thread);
    return thread;
  }

  release(thread: ScriptThread): void {
    this.#reserved.delete(thread);
    if (thread.state === 'ready') this.#review(thread);
  }

  /** Ends each thread as soon as it is idle: at shutdown, or because a shard has a new memory. */
  retire(): void {
    for (const thread of this.all) thread.isRetired = true;
    for (const thread of this.#idle.keys()) this.#end(thread);
  }

  #start(): ScriptThread {
    const thread = new ScriptThread(this.#setup(), this.#log, this.#review);
    this.all.add(thread);
    return thread;
  }

  readonly #review = (thread: ScriptThread): void => {
    const hasEnded = thread.state === 'ended';
    this.#hasFailed = hasEnded && (this.#hasFailed || thread === this.#starting);
    if (!hasEnded && this.#reserved.has(thread)) return;
    if (thread === this.#starting) this.#starting = undefined;
    this.#leaveIdle(thread);
    if (hasEnded) this.all.delete(thread);
    else if (thread.isRetired) this.#end(thread);
    else this.#idle.set(thread, ENDS_IDLE_THREADS ? setTimeout(() => this.#end(thread), IDLE_MS).unref() : undefined);
    for (const wake of this.#waiting.splice(0)) wake();
  };

  #end(thread: ScriptThread): void {
    this.#leaveIdle(thread);
    void thread.terminate();
  }

  #leaveIdle(thread: ScriptThread): void {
    clearTimeout(this.#idle.get(thread));
    this.#idle.delete(thread);
  }
}
