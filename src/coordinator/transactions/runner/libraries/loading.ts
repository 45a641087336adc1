/**
 * Runs a library's top level, which registers its functions. It sees no data, clock or randomness, so it gives the
 * same result on every thread and node, as often as it is run.
 */
import {
  beginRun,
  type Chunk,
  compile,
  endRun,
  LuaError,
  type LuaResults,
  LuaSyntaxError,
  LuaTable,
  type LuaValue,
  NONE,
  protectedCall,
  type Realm,
  tableOf,
  toText,
  watch,
} from '../../../lua/index.js';
import { withoutShebang } from '../chunks.js';
import { fail } from '../convert/errors.js';
import { createRealm, protect } from '../realm.js';
import { basicFields, current, FUNCTION_FIELDS, libraryGlobals } from '../redis-table.js';
import { LibraryError } from './library.js';
import { type Registration, readRegistration } from './registration.js';

interface LoadHooks {
  /** Receives the lines of `redis.log`. */
  readonly log?: (level: number, text: string) => void;
  /** Called now and then with the steps so far. May throw. */
  readonly progress?: (steps: number) => void;
  readonly beforeDeepCall?: () => void;
}

/** These decide whether an entry of the log succeeds, so they must not change. */
const STEPS_MAX = 50_000_000;
const BYTES_MAX = 256 * 1024 ** 2;
const FUNCTIONS_MAX = 10_000;
const CHECK_STEPS = 10_000;
const ERROR_BYTES = 1024;

let loading: { readonly functions: Map<string, Registration>; readonly hooks: LoadHooks } | undefined;
/** By whether they have `server`. */
const realms = new Map<boolean, FunctionRealms>();

interface FunctionRealms {
  readonly load: Realm;
  readonly call: Realm;
}

/** The globals of a library while it loads, and while its functions run. Call outside a run. */
export function functionRealms(hasServer: boolean): FunctionRealms {
  const known = realms.get(hasServer);
  if (known !== undefined) return known;
  const call = createRealm(libraryGlobals(FUNCTION_FIELDS, hasServer));
  const globals = libraryGlobals({ register_function: register, ...basicFields(log) }, hasServer);
  for (const table of Object.values(globals)) protect(table);
  const created = { call, load: { ...call, globals: protect(tableOf(globals)) } };
  realms.set(hasServer, created);
  return created;
}

/** A library may keep `redis.log` for its functions. */
function log(level: number, text: string): void {
  (loading?.hooks ?? current.calls?.effects)?.log?.(level, text);
}

function register(...args: LuaValue[]): LuaResults {
  const { functions } = loading ?? fail('redis.register_function can only be called on FUNCTION LOAD command');
  const registration = readRegistration(args);
  if (functions.has(registration.name)) fail('Function already exists in the library');
  if (functions.size === FUNCTIONS_MAX) fail('Too many functions in the library');
  functions.set(registration.name, registration);
  return NONE;
}

/** Throws a LibraryError. */
export function compileLibrary(source: string, onSize?: (size: number) => void): Chunk {
  try {
    return compile(withoutShebang(source), '@user_function', { watched: true, onSize });
  } catch (error) {
    throw error instanceof LuaSyntaxError ? new LibraryError(`Error compiling function: ${error.message}`) : error;
  }
}

/**
 * Returns the functions by name, or throws a LibraryError. This is a Lua run of its own. It cannot catch errors, so a
 * library that loads without the global `server` does the same with it.
 */
export function loadLibrary(chunk: Chunk, hooks: LoadHooks, hasServer = true): ReadonlyMap<string, Registration> {
  const functions = new Map<string, Registration>();
  const check = (steps: number, bytes: number): void => {
    hooks.progress?.(steps);
    if (bytes > BYTES_MAX) throw failure('not enough memory');
    if (steps > STEPS_MAX) throw failure('FUNCTION LOAD timeout');
  };
  const beforeDeepCall = (): void => hooks.beforeDeepCall?.();
  beginRun(functionRealms(hasServer).load, { interval: CHECK_STEPS, maxBytes: BYTES_MAX, check, beforeDeepCall });
  watch.loading = true;
  loading = { functions, hooks };
  try {
    const results = protectedCall(chunk.load(), NONE);
    if (results instanceof LuaError) throw failure(results.value as LuaValue);
    return functions;
  } finally {
    loading = undefined;
    endRun();
  }
}

function failure(error: LuaValue): LibraryError {
  const text = error instanceof LuaTable ? toText(error.get('err')) : `ERR ${toText(error)}`;
  return new LibraryError(`Error registering functions: ${text?.slice(0, ERROR_BYTES)}`);
}
