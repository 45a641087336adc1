/** string.gsub. */

import { byteAt } from '../../number/parse.js';
import { index } from '../../runtime/access.js';
import { argumentError, checkString, optInt } from '../../runtime/arguments.js';
import { call } from '../../runtime/calls.js';
import { allocateString, raise, STRING_BYTES } from '../../runtime/errors.js';
import { flat } from '../../runtime/flat.js';
import { step } from '../../runtime/meter.js';
import { type LuaFunction, LuaTable, type LuaValue } from '../../runtime/table.js';
import { first, isTruthy, toText, typeName } from '../../runtime/values.js';
import { append, beginOutput, endOutput, writeByte, writeRange } from '../output.js';
import { addCaptures, capture, findMatch, matched, writeCapture } from './matcher.js';
import { compilePattern, type Pattern } from './pattern.js';

const PERCENT = 37;
const ZERO = 48;
const SHORT = 1024;

export function gsub(...args: LuaValue[]): LuaValue[] {
  const text = checkString(args, 1);
  const pattern = compilePattern(checkString(args, 2));
  const limit = Math.min(optInt(args, 4, text.length + 1), pattern.anchored ? 1 : text.length + 1);
  const replacement = args[2];
  if (typeof replacement === 'function' || replacement instanceof LuaTable) {
    return replaceByLookup(text, pattern, replacement, limit);
  }
  const template = toText(replacement) ?? argumentError(3, 'string/function/table expected');
  const { literal } = pattern;
  if (literal !== undefined && text.length + template.length <= SHORT && !template.includes('%')) {
    return replaceLiteral(text, literal, template, limit);
  }
  return replaceByTemplate(text, pattern, template, limit);
}

/** The common case, for inputs so short that it need not be interruptible. */
function replaceLiteral(text: string, literal: string, replacement: string, limit: number): LuaValue[] {
  let count = 0;
  let copied = 0;
  let result = '';
  for (let at = text.indexOf(literal); at >= 0 && count < limit; at = text.indexOf(literal, copied), count++) {
    result += text.slice(copied, at) + replacement;
    copied = at + literal.length;
  }
  step(4 * count + (text.length >> 3));
  allocateString(result.length + 2 * STRING_BYTES * count + text.length - copied);
  return [flat(result + text.slice(copied)), count];
}

function replaceByTemplate(text: string, pattern: Pattern, template: string, limit: number): LuaValue[] {
  let count = 0;
  let copied = 0;
  beginOutput();
  for (let from = 0; count < limit && findMatch(pattern, text, from); count++) {
    writeRange(text, copied, matched.start);
    writeTemplate(text, pattern, template);
    copied = matched.end;
    from = Math.max(copied, matched.start + 1);
  }
  if (count === 0) return [text, 0];
  writeRange(text, copied, text.length);
  return [endOutput(), count];
}

function writeTemplate(text: string, pattern: Pattern, template: string): void {
  step(1 + (template.length >> 1));
  for (let at = 0; at < template.length; at++) {
    const isEscaped = template.charCodeAt(at) === PERCENT;
    const byte = byteAt(template, isEscaped ? ++at : at);
    if (!isEscaped || byte < ZERO || byte > ZERO + 9) writeByte(byte);
    else if (byte === ZERO) writeRange(text, matched.start, matched.end);
    else writeCapture(pattern, text, byte - ZERO - 1);
  }
}

/** Runs Lua code, so it cannot use the shared output buffer. */
function replaceByLookup(text: string, pattern: Pattern, source: LuaFunction | LuaTable, limit: number): LuaValue[] {
  let count = 0;
  let copied = 0;
  let result = '';
  for (let from = 0; count < limit && findMatch(pattern, text, from); count++) {
    const { start, end } = matched;
    from = Math.max(end, start + 1);
    const value = lookUp(text, pattern, source);
    if (!isTruthy(value)) continue;
    if (start > copied) result = append(result, text.slice(copied, start));
    result = append(result, toText(value) ?? raise(`invalid replacement value (a ${typeName(value)})`));
    copied = end;
  }
  return [flat(append(result, text.slice(copied))), count];
}

function lookUp(text: string, pattern: Pattern, source: LuaFunction | LuaTable): LuaValue {
  step(4);
  if (typeof source !== 'function') return index(source, capture(pattern, text, 0));
  if (pattern.captures.length > 1) return first(call(source, ...addCaptures(pattern, text, [])));
  return first(call(source, capture(pattern, text, 0)));
}
