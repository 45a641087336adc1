/** Lines of memcached's text protocol: each becomes a frame, or several for a `get` of several keys. */
import { parsedSigned, parsedUnsigned, readCSigned, readCUnsigned } from "../../base/c-number";
import {
  MC_AUTH, MC_DELETE, MC_DELTA as DELTA_COMMAND, MC_GAT, MC_GET, MC_STORE, MC_TOUCH as TOUCH_COMMAND,
} from "../../generated/commands";
import {
  MC_BAD_DELETE, MC_BAD_DELTA, MC_BAD_EXPTIME, MC_BAD_FORMAT, MC_END as END_TEXT, MC_ERROR, MC_NO_OPERATION,
  MC_UNAUTHENTICATED, MC_VERSION,
} from "../../generated/texts";
import {
  CONN_ARGS_LEFT, CONN_AUTHENTICATED, CONN_BITS, CONN_FLAGS, CONN_RESTRICTED, CONN_TIME, FRAMED_ALL, FRAMED_BROKEN,
  LOCAL_REFUSED,
} from "../../layout/connection";
import {
  MC_BITS, MC_CAS, MC_DELTA, MC_DELTA_OPTIONS, MC_DOWN, MC_END, MC_FLAGS, MC_GET_OPTIONS, MC_KEY_MAX, MC_MODE, MC_QUIET,
  MC_STORE_OPTIONS, MC_TIME, MC_TOUCH, MC_WITH_CAS, MODE_ADD, MODE_APPEND, MODE_CAS, MODE_PREPEND, MODE_REPLACE,
  MODE_SET,
} from "../../layout/memcached";
import { commandEntry } from "../commands";
import { local } from "../route";
import { framer } from "../staging";
import { addOptions, answer, beginKeyed, leaveToAcceptor, maySend, routeMemcached } from "./frame";
import { metaCommand } from "./meta";
import { FRAMED_VALUE, isTooLarge, KEYS, refuse } from "./pending";
import { tokenAt, tokenCount, tokenize, tokenLength, tokenWord } from "./tokens";

const LENGTH_MAX: i64 = 0x7fffffff - 2;
/** Maximum bytes of user name and password. */
const AUTH_MAX: u64 = 1024;
/** Maximum length of a line handed to the acceptor. */
const LOCAL_MAX: usize = 2048;

const NOREPLY: u64 = 0x796c7065726f6e;
const GET: u64 = 0x746567;
const GETS: u64 = 0x73746567;
const GAT: u64 = 0x746167;
const GATS: u64 = 0x73746167;
const BGET: u64 = 0x74656762;
const SET: u64 = 0x746573;
const ADD: u64 = 0x646461;
const REPLACE: u64 = 0x6563616c706572;
const APPEND: u64 = 0x646e65707061;
const PREPEND: u64 = 0x646e6570657270;
const CAS: u64 = 0x736163;
const DELETE: u64 = 0x6574656c6564;
const INCR: u64 = 0x72636e69;
const DECR: u64 = 0x72636564;
const TOUCH: u64 = 0x6863756f74;
const VERSION: u64 = 0x6e6f6973726576;

/** Frames the line from `at` to `end`, without its line end. Returns FRAMED_... */
export function frameLine(connection: usize, at: usize, end: usize): u32 {
  if ((load<u8>(connection, CONN_FLAGS) & CONN_AUTHENTICATED) == 0) return frameLogin(connection, at, end);
  // Fast path for `get`, which skips tokenizing.
  if (load<u32>(at) == 0x20746567) return beginKeys(connection, at + 4, end, 0, 0);
  tokenize(at, end);
  if (tokenCount() == 0 || tokenLength(0) < 2) return answer(connection, MC_ERROR);
  const word = tokenWord(0);
  if (word == SET) return frameStore(connection, MODE_SET, 5);
  if (word == GET || word == BGET) return beginKeys(connection, tokenAt(0) + tokenLength(0), end, 0, 0);
  if (word == GETS) return beginKeys(connection, tokenAt(0) + 4, end, MC_WITH_CAS, 0);
  if (word == GAT) return frameGetAndTouch(connection, end, MC_TOUCH);
  if (word == GATS) return frameGetAndTouch(connection, end, MC_TOUCH | MC_WITH_CAS);
  if (word == ADD) return frameStore(connection, MODE_ADD, 5);
  if (word == REPLACE) return frameStore(connection, MODE_REPLACE, 5);
  if (word == APPEND) return frameStore(connection, MODE_APPEND, 5);
  if (word == PREPEND) return frameStore(connection, MODE_PREPEND, 5);
  if (word == CAS) return frameStore(connection, MODE_CAS, 6);
  if (word == DELETE) return frameDelete(connection);
  if (word == INCR) return frameDelta(connection, 0);
  if (word == DECR) return frameDelta(connection, MC_DOWN);
  if (word == TOUCH) return frameTouch(connection);
  if (word == VERSION) return answer(connection, MC_VERSION);
  if ((word & 0xff) == 0x6d && tokenLength(0) == 2) return frameMeta(connection, <u32>(word >> 8), end);
  return <usize>(end - at) <= LOCAL_MAX
    ? leaveToAcceptor(connection, at, <u32>(end - at))
    : answer(connection, MC_ERROR);
}

