/** A condition variable: waits for a condition without polling. */
import { soon } from './wait.js';

export class Signal {
  #waiting: (() => void)[] = [];

  /** Makes all waiters check their conditions again. */
  ring(): void {
    for (const wake of this.#waiting.splice(0)) wake();
  }

  /** Waits until the condition holds. Rejects on timeout. */
  until(condition: () => boolean): Promise<void> {
    return soon(this.#until(condition));
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) await new Promise<void>((wake) => this.#waiting.push(wake));
  }
}
