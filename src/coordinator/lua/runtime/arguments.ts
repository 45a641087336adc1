/**
 * Argument checks for native functions, with Lua's messages. `args` is the function's rest parameter, because a missing
 * argument differs from nil. Positions start at 1. The function's name comes from the call site.
 */
import { raise } from './errors.js';
import { siteAt, stack } from './frames.js';
import { type LuaFunction, LuaTable, type LuaValue } from './table.js';
import { toNumber, toText, typeName } from './values.js';

type Arguments = readonly LuaValue[];

export function argumentError(position: number, message: string): never {
  const site = siteAt(stack.depth);
  const callee = site?.kind === 'operator' ? undefined : site?.first;
  const shown = callee?.kind === 'method' ? position - 1 : position;
  if (shown === 0 && position === 1) raise(`calling '${callee?.name}' on bad self (${message})`);
  raise(`bad argument #${shown} to '${callee?.name ?? '?'}' (${message})`);
}

function argumentTypeError(args: Arguments, position: number, expected: string): never {
  const actual = position > args.length ? 'no value' : typeName(args[position - 1]);
  argumentError(position, `${expected} expected, got ${actual}`);
}

export function checkAny(args: Arguments, position: number): LuaValue {
  return position <= args.length ? args[position - 1] : argumentError(position, 'value expected');
}

export function checkNumber(args: Arguments, position: number): number {
  const value = args[position - 1];
  return typeof value === 'number' ? value : (toNumber(value) ?? argumentTypeError(args, position, 'number'));
}

/** Truncates to 64 bits as x86-64 does: NaN and numbers out of range become -2^63. */
export function checkInteger(args: Arguments, position: number): number {
  const value = checkNumber(args, position);
  if ((value | 0) === value) return value | 0;
  return Math.abs(value) < 2 ** 63 ? Math.trunc(value) + 0 : -(2 ** 63);
}

/** The low 32 bits of `checkInteger`. */
export function checkInt(args: Arguments, position: number): number {
  return checkInteger(args, position) | 0;
}

export function checkString(args: Arguments, position: number): string {
  const value = args[position - 1];
  return typeof value === 'string' ? value : (toText(value) ?? argumentTypeError(args, position, 'string'));
}

export function checkTable(args: Arguments, position: number): LuaTable {
  const value = args[position - 1];
  return value instanceof LuaTable ? value : argumentTypeError(args, position, 'table');
}

export function checkFunction(args: Arguments, position: number): LuaFunction {
  const value = args[position - 1];
  return typeof value === 'function' ? value : argumentTypeError(args, position, 'function');
}

export function optInteger(args: Arguments, position: number, fallback: number): number {
  return args[position - 1] === undefined ? fallback : checkInteger(args, position);
}

export function optInt(args: Arguments, position: number, fallback: number): number {
  return args[position - 1] === undefined ? fallback : checkInt(args, position);
}

export function optString(args: Arguments, position: number, fallback: string): string {
  return args[position - 1] === undefined ? fallback : checkString(args, position);
}
