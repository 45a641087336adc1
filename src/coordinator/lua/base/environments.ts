/** getfenv and setfenv. */
import { argumentError, checkInt, checkTable, optInt } from '../runtime/arguments.js';
import { Closure, type DynamicFunction } from '../runtime/closures.js';
import { raise } from '../runtime/errors.js';
import { frames, isReplaced, stack } from '../runtime/frames.js';
import { state } from '../runtime/state.js';
import type { LuaResults, LuaValue } from '../runtime/table.js';
import { NONE, toNumber } from '../runtime/values.js';
import { watch } from '../runtime/watch.js';

/** The closure of a function, or of the function at a stack level; undefined if it is native. */
function closureOf(subject: DynamicFunction | number): Closure | undefined {
  if (typeof subject === 'function') return subject.closure;
  if (subject < 0) argumentError(1, 'level must be non-negative');
  if (subject === 0) return undefined;
  const depth = stack.depth + 1 - subject;
  // Depth 1 is the host's frame.
  if (depth <= Math.max(stack.base, 1)) argumentError(1, 'invalid level');
  if (isReplaced(depth)) raise(`no function environment for tail call at level ${subject}`);
  const frame = frames[depth];
  return frame instanceof Closure ? frame : undefined;
}

export function getfenv(...args: LuaValue[]): LuaResults {
  const closure = closureOf(typeof args[0] === 'function' ? args[0] : optInt(args, 1, 1));
  return closure?.globals ?? state.threadGlobals ?? state.globals;
}

export function setfenv(...args: LuaValue[]): LuaResults {
  const environment = checkTable(args, 2);
  const closure = closureOf(typeof args[0] === 'function' ? args[0] : checkInt(args, 1));
  if (toNumber(args[0]) === 0) {
    state.threadGlobals = environment;
    return NONE;
  }
  if (closure === undefined) raise("'setfenv' cannot change environment of given object");
  if (closure.isWatched) watch.changed = true;
  closure.environment = environment;
  return closure.value;
}
