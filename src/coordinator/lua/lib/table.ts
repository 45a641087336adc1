/** The table library. All access is raw. */
import { checkFunction, checkInt, checkTable, optInt, optString } from '../runtime/arguments.js';
import { call } from '../runtime/calls.js';
import { allocateString, raise } from '../runtime/errors.js';
import { step } from '../runtime/meter.js';
import type { LuaResults, LuaTable, LuaValue } from '../runtime/table.js';
import { first, NONE, tableOf, typeName } from '../runtime/values.js';
import { beginOutput, endOutput, writeNumber, writeText } from './output.js';
import { sort } from './sort.js';

export function openTable(): LuaTable {
  return tableOf({
    concat,
    foreach,
    foreachi,
    getn: (...args) => checkTable(args, 1).length(),
    insert,
    maxn,
    remove,
    setn,
    sort,
  });
}

function concat(...args: LuaValue[]): string {
  const separator = optString(args, 2, '');
  const table = checkTable(args, 1);
  const start = optInt(args, 3, 1);
  const end = optInt(args, 4, table.length());
  const isWhole = start === 1 && end === table.array.length;
  const joined = isWhole ? joinStrings(table.array, separator) : undefined;
  if (joined !== undefined) return joined;
  beginOutput();
  for (let index = start; index <= end; index++) {
    step(2);
    const value = table.get(index);
    if (typeof value === 'string') writeText(value);
    else if (typeof value === 'number') writeNumber(value, 14);
    else raise(`invalid value (${typeName(value)}) at index ${index} in table for 'concat'`);
    if (index < end) writeText(separator);
  }
  return endOutput();
}

/** Gives up at the first element that is not a string. */
function joinStrings(elements: readonly LuaValue[], separator: string): string | undefined {
  let length = 0;
  for (let i = 0; i < elements.length; i++) {
    const value = elements[i];
    if (typeof value !== 'string') return undefined;
    step(2);
    length += value.length + (i > 0 ? separator.length : 0);
  }
  allocateString(length);
  return elements.join(separator);
}

function insert(...args: LuaValue[]): LuaResults {
  const table = checkTable(args, 1);
  table.beforeReshaping();
  if (args.length === 2) table.push(args[1]);
  else if (args.length === 3) insertAt(table, checkInt(args, 2), args[2]);
  else raise("wrong number of arguments to 'insert'");
  return NONE;
}

function insertAt(table: LuaTable, position: number, value: LuaValue): void {
  const length = table.length();
  if (table.isDense() && position >= 1 && position <= length) {
    step((length - position) >> 2);
    table.push(table.get(length));
    const { array } = table;
    for (let i = length - 1; i >= position; i--) array[i] = array[i - 1];
  } else {
    for (let index = length; index >= position; index--) move(table, index, index + 1);
  }
  table.set(position, value);
}

function remove(...args: LuaValue[]): LuaResults {
  const table = checkTable(args, 1);
  const length = table.length();
  const position = optInt(args, 2, length);
  if (position < 1 || position > length) return NONE;
  table.beforeReshaping();
  const value = table.get(position);
  if (table.isDense()) {
    step((length - position) >> 2);
    table.beforeWrite();
    const { array } = table;
    for (let i = position; i < length; i++) array[i - 1] = array[i];
  } else {
    for (let index = position; index < length; index++) move(table, index + 1, index);
  }
  table.set(length, undefined);
  return value;
}

function move(table: LuaTable, from: number, to: number): void {
  step(2);
  table.set(to, table.get(from));
}

function maxn(...args: LuaValue[]): number {
  const table = checkTable(args, 1);
  let largest = 0;
  for (let cursor = table.advance(0); cursor !== 0; cursor = table.advance(cursor)) {
    step(1);
    const key = table.keyAt(cursor);
    if (typeof key === 'number' && key > largest) largest = key;
  }
  return largest;
}

function foreach(...args: LuaValue[]): LuaResults {
  const table = checkTable(args, 1);
  const visit = checkFunction(args, 2);
  for (let cursor = table.advance(0); cursor !== 0; cursor = table.advance(cursor)) {
    const result = first(call(visit, table.keyAt(cursor), table.valueAt(cursor)));
    if (result !== undefined) return result;
  }
  return NONE;
}

function foreachi(...args: LuaValue[]): LuaResults {
  const table = checkTable(args, 1);
  const visit = checkFunction(args, 2);
  for (let index = 1, length = table.length(); index <= length; index++) {
    const result = first(call(visit, index, table.get(index)));
    if (result !== undefined) return result;
  }
  return NONE;
}

function setn(...args: LuaValue[]): never {
  checkTable(args, 1);
  raise("'setn' is obsolete");
}
