/**
 * Double-double arithmetic: about 106 bits, as the sum of two doubles. The elementary functions build on it, because
 * those of `Math` differ between versions of V8 and replicas must agree on every bit. It uses only operations that
 * IEEE 754 defines exactly. Operands must stay below 2^996.
 */

/** `high` is the double nearest to the sum. */
export interface Wide {
  readonly high: number;
  readonly low: number;
}

/** 2^27 + 1 splits a double into halves whose products are exact. */
const SPLITTER = 134217729;

/** Requires |large| >= |small|, or large = 0. */
export function wide(large: number, small = 0): Wide {
  const high = large + small;
  return { high, low: small - (high - large) };
}

export const ONE = wide(1);

function sumError(a: number, b: number): number {
  const sum = a + b;
  const partOfB = sum - a;
  return a - (sum - partOfB) + (b - partOfB);
}

function productError(a: number, b: number): number {
  const aTop = SPLITTER * a - (SPLITTER * a - a);
  const bTop = SPLITTER * b - (SPLITTER * b - b);
  return aTop * bTop - a * b + aTop * (b - bTop) + (a - aTop) * bTop + (a - aTop) * (b - bTop);
}

export function add(a: Wide, b: Wide): Wide {
  return wide(a.high + b.high, sumError(a.high, b.high) + (a.low + b.low));
}

export function subtract(a: Wide, b: Wide): Wide {
  return wide(a.high - b.high, sumError(a.high, -b.high) + (a.low - b.low));
}

export function times(a: Wide, factor: number): Wide {
  return wide(a.high * factor, productError(a.high, factor) + a.low * factor);
}

export function multiply(a: Wide, b: Wide): Wide {
  return wide(a.high * b.high, productError(a.high, b.high) + (a.high * b.low + a.low * b.high));
}

export function divide(a: Wide, b: Wide): Wide {
  const quotient = a.high / b.high;
  const rest = a.high - quotient * b.high - productError(quotient, b.high) + (a.low - quotient * b.low);
  return wide(quotient, rest / b.high);
}

export function squareRoot(a: Wide): Wide {
  const root = Math.sqrt(a.high);
  return root === 0 ? a : wide(root, (a.high - root * root - productError(root, root) + a.low) / (2 * root));
}

/** The sum of z^n / divisor(n) for n < terms. All but the first few terms must be so small that doubles do for them. */
export class Series {
  static readonly #WIDE_TERMS = 5;
  readonly #coefficients: Wide[] = [];
  readonly #terms: number;
  readonly #divisor: (n: number) => number;

  constructor(terms: number, divisor: (n: number) => number) {
    this.#terms = terms;
    this.#divisor = divisor;
  }

  at(z: Wide): Wide {
    const coefficients = this.#coefficients;
    for (let n = coefficients.length; n < this.#terms; n++) coefficients.push(divide(ONE, wide(this.#divisor(n))));
    let high = 0;
    let low = 0;
    for (let n = this.#terms - 1; n >= 0; n--) {
      const c = coefficients[n] as Wide;
      const product = high * z.high;
      if (n < Series.#WIDE_TERMS) {
        low = low * z.high + (high * z.low + productError(high, z.high) + sumError(product, c.high) + c.low);
      }
      high = product + c.high;
    }
    return wide(high, low);
  }
}

export function factorial(n: number): number {
  return n < 2 ? 1 : n * factorial(n - 1);
}

/** At x^2: sinh(x) / x. At -x^2: sin(x) / x. For |x| <= 1. */
export const SINE_SERIES = new Series(12, (n) => factorial(2 * n + 1));
/** At x^2: atanh(x) / x. At -x^2: atan(x) / x. For |x| <= 0.2. */
export const ARC_SERIES = new Series(16, (n) => 2 * n + 1);
