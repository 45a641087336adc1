/** Indexing with metamethods. `depth` and `site` say where the operation stands, in case it calls or fails. */
import { callNested, enterNative, locate, typeError } from './calls.js';
import { raise } from './errors.js';
import { siteAt, stack } from './frames.js';
import { step } from './meter.js';
import { state } from './state.js';
import { LuaTable, type LuaValue, READONLY_MESSAGE } from './table.js';
import { first, metamethod } from './values.js';

const MAX_CHAIN = 100;

/** A short constant key, and the slot where it was last found. The hint changes neither results nor step counts. */
export interface Field {
  readonly key: string;
  hint: number;
}

function rawField(table: LuaTable, field: Field): LuaValue {
  const { hint } = field;
  return hint < table.keys.length && table.keys[hint] === field.key ? table.values[hint] : findField(table, field);
}

function findField(table: LuaTable, field: Field): LuaValue {
  const slot = table.slotOf(field.key);
  if (slot < 0) return undefined;
  field.hint = slot;
  return table.values[slot];
}

export function getField(object: LuaValue, field: Field, depth: number, site: number): LuaValue {
  if (object instanceof LuaTable) {
    const value = rawField(object, field);
    if (value !== undefined || object.metatable === undefined) return value;
  }
  return getInheritedField(object, field, depth, site);
}

const INDEX: Field = { key: '__index', hint: 0 };

/** A shortcut for the methods of strings and classes. */
function getInheritedField(object: LuaValue, field: Field, depth: number, site: number): LuaValue {
  const metatable = typeof object === 'string' ? state.stringMetatable : (object as LuaTable | undefined)?.metatable;
  const parent = metatable === undefined ? undefined : rawField(metatable, INDEX);
  const value = parent instanceof LuaTable ? rawField(parent, field) : undefined;
  return value ?? getMissing(object, field.key, depth, site);
}

export function getGlobal(field: Field, depth: number, site: number): LuaValue {
  return rawField(state.globals, field) ?? getMissing(state.globals, field.key, depth, site);
}

export function getIndex(object: LuaValue, key: LuaValue, depth: number, site: number): LuaValue {
  if (object instanceof LuaTable) {
    const value = object.get(key);
    if (value !== undefined || object.metatable === undefined) return value;
  }
  return getMissing(object, key, depth, site);
}

function getMissing(start: LuaValue, key: LuaValue, depth: number, site: number): LuaValue {
  locate(depth, site);
  let object = start;
  for (let links = 0; links < MAX_CHAIN; links++) {
    if (links > 1) step(1);
    const value = links > 0 && object instanceof LuaTable ? object.get(key) : undefined;
    if (value !== undefined) return value;
    const handler = metamethod(object, '__index');
    if (handler === undefined) return object instanceof LuaTable ? undefined : indexError(object, links);
    if (typeof handler === 'function') return first(callNested(handler, object, key));
    object = handler;
  }
  return raise('loop in gettable');
}

function indexError(object: LuaValue, links: number): never {
  typeError('index', object, links === 0 ? siteAt(stack.depth)?.first : undefined);
}

export function setField(object: LuaValue, field: Field, value: LuaValue, depth: number, site: number): void {
  if (object instanceof LuaTable && object.guard === 0 && rawField(object, field) !== undefined) {
    object.values[field.hint] = value;
  } else {
    setIndex(object, field.key, value, depth, site);
  }
}

export function setIndex(object: LuaValue, key: LuaValue, value: LuaValue, depth: number, site: number): void {
  const isPlain = object instanceof LuaTable && object.guard === 0 && object.metatable === undefined;
  if (isPlain && key !== undefined && !Number.isNaN(key)) object.set(key, value);
  else setChecked(object, key, value, depth, site);
}

function setChecked(start: LuaValue, key: LuaValue, value: LuaValue, depth: number, site: number): void {
  locate(depth, site);
  let object = start;
  for (let links = 0; links < MAX_CHAIN; links++) {
    const handler = metamethod(object, '__newindex');
    if (object instanceof LuaTable) {
      checkWrite(object, key);
      if (handler === undefined || object.get(key) !== undefined) {
        object.set(key, value);
        return;
      }
    }
    if (handler === undefined) indexError(object, links);
    if (typeof handler === 'function') {
      callNested(handler, object, key, value);
      return;
    }
    step(1);
    object = handler;
  }
  raise('loop in settable');
}

/** The table would raise these errors too, but without a position. */
function checkWrite(table: LuaTable, key: LuaValue): void {
  if (table.readonly) raise(READONLY_MESSAGE);
  if (key === undefined) raise('table index is nil');
  if (Number.isNaN(key)) raise('table index is NaN');
}

/** `object[key]` for a native function. */
export function index(object: LuaValue, key: LuaValue): LuaValue {
  const depth = enterNative();
  const value = getIndex(object, key, depth, 0);
  stack.depth = depth - 1;
  return value;
}
