/**
 * cjson.encode. `slots` counts what Redis would have on Lua's stack: its size limits the nesting, and so our recursion,
 * whatever the settings allow.
 */

import { raise } from '../../runtime/errors.js';
import { step } from '../../runtime/meter.js';
import { noteNesting } from '../../runtime/native-stack.js';
import { LuaTable, type LuaValue } from '../../runtime/table.js';
import { isTruthy, MAX_RESULTS, typeName } from '../../runtime/values.js';
import { beginOutput, endOutput, writeByte, writeEscaped, writeNumber, writeText } from '../output.js';
import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COLON,
  COMMA,
  ESCAPE_LETTERS,
  ESCAPED_CHARACTERS,
  LONG_STRING,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
} from './bytes.js';
import { ARRAY_MARK, JSON_NULL, type Settings } from './settings.js';

const NO_ARRAY = -1;
const NEEDS_ESCAPE = /[^ !#-.0-[\]-~\x80-\xff]/;
/** By byte, filled at first use. */
const escapes: (string | undefined)[] = [];

export function encodeJson(value: LuaValue, settings: Settings): string {
  while (escapes.length < 256) escapes.push(escapeOf(escapes.length));
  beginOutput();
  encode(value, settings, 1, 1);
  return endOutput();
}

function escapeOf(byte: number): string | undefined {
  const short = ESCAPED_CHARACTERS.indexOf(String.fromCharCode(byte));
  if (short >= 0) return `\\${ESCAPE_LETTERS[short]}`;
  return byte < 32 || byte === 127 ? `\\u${byte.toString(16).padStart(4, '0')}` : undefined;
}

function encode(value: LuaValue, settings: Settings, depth: number, slots: number): void {
  step(3);
  if (typeof value === 'string') encodeString(value);
  else if (typeof value === 'number') encodeNumber(value, settings);
  else if (typeof value === 'boolean') writeText(value ? 'true' : 'false');
  else if (value instanceof LuaTable) {
    if (depth > settings.encodeDepth || slots + 3 > MAX_RESULTS)
      raise(`Cannot serialise, excessive nesting (${depth})`);
    noteNesting(depth);
    const length = arrayLength(value, settings);
    if (length === NO_ARRAY) encodeObject(value, settings, depth + 1, slots + 2);
    else encodeArray(value, length, settings, depth + 1, slots + 1);
  } else if (value === undefined || value === JSON_NULL) writeText('null');
  else refuse(value, 'type not supported');
}

function encodeString(text: string): void {
  writeByte(QUOTE);
  step(text.length >> 3);
  if (text.length > LONG_STRING && !NEEDS_ESCAPE.test(text)) writeText(text);
  else writeEscaped(text, escapes);
  writeByte(QUOTE);
}

function encodeNumber(x: number, settings: Settings): void {
  if (Number.isFinite(x) || settings.encodeInvalidNumbers === true) writeNumber(x, settings.precision);
  else if (settings.encodeInvalidNumbers === 'null') writeText('null');
  else refuse(x, 'must not be NaN or Inf');
}

function encodeArray(table: LuaTable, length: number, settings: Settings, depth: number, slots: number): void {
  writeByte(OPEN_ARRAY);
  for (let index = 1; index <= length; index++) {
    if (index > 1) writeByte(COMMA);
    encode(table.get(index), settings, depth, slots);
  }
  writeByte(CLOSE_ARRAY);
}

function encodeObject(table: LuaTable, settings: Settings, depth: number, slots: number): void {
  writeByte(OPEN_OBJECT);
  for (let cursor = table.advance(0); cursor !== 0;) {
    const key = table.keyAt(cursor);
    writeByte(QUOTE);
    if (typeof key === 'string') writeEscaped(key, escapes);
    else if (typeof key === 'number') encodeNumber(key, settings);
    else refuse(key, 'table key must be a number or string');
    writeByte(QUOTE);
    writeByte(COLON);
    encode(table.valueAt(cursor), settings, depth, slots);
    cursor = table.advance(cursor);
    if (cursor !== 0) writeByte(COMMA);
  }
  writeByte(CLOSE_OBJECT);
}

function arrayLength(table: LuaTable, settings: Settings): number {
  if (isTruthy(table.metatable?.get(ARRAY_MARK))) return table.length();
  if (table.keys.length === 0 && table.isDense()) return table.length() || NO_ARRAY;
  let length = 0;
  let count = 0;
  for (let cursor = table.advance(0); cursor !== 0; cursor = table.advance(cursor), count++) {
    step(1);
    const key = table.keyAt(cursor);
    if (typeof key !== 'number' || (key | 0) !== key || key < 1) return NO_ARRAY;
    length = Math.max(length, key);
  }
  const { sparseRatio, sparseSafe } = settings;
  if (sparseRatio === 0 || length <= count * sparseRatio || length <= sparseSafe) return length || NO_ARRAY;
  return settings.sparseAsObject ? NO_ARRAY : refuse(table, 'excessively sparse array');
}

function refuse(value: LuaValue, reason: string): never {
  raise(`Cannot serialise ${typeName(value)}: ${reason}`);
}
