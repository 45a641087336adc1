/**
 * table.sort: quicksort around the median of three. Scripts can observe the order of equal elements and every call of
 * their order function, so the comparisons and swaps are those of Lua 5.1, in the same sequence.
 */
import { checkFunction, checkTable } from '../runtime/arguments.js';
import { call } from '../runtime/calls.js';
import { raise } from '../runtime/errors.js';
import { step } from '../runtime/meter.js';
import { lessThan } from '../runtime/operators.js';
import type { LuaFunction, LuaResults, LuaTable, LuaValue } from '../runtime/table.js';
import { first, isTruthy, NONE } from '../runtime/values.js';

type Order = LuaFunction | undefined;

const INVALID_ORDER = 'invalid order function for sorting';

export function sort(...args: LuaValue[]): LuaResults {
  const table = checkTable(args, 1);
  sortRange(table, args[1] === undefined ? undefined : checkFunction(args, 2), 1, table.length());
  return NONE;
}

/** Recurses into the smaller part only, so the depth is logarithmic. */
function sortRange(table: LuaTable, order: Order, start: number, end: number): void {
  for (let low = start, high = end; low < high;) {
    orderPair(table, order, low, high);
    if (high - low === 1) return;
    const middle = (low + high) >> 1;
    orderMiddle(table, order, low, middle, high);
    if (high - low === 2) return;
    const split = partition(table, order, low, middle, high);
    if (split - low < high - split) {
      sortRange(table, order, low, split - 1);
      low = split + 1;
    } else {
      sortRange(table, order, split + 1, high);
      high = split - 1;
    }
  }
}

function orderPair(table: LuaTable, order: Order, left: number, right: number, a = table.get(left)): boolean {
  const b = table.get(right);
  const isReversed = precedes(order, b, a);
  if (isReversed) swap(table, left, a, right, b);
  return isReversed;
}

function orderMiddle(table: LuaTable, order: Order, low: number, middle: number, high: number): void {
  const value = table.get(middle);
  if (!orderPair(table, order, low, middle)) orderPair(table, order, middle, high, value);
}

/** Returns the final position of the middle element. */
function partition(table: LuaTable, order: Order, low: number, middle: number, high: number): number {
  const pivot = table.get(middle);
  const parked = high - 1;
  swap(table, middle, pivot, parked, table.get(parked));
  for (let left = low + 1, right = parked - 1; ; left++, right--) {
    let a = table.get(left);
    for (; precedes(order, a, pivot); a = table.get(++left)) if (left > high) raise(INVALID_ORDER);
    let b = table.get(right);
    for (; precedes(order, pivot, b); b = table.get(--right)) if (right < low) raise(INVALID_ORDER);
    if (right < left) {
      swap(table, parked, table.get(parked), left, table.get(left));
      return left;
    }
    swap(table, left, a, right, b);
  }
}

function precedes(order: Order, a: LuaValue, b: LuaValue): boolean {
  step(2);
  if (order !== undefined) return isTruthy(first(call(order, a, b)));
  if (typeof a === 'number' && typeof b === 'number') return a < b;
  // lessThan charges for long strings.
  return typeof a === 'string' && typeof b === 'string' && a.length < 32 ? a < b : lessThan(a, b);
}

/** Takes the values as they were read, because the order function may have changed the table since. */
function swap(table: LuaTable, i: number, atI: LuaValue, j: number, atJ: LuaValue): void {
  table.set(i, atJ);
  table.set(j, atI);
}
