/**
 * Time limits that count the ticks of one timer, not the clock. A stalled event loop or a frozen process thus uses up one
 * tick, and the replies that have arrived meanwhile are read before the next.
 */

export interface Deadline {
  leftMs: number;
  /** Extra time for the commands ahead of it, so that a burst is no outage. It is lost if one of them expires. */
  graceMs: number;
  readonly onExpiry: () => void;
}

const TICKS_MIN = 5;
const TICK_MAX_MS = 50;
const COMMANDS_PER_MS = 5;
const GRACE_MAX_MS = 5000;

export class Deadlines {
  readonly #running = new Set<Deadline>();
  readonly #tickMs: number;
  #isTicking = false;

  constructor(shortestMs: number) {
    this.#tickMs = Math.min(shortestMs / TICKS_MIN, TICK_MAX_MS);
  }

  start(ms: number, onExpiry: () => void): Deadline {
    const graceMs = Math.min(Math.floor(this.#running.size / COMMANDS_PER_MS), GRACE_MAX_MS);
    // A part of the current tick has passed already.
    const deadline = { leftMs: this.#isTicking ? ms + this.#tickMs : ms, graceMs, onExpiry };
    this.#running.add(deadline);
    if (!this.#isTicking) this.#schedule();
    return deadline;
  }

  /** Returns false if it has expired. */
  stop(deadline: Deadline): boolean {
    return this.#running.delete(deadline);
  }

  #schedule(): void {
    this.#isTicking = this.#running.size !== 0;
    if (this.#isTicking) setTimeout(() => this.#tick(), this.#tickMs);
  }

  #tick(): void {
    let hasExpired = false;
    for (const deadline of this.#running) {
      deadline.leftMs -= this.#tickMs;
      if (hasExpired) deadline.graceMs = 0;
      if (deadline.leftMs + deadline.graceMs > 0) continue;
      hasExpired = true;
      this.stop(deadline);
      deadline.onExpiry();
    }
    this.#schedule();
  }
}

/** A pause that does not keep the process alive. The timers of jsdom are numbers. */
export function idle(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms).unref?.());
}
