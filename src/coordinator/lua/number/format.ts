/**
 * Numbers as text, with the digits of C's printf. JavaScript's conversions are exact too, but they round a tie away
 * from zero, and C rounds it to even.
 */
import { POWERS_OF_TEN, scaleByTwo } from './powers.js';

const ZERO = 48;

/** Lua's text for a number: `%.14g`. NaN has no sign, because the sign depends on the CPU. */
export function numberToString(x: number): string {
  if ((x | 0) === x && x !== 0) return `${x}`;
  return formatNumber(x, 14);
}

/** `%.{precision}g` of any number. */
export function formatNumber(x: number, precision: number): string {
  const size = Math.abs(x);
  const text = Number.isFinite(x) ? formatGeneral(size, precision) : nonFiniteText(x);
  return hasMinus(x) ? `-${text}` : text;
}

export function hasMinus(x: number): boolean {
  return x < 0 || Object.is(x, -0);
}

/** Without the sign. */
export function nonFiniteText(x: number): string {
  return Number.isNaN(x) ? 'nan' : 'inf';
}

/** The digits of an integer x >= 0. */
export function integerDigits(x: number): string {
  if (x < 2e9) return `${x | 0}`;
  if (x > 1e15) return `${BigInt(x)}`;
  // V8 converts two small integers faster than one double.
  const high = Math.floor(x / 1e8);
  return `${high | 0}${`${(x - high * 1e8 + 1e8) | 0}`.slice(1)}`;
}

/** `%.{decimals}f` of a finite x >= 0. */
export function formatFixed(x: number, decimals: number): string {
  const scaled = roundScaled(x, decimals);
  if (scaled >= 0) return withPoint(integerDigits(scaled), decimals);
  if (Number.isInteger(x)) return withPoint(integerDigits(x) + '0'.repeat(decimals), decimals);
  return (isTie(x, decimals) && roundedDownToEven(x.toFixed(decimals + 1))) || x.toFixed(decimals);
}

/** `%.{decimals}e` of a finite x >= 0. */
export function formatExponent(x: number, decimals: number): string {
  const text = x.toExponential(decimals);
  const mark = text.indexOf('e');
  const exponent = Number(text.slice(mark + 1));
  const even = isTie(x, decimals - exponent) && roundedDownToEven(x.toExponential(decimals + 1).slice(0, decimals + 3));
  const size = Math.abs(exponent);
  return `${even || text.slice(0, mark)}${exponent < 0 ? 'e-' : 'e+'}${size < 10 ? '0' : ''}${size}`;
}

/** `%.{precision}g` of a finite x >= 0, for a precision of 1 or more. */
export function formatGeneral(x: number, precision: number): string {
  if (precision <= 15 && x < (POWERS_OF_TEN[precision] as number) - 1) {
    if (Number.isInteger(x)) return integerDigits(x);
    if (x >= 0.1) {
      // Prices and the like. If a few digits identify x, then all others up to the 15th are zero.
      const thousandths = Math.round(x * 1000);
      if (precision >= 9 && x < 1e6 && thousandths / 1000 === x) return withThousandths(thousandths | 0);
      let whole = 0;
      while (x >= (POWERS_OF_TEN[whole] as number)) whole++;
      return withoutTrailingZeros(formatFixed(x, precision - whole));
    }
  }
  const text = formatGeneralWithZeros(x, precision);
  const mark = text.indexOf('e');
  return mark < 0 ? withoutTrailingZeros(text) : withoutTrailingZeros(text.slice(0, mark)) + text.slice(mark);
}

/** Like formatGeneral, but keeps trailing zeros, as the flag `#` asks. */
export function formatGeneralWithZeros(x: number, precision: number): string {
  const text = formatExponent(x, precision - 1);
  const mark = text.indexOf('e');
  const exponent = Number(text.slice(mark + 1));
  if (exponent < -4 || exponent >= precision) return text;
  return withPoint(text.charAt(0) + text.slice(2, mark), precision - 1 - exponent);
}

/**
 * The integer nearest to x * 10^decimals, or -1 if doubles cannot tell. The rounding of the product is monotonic, so it
 * can land on a midpoint between two integers but never cross one.
 */
function roundScaled(x: number, decimals: number): number {
  if (decimals >= POWERS_OF_TEN.length) return -1;
  const scaled = x * (POWERS_OF_TEN[decimals] as number);
  const below = Math.floor(scaled);
  if (scaled > 1e15 || scaled - below === 0.5) return -1;
  return scaled - below < 0.5 ? below : below + 1;
}

/** Whether x is exactly halfway between two multiples of 10^-decimals. */
function isTie(x: number, decimals: number): boolean {
  if (decimals >= 0) return scaleByTwo(x, decimals + 1) % 2 === 1;
  const unit = POWERS_OF_TEN[-decimals];
  return unit !== undefined && x % unit === unit / 2;
}

/** Drops the final 5 of a tie if that leaves an even digit. */
function roundedDownToEven(tie: string): string | undefined {
  const text = tie.slice(0, tie.endsWith('.5') ? -2 : -1);
  return text.charCodeAt(text.length - 1) % 2 === 0 ? text : undefined;
}

function withThousandths(thousandths: number): string {
  let fraction = 1000 + (thousandths % 1000);
  while (fraction % 10 === 0) fraction /= 10;
  return `${(thousandths / 1000) | 0}.${`${fraction}`.slice(1)}`;
}

function withPoint(digits: string, decimals: number): string {
  if (decimals === 0) return digits;
  const whole = digits.length - decimals;
  return whole > 0 ? `${digits.slice(0, whole)}.${digits.slice(whole)}` : `0.${'0'.repeat(-whole)}${digits}`;
}

function withoutTrailingZeros(text: string): string {
  let end = text.length;
  if (text.charCodeAt(end - 1) !== ZERO || !text.includes('.')) return text;
  while (text.charCodeAt(end - 1) === ZERO) end--;
  return text.slice(0, text[end - 1] === '.' ? end - 1 : end);
}
