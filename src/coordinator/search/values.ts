/** What stands in a query's braces and brackets: tags, ranges, circles and vectors. */
import type { ByteString, VectorField } from './definition.js';
import { punctuationUnescaped, type Scanner, unescaped } from './scanner.js';

export interface Word {
  readonly kind: 'exact' | 'prefix' | 'suffix' | 'infix';
  readonly text: ByteString;
}

interface Range {
  readonly min: number;
  readonly max: number;
  readonly excludesMin: boolean;
  readonly excludesMax: boolean;
}

interface Circle {
  readonly longitude: number;
  readonly latitude: number;
  readonly metres: number;
}

const LATITUDE_MAX = 85.05112878;
const METRES = new Map(Object.entries({ m: 1, km: 1000, ft: 0.3048, mi: 1609.34 }));
const BARE_TAG = /(?:[^\\|{}*\0-\x20]|\\.|[\0-\x20]+(?=[^|{}*\0-\x20]))+/sy;
const QUOTED = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/sy;
export const WILDCARD: RegExp = /w['"]/y;

/** The text between the quotes that come next, with its escapes. */
export function quoted(scanner: Scanner): ByteString | undefined {
  return scanner.match(QUOTED)?.slice(1, -1);
}

/** A word with its stars. `read` returns undefined if there is no word. */
export function starred(scanner: Scanner, read: () => ByteString | undefined): Word {
  const isOpen = scanner.take('*');
  const text = read() ?? scanner.fail();
  const goesOn = scanner.takeHere('*');
  if (text === '' && (isOpen || goesOn)) scanner.fail('Syntax error', scanner.at - 1);
  return { kind: isOpen ? (goesOn ? 'infix' : 'suffix') : goesOn ? 'prefix' : 'exact', text };
}

export function tag(scanner: Scanner): Word {
  return starred(scanner, () => {
    const parameter = scanner.isModern ? scanner.wordParameter() : undefined;
    if (parameter !== undefined) return punctuationUnescaped(parameter);
    if (scanner.isModern && scanner.sees(WILDCARD)) scanner.fail('Wildcard patterns are not supported');
    if (scanner.sees(/["$]/y)) scanner.needsModern();
    const inQuotes = scanner.isModern ? quoted(scanner) : undefined;
    if (inQuotes !== undefined) return punctuationUnescaped(inQuotes);
    const text = scanner.match(BARE_TAG)?.replace(/\\.|[\0-\x20]+/gs, (one) => (one[0] === '\\' ? one : ' '));
    return text === undefined ? undefined : unescaped(text);
  });
}

/** Two bounds, or in dialect 2 one number, before the closing bracket. */
export function range(scanner: Scanner): Range {
  const excludesMin = scanner.take('(');
  const min = scanner.number();
  if (!excludesMin && scanner.sees(/\s*(?:\]|$)/y)) {
    if (scanner.sees(/\s*\]/y)) scanner.needsModern();
    return { min, max: min, excludesMin, excludesMax: false };
  }
  scanner.take(',');
  const excludesMax = scanner.take('(');
  return { min, max: scanner.number(), excludesMin, excludesMax };
}

/** The range of `<`, `<=`, `>`, `>=` or `==` and a number. That of `!=` is to be negated. */
export function comparison(operator: string, value: number): Range {
  return {
    min: operator[0] === '<' ? Number.NEGATIVE_INFINITY : value,
    max: operator[0] === '>' ? Number.POSITIVE_INFINITY : value,
    excludesMin: operator === '>',
    excludesMax: operator === '<',
  };
}

export function circle(scanner: Scanner): Circle {
  const longitude = scanner.number((value) => Math.abs(value) <= 180, 'Invalid longitude');
  const latitude = scanner.number((value) => Math.abs(value) <= LATITUDE_MAX, 'Invalid latitude');
  const radius = scanner.number((value) => value > 0, 'Invalid radius');
  const start = scanner.at;
  const unit = METRES.get((scanner.wordParameter() ?? scanner.name()).toLowerCase());
  return { longitude, latitude, metres: radius * (unit ?? scanner.fail('Invalid unit', start)) };
}

export function vector(scanner: Scanner, { dimensions }: VectorField): ByteString {
  scanner.take('');
  const start = scanner.at;
  const bytes = scanner.parameter() ?? scanner.fail();
  if (bytes.length !== 4 * dimensions) scanner.fail(`Vector has ${bytes.length} bytes, not ${4 * dimensions},`, start);
  for (let at = 2; at < bytes.length; at += 4) {
    // The exponent of an infinity or NaN has only ones.
    if (bytes.charCodeAt(at) >= 0x80 && (bytes.charCodeAt(at + 1) & 0x7f) === 0x7f)
      scanner.fail('Vector has a number that is not finite', start);
  }
  return bytes;
}
