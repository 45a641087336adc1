/**
 * cjson.decode. `slots` counts what Redis would have on Lua's stack: its size limits the nesting, and so our recursion,
 * whatever the settings allow.
 */

import { raise } from '../../runtime/errors.js';
import { step } from '../../runtime/meter.js';
import { noteNesting } from '../../runtime/native-stack.js';
import { LuaTable, type LuaValue } from '../../runtime/table.js';
import { MAX_RESULTS } from '../../runtime/values.js';
import { isNewField, MAX_COLLECTED, sequenceOf } from '../decoded.js';
import { CLOSE_ARRAY, CLOSE_OBJECT, COLON, COMMA, OPEN_ARRAY, OPEN_OBJECT, QUOTE } from './bytes.js';
import { Scanner } from './scanner.js';
import { ARRAY_MARK, type Settings } from './settings.js';

export function decodeJson(text: string, settings: Settings): LuaValue {
  step(2 + (text.length >> 2));
  if (text.length >= 2 && (text[0] === '\0' || text[1] === '\0'))
    raise('JSON parser does not support UTF-16 or UTF-32');
  const input = new Scanner(text, settings);
  const value = decode(input, 1, 1);
  if (input.peek() !== 0) input.unexpected('the end');
  return value;
}

function decode(input: Scanner, depth: number, slots: number): LuaValue {
  step(4);
  const byte = input.peek();
  if (byte !== OPEN_OBJECT && byte !== OPEN_ARRAY) return input.scalar(byte, 'value');
  input.at++;
  noteNesting(depth);
  const inner = slots + (byte === OPEN_OBJECT ? 2 : 1);
  if (depth > input.settings.decodeDepth || inner >= MAX_RESULTS) {
    raise(`Found too many nested data structures (${depth}) at character ${input.at}`);
  }
  if (byte === OPEN_OBJECT) return decodeObject(input, depth + 1, inner);
  const table = decodeArray(input, depth + 1, inner);
  if (input.settings.markArrays) {
    table.metatable = new LuaTable(undefined, [ARRAY_MARK], [true]);
    table.metatable.readonly = true;
  }
  return table;
}

function decodeArray(input: Scanner, depth: number, slots: number): LuaTable {
  if (input.take(CLOSE_ARRAY)) return new LuaTable();
  const elements: LuaValue[] = [];
  do elements.push(decode(input, depth, slots));
  while (elements.length < MAX_COLLECTED && input.take(COMMA));
  const table = sequenceOf(elements);
  while (input.take(COMMA)) table.push(decode(input, depth, slots));
  if (!input.take(CLOSE_ARRAY)) input.unexpected('comma or array end');
  return table;
}

function decodeObject(input: Scanner, depth: number, slots: number): LuaTable {
  if (input.take(CLOSE_OBJECT)) return new LuaTable();
  const keys: LuaValue[] = [];
  const values: LuaValue[] = [];
  let table: LuaTable | undefined;
  do {
    if (input.peek() !== QUOTE) input.unexpected('object key string');
    const key = input.string('object key string');
    if (!input.take(COLON)) input.unexpected('colon');
    const value = decode(input, depth, slots);
    if (table === undefined && isNewField(keys, key)) {
      keys.push(key);
      values.push(value);
    } else {
      table ??= new LuaTable(undefined, keys, values);
      table.set(key, value);
    }
  } while (input.take(COMMA));
  if (!input.take(CLOSE_OBJECT)) input.unexpected('comma or object end');
  return table ?? new LuaTable(undefined, keys, values);
}
