/**
 * With a log and several shards, each shard applies the entries at its own pace. So a unit that does not come from the
 * log starts during a pause of the log, in which it finds all shards at the same entry.
 */
import type { Dispatcher } from '../../../acceptor/turn/dispatcher.js';
import type { Pause } from '../../../acceptor/turn/log-route.js';

export class PauseEntry {
  readonly #dispatcher: Dispatcher;
  /** The pause that the units are in now. */
  #entered: Pause | undefined;
  /**
   * The pause was entered for waiting lines, whose lock round has yet to be requested. It must last until that round.
   */
  #isOwed = false;
  /** The `wake` functions of the lines for which a pause has been requested. */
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

  /**
   * Requests a pause after `tryEnter` has failed, and calls `wake` in it. `wake` must lead to a lock round, which ends
   * the pause.
   */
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
