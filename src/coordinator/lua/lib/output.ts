/**
 * Builds a string from many small pieces, and charges its memory chunk by chunk. There is one buffer per thread, so no
 * Lua code may run between `beginOutput` and `endOutput`.
 */

import { Buffer } from 'node:buffer';
import { latin1Slice, latin1Write } from '../../../base/system/bytes.js';
import { formatNumber } from '../number/format.js';
import { allocateString, checkStringLength } from '../runtime/errors.js';
import { flat } from '../runtime/flat.js';
import { step } from '../runtime/meter.js';
import { state } from '../runtime/state.js';

const CHUNK_BYTES = 8192;
/** Up to this length, a loop copies faster than a call into Node.js. */
const SHORT = 24;
/** The cost of converting a number other than a small integer to text. */
export const CONVERSION_STEPS = 20;

const chunk = Buffer.alloc(CHUNK_BYTES);
const fromBytes = String.fromCharCode as (...bytes: (number | undefined)[]) => string;
const output = { used: 0 };

export function beginOutput(): void {
  state.partialText = '';
  output.used = 0;
}

export function endOutput(): string {
  flush();
  const text = flat(state.partialText);
  state.partialText = '';
  return text;
}

/** Writes the low 8 bits. */
export function writeByte(byte: number): void {
  if (output.used === CHUNK_BYTES) flush();
  chunk[output.used++] = byte;
}

export function writeText(text: string): void {
  writeRange(text, 0, text.length);
}

export function writeRange(text: string, start: number, end: number): void {
  let { used } = output;
  if (end - start > SHORT || used > CHUNK_BYTES - SHORT) {
    writeLong(text.slice(start, end));
    return;
  }
  const bytes = chunk;
  for (let i = start; i < end; i++) bytes[used++] = text.charCodeAt(i);
  output.used = used;
}

/** Writes a text, replacing each byte that has an entry in `escapes`. */
export function writeEscaped(text: string, escapes: readonly (string | undefined)[]): void {
  const { length } = text;
  step(length >> 2);
  let { used } = output;
  for (let i = 0; i < length; i++) {
    const byte = text.charCodeAt(i);
    const escaped = escapes[byte];
    if (escaped === undefined && used < CHUNK_BYTES) chunk[used++] = byte;
    else {
      output.used = used;
      step(1);
      writeText(escaped ?? text.charAt(i));
      used = output.used;
    }
  }
  output.used = used;
}

/** `%.{precision}g`. */
export function writeNumber(x: number, precision: number): void {
  if ((x | 0) === x && x > 0 && precision >= 10) writeDigits(x | 0);
  else {
    step(CONVERSION_STEPS);
    writeText(formatNumber(x, precision));
  }
}

function writeDigits(value: number): void {
  if (output.used > CHUNK_BYTES - 10) flush();
  let at = output.used;
  for (let rest = value; rest > 0; rest = (rest / 10) | 0) at++;
  output.used = at;
  for (let rest = value; rest > 0; rest = (rest / 10) | 0) chunk[--at] = 48 + (rest % 10);
}

/** Joins two strings and charges for the second only: V8 links them, and copies once, when the result is read. */
export function append(text: string, more: string): string {
  checkStringLength(text.length + more.length);
  allocateString(more.length);
  return text + more;
}

function writeLong(text: string): void {
  step(5);
  if (text.length <= CHUNK_BYTES - output.used) output.used += latin1Write.call(chunk, text, output.used, text.length);
  else {
    flush();
    state.partialText = append(state.partialText, text);
  }
}

function flush(): void {
  step(5 + (output.used >> 3));
  state.partialText = append(state.partialText, chunkText(output.used));
  output.used = 0;
}

function chunkText(length: number): string {
  if (length > 12) return latin1Slice.call(chunk, 0, length);
  // Faster than a call into Node.js.
  const c = chunk;
  return fromBytes(c[0], c[1], c[2], c[3], c[4], c[5], c[6], c[7], c[8], c[9], c[10], c[11]).slice(0, length);
}
