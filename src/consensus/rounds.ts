/**
 * Schedules the consensus thread's rounds: one after a peer's messages, one for all other input of an event loop
 * iteration, one when the doorbell rings, and one when a timer is due. Rounds never nest.
 */
import type { Doorbell } from '../rings/doorbell.js';

/** A running timer is replaced only if the new deadline is earlier, or later, by more than this. */
const EARLY_MS = 0.5;
const LATE_MS = 75;

export interface RoundsOptions {
  readonly bell: Doorbell;
  readonly work: () => void;
  /** Whether another thread has queued more work. */
  readonly hasMore: () => boolean;
  /** Milliseconds until the next round is due if no input arrives. */
  readonly untilNext: (now: number) => number;
  /** The monotonic clock in milliseconds. */
  readonly monotonic: () => number;
}

export class Rounds {
  readonly #options: RoundsOptions;
  #immediate: NodeJS.Immediate | undefined;
  #timer: NodeJS.Timeout | undefined;
  #timerAt = 0;
  /** When the next round is due. The timer may be earlier. */
  #dueAt = 0;
  /** A waitAsync on the doorbell is pending. There is at most one, and always one while the thread is idle. */
  #isListening = false;
  #isStopped = false;

  constructor(options: RoundsOptions) {
    this.#options = options;
  }

  /** Schedules a round after the I/O of the current event loop iteration. */
  soon(): void {
    this.#immediate ??= setImmediate(this.#round);
  }

  /** Like `soon`, without the pass through the event loop. Only for that loop's own callbacks, so that rounds do not nest. */
  now(): void {
    if (this.#immediate === undefined) this.#round();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    clearImmediate(this.#immediate);
  }

  readonly #onRing = (): void => {
    this.#isListening = false;
    this.#round();
  };

  readonly #round = (): void => {
    if (this.#isStopped) return;
    const { bell, work, hasMore } = this.#options;
    if (this.#immediate !== undefined) clearImmediate(this.#immediate);
    this.#immediate = undefined;
    // Producers need not ring during a round.
    bell.cancel();
    work();
    bell.announce();
    if (hasMore()) {
      // Yield to the event loop, so that sockets and timers are not starved.
      bell.cancel();
      this.soon();
    } else if (!this.#isListening) {
      this.#isListening = true;
      bell.waitAsync(this.#onRing);
    }
    this.#setTimer();
  };

  #setTimer(): void {
    const { untilNext, monotonic } = this.#options;
    const now = monotonic();
    const pause = untilNext(now);
    const at = now + pause;
    this.#dueAt = at;
    if (this.#timer !== undefined && this.#timerAt <= at + EARLY_MS && this.#timerAt >= at - LATE_MS) return;
    clearTimeout(this.#timer);
    this.#timerAt = at;
    this.#timer = setTimeout(this.#onTimer, pause);
  }

  readonly #onTimer = (): void => {
    const pause = this.#dueAt - this.#options.monotonic();
    this.#timerAt = this.#dueAt;
    this.#timer = pause > 0 ? setTimeout(this.#onTimer, pause) : undefined;
    if (pause <= 0) this.#round();
  };
}
