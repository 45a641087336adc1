/** A periodic timer that fires at multiples of its period, so that one wake-up serves all duties that are due. */
import { performance } from 'node:perf_hooks';

/** A timer may fire this much before its time, and must not be set for the same time again. */
const EARLY_MS = 5;

export class Beat {
  readonly #periodMs: number;
  readonly #call: (dueAt: number) => void;
  #timer: NodeJS.Timeout;
  /** By the machine's monotonic clock. */
  #dueAt = 0;

  constructor(periodMs: number, call: (dueAt: number) => void) {
    this.#periodMs = periodMs;
    this.#call = call;
    this.#timer = this.#schedule();
  }

  #schedule(): NodeJS.Timeout {
    const now = performance.now();
    this.#dueAt = (Math.floor((now + EARLY_MS) / this.#periodMs) + 1) * this.#periodMs;
    return setTimeout(this.#onTimer, Math.ceil(this.#dueAt - now));
  }

  readonly #onTimer = (): void => {
    const dueAt = this.#dueAt;
    this.#timer = this.#timer.hasRef() ? this.#schedule() : this.#schedule().unref();
    this.#call(dueAt);
  };

  unref(): this {
    this.#timer.unref();
    return this;
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
