/**
 * Runs one script on a session, on any thread (docs/reference/scripts.md). The caller begins the session, and commits
 * it after a result or rolls it back after an exception. This module loads the Lua compiler, so the server imports it
 * lazily.
 *
 * Next: calls.ts for each `redis.call`, then session/session.ts.
 */

import { performance } from 'node:perf_hooks';
import { FIXED_LIBRARY_LEVEL, SERVER_GLOBAL_LEVEL } from '../../../config/commands/levels.js';
import {
  beginRun,
  type Chunk,
  endRun,
  first,
  LuaError,
  type LuaFunction,
  type LuaResults,
  LuaTable,
  NONE,
  protectedCall,
  type Realm,
  type Supervisor,
  stepsUsed,
  tableOf,
  watch,
} from '../../lua/index.js';
import { libraryHost } from '../../lua/lib/host.js';
import type { Session } from '../session/session.js';
import { Calls } from './calls.js';
import { chunkOf } from './chunks.js';
import { errorLine, toResp } from './convert/to-resp.js';
import { raisedFailure, returnedFailure, syntaxFailure } from './failure.js';
import { ALLOW_OOM, COMPILE_ONLY } from './flags.js';
import { discardState, functionOf } from './libraries/instances.js';
import { functionRealms } from './libraries/loading.js';
import { createRealm } from './realm.js';
import { current, libraryGlobals, SCRIPT_FIELDS } from './redis-table.js';
import type { CheckAccess, ScriptHost, ScriptResult, ScriptRun } from './run.js';

const STEPS_PER_SECOND = 1e8;
const CHANGES_LIBRARY =
  "Attempt to change a variable of the library's top level, which no later call would see: keep state in keys";
const COMPILED: ScriptResult = { reply: '+OK\r\n', failure: undefined, effects: undefined };

const NEWER_REALM = scriptRealm(true);
/** For the feature levels without `server`. */
let olderRealm: ScriptRealm | undefined;

interface ScriptRealm extends Realm {
  readonly keysSlot: number;
  readonly argsSlot: number;
}

function scriptRealm(hasServer: boolean): ScriptRealm {
  const realm = createRealm({ ...libraryGlobals(SCRIPT_FIELDS, hasServer), KEYS: false, ARGV: false });
  return { ...realm, keysSlot: realm.globals.slotOf('KEYS'), argsSlot: realm.globals.slotOf('ARGV') };
}

function realmOf(hasServer: boolean): ScriptRealm {
  if (hasServer) return NEWER_REALM;
  olderRealm ??= scriptRealm(false);
  return olderRealm;
}

/** `os.clock`. Where every replica runs the script, it follows the steps. */
function clock(): number {
  return current.calls?.run.conditions.storeLimit === undefined
    ? performance.now() / 1000
    : stepsUsed() / STEPS_PER_SECOND;
}

/** What the debugger runs in place of the script. `main` gets the keys and the arguments. */
interface Debugged {
  readonly realm: Realm;
  readonly main: LuaFunction;
}

export function runScript(
  run: ScriptRun,
  session: Session,
  host: ScriptHost,
  supervisor: Supervisor,
  checkAccess: CheckAccess,
  debugged?: Debugged,
): ScriptResult {
  const { code, functionName } = run;
  const chunk = functionName === undefined ? chunkOf(code, host) : functionOf(code, functionName, host);
  if (typeof chunk === 'string')
    return { reply: `-${errorLine(chunk)}\r\n`, failure: syntaxFailure(chunk), effects: undefined };
  if ((run.flags & COMPILE_ONLY) !== 0) return COMPILED;
  const calls = new Calls(run, session, host, checkAccess);
  const { database, protocol, allowsOom } = session;
  session.database = run.database;
  session.protocol = 2;
  session.allowsOom = (run.flags & ALLOW_OOM) !== 0;
  current.calls = calls;
  libraryHost.seed = run.seed;
  libraryHost.clock = clock;
  const hasServer = run.conditions.level >= SERVER_GLOBAL_LEVEL;
  const realm = realmOf(hasServer);
  beginRun(functionName === undefined ? (debugged?.realm ?? realm) : functionRealms(hasServer).call, supervisor);
  if (run.conditions.level >= FIXED_LIBRARY_LEVEL) watch.refusal = CHANGES_LIBRARY;
  try {
    return resultOf(callScript(debugged?.main ?? chunk, run, realm), calls);
  } finally {
    endRun();
    if (watch.changed) discardState(code);
    current.calls = undefined;
    setArguments(realm, false, false);
    // A transaction may go on.
    session.database = database;
    session.protocol = protocol;
    session.allowsOom = allowsOom;
  }
}

function setArguments(realm: ScriptRealm, keys: LuaTable | false, args: LuaTable | false): void {
  const { values } = realm.globals;
  values[realm.keysSlot] = keys;
  values[realm.argsSlot] = args;
}

function callScript(chunk: Chunk | LuaFunction, { keys, args }: ScriptRun, realm: ScriptRealm): LuaResults | LuaError {
  // The script gets copies of the keys and arguments, because it may change them and then be run again.
  const keyTable = new LuaTable(keys.slice());
  const argTable = new LuaTable(args.slice());
  if (typeof chunk === 'function') return protectedCall(chunk, [keyTable, argTable]);
  setArguments(realm, keyTable, argTable);
  return protectedCall(chunk.load(), NONE);
}

function resultOf(results: LuaResults | LuaError, calls: Calls): ScriptResult {
  // First, because the error's `__tostring` may still call commands.
  const raised = results instanceof LuaError ? raisedFailure(results, calls.run) : undefined;
  const { run, session, hasWritten, storedBytes } = calls;
  const effects = calls.hasEffects ? calls.effects.list : undefined;
  if (raised !== undefined) {
    const { message, failure } = raised;
    return { reply: toResp(tableOf({ err: message }), false, false), failure, effects, hasWritten, storedBytes };
  }
  const value = first(results as LuaResults);
  return {
    reply: toResp(value, run.protocol === 3, session.protocol === 3),
    failure: returnedFailure(value),
    effects,
    hasWritten,
    storedBytes,
  };
}
