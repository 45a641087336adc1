import type { Clock } from '../../src/shards/duty-cycle.js';

/** Each reading of `elapsed` advances it by this much, so that time slices end. */
const STEP_MS = 0.01;

/** A manually advanced clock. Only `elapsed` also moves by itself. */
export class FakeClock implements Clock {
  #now: number;
  #elapsed = 0;
  readonly #stepMs: number;

  /** `now` is in milliseconds since 1970. */
  constructor(now = 1_700_000_000_000, stepMs = STEP_MS) {
    this.#now = now;
    this.#stepMs = stepMs;
  }

  readonly now = (): number => this.#now;

  readonly elapsed = (): number => {
    this.#elapsed += this.#stepMs;
    return this.#elapsed;
  };

  advance(ms: number): void {
    this.#now += ms;
    this.#elapsed += ms;
  }
}
