/**
 * Code for local variables. Captured ones are declared with `let`, so each iteration has its own, unless they are
 * hoisted. The others reuse a `var` per slot, which bounds the size of a JavaScript frame.
 */
import type { Variable } from '../syntax/tree.js';
import { stable, type Value, type Writer } from './writer.js';

export function identifier(variable: Variable): string {
  return variable.isCaptured ? `u${variable.owner.level}_${variable.slot}` : `v${variable.slot}`;
}

/** The flag that says a string has been appended to and not yet charged in full. It must not outlive a run. */
export function unpaidFlag(out: Writer, variable: Variable): string | undefined {
  if (!variable.isAppended || (variable.isCaptured && out.chunk.mode.isWatched)) return undefined;
  return `${identifier(variable)}p`;
}

function bind(out: Writer, variable: Variable, name: string, code: string): void {
  if (!variable.isCaptured) out.names.add(name);
  else if (out.isHoisting) out.chunk.hoistVariable(name);
  else out.emit('let ');
  out.emit(`${name}=${code};`);
}

/** A parameter is declared without a value. */
export function declare(out: Writer, variable: Variable, value: Value | undefined): void {
  out.types[variable.slot] = value === undefined || variable.isAssigned ? 'any' : value.type;
  if (value !== undefined) bind(out, variable, identifier(variable), value.code);
  const flag = unpaidFlag(out, variable);
  if (flag !== undefined) bind(out, variable, flag, 'false');
}

/** Reads a variable for a use that neither keeps a string nor looks into a long one. */
export function peek(out: Writer, variable: Variable): Value {
  const code = identifier(variable);
  const isOwn = variable.owner === out.body;
  if (variable.isAssigned && variable.isCaptured) return { code, type: 'any', form: isOwn ? 'local' : 'pending' };
  return stable(code, isOwn ? out.types[variable.slot] : 'any');
}

export function read(out: Writer, variable: Variable): Value {
  const flag = unpaidFlag(out, variable);
  const value = peek(out, variable);
  // Part of the value, because a call in a later operand may append again before the value is used.
  return flag === undefined
    ? value
    : { ...value, code: `(${flag}?(${flag}=false,settle(${value.code})):${value.code})` };
}

export function write(out: Writer, variable: Variable, value: Value): void {
  const { owner } = variable;
  const name = identifier(variable);
  const isWatched = out.chunk.mode.isWatched && owner !== out.body;
  out.emit(`${name}=${isWatched ? `assignCaptured(${value.code},${name},w${owner.level})` : value.code};`);
}
