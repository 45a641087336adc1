/** Trigonometric functions: the same bits on every machine, and nearly always correctly rounded. */
import { hasMinus } from './format.js';
import { binaryExponent, powerOfTwo, scaleByTwo } from './powers.js';
import {
  ARC_SERIES,
  add,
  divide,
  factorial,
  multiply,
  ONE,
  Series,
  SINE_SERIES,
  squareRoot,
  subtract,
  times,
  type Wide,
  wide,
} from './wide.js';

const HALF_PI = wide(Math.PI / 2, 6.123233995736766e-17);
/** The next 53 bits. */
const HALF_PI_TAIL = -1.4973849048591698e-33;
/** 2/pi * 2^1216: enough bits to reduce the largest double. */
const TWO_OVER_PI = BigInt(
  '0xa2f9836e4e441529fc2757d1f534ddc0db6295993c439041fe5163abdebbc561b7246e3a424dd2e006492eea09d1921cfe1d' +
    'eb1cb129a73ee88235f52ebb4484e99c7026b45f7e413991d639835339f49c845f8bbdf9283b1ff897ffde05980fef2f118b5a' +
    '0a6d1f6d367ecf27cb09b74f463f669e5fea2d7527bac7ebe5f17b3d0739f78a5292ea6bfb5fb11f8d5d0856033046fc7b6bab',
);
const COSINE_SERIES = new Series(12, (n) => factorial(2 * n));
/** Below this, sin, tan and their inverses round to their argument. */
const TINY = 1e-9;

/** quarters * pi/2 + rest, with |rest| at most about pi/4. */
interface Angle {
  readonly quarters: number;
  readonly rest: Wide;
}

export function sin(x: number): number {
  return Math.abs(x) < TINY ? x : sine(reduce(x), 0).high;
}

export function cos(x: number): number {
  return sine(reduce(x), 1).high;
}

export function tan(x: number): number {
  if (Math.abs(x) < TINY) return x;
  const angle = reduce(x);
  return divide(sine(angle, 0), sine(angle, 1)).high;
}

export function asin(x: number): number {
  return Math.abs(x) < TINY ? x : Math.sign(x) * arc(wide(Math.abs(x)), otherLeg(x)).high;
}

export function acos(x: number): number {
  return mirrored(arc(otherLeg(x), wide(Math.abs(x))), x);
}

export function atan(x: number): number {
  return atan2(x, 1);
}

export function atan2(y: number, x: number): number {
  if (Number.isNaN(x) || Number.isNaN(y)) return NaN;
  const angle = mirrored(arcOfAnySize(Math.abs(y), Math.abs(x)), x);
  return hasMinus(y) ? -angle : angle;
}

function reduce(x: number): Angle {
  if (Math.abs(x) > 1e9 && Number.isFinite(x)) return reduceLarge(x);
  const quarters = Math.round(x / HALF_PI.high);
  const rough = subtract(wide(x), times(wide(HALF_PI.high), quarters));
  return { quarters, rest: subtract(rough, times(wide(HALF_PI.low, HALF_PI_TAIL), quarters)) };
}

/** Computes x / (pi/2) in fixed point, with 160 bits of fraction. */
function reduceLarge(x: number): Angle {
  const exponent = binaryExponent(x) - 52;
  const quotient = (BigInt(scaleByTwo(x, -exponent)) * TWO_OVER_PI) >> BigInt(1216 - 160 - exponent);
  const fraction = BigInt.asIntN(160, quotient);
  const high = Number(fraction);
  return {
    quarters: Number(((quotient - fraction) >> 160n) & 3n),
    rest: multiply(times(wide(high, Number(fraction - BigInt(high))), powerOfTwo(-160)), HALF_PI),
  };
}

function sine({ quarters, rest }: Angle, moreQuarters: number): Wide {
  const quadrant = quarters + moreQuarters;
  const z = minusSquare(rest);
  const value = quadrant & 1 ? COSINE_SERIES.at(z) : multiply(rest, SINE_SERIES.at(z));
  return quadrant & 2 ? wide(-value.high, -value.low) : value;
}

function minusSquare(x: Wide): Wide {
  return multiply(x, wide(-x.high, -x.low));
}

/** sqrt(1 - x^2). */
function otherLeg(x: number): Wide {
  return squareRoot(multiply(wide(1, -x), wide(1, x)));
}

/** Moves an angle of the first quadrant to the second if x is negative. */
function mirrored(angle: Wide, x: number): number {
  return hasMinus(x) ? subtract(times(HALF_PI, 2), angle).high : angle.high;
}

function arcOfAnySize(y: number, x: number): Wide {
  if (y === 0) return wide(0);
  if (y === x) return times(HALF_PI, 0.5);
  if (y / x < 1e-20) return wide(y / x);
  if (y / x > 1e20) return HALF_PI;
  const scale = -binaryExponent(x);
  return arc(wide(scaleByTwo(y, scale)), wide(scaleByTwo(x, scale)));
}

/** atan(y / x) in the first quadrant. */
function arc(y: Wide, x: Wide): Wide {
  if (y.high > x.high) return subtract(HALF_PI, arc(x, y));
  let tangent = divide(y, x);
  let factor = 1;
  // Each round halves the angle.
  for (; tangent.high > 0.2; factor *= 2) {
    tangent = divide(tangent, add(ONE, squareRoot(add(ONE, multiply(tangent, tangent)))));
  }
  return times(multiply(tangent, ARC_SERIES.at(minusSquare(tangent))), factor);
}
