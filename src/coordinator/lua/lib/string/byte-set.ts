/** The character classes of patterns, in the C locale. */

/** 256 bits. */
export type ByteSet = Int32Array;

/** The first and the last byte of each range. */
const CLASS_RANGES: Readonly<Record<string, string>> = {
  a: 'AZaz',
  c: '\0\x1f\x7f\x7f',
  d: '09',
  l: 'az',
  p: '!/:@[`{~',
  s: '\t\r  ',
  u: 'AZ',
  w: '09AZaz',
  x: '09AFaf',
  z: '\0\0',
};

export const ANY_BYTE: ByteSet = new Int32Array(8).fill(-1);
/** By byte, made at first use. */
const literals: ByteSet[] = [];
const classes: ByteSet[] = [];

export function has(set: ByteSet, byte: number): boolean {
  return bitOf(set, byte) === 1;
}

export function bitOf(set: ByteSet, byte: number): number {
  return ((set[byte >> 5] as number) >> byte) & 1;
}

export function literalSet(byte: number): ByteSet {
  literals[byte] ??= addRange(new Int32Array(8), byte, byte);
  return literals[byte];
}

/** What `%` and this byte match. */
export function escapedSet(byte: number): ByteSet {
  classes[byte] ??= classSet(byte) ?? literalSet(byte);
  return classes[byte];
}

/** The set of bytes that the pattern `[body]` matches. */
export function bracketSet(body: string): ByteSet {
  const set = new Int32Array(8);
  const negated = body[0] === '^';
  for (let at = negated ? 1 : 0; at < body.length; at++) {
    const byte = body.charCodeAt(at);
    if (body[at] === '%') {
      // After a range that ends in `%`, a last `%` escapes the closing bracket.
      const more = escapedSet((body[++at] ?? ']').charCodeAt(0));
      for (let word = 0; word < 8; word++) (set[word] as number) |= more[word] as number;
    } else {
      if (body[at + 1] === '-' && at + 2 < body.length) at += 2;
      addRange(set, byte, body.charCodeAt(at));
    }
  }
  return negated ? complement(set) : set;
}

function classSet(letter: number): ByteSet | undefined {
  const ranges = CLASS_RANGES[String.fromCharCode(letter | 32)];
  if (ranges === undefined) return undefined;
  const set = new Int32Array(8);
  for (let i = 0; i < ranges.length; i += 2) addRange(set, ranges.charCodeAt(i), ranges.charCodeAt(i + 1));
  return letter & 32 ? set : complement(set);
}

function addRange(set: ByteSet, first: number, last: number): ByteSet {
  for (let byte = first; byte <= last; byte = (byte | 31) + 1) {
    (set[byte >> 5] as number) |= (-1 << byte) & (-1 >>> ~Math.min(last, byte | 31));
  }
  return set;
}

function complement(set: ByteSet): ByteSet {
  return set.map((word) => ~word);
}
