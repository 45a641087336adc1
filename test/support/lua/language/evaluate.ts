/** Runs Lua source on our compiler, with outcomes in the oracle's form. */
import type { CompileOptions } from '../../../../src/coordinator/lua/compile.js';
import {
  baseLibrary,
  beginRun,
  compile,
  endRun,
  LuaError,
  type LuaFunction,
  LuaSyntaxError,
  type LuaValue,
  protectedCall,
  type Realm,
  type Supervisor,
  tableOf,
  typeName,
} from '../../../../src/coordinator/lua/index.js';
import { openLibraries } from '../../../../src/coordinator/lua/lib/index.js';
import type { Outcome, Plain } from '../oracle.js';

interface Options extends CompileOptions {
  readonly realm?: Realm;
  readonly supervisor?: Supervisor;
}

export class OverBudget extends Error {}

export function budget(maxSteps: number, maxBytes = Number.POSITIVE_INFINITY): Supervisor {
  return {
    interval: maxSteps,
    maxBytes,
    check(): never {
      throw new OverBudget();
    },
  };
}

/** All libraries, writable. */
export function newRealm(): Realm {
  const globals = baseLibrary();
  const libraries = openLibraries();
  for (const [name, library] of Object.entries(libraries)) globals.set(name, library);
  return { globals, stringMetatable: tableOf({ __index: libraries.string }) };
}

export function evaluate(source: string, options: Options = {}): Outcome {
  try {
    return execute(compile(source, '@user_script', options).load, options);
  } catch (error) {
    if (error instanceof LuaSyntaxError) return { error: error.message };
    throw error;
  }
}

export function execute(load: () => LuaFunction, { realm = newRealm(), supervisor }: Options = {}): Outcome {
  beginRun(realm, supervisor);
  try {
    const outcome = protectedCall(load(), []);
    if (outcome instanceof LuaError) return { error: plain(outcome.value as LuaValue) };
    return { values: [outcome].flat().map(plain) };
  } finally {
    endRun();
  }
}

function plain(value: LuaValue): Plain {
  return typeof value === 'object' || typeof value === 'function' ? { type: typeName(value) } : value;
}
