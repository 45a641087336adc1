import { setImmediate as turn } from 'node:timers/promises';
import type { LockClock } from '../../../src/base/files/lock/clock.js';

/** A clock that `pause` advances instead of waiting. */
export class VirtualClock implements LockClock {
  #now = 0;
  readonly #speed: number;
  /** Called with the new time on each pause. */
  onPause: (now: number) => void = () => {};

  /** With speed 0 the clock is frozen, so nothing times out. */
  constructor(speed = 1) {
    this.#speed = speed;
  }

  readonly monotonic = (): number => this.#now;
  readonly wall = (): number => 1_700_000_000_000 + this.#now;

  async pause(ms: number): Promise<void> {
    this.#now += ms * this.#speed;
    this.onPause(this.#now);
    await turn();
  }

  /** Interval timers never fire. */
  readonly every = () => () => {};
}
