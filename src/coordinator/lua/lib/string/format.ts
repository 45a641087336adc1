/** string.format, as with glibc's printf and a 64-bit `long`. */

import {
  formatExponent,
  formatFixed,
  formatGeneral,
  formatGeneralWithZeros,
  hasMinus,
  integerDigits,
  nonFiniteText,
} from '../../number/format.js';
import { argumentError, checkInteger, checkNumber, checkString } from '../../runtime/arguments.js';
import { allocateString, checkStringLength, raise } from '../../runtime/errors.js';
import { flat } from '../../runtime/flat.js';
import { step } from '../../runtime/meter.js';
import type { LuaValue } from '../../runtime/table.js';
import { castToUnsigned } from '../binary.js';
import { beginOutput, CONVERSION_STEPS, endOutput, writeEscaped } from '../output.js';
import { untilZero } from '../text.js';
import { cached } from './cache.js';

/** A conversion, and the literal text before it. */
interface Directive {
  readonly before: string;
  readonly letter: string;
  readonly width: number;
  /** -1 if none is given. */
  readonly precision: number;
  readonly alignLeft: boolean;
  readonly padWithZeros: boolean;
  readonly alternate: boolean;
  /** The sign of a number that is not negative. */
  readonly plus: string;
  readonly mistake: string | undefined;
}

const DIRECTIVE = /%([-+ #0]*)(\d{0,2})(?:\.(\d{0,2}))?(.?)/gs;
/** From this length on, `%s` without a precision keeps zero bytes. */
const LONG_STRING = 100;
const QUOTED = Object.assign(new Array<string | undefined>(256).fill(undefined), {
  0: '\\000',
  10: '\\\n',
  13: '\\r',
  34: '\\"',
  92: '\\\\',
});

const compileFormat = cached((source): { directives: Directive[]; rest: string } => {
  const directives: Directive[] = [];
  let literal = '';
  let at = 0;
  for (const found of source.matchAll(DIRECTIVE)) {
    literal += source.slice(at, found.index);
    at = found.index + found[0].length;
    if (found[0] === '%%') literal += '%';
    else {
      directives.push(directiveOf(literal, found));
      literal = '';
    }
  }
  return { directives, rest: literal + source.slice(at) };
});

function directiveOf(before: string, [, flags = '', width, precision, letter = '']: string[]): Directive {
  return {
    before,
    letter,
    width: Number(width),
    precision: Number(precision ?? -1),
    alignLeft: flags.includes('-'),
    padWithZeros: flags.includes('0') && !flags.includes('-'),
    alternate: flags.includes('#'),
    plus: ['+', ' '].find((flag) => flags.includes(flag)) ?? '',
    mistake: mistakeIn(flags, letter),
  };
}

function mistakeIn(flags: string, letter: string): string | undefined {
  if (flags.length > 5) return 'invalid format (repeated flags)';
  if (letter >= '0' && letter <= '9') return 'invalid format (width or precision too long)';
  if (letter !== '' && 'sdiouxXeEfgGcq'.includes(letter)) return undefined;
  return `invalid option '%${letter === '\0' ? '' : letter}' to 'format'`;
}

export function format(...args: LuaValue[]): string {
  const { directives, rest } = compileFormat(checkString(args, 1));
  let text = '';
  for (let i = 0; i < directives.length; i++) {
    const directive = directives[i] as Directive;
    if (i + 2 > args.length) argumentError(i + 2, 'no value');
    if (directive.mistake !== undefined) raise(directive.mistake);
    const piece = convert(directive, args, i + 2);
    checkStringLength(text.length + directive.before.length + piece.length);
    text += directive.before + piece;
  }
  allocateString(text.length + rest.length);
  return flat(text + rest);
}

function convert(directive: Directive, args: LuaValue[], position: number): string {
  step(3);
  switch (directive.letter) {
    case 's':
      return convertString(directive, checkString(args, position));
    case 'd':
    case 'i': {
      const value = checkInteger(args, position);
      return padInteger(directive, value < 0 ? '-' : directive.plus, integerDigits(Math.abs(value)));
    }
    case 'x':
    case 'X':
      return convertUnsigned(directive, checkNumber(args, position), 16);
    case 'o':
      return convertUnsigned(directive, checkNumber(args, position), 8);
    case 'u':
      return convertUnsigned(directive, checkNumber(args, position), 10);
    case 'c': {
      const value = checkNumber(args, position);
      return untilZero(pad(directive, String.fromCharCode(Math.abs(value) < 0x8000_0000 ? value & 255 : 0)));
    }
    case 'q':
      beginOutput();
      writeEscaped(checkString(args, position), QUOTED);
      return `"${endOutput()}"`;
    default: {
      const text = convertFloat(directive, checkNumber(args, position));
      return directive.letter === 'E' || directive.letter === 'G' ? text.toUpperCase() : text;
    }
  }
}

function convertString(directive: Directive, text: string): string {
  if (directive.precision >= 0) return pad(directive, untilZero(text.slice(0, directive.precision)));
  return text.length >= LONG_STRING ? text : pad(directive, untilZero(text));
}

function convertUnsigned(directive: Directive, x: number, base: number): string {
  step(8);
  const value = castToUnsigned(x);
  const digits = (value >>> 0 === value ? value : BigInt.asUintN(64, BigInt(value))).toString(base);
  let prefix = '';
  if (directive.alternate && base === 16 && value !== 0) prefix = '0x';
  if (directive.alternate && base === 8) {
    const lacksZero = value === 0 ? directive.precision === 0 : directive.precision <= digits.length;
    if (lacksZero) prefix = '0';
  }
  const text = padInteger(directive, prefix, digits);
  return directive.letter === 'X' ? text.toUpperCase() : text;
}

function convertFloat(directive: Directive, x: number): string {
  const { letter, alternate } = directive;
  const sign = hasMinus(x) ? '-' : directive.plus;
  if (!Number.isFinite(x)) return pad(directive, sign + nonFiniteText(x));
  const precision = directive.precision < 0 ? 6 : directive.precision;
  step(CONVERSION_STEPS + 2 * precision);
  let digits: string;
  if (letter === 'f') digits = formatFixed(Math.abs(x), precision);
  else if (letter === 'e' || letter === 'E') digits = formatExponent(Math.abs(x), precision);
  else digits = (alternate ? formatGeneralWithZeros : formatGeneral)(Math.abs(x), precision || 1);
  step(digits.length);
  return padNumber(directive, sign, alternate && !digits.includes('.') ? digits.replace(/e|$/, '.$&') : digits);
}

function padInteger(directive: Directive, prefix: string, digits: string): string {
  if (directive.precision < 0) return padNumber(directive, prefix, digits);
  return pad(directive, prefix + (digits === '0' ? '' : digits).padStart(directive.precision, '0'));
}

function padNumber(directive: Directive, prefix: string, digits: string): string {
  if (directive.padWithZeros) return prefix + digits.padStart(directive.width - prefix.length, '0');
  return pad(directive, prefix + digits);
}

function pad({ width, alignLeft }: Directive, text: string): string {
  if (text.length >= width) return text;
  return alignLeft ? text.padEnd(width) : text.padStart(width);
}
