/**
 * Decides whether short disk calls run synchronously. That saves two wake-ups per call, which cost as much as a sync on
 * a fast disk. But it blocks this thread, so after a slow call the thread pool is used for a while.
 */
import type { Done } from './disk.js';

/** A call that takes longer is slow. For scale, heartbeats are 100 ms apart. */
const SLOW_MS = 4;
/** How many calls go to the thread pool after a slow one. */
const ASYNC_CALLS = 200;

export class InPlace {
  #asyncCallsLeft = 0;

  /** Read exactly once per disk call: it counts down. */
  get isQuick(): boolean {
    if (this.#asyncCallsLeft === 0) return true;
    this.#asyncCallsLeft--;
    return false;
  }

  run(call: () => void, done: Done): void {
    const began = performance.now();
    let error: Error | undefined;
    try {
      call();
    } catch (thrown) {
      error = thrown as Error;
    }
    if (performance.now() - began > SLOW_MS) this.#asyncCallsLeft = ASYNC_CALLS;
    done(error);
  }
}
