/** Calls: from compiled code, in tail position, and from native functions. */

import { LuaError, raise } from './errors.js';
import { type Code, frames, MAX_DEPTH, MAX_NATIVE_DEPTH, positions, siteAt, stack, type ValueName } from './frames.js';
import { allocateList, SHORT_LIST, step } from './meter.js';
import { goDeep, SHALLOW_ARGUMENTS, SHALLOW_DEPTH } from './native-stack.js';
import type { LuaFunction, LuaResults, LuaValue } from './table.js';
import { metamethod, NONE, typeName } from './values.js';

/** Below this depth a tail call is an ordinary call, which is faster than a trampoline. */
export const TRAMPOLINE_DEPTH = 64;
/** These bound the JavaScript stack that a run needs. Short lists do not count. */
const MAX_ARGUMENTS = 32_000;
const MAX_STACKED = 1_000_000;

/** Returned to a trampoline in place of results; the call itself is in `deferred`. */
const DEFERRED: LuaValue[] = [];
const deferred = { callee: undefined as LuaFunction | undefined, args: NONE };
/** Calls with long argument lists that may still be active, by ascending depth, with a running total. */
export const longCalls: { readonly depth: number; readonly total: number }[] = [];

/** Makes a frame the innermost one, at a site. */
export function locate(depth: number, site: number): void {
  stack.depth = depth;
  positions[depth] = site;
}

export function typeError(action: string, value: LuaValue, name: ValueName | undefined): never {
  const type = `a ${typeName(value)} value`;
  raise(`attempt to ${action} ${name === undefined ? type : `${name.kind} '${name.name}' (${type})`}`);
}

/** Starts a Lua function and returns its depth. */
export function enter(code: Code, steps: number): number {
  const depth = stack.depth + 1;
  if (depth > SHALLOW_DEPTH) enterDeep(depth);
  frames[depth] = code;
  step(steps);
  return depth;
}

function enterDeep(depth: number): void {
  goDeep();
  if (depth > MAX_DEPTH) raise('stack overflow');
}

/** The `__call` metamethod of a value that is not a function. */
export function callHandler(value: LuaValue): LuaFunction {
  const handler = metamethod(value, '__call');
  if (typeof handler === 'function') return handler;
  const site = siteAt(stack.depth);
  const isNamed = site?.kind !== 'operator' && site?.first?.name !== '(for generator)';
  return typeError('call', value, isNamed ? site?.first : undefined);
}

function bindHandler(value: LuaValue): LuaFunction {
  return callHandler(value).bind(undefined, value);
}

/** The function that a call site is to call. The arguments must have been evaluated. */
export function callee(value: LuaValue, depth: number, site: number): LuaFunction {
  stack.depth = depth;
  positions[depth] = site;
  return typeof value === 'function' ? value : bindHandler(value);
}

/** Like `callee`, for a tail call. */
export function tailCallee(value: LuaValue, depth: number, site: number): LuaFunction {
  const target = callee(value, depth, site);
  if (depth < TRAMPOLINE_DEPTH) return target;
  deferred.callee = target;
  return trampoline;
}

/** Leaves the call to the frame below if that is a trampoline; otherwise this frame becomes one. */
function trampoline(...args: LuaValue[]): LuaResults {
  const { depth } = stack;
  deferred.args = args;
  if ((positions[depth - 1] as number) < 0) return DEFERRED;
  for (let from = depth; ; from = depth + 1) {
    const { callee: target, args: values } = deferred;
    deferred.callee = undefined;
    deferred.args = NONE;
    frames[depth] = frames[from];
    locate(depth, ~(positions[from] as number));
    const results = (target as LuaFunction)(...spread(values, depth));
    if (results !== DEFERRED) return results;
  }
}

/** Accounts for results that become arguments of a call at `depth`. */
export function spread(results: LuaResults, depth: number): LuaValue[] {
  if (!Array.isArray(results)) return [results];
  if (results.length <= SHORT_LIST) return results;
  step(results.length >> 2);
  allocateList(results.length);
  while ((longCalls.at(-1)?.depth ?? -1) >= depth) longCalls.pop();
  const total = (longCalls.at(-1)?.total ?? 0) + results.length;
  if (results.length > MAX_ARGUMENTS || total > MAX_STACKED) throw new LuaError('stack overflow');
  if (total > SHALLOW_ARGUMENTS) goDeep();
  longCalls.push({ depth, total });
  return results;
}

/** Appends results to a new array of values. */
export function join(values: LuaValue[], results: LuaResults): LuaValue[] {
  if (!Array.isArray(results)) values.push(results);
  else {
    allocateList(results.length);
    for (let i = 0; i < results.length; i++) values.push(results[i]);
  }
  return values;
}

/** A value followed by results. Short arrays are allocated at their final size. */
export function prepend(value: LuaValue, results: LuaResults): LuaValue[] {
  if (!Array.isArray(results)) return [value, results];
  if (results.length === 1) return [value, results[0]];
  if (results.length === 2) return [value, results[0], results[1]];
  return join([value], results);
}

/** Gives the running native function a frame and returns its depth. The caller restores `stack.depth`. */
export function enterNative(): number {
  const depth = stack.depth + 1;
  frames[depth] = undefined;
  locate(depth, 0);
  return depth;
}

function nestedCallee(value: LuaValue): LuaFunction {
  if (stack.depth > SHALLOW_DEPTH) goDeep();
  if (++stack.nativeDepth >= MAX_NATIVE_DEPTH) raise('C stack overflow');
  return typeof value === 'function' ? value : bindHandler(value);
}

/** Calls from the innermost frame, across a boundary that a coroutine cannot yield over. */
export function callNested(value: LuaValue, ...args: LuaValue[]): LuaResults {
  const { depth } = stack;
  const results = nestedCallee(value)(...args);
  stack.nativeDepth--;
  stack.depth = depth;
  return results;
}

/** The only way for a native function to call a Lua value. */
export function call(value: LuaValue, ...args: LuaValue[]): LuaResults {
  const depth = enterNative();
  step(1);
  const results = callNested(value, ...args);
  stack.depth = depth - 1;
  return results;
}

/** Calls with the arguments from `start` on. Short lists are spelled out, which is faster than spreading them. */
function apply(target: LuaFunction, args: LuaValue[], start: number): LuaResults {
  switch (args.length - start) {
    case 0:
      return target();
    case 1:
      return target(args[start]);
    case 2:
      return target(args[start], args[start + 1]);
    default:
      return target(...spread(args.slice(start), stack.depth));
  }
}

/** Like `call` with the arguments from `start` on, but returns a LuaError instead of throwing it. */
export function protectedCall(value: LuaValue, args: LuaValue[], start = 0): LuaResults | LuaError {
  const { depth, nativeDepth } = stack;
  try {
    enterNative();
    step(1);
    const results = apply(nestedCallee(value), args, start);
    stack.depth = depth;
    stack.nativeDepth = nativeDepth;
    return results;
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    stack.depth = depth;
    stack.nativeDepth = nativeDepth;
    return error;
  }
}
