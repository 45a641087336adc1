/**
 * In the acceptor's memory: which requests go to src/coordinator/blocking instead of a staging area, and their keys.
 */
import { BLOCK, GROUP, STREAMS, wordOf } from "../base/words";
import { nextArg } from "../command/context";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER } from "../layout/batch";
import { COMMAND_BLOCKING, COMMAND_FLAGS, COMMAND_KEYS, KEYS_AFTER_KEYWORD } from "../layout/command";
import { SCRATCH_LIST, WAITS } from "../layout/memory";
import { DIVERTED_WRITES, DIVERTS_ALL, DIVERTS_NONE, HASHES_PER_STEP, LISTED_HASH_SIZE } from "../layout/wait";
import { DOLLAR, symbolOf } from "../type/stream/task/parse";
import { commandEntry } from "../wire/commands";
import { firstKey, keyArgument, KeyCursor, keysLeft, nextKey, writtenKeys } from "../wire/keys";
import { hashOfArgument, shardOfArgument } from "../wire/sharding";
import { framer } from "../wire/staging";
import { hasWaitedKeys, mayBeWaited } from "./signal";

/** The arguments of an XREAD with all options, and as many streams as can begin to wait in one step. */
const SEARCHED_MAX: u32 = 9 + 2 * HASHES_PER_STEP;

/** The host's callback, with the halves of a written key's hash. */
@external("env", "mayWake")
declare function mayWake(connection: u32, command: u32, low: u32, high: u32): bool;

/** For a frame with COMMAND_BLOCKING or COMMAND_FEEDS: whether it may block, or writes a waited key. */
@inline
export function concernsWaiters(frame: usize, flags: u32, connection: u32): bool {
  if ((flags & COMMAND_BLOCKING) != 0 && mayBlock(frame)) return true;
  return hasWaitedKeys() && load<u32>(WAITS + DIVERTED_WRITES) != DIVERTS_NONE && writesWaitedKey(frame, connection);
}

function writesWaitedKey(frame: usize, connection: u32): bool {
  let key = writtenKeys(frame);
  if (keysLeft(key) > HASHES_PER_STEP) return true;
  for (; key != 0; key = nextKey(frame, key)) {
    const arg = keyArgument(key);
    const hash = arg == frame + FRAME_HEADER ? load<u64>(frame, FRAME_HASH) : hashOfArgument(arg);
    if (!mayBeWaited(hash)) continue;
    if (load<u32>(WAITS + DIVERTED_WRITES) == DIVERTS_ALL) return true;
    if (mayWake(connection, load<u16>(frame, FRAME_COMMAND), <u32>hash, <u32>(hash >> 32))) return true;
  }
  return false;
}

/** XREAD and XREADGROUP block only with the option BLOCK. */
export function mayBlock(frame: usize): bool {
  const entry = commandEntry(load<u16>(frame, FRAME_COMMAND));
  if ((<u32>load<u16>(entry, COMMAND_FLAGS) & COMMAND_BLOCKING) == 0) return false;
  if (<u32>load<u8>(entry, COMMAND_KEYS) != KEYS_AFTER_KEYWORD) return true;
  let arg = frame + FRAME_HEADER;
  let names: u32 = 0;
  for (let left = load<u32>(frame, FRAME_ARGC); left != 0; left--, arg = nextArg(arg)) {
    const word = wordOf(arg);
    if (names != 0) names--;
    else if (word == GROUP) names = 2;
    else if (word == BLOCK || word == STREAMS) return word == BLOCK;
  }
  return false;
}

/** Whether an XREAD has the argument `$`. A longer request than SEARCHED_MAX is not searched. */
export function hasDollar(frame: usize): bool {
  let left = load<u32>(frame, FRAME_ARGC);
  if (left > SEARCHED_MAX) return false;
  for (let arg = frame + FRAME_HEADER; left != 0; left--, arg = nextArg(arg)) {
    if (symbolOf(arg) == DOLLAR) return true;
  }
  return false;
}

/**
 * Lists some of a frame's keys at SCRATCH_LIST (layout/wait.ts) and returns their number. The list is followed by the
 * two words to pass to the next call. These are 0 at the start and at the end.
 */
export function listHashes(frame: usize, low: u32, high: u32): u32 {
  const f = framer();
  let key: KeyCursor = low == 0 ? firstKey(frame) : <u64>low | (<u64>high << 32);
  let to: usize = SCRATCH_LIST;
  let listed: u32 = 0;
  for (; key != 0 && listed < HASHES_PER_STEP; key = nextKey(frame, key), listed++, to += LISTED_HASH_SIZE) {
    store<u64>(to, hashOfArgument(keyArgument(key)));
    store<u32>(to, f.shards == 1 ? 0 : shardOfArgument(f, keyArgument(key)), 8);
  }
  store<u64>(to, key);
  return listed;
}
