/** Everything that generated code can name, besides its chunk's own data. */

import { type Field, getField, getGlobal, getIndex, setField, setIndex } from '../runtime/access.js';
import { callee, enter, join, locate, prepend, spread, tailCallee } from '../runtime/calls.js';
import { dynamicFunction, SUSPEND, startCall } from '../runtime/closures.js';
import { stack } from '../runtime/frames.js';
import { iterate, loopBound, next, nextElement } from '../runtime/loops.js';
import { allocate, meter, refuel } from '../runtime/meter.js';
import { goDeep } from '../runtime/native-stack.js';
import {
  append,
  arithmetic,
  concat,
  equals,
  lengthOf,
  less,
  lessOrEqual,
  power,
  settle,
} from '../runtime/operators.js';
import { state } from '../runtime/state.js';
import { assignCaptured, LuaTable, type LuaValue } from '../runtime/table.js';
import { first, NONE, nth } from '../runtime/values.js';
import { watch } from '../runtime/watch.js';

function field(key: string): Field {
  return { key, hint: 0 };
}

/** Stores positional items of a constructor, after the first `offset`. */
function setItems(table: LuaTable, offset: number, items: LuaValue[]): void {
  table.reserve(offset + items.length, 0);
  for (let i = 0; i < items.length; i++) table.set(offset + i + 1, items[i]);
}

export const SUPPORT: Readonly<Record<string, unknown>> = {
  allocate,
  append,
  arithmetic,
  assignCaptured,
  callee,
  concat,
  dynamicFunction,
  enter,
  equals,
  field,
  first,
  floor: Math.floor,
  getField,
  getGlobal,
  getIndex,
  goDeep,
  isArray: Array.isArray,
  iterate,
  join,
  lengthOf,
  less,
  lessOrEqual,
  locate,
  loopBound,
  LuaTable,
  meter,
  next,
  nextElement,
  NONE,
  nth,
  power,
  prepend,
  refuel,
  setField,
  setIndex,
  setItems,
  settle,
  spread,
  stack,
  startCall,
  state,
  SUSPEND,
  tailCallee,
  watch,
};
