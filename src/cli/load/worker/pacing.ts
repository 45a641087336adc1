/**
 * Wakes the open loop for its next request. Timers have a resolution of 1 ms, so a shorter wait either polls with
 * setImmediate (`spin`) or ends late (`sleep`).
 */
const TIMER_MS = 1;

export class Pacer {
  readonly #spins: boolean;
  readonly #work: () => void;
  #timer: NodeJS.Timeout | undefined;
  #immediate: NodeJS.Immediate | undefined;

  constructor(spins: boolean, work: () => void) {
    this.#spins = spins;
    this.#work = work;
  }

  /** Calls `work` once, after about `micros`. The call may be early, so `work` must check the time. */
  after(micros: number): void {
    this.stop();
    const wait = micros / 1000;
    if (this.#spins && wait < 2 * TIMER_MS) this.#immediate = setImmediate(this.#work);
    else this.#timer = setTimeout(this.#work, this.#spins ? Math.min(wait - 2 * TIMER_MS, 1000) : Math.min(wait, 1000));
  }

  stop(): void {
    if (this.#timer !== undefined) clearTimeout(this.#timer);
    if (this.#immediate !== undefined) clearImmediate(this.#immediate);
    this.#timer = undefined;
    this.#immediate = undefined;
  }
}
