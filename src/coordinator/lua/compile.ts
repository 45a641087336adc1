/** Turns Lua source into a JavaScript function. */
import { ChunkData } from './codegen/chunk-data.js';
import { generate } from './codegen/functions.js';
import { SUPPORT } from './codegen/support.js';
import type { Code } from './runtime/frames.js';
import type { LuaFunction, LuaValue } from './runtime/table.js';
import type { SizeHook } from './syntax/lexer.js';
import { parse } from './syntax/parser.js';
import { shortSourceOf } from './syntax/source.js';

/** Runs before each statement, and may throw or call Lua. `variables` lists the upvalues, then the locals in scope. */
type DebugHook = (line: number, depth: number, variables: () => [string, LuaValue][]) => void;

export interface CompileOptions {
  /** Assignments to upvalues that were created while `watch.loading` was set will set `watch.changed`. */
  readonly watched?: boolean;
  /** Supports coroutines and environments even if the chunk names no global that leads to them. */
  readonly dynamic?: boolean;
  /** The host calls the main function once a run, and keeps no value beyond the run. Its functions are then made once. */
  readonly once?: boolean;
  readonly debug?: DebugHook | undefined;
  readonly onSize?: SizeHook | undefined;
}

/** Compiled code. It holds no state between runs, so any number of runs can use it. */
export interface Chunk {
  /** The main function for the current run. */
  load(): LuaFunction;
  /** An estimate of its memory, for caches. */
  readonly bytes: number;
}

/** A script that names none of these cannot reach a coroutine or an environment. */
const DYNAMIC_GLOBALS = ['coroutine', 'getfenv', 'setfenv', 'load', 'loadstring', '_G'];

/** Generated text, its bytecode and its type feedback. */
const BYTES_PER_CHARACTER = 4;
const SITE_BYTES = 128;
const PARAMETERS = `c,K,debug,${Object.keys(SUPPORT)}`;

/** `source` is a byte string, `chunkName` such as `@user_script`. Throws a LuaSyntaxError. Charges nothing. */
export function compile(source: string, chunkName: string, options: CompileOptions = {}): Chunk {
  const { main, globals } = parse(source, chunkName, options.onSize);
  const isDynamic = options.dynamic === true || DYNAMIC_GLOBALS.some((name) => globals.has(name));
  const data = new ChunkData({
    isDynamic,
    isWatched: options.watched === true,
    isDebugged: options.debug !== undefined,
    isHoisted: options.once === true && !isDynamic,
  });
  const creation = generate(data, main);
  // The parentheses make V8 compile the function at once instead of parsing it twice.
  const loader = isDynamic ? `return()=>${creation}` : `const main=(${creation});${data.loader}`;
  const text = data.prologue + loader;
  const link = new Function(PARAMETERS, `"use strict";${text}`);
  const code: Code = { source: chunkName, shortSource: shortSourceOf(chunkName, 60), sites: data.sites };
  const load = link(code, data.constants, options.debug && adapt(options.debug), ...Object.values(SUPPORT));
  return { load, bytes: source.length + BYTES_PER_CHARACTER * text.length + SITE_BYTES * data.sites.length };
}

function adapt(hook: DebugHook): (line: number, depth: number, names: string[], values: LuaValue[]) => void {
  return (line, depth, names, values) => hook(line, depth, () => names.map((name, i) => [name, values[i]]));
}
