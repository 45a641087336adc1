/** The state of the current Lua run. A thread has one run at a time. */
import { type LuaOpaque, LuaTable } from './table.js';

/** The global environment of a program. Runs can share a realm if its tables are read-only. */
export interface Realm {
  readonly globals: LuaTable;
  readonly stringMetatable: LuaTable | undefined;
}

interface State {
  /** Counts runs. A library resets its own state, such as a seed, when it sees a new number. */
  run: number;
  /** The string that a library is building. An error leaves it here, and it may be large. */
  partialText: string;
  globals: LuaTable;
  stringMetatable: LuaTable | undefined;
  /** What `setfenv(0, t)` set for the running coroutine. */
  threadGlobals: LuaTable | undefined;
  coroutine: LuaOpaque | undefined;
  /** The numbers that `tostring` has shown in place of addresses. */
  ids: Map<object, number> | undefined;
  /** Clears the hoisted variables of the run's chunk, which would keep its data alive. */
  clearVariables: (() => void) | undefined;
}

export const state: State = {
  run: 0,
  partialText: '',
  globals: new LuaTable(),
  stringMetatable: undefined,
  threadGlobals: undefined,
  coroutine: undefined,
  ids: undefined,
  clearVariables: undefined,
};
