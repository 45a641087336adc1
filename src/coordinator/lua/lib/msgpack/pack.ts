/** cmsgpack.pack. */
import { argumentError } from '../../runtime/arguments.js';
import { step } from '../../runtime/meter.js';
import { LuaTable, type LuaValue } from '../../runtime/table.js';
import { MAX_RESULTS } from '../../runtime/values.js';
import { TWO_TO_32, TWO_TO_63, writeFloat, writeInteger } from '../binary.js';
import { beginOutput, endOutput, writeByte, writeText } from '../output.js';
import {
  ARRAY_16,
  FALSE,
  FLOAT_32,
  MAP_16,
  NIL,
  SHORT_ARRAY,
  SHORT_MAP,
  SHORT_STRING,
  SIGNED_8,
  STRING_8,
  TRUE,
  UNSIGNED_8,
} from './tags.js';

/** Tables nested deeper become nil, which also ends cycles. */
const MAX_DEPTH = 16;

export function pack(...args: LuaValue[]): string {
  if (args.length === 0) argumentError(0, 'MessagePack pack needs input.');
  if (2 * args.length > MAX_RESULTS) argumentError(0, 'Too many arguments for MessagePack pack.');
  beginOutput();
  for (const value of args) packValue(value, 0);
  return endOutput();
}

function packValue(value: LuaValue, depth: number): void {
  step(2);
  if (typeof value === 'string') {
    if (value.length < 32) writeByte(SHORT_STRING + value.length);
    else writeTagged(STRING_8, value.length, value.length);
    writeText(value);
  } else if (typeof value === 'number') packNumber(value);
  else if (typeof value === 'boolean') writeByte(value ? TRUE : FALSE);
  else if (value instanceof LuaTable && depth < MAX_DEPTH) packTable(value, depth + 1);
  else writeByte(NIL);
}

function packNumber(x: number): void {
  if (!Number.isInteger(x) || x < -TWO_TO_63 || x >= TWO_TO_63) {
    const isSingle = Math.fround(x) === x;
    writeByte(isSingle ? FLOAT_32 : FLOAT_32 + 1);
    writeFloat(x, isSingle ? 4 : 8, false);
  } else if (x > 127) writeTagged(UNSIGNED_8, x, x);
  else if (x < -32) writeTagged(SIGNED_8, x, -2 * x - 1);
  else writeByte(x | 0);
}

/** Writes an integer in the narrowest form that has room for the unsigned `range`. */
function writeTagged(tagOf8Bits: number, value: number, range: number): void {
  const doublings = (range > 0xff ? 1 : 0) + (range > 0xffff ? 1 : 0) + (range >= TWO_TO_32 ? 1 : 0);
  writeByte(tagOf8Bits + doublings);
  writeInteger(value, 1 << doublings, false);
}

function packTable(table: LuaTable, depth: number): void {
  let count = 0;
  let largest = 0;
  for (let cursor = table.advance(0); cursor !== 0; cursor = table.advance(cursor), count++) {
    step(1);
    const key = table.keyAt(cursor);
    largest = typeof key === 'number' && (key | 0) === key && key > 0 ? Math.max(largest, key) : Infinity;
  }
  if (largest === count) {
    writeCount(SHORT_ARRAY, ARRAY_16, count);
    for (let index = 1; index <= count; index++) packValue(table.get(index), depth);
    return;
  }
  writeCount(SHORT_MAP, MAP_16, count);
  for (let cursor = table.advance(0); cursor !== 0; cursor = table.advance(cursor)) {
    packValue(table.keyAt(cursor), depth);
    packValue(table.valueAt(cursor), depth);
  }
}

function writeCount(shortTag: number, tagOf16Bits: number, count: number): void {
  if (count < 16) writeByte(shortTag + count);
  else writeTagged(tagOf16Bits - 1, count, Math.max(count, 0xffff));
}
