/** The base library as Redis has it: without print, dofile, loadfile, module and require. */
import { stringToNumberInBase } from '../number/parse.js';
import { argumentError, checkAny, checkInt, checkString, checkTable, optInt, optString } from '../runtime/arguments.js';
import { call, prepend, protectedCall } from '../runtime/calls.js';
import { LuaError, raise, STRING_BYTES } from '../runtime/errors.js';
import { MAX_NATIVE_DEPTH, where } from '../runtime/frames.js';
import { next, nextElement } from '../runtime/loops.js';
import { allocate, allocateList, bytesUsed, step } from '../runtime/meter.js';
import { rawEquals } from '../runtime/operators.js';
import { state } from '../runtime/state.js';
import { type LuaResults, LuaTable, type LuaValue } from '../runtime/table.js';
import {
  first,
  isTruthy,
  LuaUserdata,
  MAX_RESULTS,
  metamethod,
  metatableOf,
  NONE,
  numberText,
  tableOf,
  toNumber,
  toText,
  typeName,
} from '../runtime/values.js';
import { untilNul } from '../syntax/source.js';
import { coroutineLibrary } from './coroutines.js';
import { getfenv, setfenv } from './environments.js';
import { load, loadstring } from './loading.js';

const OBJECT_BYTES = 64;
/** A Map holds fewer than 2^24 entries. */
const MAX_IDS = 2 ** 23;

class ProxyUserdata extends LuaUserdata {}

/** Lua's `tostring`. In place of addresses it numbers objects in the order in which the run asks for them. */
export function tostring(value: LuaValue): LuaValue {
  if (typeof value === 'number') {
    allocate(STRING_BYTES);
    return numberText(value);
  }
  const handler = metamethod(value, '__tostring');
  if (handler !== undefined) return first(call(handler, value));
  if (typeof value !== 'object' && typeof value !== 'function') return String(value ?? 'nil');
  if (value instanceof LuaUserdata && !(value instanceof ProxyUserdata)) return 'userdata: (nil)';
  step(16);
  allocate(OBJECT_BYTES + STRING_BYTES);
  state.ids ??= new Map();
  const id = state.ids.get(value) ?? state.ids.size + 1;
  if (id > MAX_IDS) raise('not enough memory');
  state.ids.set(value, id);
  return `${typeName(value)}: 0x${id.toString(16).padStart(12, '0')}`;
}

function tonumber(...args: LuaValue[]): LuaResults {
  const base = args.length < 2 ? 10 : optInt(args, 2, 10);
  if (base === 10) return toNumber(checkAny(args, 1));
  const text = checkString(args, 1);
  if (base < 2 || base > 36) argumentError(2, 'base out of range');
  step(text.length);
  return stringToNumberInBase(text, base);
}

function getmetatable(...args: LuaValue[]): LuaResults {
  const metatable = metatableOf(checkAny(args, 1));
  return metatable?.get('__metatable') ?? metatable;
}

function setmetatable(...args: LuaValue[]): LuaResults {
  const table = checkTable(args, 1);
  const metatable = args[1];
  if (args.length < 2 || !(metatable === undefined || metatable instanceof LuaTable)) {
    argumentError(2, 'nil or table expected');
  }
  if (metamethod(table, '__metatable') !== undefined) raise('cannot change a protected metatable');
  table.beforeReshaping();
  table.beforeWrite();
  table.metatable = metatable;
  return table;
}

function rawset(...args: LuaValue[]): LuaResults {
  checkTable(args, 1).set(checkAny(args, 2), checkAny(args, 3));
  return args[0];
}

function select(...args: LuaValue[]): LuaResults {
  if (typeof args[0] === 'string' && args[0][0] === '#') return args.length - 1;
  const position = checkInt(args, 1);
  const start = position < 0 ? args.length + position : position;
  if (start < 1) argumentError(1, 'index out of range');
  return args.slice(start);
}

