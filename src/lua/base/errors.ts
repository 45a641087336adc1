/** Raising and catching errors. */
import { checkAny, optInt, optString } from '../runtime/arguments.js';
import { prepend, protectedCall } from '../runtime/calls.js';
import { LuaError, raise } from '../runtime/errors.js';
import { MAX_NATIVE_DEPTH, where } from '../runtime/frames.js';
import type { LuaResults, LuaValue } from '../runtime/table.js';
import { first, isTruthy, NONE, toText } from '../runtime/values.js';
import { untilNul } from '../syntax/source.js';

export function assert(...args: LuaValue[]): LuaResults {
  return isTruthy(checkAny(args, 1)) ? args : raise(untilNul(optString(args, 2, 'assertion failed!')));
}

export function error(...args: LuaValue[]): never {
  const level = optInt(args, 2, 1);
  const message = level > 0 ? toText(args[0]) : undefined;
  throw new LuaError(message === undefined ? args[0] : where(level) + message);
}

export function pcall(...args: LuaValue[]): LuaResults {
  const outcome = protectedCall(checkAny(args, 1), args, 1);
  return outcome instanceof LuaError ? [false, outcome.value as LuaValue] : prepend(true, outcome);
}

/** The handler runs after the stack has been unwound. As in Lua, it also handles its own errors. */
export function xpcall(...args: LuaValue[]): LuaResults {
  const handler = checkAny(args, 2);
  let outcome = protectedCall(args[0], NONE);
  if (!(outcome instanceof LuaError)) return prepend(true, outcome);
  for (let tries = 0; tries < MAX_NATIVE_DEPTH && typeof handler === 'function'; tries++) {
    outcome = protectedCall(handler, [outcome.value as LuaValue]);
    if (!(outcome instanceof LuaError)) return [false, first(outcome)];
  }
  return [false, 'error in error handling'];
}