function frameMeta(connection: usize, letter: u32, end: usize): u32 {
  return letter == 0x6e ? answer(connection, MC_NO_OPERATION) : metaCommand(connection, letter, end);
}

/** Answers, unless the client wants no reply. */
function answerUnless(connection: usize, quiet: bool, text: u32): u32 {
  return quiet ? FRAMED_ALL : answer(connection, text);
}

@inline
function endsQuietly(): bool {
  return tokenWord(tokenCount() - 1) == NOREPLY;
}

function beginKeys(connection: usize, at: usize, end: usize, bits: u32, time: i32): u32 {
  store<u32>(connection, bits, CONN_BITS);
  store<i32>(connection, time, CONN_TIME);
  while (at < end && load<u8>(at) == 0x20) at++;
  if (at >= end) return answer(connection, (bits & MC_TOUCH) != 0 ? END_TEXT : MC_ERROR);
  if (end - at > MC_KEY_MAX && hasLongKey(at, end)) return answer(connection, MC_BAD_FORMAT);
  if ((load<u8>(connection, CONN_FLAGS) & CONN_RESTRICTED) != 0) {
    const command: u32 = (bits & MC_TOUCH) != 0 ? MC_GAT : MC_GET;
    if (mustRefuse(connection, command, at, end)) return local(connection, command, 1, LOCAL_REFUSED);
  }
  return frameKeys(connection, at, end);
}

/** A global, so that the result of every line need not carry a position that only an interrupted `get` has. */
let keysAt: usize = 0;

/** Where to resume after `frameKeys` has left the connection in the state KEYS. */
@inline
export function nextUnframedKey(): usize {
  return keysAt;
}

/** Frames one or more keys from `at` to `end`. If interrupted, it sets the state KEYS; see `nextUnframedKey`. */
export function frameKeys(connection: usize, at: usize, end: usize): u32 {
  const bits = load<u32>(connection, CONN_BITS);
  const time = load<i32>(connection, CONN_TIME);
  store<u32>(connection, 0, CONN_ARGS_LEFT);
  const command: u32 = (bits & MC_TOUCH) != 0 ? MC_GAT : MC_GET;
  const f = framer();
  while (true) {
    const key = at;
    while (at < end && load<u8>(at) != 0x20) at++;
    const length = <u32>(at - key);
    while (at < end && load<u8>(at) == 0x20) at++;
    if (f.full != 0) {
      keysAt = key;
      store<u32>(connection, KEYS, CONN_ARGS_LEFT);
      return FRAMED_ALL;
    }
    const last = at >= end;
    beginKeyed(connection, command, key, length);
    const options = addOptions(connection, MC_GET_OPTIONS);
    store<u32>(options, last ? bits | MC_END : bits, MC_BITS);
    store<i32>(options, time, MC_TIME);
    const result = routeMemcached(connection);
    if (result != FRAMED_ALL) {
      // Clients are paused. The acceptor now has this key's frame; the remaining keys follow later.
      if (!last) {
        keysAt = at;
        store<u32>(connection, KEYS, CONN_ARGS_LEFT);
      }
      return result;
    }
    if (last) return FRAMED_ALL;
  }
}

/** Whether any key is denied to a restricted user, which refuses the whole request. Leaves that key's frame built. */
function mustRefuse(connection: usize, command: u32, at: usize, end: usize): bool {
  const entry = commandEntry(command);
  while (at < end) {
    const key = at;
    while (at < end && load<u8>(at) != 0x20) at++;
    beginKeyed(connection, command, key, <u32>(at - key));
    if (!maySend(connection, command, entry)) return true;
    while (at < end && load<u8>(at) == 0x20) at++;
  }
  return false;
}

function hasLongKey(at: usize, end: usize): bool {
  let length: u32 = 0;
  for (; at < end; at++) {
    length = load<u8>(at) == 0x20 ? 0 : length + 1;
    if (length > MC_KEY_MAX) return true;
  }
  return false;
}

function frameGetAndTouch(connection: usize, end: usize, bits: u32): u32 {
  if (tokenCount() < 2) return answer(connection, MC_ERROR);
  if (!readCSigned(tokenAt(1), tokenLength(1))) return answer(connection, MC_BAD_EXPTIME);
  return beginKeys(connection, tokenAt(1) + tokenLength(1), end, bits, <i32>parsedSigned());
}

