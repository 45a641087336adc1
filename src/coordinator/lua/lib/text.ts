/** Metered operations on strings that several libraries share. */
import { STRING_BYTES } from '../runtime/errors.js';
import { allocate, step } from '../runtime/meter.js';

/** `indexOf` cannot be interrupted, so it gets at most this many positions and bytes of the needle at once. */
const CHUNK_BYTES = 4096;
const PREFIX = 16;

/** Charges a header only: V8 shares the bytes of a substring, and keeps all strings of one byte ready. */
export function substring(text: string, start: number, end: number): string {
  if (end - start > 1) allocate(STRING_BYTES);
  return text.slice(start, end);
}

/** What C sees of a string: the bytes before the first zero. */
export function untilZero(text: string): string {
  step(text.length >> 7);
  const end = text.indexOf('\0');
  return end < 0 ? text : text.slice(0, end);
}

/** The first index of `needle` at or after `start`, or -1. */
export function search(text: string, needle: string, start: number): number {
  const prefix = needle.length > PREFIX ? needle.slice(0, PREFIX) : needle;
  for (let at = start; at + needle.length <= text.length;) {
    const end = Math.min(at + CHUNK_BYTES + prefix.length, text.length);
    const found = (end < text.length ? text.slice(0, end) : text).indexOf(prefix, at);
    step(2 + (((found < 0 ? end : found) - at) >> 3));
    if (found >= 0 && (needle.length <= PREFIX || occursAt(text, needle, found))) return found;
    at = (found < 0 ? at + CHUNK_BYTES : found) + 1;
  }
  return -1;
}

export function occursAt(text: string, part: string, at: number): boolean {
  if (at + part.length > text.length) return false;
  step(2 + (part.length >> 6));
  return text.slice(at, at + part.length) === part;
}