function unpack(...args: LuaValue[]): LuaResults {
  const table = checkTable(args, 1);
  const from = optInt(args, 2, 1);
  const to = args[2] === undefined ? table.length() : checkInt(args, 3);
  const count = to - from + 1;
  if (count <= 0) return NONE;
  if (count + args.length > MAX_RESULTS) raise('too many results to unpack');
  step(count >> 2);
  allocateList(count);
  if (from > 0 && to <= table.array.length) return table.array.slice(from - 1, to);
  const values: LuaValue[] = [];
  for (let key = from; key <= to; key++) values.push(table.get(key));
  return values;
}

/** Scripts cannot control or observe V8's collector. */
function collectgarbage(...args: LuaValue[]): LuaResults {
  const option = optString(args, 1, 'collect');
  optInt(args, 2, 0);
  if (option === 'count') return bytesUsed() / 1024;
  if (option === 'step') return true;
  if (option === 'setpause' || option === 'setstepmul') return 200;
  if (option === 'collect' || option === 'stop' || option === 'restart') return 0;
  return argumentError(1, `invalid option '${option}'`);
}

function newproxy(model: LuaValue): LuaResults {
  allocate(OBJECT_BYTES);
  const proxy = new ProxyUserdata();
  if (model === true) proxy.metatable = new LuaTable();
  else if (model instanceof ProxyUserdata && model.metatable !== undefined) proxy.metatable = model.metatable;
  else if (isTruthy(model)) argumentError(1, 'boolean or proxy expected');
  return proxy;
}

/** A new, writable table of globals with the base and coroutine libraries. */
export function baseLibrary(): LuaTable {
  const globals = tableOf({
    _VERSION: 'Lua 5.1',
    assert,
    collectgarbage,
    coroutine: coroutineLibrary(),
    error,
    gcinfo: () => Math.floor(bytesUsed() / 1024),
    getfenv,
    getmetatable,
    ipairs: (...args) => [nextElement, checkTable(args, 1), 0],
    load,
    loadstring,
    newproxy,
    next,
    pairs: (...args) => [next, checkTable(args, 1), undefined],
    pcall,
    rawequal: (...args) => rawEquals(checkAny(args, 1), checkAny(args, 2)),
    rawget: (...args) => checkTable(args, 1).get(checkAny(args, 2)),
    rawset,
    select,
    setfenv,
    setmetatable,
    tonumber,
    tostring: (...args) => tostring(checkAny(args, 1)),
    type: (...args) => typeName(checkAny(args, 1)),
    unpack,
    xpcall,
  });
  globals.set('_G', globals);
  return globals;
}

function assert(...args: LuaValue[]): LuaResults {
  return isTruthy(checkAny(args, 1)) ? args : raise(untilNul(optString(args, 2, 'assertion failed!')));
}

function error(...args: LuaValue[]): never {
  const level = optInt(args, 2, 1);
  const message = level > 0 ? toText(args[0]) : undefined;
  throw new LuaError(message === undefined ? args[0] : where(level) + message);
}

function pcall(...args: LuaValue[]): LuaResults {
  const outcome = protectedCall(checkAny(args, 1), args, 1);
  return outcome instanceof LuaError ? [false, outcome.value as LuaValue] : prepend(true, outcome);
}

/** The handler runs after the stack has been unwound. As in Lua, it also handles its own errors. */
function xpcall(...args: LuaValue[]): LuaResults {
  const handler = checkAny(args, 2);
  let outcome = protectedCall(args[0], NONE);
  if (!(outcome instanceof LuaError)) return prepend(true, outcome);
  for (let tries = 0; tries < MAX_NATIVE_DEPTH && typeof handler === 'function'; tries++) {
    outcome = protectedCall(handler, [outcome.value as LuaValue]);
    if (!(outcome instanceof LuaError)) return [false, first(outcome)];
  }
  return [false, 'error in error handling'];
}
