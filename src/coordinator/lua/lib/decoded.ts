/** Builds the tables that cjson and cmsgpack decode: faster than key by key, with the same result. */
import { capacityFor } from '../runtime/sizing.js';
import { LuaTable, type LuaValue } from '../runtime/table.js';

/** The most elements that a decoder collects before it makes the table, which charges for their memory. */
export const MAX_COLLECTED = 1024;
const MAX_FIELDS = 24;
const MAX_FIELD_LENGTH = 64;

/** Takes over elements without nil. The capacity is that of a table grown by appending: `#` can depend on it later. */
export function sequenceOf(elements: LuaValue[]): LuaTable {
  const table = new LuaTable(elements);
  table.reserve(capacityFor(elements.length), 0);
  return table;
}

/** Whether `key` can join the keys that are collected for a table's constructor. */
export function isNewField(keys: readonly LuaValue[], key: LuaValue): boolean {
  if (typeof key !== 'string' || key.length > MAX_FIELD_LENGTH || keys.length === MAX_FIELDS) return false;
  for (let i = 0; i < keys.length; i++) if ((keys[i] as string).length === key.length && keys[i] === key) return false;
  return true;
}
