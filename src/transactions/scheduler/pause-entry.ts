/** With a log, a unit outside it starts in a pause, so that it finds all shards at the same entry. */
import type { Dispatcher } from '../../acceptor/turn/dispatcher.js';
import type { Pause } from '../../acceptor/turn/log-route.js';

export class PauseEntry {
  readonly #dispatcher: Dispatcher;
  #entered: Pause | undefined;
  /** The pause has begun for waiters, whose lock round has yet to be requested. */
  #isOwed = false;
  /** Those for whom a pause has been requested. */
  readonly #waiting: (() => void)[] = [];

  constructor(dispatcher: Dispatcher) {
    this.#dispatcher = dispatcher;
  }

  /** Whether units may start from now until `leave`. */
  tryEnter(): boolean {
    const { log, ports } = this.#dispatcher;
    if (log === undefined || ports.length === 1 || this.#entered !== undefined) return true;
    if (!log.pause.tryEnter()) return false;
    this.#entered = log.pause;
    return true;
  }

  /** After `tryEnter` has failed. `wake` must lead to a lock round. */
  wait(wake: () => void): void {
    const pause = this.#dispatcher.log?.pause as Pause;
    if (this.#waiting.push(wake) !== 1) return;
    void pause.enter().then(() => {
      this.#entered?.leave();
      this.#entered = pause;
      this.#isOwed = true;
      for (const waiting of this.#waiting.splice(0)) waiting();
    });
  }

  /** Call when a lock round is requested. */
  admit(): void {
    this.#isOwed = false;
  }

  leave(): void {
    if (this.#isOwed) return;
    const pause = this.#entered;
    this.#entered = undefined;
    pause?.leave();
  }
}
