/**
 * cmsgpack.unpack and its variants. `slots` counts what Redis would have on Lua's stack: its size limits the number of
 * results and the nesting, and so our recursion.
 */

import { checkString } from '../../runtime/arguments.js';
import { raise } from '../../runtime/errors.js';
import { allocateList, step } from '../../runtime/meter.js';
import { noteNesting } from '../../runtime/native-stack.js';
import { type LuaResults, LuaTable, type LuaValue } from '../../runtime/table.js';
import { MAX_RESULTS, NONE } from '../../runtime/values.js';
import { readFloat, readInteger } from '../binary.js';
import { isNewField, MAX_COLLECTED, sequenceOf } from '../decoded.js';
import { substring } from '../text.js';
import {
  ARRAY_16,
  FALSE,
  FLOAT_32,
  MAP_16,
  NIL,
  SHORT_ARRAY,
  SHORT_MAP,
  SHORT_NEGATIVE,
  SHORT_STRING,
  SIGNED_8,
  STRING_8,
  TRUE,
  UNSIGNED_8,
} from './tags.js';

interface Input {
  readonly data: string;
  at: number;
}

export function unpack(...args: LuaValue[]): LuaResults {
  const data = checkString(args, 1);
  if (data === '') return NONE;
  const input = { data, at: 0 };
  const value = read(input, args.length);
  if (input.at === data.length) return value;
  const values = [value];
  while (input.at < data.length) values.push(read(input, args.length + values.length));
  allocateList(values.length);
  return values;
}

/** Returns the offset of the rest, or -1 at the end, and then up to `limit` values. */
export function unpackSome(args: LuaValue[], limit: number, offset: number): LuaResults {
  const data = checkString(args, 1);
  if (limit === 0 && offset === 0) return unpack(data);
  // Redis shows the length as the limit.
  if (offset < 0 || limit < 0)
    raise(`Invalid request to unpack with offset of ${offset | 0} and limit of ${data.length}.`);
  if (offset > data.length) raise(`Start offset ${offset | 0} greater than input length ${data.length}.`);
  const input = { data, at: offset | 0 };
  const values: LuaValue[] = [-1];
  while (input.at < data.length && values.length <= limit) values.push(read(input, values.length));
  checkSlots(values.length, 'in function mp_unpack_full');
  if (input.at < data.length) values[0] = input.at;
  allocateList(values.length);
  return values;
}

function read(input: Input, slots: number): LuaValue {
  step(3);
  const tag = input.data.charCodeAt(take(input, 1));
  checkSlots(slots, 'too many return values at once; use unpack_one or unpack_limit instead.');
  if (tag < SHORT_MAP) return tag;
  if (tag < SHORT_ARRAY) return readMap(input, tag - SHORT_MAP, slots + 1);
  if (tag < SHORT_STRING) return readArray(input, tag - SHORT_ARRAY, slots + 1);
  if (tag < NIL) return readString(input, tag - SHORT_STRING);
  if (tag === NIL) return undefined;
  if (tag === FALSE || tag === TRUE) return tag === TRUE;
  if (tag >= SHORT_NEGATIVE) return tag - 256;
  if (tag >= MAP_16) return readMap(input, readLength(input, 2 << (tag - MAP_16)), slots + 1);
  if (tag >= ARRAY_16) return readArray(input, readLength(input, 2 << (tag - ARRAY_16)), slots + 1);
  if (tag >= STRING_8) return readString(input, readLength(input, 1 << (tag - STRING_8)));
  return readNumber(input, tag);
}

function readNumber(input: Input, tag: number): number {
  if (tag < FLOAT_32 || tag > SIGNED_8 + 3) raise('Bad data format in input.');
  const size = 1 << (tag & 3);
  const at = take(input, size);
  if (tag < UNSIGNED_8) return readFloat(input.data, at, size, false);
  // Redis reads an unsigned integer of 64 bits as signed.
  return readInteger(input.data, at, size, false, tag >= SIGNED_8 || size === 8);
}

function readLength(input: Input, size: number): number {
  return readInteger(input.data, take(input, size), size, false, false);
}

function readString(input: Input, length: number): string {
  const start = take(input, length);
  return substring(input.data, start, input.at);
}

function readArray(input: Input, count: number, slots: number): LuaTable {
  checkSlots(slots, 'in function mp_decode_to_lua_array');
  noteNesting(slots);
  const elements: LuaValue[] = [];
  let table: LuaTable | undefined;
  for (let index = 1; index <= count; index++) {
    const value = read(input, slots + 1);
    if (table === undefined && value !== undefined && index <= MAX_COLLECTED) elements.push(value);
    else {
      table ??= sequenceOf(elements);
      table.set(index, value);
    }
  }
  return table ?? sequenceOf(elements);
}

function readMap(input: Input, count: number, slots: number): LuaTable {
  noteNesting(slots);
  const keys: LuaValue[] = [];
  const values: LuaValue[] = [];
  let table: LuaTable | undefined;
  for (let i = 0; i < count; i++) {
    const key = read(input, slots);
    const value = read(input, slots + 1);
    if (table !== undefined || !isNewField(keys, key)) {
      table ??= new LuaTable(undefined, keys, values);
      table.set(key, value);
    } else if (value !== undefined) {
      keys.push(key);
      values.push(value);
    }
  }
  return table ?? new LuaTable(undefined, keys, values);
}

/** Consumes bytes and returns where they start. */
function take(input: Input, count: number): number {
  const { at } = input;
  if (count > input.data.length - at) raise('Missing bytes in input.');
  input.at = (at + count) | 0;
  return at;
}

function checkSlots(slots: number, message: string): void {
  if (slots >= MAX_RESULTS) raise(`stack overflow (${message})`);
}
