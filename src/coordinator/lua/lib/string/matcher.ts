/** Matches a compiled pattern by backtracking, without recursion. It charges as it goes, so it can be interrupted. */
import { byteAt } from '../../number/parse.js';
import { raise } from '../../runtime/errors.js';
import { step } from '../../runtime/meter.js';
import type { LuaValue } from '../../runtime/table.js';
import { writeRange, writeText } from '../output.js';
import { occursAt, search, substring } from '../text.js';
import { ANY_BYTE, type ByteSet, bitOf, has } from './byte-set.js';
import { type Item, MAX_CAPTURES, type Pattern } from './pattern.js';

const FAILED = -1;
/** The most bytes that a repetition gives back between two charges. */
const STRIDE = 1024;

/** The last match. Read it and its captures before any Lua code runs. */
export const matched = { start: 0, end: 0 };
/** The start and the end of each capture. */
const bounds = new Int32Array(2 * MAX_CAPTURES);

/** Looks for the first match at or after `from`. */
export function findMatch(pattern: Pattern, text: string, from: number): boolean {
  const { anchored, opening, first, literal } = pattern;
  if (literal !== undefined) {
    matched.start = search(text, literal, from);
    matched.end = matched.start + literal.length;
    return matched.start >= 0;
  }
  if (opening !== undefined && !anchored && first?.next === undefined) return findRun(first as Item, text, from);
  for (let start = from; start <= text.length; start++) {
    if (opening !== undefined && !anchored) start = skip(opening, 0, text, start, text.length);
    const end = matchAt(first, text, start);
    if (end !== FAILED) {
      matched.start = start;
      matched.end = end;
      return true;
    }
    if (anchored) break;
  }
  return false;
}

/** The short way for a pattern that is one class, alone or with `+`. */
function findRun({ set, least }: Item, text: string, from: number): boolean {
  step(3);
  const start = skip(set, 0, text, from, text.length);
  matched.start = start;
  matched.end = least === 0 ? start + 1 : skip(set, 1, text, start + 1, text.length);
  return start < text.length;
}

/** A capture of the last match, counted from 0. In a pattern without captures, the whole match is the first. */
export function capture(pattern: Pattern, text: string, index: number): string | number {
  step(2);
  if (index >= pattern.captures.length) {
    return index === 0 ? substring(text, matched.start, matched.end) : raise('invalid capture index');
  }
  const kind = pattern.captures[index];
  const start = bounds[2 * index] as number;
  if (kind === 'text') return substring(text, start, bounds[2 * index + 1] as number);
  return kind === 'position' ? start + 1 : raise('unfinished capture');
}

/** Writes a capture to the output without making a string of it. */
export function writeCapture(pattern: Pattern, text: string, index: number): void {
  if (pattern.captures[index] !== 'text') writeText(`${capture(pattern, text, index)}`);
  else writeRange(text, bounds[2 * index] as number, bounds[2 * index + 1] as number);
}

/** Appends the pattern's explicit captures to `values`. */
export function addCaptures(pattern: Pattern, text: string, values: LuaValue[]): LuaValue[] {
  for (let i = 0; i < pattern.captures.length; i++) values.push(capture(pattern, text, i));
  return values;
}

/** Returns the end of the match. */
function matchAt(first: Item | undefined, text: string, start: number): number {
  let at = start;
  for (let item = first; item !== undefined; item = item.next) {
    step(2);
    at = advance(item, text, at);
    while (at === FAILED) {
      item = item.choice;
      if (item === undefined) return FAILED;
      at = retry(item, text);
    }
  }
  return at;
}

/** The position after an item's first way to match. */
function advance(item: Item, text: string, at: number): number {
  switch (item.kind) {
    case 'byte':
      return at < text.length && has(item.set, text.charCodeAt(at)) ? at + 1 : FAILED;
    case 'greedy':
      item.earliest = at + item.least;
      item.end = at + Math.min(text.length - at, item.operand);
      if (item.set !== ANY_BYTE) item.end = skip(item.set, 1, text, at, item.end);
      return item.end < item.earliest ? FAILED : item.end;
    case 'mark':
      bounds[item.operand] = at;
      return at;
    case 'lazy':
      item.end = at;
      return at;
    case 'end':
      return at === text.length ? at : FAILED;
    default:
      return advanceRare(item, text, at);
  }
}

/** Apart from `advance`, which must stay small enough for V8 to inline. */
function advanceRare({ kind, set, operand, text: detail }: Item, text: string, at: number): number {
  if (kind === 'error') raise(detail);
  if (kind === 'balance') return skipBalanced(text, at, detail.charCodeAt(0), detail.charCodeAt(1));
  if (kind === 'frontier') {
    return has(set, byteAt(text, at)) && !has(set, at === 0 ? 0 : text.charCodeAt(at - 1)) ? at : FAILED;
  }
  const earlier = text.slice(bounds[2 * operand], bounds[2 * operand + 1]);
  return occursAt(text, earlier, at) ? at + earlier.length : FAILED;
}

/** The position after a repetition's next way to match. */
function retry(item: Item, text: string): number {
  if (item.kind === 'greedy') return shrink(item, text);
  return item.end < text.length && has(item.set, text.charCodeAt(item.end)) ? ++item.end : FAILED;
}

/** Gives back one byte, and more while the next item is sure to fail. */
function shrink(item: Item, text: string): number {
  const { earliest, next } = item;
  let end = item.end - 1;
  if (next?.kind === 'byte') {
    const stop = Math.max(earliest, end - STRIDE);
    while (end > stop && !has(next.set, text.charCodeAt(end))) end--;
    step((item.end - end) >> 2);
  }
  item.end = end;
  return end < earliest ? FAILED : end;
}

/** Skips the bytes inside a set (`bit` 1) or outside it (0). */
function skip(set: ByteSet, bit: number, text: string, start: number, end: number): number {
  let at = start;
  while (at < end && bitOf(set, text.charCodeAt(at)) === bit) if ((++at & 15) === 0) step(6);
  return at;
}

function skipBalanced(text: string, start: number, open: number, close: number): number {
  if (byteAt(text, start) !== open) return FAILED;
  for (let at = start + 1, depth = 1; at < text.length; at++) {
    if ((at & 3) === 0) step(1);
    const byte = text.charCodeAt(at);
    if (byte === close) depth--;
    else if (byte === open) depth++;
    if (depth === 0) return at + 1;
  }
  return FAILED;
}
