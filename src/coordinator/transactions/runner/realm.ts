/** The globals of scripts and functions. They are read-only, so all runs of a thread share them. */
import {
  baseLibrary,
  checkAny,
  freeze,
  LuaError,
  type LuaResults,
  LuaTable,
  type LuaValue,
  protectedCall,
  type Realm,
  raise,
  tableOf,
  toText,
} from '../../lua/index.js';
import { openLibraries } from '../../lua/lib/index.js';
import { join } from '../../lua/runtime/calls.js';

/** Unlike Lua's, it returns the message of an error table: older scripts expect `redis.call` to raise strings. */
function pcall(...args: LuaValue[]): LuaResults {
  const results = protectedCall(checkAny(args, 1), args.slice(1));
  if (!(results instanceof LuaError)) return join([true], results);
  const error = results.value as LuaValue;
  const message = error instanceof LuaTable ? error.get('err') : undefined;
  return [false, toText(message) === undefined ? error : message];
}

function missingGlobal(...args: LuaValue[]): never {
  if (args.length !== 2) raise('Wrong number of arguments to luaProtectedTableError');
  const name = toText(args[1]) ?? raise('Second argument to luaProtectedTableError must be a string or number');
  return raise(`Script attempted to access nonexistent global variable '${name}'`);
}

/** Makes a table read-only, and reading a missing field an error. */
export function protect(table: LuaTable): LuaTable {
  table.metatable = tableOf({ __index: missingGlobal });
  freeze(table);
  return table;
}

/** `own` are the globals besides the standard libraries. */
export function createRealm(own: Readonly<Record<string, LuaValue>>): Realm {
  const globals = baseLibrary();
  const libraries = openLibraries();
  for (const [name, value] of Object.entries({ ...libraries, pcall, ...own })) globals.set(name, value);
  const stringMetatable = tableOf({ __index: libraries.string });
  freeze(stringMetatable);
  return { globals: protect(globals), stringMetatable };
}
