/**
 * A doorbell wakes an idle thread. The thread announces that it will sleep, checks for work once more, then sleeps.
 * Producers notify it only after that announcement, so a busy thread causes no notifications.
 *
 * V8 has one lock for all Atomics waits of a process, so a needless notify slows every thread.
 */
const AWAKE = 0;
const ASLEEP = 1;

export class Doorbell {
  #words: Int32Array;
  readonly #index: number;

  /** `offset` is the byte offset of the doorbell's word. */
  constructor(words: Int32Array, offset: number) {
    this.#words = words;
    this.#index = offset >> 2;
  }

  /** Switches to the same word of another memory. */
  moveTo(words: Int32Array): void {
    this.#words = words;
  }

  /** Announces that this thread will sleep. It must check for work once more before it does. */
  announce(): void {
    Atomics.store(this.#words, this.#index, ASLEEP);
  }

  /** Withdraws the announcement because work has arrived. */
  cancel(): void {
    Atomics.store(this.#words, this.#index, AWAKE);
  }

  /** Blocks until the doorbell rings or `timeoutMs` has passed. Not for the main thread. */
  wait(timeoutMs: number): void {
    Atomics.wait(this.#words, this.#index, ASLEEP, timeoutMs);
    Atomics.store(this.#words, this.#index, AWAKE);
  }

  /** Calls `wake` when the doorbell rings. Does not keep the event loop alive. */
  waitAsync(wake: () => void): void {
    const result = Atomics.waitAsync(this.#words, this.#index, ASLEEP);
    if (result.async) void result.value.then(wake);
    else queueMicrotask(wake);
  }

  get hasSleeper(): boolean {
    return Atomics.load(this.#words, this.#index) === ASLEEP;
  }

  /** Wakes the sleeping thread. Returns false if there was none. */
  ring(): boolean {
    if (!this.hasSleeper) return false;
    if (Atomics.compareExchange(this.#words, this.#index, ASLEEP, AWAKE) !== ASLEEP) return false;
    Atomics.notify(this.#words, this.#index);
    return true;
  }
}
