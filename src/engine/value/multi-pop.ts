/** Pops from the first of several keys that exists: BLPOP, LMPOP and their like for sorted sets. */
import { COUNT, wordOf } from "../base/words";
import { isInteger, lastInteger } from "../command/arguments";
import { argc, argData, argLength, database, firstArg, frame, hash, nextArg, root } from "../command/context";
import { error, outOfMemory, syntaxError, wrongType } from "../command/errors";
import { COUNT_NOT_POSITIVE, NUMKEYS_NOT_POSITIVE } from "../generated/texts";
import { hashOf } from "../index/hash";
import { startSteps, SteppedJob } from "../job/job";
import { typeOf } from "../keyspace/item";
import { find } from "../keyspace/keys";
import { SCRATCH_TEXT } from "../layout/memory";
import { continueOn } from "../cross-shard/home";
import { onShardOf } from "../cross-shard/remote";
import { readTimeoutSeconds, waitFor } from "../wait/attempt";
import { skipArguments } from "../wire/key-run";
import { nilArray } from "../wire/resp";

/** The handler for the key that was found, which has the right type. `count` is 0 for `blockingPop`. */
export type Pop = (key: usize, count: u32, fromEnd: bool) => void;

/** A step of the search ends at this cost: the bytes of the keys, plus a fixed cost for each. */
const SEARCH_BUDGET: i32 = 128 * 1024;
const KEY_COST: i32 = 512;
const NOT_BLOCKING: i64 = -1;

/** A short search is no job, and has these fields in scratch memory. */
@unmanaged
class Search extends SteppedJob {
  timeoutMs: i64;
  type: u32;
  pop: usize;
  count: u32;
  fromEnd: bool;
  /** The next key's offset in the frame, and the keys from there on. */
  keyOffset: u32;
  left: u32;
  /** Their first values, and the physical database that is being searched. */
  firstOffset: u32;
  keys: u32;
  database: u32;
}

/** `key... timeout` */
export function blockingPop(type: u32, fromEnd: bool, pop: Pop): void {
  const timeoutMs = readTimeoutSeconds(skipArguments(firstArg, argc - 1));
  if (timeoutMs < 0) return;
  const search = newSearch(type, pop, firstArg, argc - 1, timeoutMs);
  search.fromEnd = fromEnd;
  runSearch(search);
}

/** `[timeout] numkeys key... startWord|endWord [COUNT count]` */
export function multiPop(type: u32, isBlocking: bool, startWord: u64, endWord: u64, pop: Pop): void {
  const numkeys = isBlocking ? nextArg(firstArg) : firstArg;
  if (!isInteger(numkeys) || lastInteger() < 1) {
    error(NUMKEYS_NOT_POSITIVE);
    return;
  }
  const options = <i64>(argc - 2 - <u32>isBlocking) - lastInteger();
  const keys = <u32>lastInteger();
  const side = options < 0 ? 0 : skipArguments(numkeys, keys + 1);
  if (side == 0 || (wordOf(side) != startWord && wordOf(side) != endWord)) {
    syntaxError();
    return;
  }
  const wanted = options == 0 ? 1 : readCountOption(nextArg(side), <u32>options);
  if (wanted == 0) return;
  const timeoutMs = isBlocking ? readTimeoutSeconds(firstArg) : NOT_BLOCKING;
  if (isBlocking && timeoutMs < 0) return;
  const search = newSearch(type, pop, nextArg(numkeys), keys, timeoutMs);
  search.count = wanted;
  search.fromEnd = wordOf(side) == endWord;
  runSearch(search);
}

/** Returns 0 after an error reply. */
function readCountOption(arg: usize, words: u32): u32 {
  if (words >= 2 && wordOf(arg) == COUNT) {
    const wanted = readPositiveCount(nextArg(arg));
    if (wanted == 0 || words == 2) return wanted;
  }
  syntaxError();
  return 0;
}

/** Saturates at more elements than a value can have. Returns 0 after an error reply. */
export function readPositiveCount(arg: usize): u32 {
  if (isInteger(arg) && lastInteger() > 0) return <u32>min<i64>(lastInteger(), u32.MAX_VALUE);
  error(COUNT_NOT_POSITIVE);
  return 0;
}

function newSearch(type: u32, pop: Pop, key: usize, keys: u32, timeoutMs: i64): Search {
  const search = changetype<Search>(SCRATCH_TEXT);
  search.timeoutMs = timeoutMs;
  search.type = type;
  search.pop = changetype<usize>(pop);
  search.count = 0;
  search.firstOffset = <u32>(key - frame);
  search.keys = keys;
  rewindSearch(search);
  return search;
}

function rewindSearch(search: Search): void {
  search.keyOffset = search.firstOffset;
  search.left = search.keys;
  search.database = database;
}

function runSearch(search: Search): void {
  if (stepSearch(search)) return;
  const job = startSteps<Search>(stepSearch, (_: Search): void => {});
  const from = offsetof<SteppedJob>();
  if (job == null) outOfMemory();
  else memory.copy(changetype<usize>(job) + from, changetype<usize>(search) + from, offsetof<Search>() - from);
}

function stepSearch(search: Search): bool {
  // Holding the keys does not stop SWAPDB.
  if (search.database != database) rewindSearch(search);
  for (let budget = SEARCH_BUDGET; search.left != 0; search.left--) {
    if (budget <= 0) return false;
    const key = frame + search.keyOffset;
    const found = onShardOf(key, typeOfKey);
    if (found >= 0) {
      if (<u32>found == search.type) continueOn(key, changetype<Pop>(search.pop), search.count, search.fromEnd);
      else wrongType();
      return true;
    }
    budget -= KEY_COST + argLength(key);
    search.keyOffset = <u32>(nextArg(key) - frame);
  }
  if (search.timeoutMs != NOT_BLOCKING) waitFor(search.timeoutMs);
  nilArray();
  return true;
}

/** -1 if the key is missing. */
function typeOfKey(key: usize): i64 {
  const item = find(root, argData(key), argLength(key), hashOfKey(key));
  return item == 0 ? -1 : <i64>typeOf(item);
}

/** The hash of any key of the running command. */
@inline
export function hashOfKey(key: usize): u64 {
  return key == firstArg ? hash : hashOf(argData(key), argLength(key));
}
