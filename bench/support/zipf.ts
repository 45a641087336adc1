/**
 * A Zipf sampler: draws k in [0, count) with probability proportional to 1 / (k + 1) ^ skew. Follows Hörmann and
 * Derflinger, "Rejection-inversion to generate variates from monotone discrete distributions" (1996), which is exact
 * for every positive skew and needs no table.
 */
import type { Random } from './requests.js';

/** Resolution of a uniform number in [0, 1). */
const STEPS = 2 ** 32;

export class Zipf {
  readonly #random: Random;
  readonly #count: number;
  readonly #skew: number;
  /** Lower and upper bounds of the integral that is sampled. */
  readonly #first: number;
  readonly #last: number;
  /** A point this close to its rank is accepted without the full rejection test. */
  readonly #close: number;

  constructor(random: Random, count: number, skew: number) {
    this.#random = random;
    this.#count = count;
    this.#skew = skew;
    this.#first = this.#area(1.5) - 1;
    this.#last = this.#area(count + 0.5);
    this.#close = 2 - this.#pointOf(this.#area(2.5) - 2 ** -skew);
  }

  next(): number {
    while (true) {
      const area = this.#last + (this.#random.below(STEPS) / STEPS) * (this.#first - this.#last);
      const point = this.#pointOf(area);
      const rank = Math.min(this.#count, Math.max(1, Math.round(point)));
      if (rank - point <= this.#close || area >= this.#area(rank + 0.5) - rank ** -this.#skew) return rank - 1;
    }
  }

  /** Integral of x ^ -skew, up to a constant. */
  #area(x: number): number {
    const log = Math.log(x);
    const power = (1 - this.#skew) * log;
    return power === 0 ? log : (Math.expm1(power) / power) * log;
  }

  /** The inverse of `#area`. */
  #pointOf(area: number): number {
    const scaled = Math.max(-1, area * (1 - this.#skew));
    return Math.exp(scaled === 0 ? area : (Math.log1p(scaled) / scaled) * area);
  }
}
