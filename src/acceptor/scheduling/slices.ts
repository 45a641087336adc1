/**
 * Cooperative time slicing for long work on the main thread. Suspended tasks share 0.15 ms per event-loop iteration.
 * New tasks have a separate budget of the same size, so short work need not wait.
 */
import { performance } from 'node:perf_hooks';

/** Work that can be suspended at each yield. It should yield every few tens of microseconds. */
export type Steps<T> = Generator<void, T, void>;

/** Accumulates the milliseconds that a task spent suspended. */
export interface Waiting {
  waited?: number;
}

/** A minor garbage collection adds about 0.5 ms to a slice. */
const SLICE_MS = 0.15;

/** A suspended task. */
interface Task {
  readonly steps: Steps<unknown>;
  readonly waiting: Waiting;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
  since: number;
}

export class Slices {
  /** A round-robin queue. */
  readonly #tasks: Task[] = [];
  /** Milliseconds spent on new tasks since the last scheduled slice. */
  #spentMs = 0;
  #isScheduled = false;

  /** Whether no task is suspended. */
  get isIdle(): boolean {
    return this.#tasks.length === 0;
  }

  /** Runs a task: synchronously if it fits the budget, or else in slices. */
  run<T>(steps: Steps<T>, waiting: Waiting = {}): T | Promise<T> {
    if (this.#spentMs < SLICE_MS) {
      const since = performance.now();
      const result = advance(steps, since + SLICE_MS - this.#spentMs);
      this.#spentMs += performance.now() - since;
      if (this.#spentMs >= SLICE_MS) this.#schedule();
      if (result !== undefined) return result.value;
    }
    return new Promise<T>((resolve, reject) => {
      this.#tasks.push({
        steps,
        waiting,
        resolve: resolve as Task['resolve'],
        reject,
        since: performance.now(),
      });
      this.#schedule();
    });
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#runSlice);
  }

  readonly #runSlice = (): void => {
    this.#isScheduled = false;
    this.#spentMs = 0;
    const until = performance.now() + SLICE_MS;
    for (let task = this.#tasks.shift(); task !== undefined; task = this.#tasks.shift()) {
      if (!resumeTask(task, until)) this.#tasks.push(task);
      if (performance.now() >= until) break;
    }
    if (this.#tasks.length !== 0) this.#schedule();
  };
}

/** Returns true if the task has finished or failed. */
function resumeTask(task: Task, until: number): boolean {
  const { steps, waiting, resolve, reject, since } = task;
  waiting.waited = (waiting.waited ?? 0) + performance.now() - since;
  try {
    const result = advance(steps, until);
    task.since = performance.now();
    if (result === undefined) return false;
    resolve(result.value);
  } catch (error) {
    reject(error);
  }
  return true;
}

/** Runs steps until the deadline. Returns undefined if work remains. */
function advance<T>(steps: Steps<T>, until: number): IteratorReturnResult<T> | undefined {
  do {
    const result = steps.next();
    if (result.done === true) return result;
  } while (performance.now() < until);
  return undefined;
}

/** Runs all steps without pausing: at startup, or where the work must be atomic. */
export function atOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}
