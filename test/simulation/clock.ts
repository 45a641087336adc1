/** A node's clock, which runs a little too fast or too slow, and may jump forward. */
import type { Timeline } from './timeline.js';

export const TICK_MS = 10;
/** Maximum drift relative to simulation time. leaseMarginTicks covers twice as much. */
export const DRIFT_MAX = 0.05;

export class Clock {
  #rate = 1;
  #setAt = 0;
  #setTo = 0;
  #jumped = 0;
  readonly #timeline: Timeline;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  get now(): number {
    return this.#setTo + (this.#timeline.now - this.#setAt) * this.#rate;
  }

  /** Without the jumps. */
  get steady(): number {
    return this.now - this.#jumped;
  }

  drift(rate: number): void {
    this.#setTo = this.now;
    this.#setAt = this.#timeline.now;
    this.#rate = rate;
  }

  jump(ms: number): void {
    this.#setTo += ms;
    this.#jumped += ms;
  }

  /** Simulation time until this clock reads `time`. Never so small that rounding could make it zero. */
  until(time: number): number {
    return Math.max(0.01, (time - this.now) / this.#rate);
  }
}
