/** Powers, logarithms and hyperbolic functions: the same bits on every machine, and nearly always correctly rounded. */
import { binaryExponent, scaleByTwo } from './powers.js';
import {
  ARC_SERIES,
  add,
  divide,
  factorial,
  multiply,
  ONE,
  Series,
  SINE_SERIES,
  subtract,
  times,
  type Wide,
  wide,
} from './wide.js';

const LN2 = wide(Math.LN2, 2.3190468138462996e-17);
const LN10 = wide(Math.LN10, -2.1707562233822494e-16);
const EXP_SERIES = new Series(18, factorial);
/** Beyond this, e^x is 0 or infinite. */
const EXP_RANGE = 750;
/** Beyond this, e^-x vanishes beside e^x. */
const ONE_SIDED = 40;

/** Lua's `^`, with the special cases of C's pow. */
export function pow(x: number, y: number): number {
  if (y === 2) return x * x;
  if (x === 1 || y === 0) return 1;
  if (Number.isNaN(x) || Number.isNaN(y)) return NaN;
  if (x > 0 || Object.is(x, 0)) return positivePower(x, y);
  if (Math.floor(y) !== y && x !== 0 && x !== -Infinity) return NaN;
  return Math.abs(y % 2) === 1 ? -pow(-x, y) : pow(-x, y);
}

function positivePower(x: number, y: number): number {
  if (x === 0 || x === Infinity || Math.abs(y) > 1e20) return x > 1 === y > 0 ? Infinity : 0;
  if (y === 0.5) return Math.sqrt(x);
  if ((y | 0) === y && Number.isInteger(x)) {
    if (x === 2) return scaleByTwo(1, y);
    const exact = integerPower(x, Math.abs(y));
    if (exact <= Number.MAX_SAFE_INTEGER) return y > 0 ? exact : 1 / exact;
  }
  return scaledExp(times(wideLog(x), y), 0);
}

function integerPower(x: number, y: number): number {
  let result = 1;
  for (let bits = y, square = x; bits > 0; bits >>>= 1, square *= square) if (bits & 1) result *= square;
  return result;
}

export function exp(x: number): number {
  return scaledExp(wide(x), 0);
}

export function log(x: number): number {
  return x > 0 && x < Infinity ? wideLog(x).high : logAtEdge(x);
}

export function log10(x: number): number {
  return x > 0 && x < Infinity ? divide(wideLog(x), LN10).high : logAtEdge(x);
}

export function sinh(x: number): number {
  if (Math.abs(x) < 1e-9) return x;
  return Math.abs(x) < ONE_SIDED ? wideSinh(x).high : Math.sign(x) * cosh(x);
}

export function cosh(x: number): number {
  return Math.abs(x) < ONE_SIDED ? wideCosh(x).high : scaledExp(wide(Math.abs(x)), -1);
}

export function tanh(x: number): number {
  if (Math.abs(x) < 1e-9) return x;
  return Math.abs(x) < ONE_SIDED ? divide(wideSinh(x), wideCosh(x)).high : Math.sign(x);
}

function logAtEdge(x: number): number {
  if (x === 0) return -Infinity;
  return x < 0 ? NaN : x;
}

function wideLog(x: number): Wide {
  let twos = binaryExponent(x);
  let mantissa = scaleByTwo(x, -twos);
  if (mantissa > Math.SQRT2) {
    twos++;
    mantissa /= 2;
  }
  // log(m) = 2 atanh((m - 1) / (m + 1))
  const s = divide(wide(mantissa - 1), add(wide(mantissa), ONE));
  return add(times(LN2, twos), multiply(add(s, s), ARC_SERIES.at(multiply(s, s))));
}

/** e^x * 2^shift. */
function scaledExp(x: Wide, shift: number): number {
  if (Number.isNaN(x.high)) return NaN;
  if (Math.abs(x.high) > EXP_RANGE) return x.high > 0 ? Infinity : 0;
  const twos = Math.round(x.high / Math.LN2);
  return scaleByTwo(EXP_SERIES.at(subtract(x, times(LN2, twos))).high, twos + shift);
}

/** e^x / 2, for |x| < ONE_SIDED. */
function halfExp(x: number): Wide {
  const twos = Math.round(x / Math.LN2);
  return times(EXP_SERIES.at(subtract(wide(x), times(LN2, twos))), scaleByTwo(1, twos - 1));
}

function wideSinh(x: number): Wide {
  return Math.abs(x) < 1 ? times(SINE_SERIES.at(times(wide(x), x)), x) : subtract(halfExp(x), halfExp(-x));
}

function wideCosh(x: number): Wide {
  return add(halfExp(x), halfExp(-x));
}
