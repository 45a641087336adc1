/** string.find, string.match and string.gmatch. */
import { checkString, optInteger } from '../../runtime/arguments.js';
import { allocate, step } from '../../runtime/meter.js';
import type { LuaFunction, LuaResults, LuaValue } from '../../runtime/table.js';
import { isTruthy, NONE } from '../../runtime/values.js';
import { beforeAltering, watch } from '../../runtime/watch.js';
import { search } from '../text.js';
import { bracketSet, has } from './byte-set.js';
import { addCaptures, capture, findMatch, matched } from './matcher.js';
import { compilePattern, type Pattern } from './pattern.js';

const SPECIAL = bracketSet('-^$*+?.([%%');
const ITERATOR_BYTES = 128;
/** An iterator keeps its compiled pattern alive, cached or not. */
const BYTES_PER_PATTERN_BYTE = 64;

export function find(...args: LuaValue[]): LuaResults {
  const text = checkString(args, 1);
  const source = checkString(args, 2);
  const from = startOf(text, optInteger(args, 3, 1));
  if (isTruthy(args[3]) || isPlain(source)) {
    const at = search(text, source, from);
    return at < 0 ? undefined : [at + 1, at + source.length];
  }
  const pattern = compilePattern(source);
  return findMatch(pattern, text, from) ? addCaptures(pattern, text, [matched.start + 1, matched.end]) : undefined;
}

export function match(...args: LuaValue[]): LuaResults {
  const text = checkString(args, 1);
  const pattern = compilePattern(checkString(args, 2));
  return findMatch(pattern, text, startOf(text, optInteger(args, 3, 1))) ? results(pattern, text) : undefined;
}

export function gmatch(...args: LuaValue[]): LuaFunction {
  const text = checkString(args, 1);
  const source = checkString(args, 2);
  allocate(ITERATOR_BYTES + BYTES_PER_PATTERN_BYTE * source.length);
  // Here `^` is an ordinary character.
  const pattern = compilePattern(source[0] === '^' ? `%${source}` : source);
  const watched = watch.loading;
  let from = 0;
  return () => {
    if (!findMatch(pattern, text, from)) return NONE;
    if (watched) beforeAltering();
    from = Math.max(matched.end, matched.start + 1);
    return results(pattern, text);
  };
}

function results(pattern: Pattern, text: string): LuaResults {
  return pattern.captures.length > 1 ? addCaptures(pattern, text, []) : capture(pattern, text, 0);
}

function startOf(text: string, position: number): number {
  return Math.max(0, Math.min(position < 0 ? text.length + position : position - 1, text.length)) | 0;
}

function isPlain(source: string): boolean {
  step(source.length >> 2);
  for (let i = 0; i < source.length && source.charCodeAt(i) !== 0; i++) {
    if (has(SPECIAL, source.charCodeAt(i))) return false;
  }
  return true;
}
