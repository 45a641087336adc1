/**
 * Lua 5.1, compiled to JavaScript: what a host uses (docs/internals/lua.md). Libraries import from runtime/ directly.
 */
export { baseLibrary, tostring } from './base/library.js';
export { type Chunk, compile } from './compile.js';
export * from './runtime/arguments.js';
export { call, protectedCall } from './runtime/calls.js';
export { allocateString, LuaError, raise } from './runtime/errors.js';
export { flat } from './runtime/flat.js';
export { allocate, bytesUsed, type Supervisor, step, stepsUsed } from './runtime/meter.js';
export { noteNesting } from './runtime/native-stack.js';
export { beginRun, endRun } from './runtime/run.js';
export type { Realm } from './runtime/state.js';
export { type LuaFunction, type LuaResults, LuaTable, type LuaValue } from './runtime/table.js';
export * from './runtime/values.js';
export { watch } from './runtime/watch.js';
export { LuaSyntaxError } from './syntax/source.js';