/** `words` is the number of required tokens; `noreply` may follow. */
function frameStore(connection: usize, mode: u32, words: u32): u32 {
  if (tokenCount() != words && tokenCount() != words + 1) return answer(connection, MC_ERROR);
  const quiet = endsQuietly();
  const keyBytes = tokenLength(1);
  if (keyBytes > MC_KEY_MAX || !readCUnsigned(tokenAt(2), tokenLength(2))) {
    return answerUnless(connection, quiet, MC_BAD_FORMAT);
  }
  const flags = <u32>parsedUnsigned();
  if (!readCSigned(tokenAt(3), tokenLength(3))) return answerUnless(connection, quiet, MC_BAD_FORMAT);
  const time = <i32>parsedSigned();
  if (!readCSigned(tokenAt(4), tokenLength(4))) return answerUnless(connection, quiet, MC_BAD_FORMAT);
  const length = <i64><i32>parsedSigned();
  if (mode == MODE_CAS && !readCUnsigned(tokenAt(5), tokenLength(5))) {
    return answerUnless(connection, quiet, MC_BAD_FORMAT);
  }
  const cas = mode == MODE_CAS ? parsedUnsigned() : 0;
  if (length < 0 || length > LENGTH_MAX) return answerUnless(connection, quiet, MC_BAD_FORMAT);
  if (isTooLarge(keyBytes, flags, <u32>length)) {
    return refuse(connection, tokenAt(1), keyBytes, mode, quiet ? MC_QUIET : 0, <u32>length + 2);
  }
  beginKeyed(connection, MC_STORE, tokenAt(1), keyBytes);
  const options = addOptions(connection, MC_STORE_OPTIONS);
  store<u32>(options, quiet ? MC_QUIET : 0, MC_BITS);
  store<u32>(options, flags, MC_FLAGS);
  store<i32>(options, time, MC_TIME);
  store<u32>(options, mode, MC_MODE);
  store<u64>(options, cas, MC_CAS);
  store<u32>(connection, quiet ? MC_QUIET : 0, CONN_BITS);
  return FRAMED_VALUE | <u32>length;
}

const ZERO: u64 = 0x30;

function frameDelete(connection: usize): u32 {
  if (tokenCount() < 2 || tokenCount() > 4) return answer(connection, MC_ERROR);
  let quiet = false;
  if (tokenCount() > 2) {
    // For old clients, a time argument of 0 is accepted.
    const zero = tokenWord(2) == ZERO;
    quiet = endsQuietly();
    if (!(tokenCount() == 3 && (zero || quiet)) && !(tokenCount() == 4 && zero && quiet)) {
      return answerUnless(connection, quiet, MC_BAD_DELETE);
    }
  }
  if (tokenLength(1) > MC_KEY_MAX) return answerUnless(connection, quiet, MC_BAD_FORMAT);
  beginKeyed(connection, MC_DELETE, tokenAt(1), tokenLength(1));
  store<u32>(addOptions(connection, MC_GET_OPTIONS), quiet ? MC_QUIET : 0, MC_BITS);
  return routeMemcached(connection);
}

function frameDelta(connection: usize, bits: u32): u32 {
  if (tokenCount() != 3 && tokenCount() != 4) return answer(connection, MC_ERROR);
  const quiet = endsQuietly();
  if (tokenLength(1) > MC_KEY_MAX) return answerUnless(connection, quiet, MC_BAD_FORMAT);
  if (!readCUnsigned(tokenAt(2), tokenLength(2))) return answerUnless(connection, quiet, MC_BAD_DELTA);
  beginKeyed(connection, DELTA_COMMAND, tokenAt(1), tokenLength(1));
  const options = addOptions(connection, MC_DELTA_OPTIONS);
  store<u32>(options, quiet ? bits | MC_QUIET : bits, MC_BITS);
  store<u64>(options, parsedUnsigned(), MC_DELTA);
  return routeMemcached(connection);
}

function frameTouch(connection: usize): u32 {
  if (tokenCount() != 3 && tokenCount() != 4) return answer(connection, MC_ERROR);
  const quiet = endsQuietly();
  if (tokenLength(1) > MC_KEY_MAX) return answerUnless(connection, quiet, MC_BAD_FORMAT);
  if (!readCSigned(tokenAt(2), tokenLength(2))) return answerUnless(connection, quiet, MC_BAD_EXPTIME);
  beginKeyed(connection, TOUCH_COMMAND, tokenAt(1), tokenLength(1));
  const options = addOptions(connection, MC_GET_OPTIONS);
  store<u32>(options, quiet ? MC_QUIET : 0, MC_BITS);
  store<i32>(options, <i32>parsedSigned(), MC_TIME);
  return routeMemcached(connection);
}

/** Before authentication, the only valid request is a `set` of any key with user name and password as its value. */
function frameLogin(connection: usize, at: usize, end: usize): u32 {
  tokenize(at, end);
  if (tokenCount() < 5 || tokenWord(0) != SET || !readCUnsigned(tokenAt(4), tokenLength(4))) {
    return answer(connection, MC_UNAUTHENTICATED);
  }
  if (parsedUnsigned() > AUTH_MAX) return FRAMED_BROKEN;
  beginKeyed(connection, MC_AUTH, tokenAt(1), min<u32>(tokenLength(1), MC_KEY_MAX));
  addOptions(connection, MC_GET_OPTIONS);
  store<u32>(connection, 0, CONN_BITS);
  return FRAMED_VALUE | <u32>parsedUnsigned();
}

/** Returns the end of the line, excluding a trailing CR. */
export function trimLine(at: usize, newline: usize): usize {
  return newline - at > 1 && load<u8>(newline - 1) == 0x0d ? newline - 1 : newline;
}
