/** What `for` loops need. Compiled code recognises the two standard iterators and walks the table without them. */
import { checkInt, checkTable } from './arguments.js';
import { callNested, locate } from './calls.js';
import { raise } from './errors.js';
import type { LuaResults, LuaValue } from './table.js';
import { NONE, toNumber } from './values.js';

export function next(...args: LuaValue[]): LuaResults {
  const table = checkTable(args, 1);
  const cursor = table.advance(table.cursorOf(args[1]));
  return cursor === 0 ? undefined : [table.keyAt(cursor), table.valueAt(cursor)];
}

/** The iterator of `ipairs`. */
export function nextElement(...args: LuaValue[]): LuaResults {
  const key = checkInt(args, 2) + 1;
  const value = checkTable(args, 1).get(key);
  return value === undefined ? NONE : [key, value];
}

export function iterate(iterator: LuaValue, subject: LuaValue, key: LuaValue, depth: number, site: number): LuaResults {
  locate(depth, site);
  return callNested(iterator, subject, key);
}

const BOUNDS = ['initial value', 'limit', 'step'];

export function loopBound(value: LuaValue, position: number, depth: number, site: number): number {
  if (typeof value === 'number') return value;
  locate(depth, site);
  return toNumber(value) ?? raise(`'for' ${BOUNDS[position]} must be a number`);
}
