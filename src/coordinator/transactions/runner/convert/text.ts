/** Bytes and numbers as strings of one byte per character. */

import { createHash } from 'node:crypto';
import { latin1Slice } from '../../../../base/system/bytes.js';

/** Up to this length, building a string in JavaScript is faster than a call into Node. */
const SHORT = 16;
/** A reusable list of character codes for each length. */
const CODES: readonly number[][] = Array.from({ length: SHORT + 1 }, (_, length) => Array.from({ length }, () => 0));

export function textAt(bytes: Buffer, start: number, length: number): string {
  if (length > SHORT) return latin1Slice.call(bytes, start, start + length);
  const codes = CODES[length] as number[];
  for (let i = 0; i < length; i++) codes[i] = bytes[start + i] as number;
  return String.fromCharCode(...codes);
}

export function sha1Of(text: string): string {
  return createHash('sha1').update(text, 'latin1').digest('hex');
}

/** The part before the first NUL, where Redis treats a Lua string as a C string. */
export function untilNul(text: string): string {
  const end = text.indexOf('\0');
  return end < 0 ? text : text.slice(0, end);
}

/** The shortest digits that identify the number, in the notation of Redis's replies. */
export function doubleToText(x: number): string {
  if (Number.isSafeInteger(x)) return `${x}`;
  if (x < 0) return `-${doubleToText(-x)}`;
  if (!Number.isFinite(x)) return x > 0 ? 'inf' : 'nan';
  if (x >= 0.001 && x < 10_000) return `${x}`;
  if (Number.isInteger(x) && x <= 2 ** 62) return `${BigInt(x)}`;
  const scientific = x.toExponential();
  const mark = scientific.indexOf('e');
  const digits = scientific.slice(0, mark).replace('.', '');
  const powerOfLastDigit = Number(scientific.slice(mark + 1)) - digits.length + 1;
  if (powerOfLastDigit <= -7 || powerOfLastDigit >= 8) return scientific;
  return powerOfLastDigit < 0 ? `${x}` : digits + '0'.repeat(powerOfLastDigit);
}
