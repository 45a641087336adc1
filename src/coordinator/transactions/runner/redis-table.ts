/** The `redis` table of scripts and functions, which Valkey also calls `server`. */

import { REDIS_VERSION, VALKEY_VERSION } from '../../../version.js';
import {
  allocateString,
  type LuaResults,
  type LuaTable,
  type LuaValue,
  NONE,
  step,
  tableOf,
  toNumber,
  toText,
} from '../../lua/index.js';
import type { Calls } from './calls.js';
import { errorTable, fail, withCode } from './convert/errors.js';
import { statusTable } from './convert/from-resp.js';
import { sha1Of } from './convert/text.js';

type Fields = Readonly<Record<string, LuaValue>>;

const LOG_WARNING = 3;
const REPL_ALL = 3;
const SHA1_STEPS = 150;
/**
 * The version that scripts see at the feature levels without `server`. It is fixed, because logged scripts must take
 * the same branches when they are replayed.
 */
const OLDER_REDIS_VERSION = '7.2.5';
const BAD_REPLY = 'ERR wrong number or type of arguments';

/** The thread's current run. Realms are shared between runs, so the functions look it up here. */
export const current: { calls: Calls | undefined } = { calls: undefined };

function calls(): Calls {
  return current.calls as Calls;
}

function onlyInteger(args: readonly LuaValue[], name: string): number {
  if (args.length !== 1) fail(`redis.${name}() requires one argument.`);
  return Math.trunc(toNumber(args[0]) ?? 0);
}

function setresp(...args: LuaValue[]): LuaResults {
  const version = onlyInteger(args, 'setresp');
  if (version !== 2 && version !== 3) fail('RESP version must be 2 or 3.');
  calls().session.protocol = version;
  return NONE;
}

/** Has no effect: every replica runs the whole script. */
function setRepl(...args: LuaValue[]): LuaResults {
  const targets = onlyInteger(args, 'set_repl');
  if (targets >= 0 && targets <= REPL_ALL) return NONE;
  return fail('Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.');
}

function sha1hex(...args: LuaValue[]): LuaResults {
  if (args.length !== 1) fail('wrong number of arguments');
  const text = toText(args[0]) ?? '';
  step(SHA1_STEPS + (text.length >> 2));
  allocateString(40);
  return sha1Of(text);
}

function errorReply(...args: LuaValue[]): LuaResults {
  const [text] = args;
  if (args.length !== 1 || typeof text !== 'string') return errorTable(BAD_REPLY);
  step(text.length);
  return errorTable(withCode(text.startsWith('-') ? text.slice(1) : text));
}

function statusReply(...args: LuaValue[]): LuaResults {
  const [text] = args;
  return args.length === 1 && typeof text === 'string' ? statusTable(text) : errorTable(BAD_REPLY);
}

function versionNumber(version: string): number {
  return version.split('.').reduce((number, part) => number * 256 + Number(part), 0);
}

/** The globals that hold `fields`. Only `server` names a Valkey, so that tests of `redis` for one keep their result. */
export function libraryGlobals(fields: Fields, hasServer = true): Readonly<Record<string, LuaTable>> {
  const older = { REDIS_VERSION: OLDER_REDIS_VERSION, REDIS_VERSION_NUM: versionNumber(OLDER_REDIS_VERSION) };
  const redis = tableOf(hasServer ? fields : { ...fields, ...older });
  const valkey = { SERVER_NAME: 'ringshard', VALKEY_VERSION, VALKEY_VERSION_NUM: versionNumber(VALKEY_VERSION) };
  return hasServer ? { redis, server: tableOf({ ...fields, ...valkey }) } : { redis };
}

/** The fields that a library of functions also has while it loads. `write` receives the lines of `redis.log`. */
export function basicFields(write: (level: number, text: string) => void): Fields {
  function log(...args: LuaValue[]): LuaResults {
    if (args.length < 2) fail('redis.log() requires two arguments or more.');
    const level = Math.trunc(toNumber(args[0]) ?? fail('First argument must be a number (log level).'));
    if (!(level >= 0 && level <= LOG_WARNING)) fail('Invalid debug level.');
    const words = args.slice(1).flatMap((arg) => toText(arg) ?? []);
    allocateString(words.reduce((sum, word) => sum + word.length + 1, 0));
    write(level, words.join(' '));
    return NONE;
  }
  const REDIS_VERSION_NUM = versionNumber(REDIS_VERSION);
  return { log, LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING, REDIS_VERSION, REDIS_VERSION_NUM };
}

export const FUNCTION_FIELDS: Fields = {
  call: (...args) => calls().call(args, true),
  pcall: (...args) => calls().call(args, false),
  error_reply: errorReply,
  status_reply: statusReply,
  sha1hex,
  setresp,
  acl_check_cmd: (...args) => calls().isPermitted(args),
  ...basicFields((level, text) => calls().effects.log(level, text)),
  set_repl: setRepl,
  REPL_NONE: 0,
  REPL_AOF: 1,
  REPL_SLAVE: 2,
  REPL_REPLICA: 2,
  REPL_ALL,
};

export const SCRIPT_FIELDS: Fields = {
  ...FUNCTION_FIELDS,
  replicate_commands: () => true,
  // Outside the debugger, these two do nothing.
  breakpoint: () => false,
  debug: () => NONE,
};
