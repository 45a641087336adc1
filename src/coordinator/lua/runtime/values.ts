/** Types, conversions and metatables of Lua values. */
import { numberToString } from '../number/format.js';
import { stringToNumber } from '../number/parse.js';
import { step } from './meter.js';
import { state } from './state.js';
import { type LuaOpaque, type LuaResults, LuaTable, type LuaValue } from './table.js';

/** The return value of a function without results; undefined would be one nil. */
export const NONE: LuaValue[] = [];

/** The most values that a native function returns. */
export const MAX_RESULTS = 8000;

/** Userdata of this class itself stands for the null pointer, as cjson.null does. */
export class LuaUserdata implements LuaOpaque {
  readonly type = 'userdata';
  metatable: LuaTable | undefined;
}

export function first(results: LuaResults): LuaValue {
  return Array.isArray(results) ? results[0] : results;
}

/** The result at a position above 0. */
export function nth(results: LuaResults, position: number): LuaValue {
  return Array.isArray(results) ? results[position] : undefined;
}

export function isTruthy(value: LuaValue): boolean {
  return value !== undefined && value !== false;
}

export function typeName(value: LuaValue): string {
  if (typeof value === 'object') return value instanceof LuaTable ? 'table' : value.type;
  return value === undefined ? 'nil' : typeof value;
}

/** A number, or the number that a string spells. */
export function toNumber(value: LuaValue): number | undefined {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') return undefined;
  step(1 + (value.length >> 2));
  return stringToNumber(value);
}

export function numberText(value: number): string {
  step(Number.isInteger(value) && Math.abs(value) < 1e14 ? 2 : 30);
  return numberToString(value);
}

/** A string, or a number as text. */
export function toText(value: LuaValue): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? numberText(value) : undefined;
}

export function metatableOf(value: LuaValue): LuaTable | undefined {
  if (typeof value === 'object') return value.metatable;
  return typeof value === 'string' ? state.stringMetatable : undefined;
}

export function metamethod(value: LuaValue, event: string): LuaValue {
  return metatableOf(value)?.get(event);
}

export function tableOf(fields: Readonly<Record<string, LuaValue>>): LuaTable {
  return new LuaTable(undefined, Object.keys(fields), Object.values(fields));
}

/** Makes a table read-only, with its metatable and all tables among its values. */
export function freeze(table: LuaTable): void {
  if (table.readonly) return;
  table.readonly = true;
  for (const value of [...table.array, ...table.values, table.metatable]) if (value instanceof LuaTable) freeze(value);
}
