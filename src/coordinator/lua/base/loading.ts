/** loadstring and load. There is no bytecode: its first byte is a syntax error. */

import { compile } from '../compile.js';
import { checkFunction, checkString, optString } from '../runtime/arguments.js';
import { protectedCall } from '../runtime/calls.js';
import { allocateString, LuaError } from '../runtime/errors.js';
import { flat } from '../runtime/flat.js';
import { where } from '../runtime/frames.js';
import { allocate, step } from '../runtime/meter.js';
import type { LuaResults, LuaValue } from '../runtime/table.js';
import { first, NONE, toText } from '../runtime/values.js';
import { watch } from '../runtime/watch.js';
import { MAX_SOURCE_BYTES } from '../syntax/lexer.js';
import { LuaSyntaxError } from '../syntax/source.js';

/** A compilation is charged as if the source were this much longer. */
const OVERHEAD_BYTES = 128;
const STEPS_PER_BYTE = 100;
const MEMORY_PER_BYTE = 64;

function loadSource(source: string, chunkName: string): LuaResults {
  step(STEPS_PER_BYTE * (source.length + OVERHEAD_BYTES));
  allocate(MEMORY_PER_BYTE * (source.length + OVERHEAD_BYTES) + chunkName.length);
  try {
    return compile(source, chunkName, { dynamic: true, watched: watch.loading }).load();
  } catch (error) {
    if (error instanceof LuaSyntaxError) return [undefined, flat(error.message)];
    throw error;
  }
}

export function loadstring(...args: LuaValue[]): LuaResults {
  const source = checkString(args, 1);
  return loadSource(source, optString(args, 2, source));
}

export function load(...args: LuaValue[]): LuaResults {
  const chunkName = optString(args, 2, '=(load)');
  const reader = checkFunction(args, 1);
  let source = '';
  while (source.length <= MAX_SOURCE_BYTES) {
    const outcome = protectedCall(reader, NONE);
    if (outcome instanceof LuaError) return [undefined, outcome.value as LuaValue];
    const piece = toText(first(outcome) ?? '');
    if (piece === undefined) return [undefined, `${where(1)}reader function must return a string`];
    if (piece === '') break;
    allocateString(piece.length);
    source += piece.slice(0, MAX_SOURCE_BYTES + 1);
  }
  return loadSource(source, chunkName);
}
