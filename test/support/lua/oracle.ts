/**
 * The reference implementation of Lua 5.1, compiled to Wasm, for differential tests. It is driven through its raw C
 * functions, because the package's wrappers decode strings as UTF-8. Strings here have one byte per character.
 *
 * It is a 32-bit build with musl. It differs from Redis's Lua where C's `long` shows (`%d`, `%x`, string positions and
 * `tonumber` with a base, beyond 32 bits), and it prints some NaNs as `-nan`.
 */
import { createRequire } from 'node:module';

/** A value that can be compared across implementations. Tables, functions and the like show only their type. */
export type Plain = undefined | boolean | number | string | { type: string };
export type Outcome = { values: Plain[] } | { error: Plain };

type Name =
  | 'malloc'
  | 'free'
  | `luaL_${'newstate' | 'openlibs' | 'loadbuffer'}`
  | `lua_${'close' | 'pcall' | 'gettop' | 'type' | 'toboolean' | 'tonumber' | 'tolstring'}`;
type Raw = Record<`_${Name}`, (...args: number[]) => number> & { HEAPU32: Uint32Array };

const TYPES = ['nil', 'boolean', 'userdata', 'number', 'string', 'table', 'function', 'userdata', 'thread'];
const ALL_RESULTS = -1;

const require = createRequire(import.meta.url);
const c: Raw = (await require('wasmoon-lua5.1').LuaApi.initialize()).module;
const lengthSlot = c._malloc(4);

/** Compiles and runs a chunk in a new state with the standard libraries. A syntax error is an error like any other. */
export function runOracle(source: string, chunkName = '@user_script'): Outcome {
  const state = c._luaL_newstate();
  const bytes = Buffer.from(`${source}${chunkName}\0`, 'latin1');
  const text = c._malloc(bytes.length);
  try {
    new Uint8Array(c.HEAPU32.buffer).set(bytes, text);
    c._luaL_openlibs(state);
    const failed =
      c._luaL_loadbuffer(state, text, source.length, text + source.length) || c._lua_pcall(state, 0, ALL_RESULTS, 0);
    if (failed) return { error: read(state, -1) };
    return { values: Array.from({ length: c._lua_gettop(state) }, (_, i) => read(state, i + 1)) };
  } finally {
    c._free(text);
    c._lua_close(state);
  }
}

function read(state: number, index: number): Plain {
  const type = TYPES[c._lua_type(state, index)] as string;
  if (type === 'nil') return undefined;
  if (type === 'boolean') return c._lua_toboolean(state, index) !== 0;
  if (type === 'number') return c._lua_tonumber(state, index);
  if (type !== 'string') return { type };
  const start = c._lua_tolstring(state, index, lengthSlot);
  return Buffer.from(c.HEAPU32.buffer, start, c.HEAPU32[lengthSlot >> 2]).toString('latin1');
}
