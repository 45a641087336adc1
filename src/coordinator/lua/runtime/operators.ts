/** Lua's operators on any values. Compiled code does arithmetic on numbers and compares them by itself. */

import { pow } from '../number/exponential.js';
import { callNested, enterNative, locate, typeError } from './calls.js';
import { allocateString, raise, STRING_BYTES } from './errors.js';
import { flat } from './flat.js';
import { siteAt, stack } from './frames.js';
import { allocate, step } from './meter.js';
import { LuaTable, type LuaValue } from './table.js';
import { first, isTruthy, metamethod, numberText, toNumber, typeName } from './values.js';

export function power(a: number, b: number): number {
  step(8);
  return pow(a, b);
}

const ARITHMETIC = {
  __add: (a: number, b: number): number => a + b,
  __sub: (a: number, b: number): number => a - b,
  __mul: (a: number, b: number): number => a * b,
  __div: (a: number, b: number): number => a / b,
  __mod: (a: number, b: number): number => a - Math.floor(a / b) * b,
  __pow: power,
  __unm: (a: number): number => -a,
};

export type ArithmeticEvent = keyof typeof ARITHMETIC;

export function arithmetic(event: ArithmeticEvent, a: LuaValue, b: LuaValue, depth: number, site: number): LuaValue {
  const x = toNumber(a);
  const y = toNumber(b);
  if (x !== undefined && y !== undefined) return ARITHMETIC[event](x, y);
  locate(depth, site);
  return binaryMetamethod(event, 'perform arithmetic on', a, b, x === undefined);
}

function binaryMetamethod(event: string, action: string, a: LuaValue, b: LuaValue, blameFirst: boolean): LuaValue {
  const handler = metamethod(a, event) ?? metamethod(b, event);
  if (handler !== undefined) return first(callNested(handler, a, b));
  const site = siteAt(stack.depth);
  return blameFirst ? typeError(action, a, site?.first) : typeError(action, b, site?.second);
}

export function concat(a: LuaValue, b: LuaValue, depth: number, site: number): LuaValue {
  const x = typeof a === 'number' ? numberText(a) : a;
  const y = typeof b === 'number' ? numberText(b) : b;
  if (typeof x === 'string' && typeof y === 'string') {
    allocateString(x.length + y.length);
    return flat(x + y);
  }
  locate(depth, site);
  return binaryMetamethod('__concat', 'concatenate', a, b, typeof x !== 'string');
}

/**
 * The concatenation in `s = s .. x`. V8 copies `s` only when the result is first used, so only `x` is charged here, and
 * the whole by `settle` when the variable is next read.
 */
export function append(a: LuaValue, b: LuaValue, depth: number, site: number): LuaValue {
  const y = typeof b === 'number' ? numberText(b) : b;
  if (typeof a !== 'string' || typeof y !== 'string' || a.length + y.length > 2 ** 28) {
    return concat(settle(a), b, depth, site);
  }
  allocate(STRING_BYTES + y.length);
  return a + y;
}

export function settle(value: LuaValue): LuaValue {
  if (typeof value !== 'string') return value;
  allocate(value.length);
  return flat(value);
}

export function lengthOf(value: LuaValue, depth: number, site: number): LuaValue {
  if (value instanceof LuaTable) return value.length();
  if (typeof value === 'string') return value.length;
  locate(depth, site);
  return binaryMetamethod('__len', 'get length of', value, undefined, true);
}

export function rawEquals(a: LuaValue, b: LuaValue): boolean {
  if (typeof a === 'string' && a.length > 255 && typeof b === 'string' && a.length === b.length) step(a.length >> 8);
  return a === b;
}

export function equals(a: LuaValue, b: LuaValue, depth: number, site: number): boolean {
  if (typeof a !== 'object' || typeof b !== 'object') return rawEquals(a, b);
  if (a === b) return true;
  if (a.metatable === undefined || typeName(a) !== typeName(b)) return false;
  locate(depth, site);
  return compareByMetamethod('__eq', a, b) ?? false;
}

/** Undefined unless both values have the same handler. */
function compareByMetamethod(event: string, a: LuaValue, b: LuaValue): boolean | undefined {
  const handler = metamethod(a, event);
  if (handler === undefined || !rawEquals(handler, metamethod(b, event))) return undefined;
  return isTruthy(first(callNested(handler, a, b)));
}

function orderError(a: LuaValue, b: LuaValue): never {
  const x = typeName(a);
  const y = typeName(b);
  // Lua compares only the third letters, so it takes a string and a thread for the same type.
  raise(x[2] === y[2] ? `attempt to compare two ${x} values` : `attempt to compare ${x} with ${y}`);
}

export function less(a: LuaValue, b: LuaValue, depth: number, site: number): boolean {
  if (typeof a === 'number' && typeof b === 'number') return a < b;
  if (typeof a === 'string' && typeof b === 'string') {
    step(Math.min(a.length, b.length) >> 4);
    return a < b;
  }
  locate(depth, site);
  if (typeName(a) !== typeName(b)) orderError(a, b);
  return compareByMetamethod('__lt', a, b) ?? orderError(a, b);
}

export function lessOrEqual(a: LuaValue, b: LuaValue, depth: number, site: number): boolean {
  if (typeof a === 'number' && typeof b === 'number') return a <= b;
  if (typeof a === 'string' && typeof b === 'string') return !less(b, a, depth, site);
  locate(depth, site);
  if (typeName(a) !== typeName(b)) orderError(a, b);
  return compareByMetamethod('__le', a, b) ?? !(compareByMetamethod('__lt', b, a) ?? orderError(a, b));
}

/** `a < b` for a native function. */
export function lessThan(a: LuaValue, b: LuaValue): boolean {
  const depth = enterNative();
  const result = less(a, b, depth, 0);
  stack.depth = depth - 1;
  return result;
}
