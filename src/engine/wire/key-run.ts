/**
 * Finds a frame's run of keys for keys.ts: at a fixed position, after `numkeys` or after a keyword. If these are
 * malformed the run is empty, and the command's handler must fail without touching a key.
 */
import { argData, argLength, nextArg } from "../command/context";
import { FRAME_ARGC, FRAME_HEADER } from "../layout/batch";
import {
  COMMAND_ENTRY, COMMAND_FIRST, COMMAND_KEYS, COMMAND_KEYWORDS, COMMAND_LAST, COMMAND_LIMIT, COMMAND_STEP,
  COMMAND_WORDS, KEYS_AFTER_KEYWORD, KEYS_COUNTED, KEYS_FIXED, KEYWORD_LETTERS, KEYWORD_OPERANDS, KEYWORD_SIZE,
} from "../layout/command";

/** Digits of the largest number of arguments that a frame can have. */
const COUNT_DIGITS_MAX: u32 = 10;

/** Packs the address of a run's first key (bits 0-31) and its number of keys. */
@inline
export function keyRun(key: usize, keys: u32): u64 {
  return <u64>key | (<u64>keys << 32);
}

/** The distance between the keys of a run: 2 in MSET. */
@inline
export function argumentsPerKey(entry: usize): u32 {
  return load<u8>(entry, COMMAND_STEP);
}

/** Whether every key of a request of `words` words has all its arguments, such as a value in MSET. */
@inline
export function hasCompleteGroups(entry: usize, words: u32): bool {
  const step = argumentsPerKey(entry);
  if (step < 2 || <u32>load<u8>(entry, COMMAND_KEYS) != KEYS_FIXED) return true;
  return (words - <u32>load<u8>(entry, COMMAND_FIRST)) % step == 0;
}

@inline
export function skipArguments(argument: usize, skipped: u32): usize {
  for (; skipped != 0; skipped--) argument = nextArg(argument);
  return argument;
}

/** Returns a `keyRun`, or 0 if it is empty. */
export function findRun(entry: usize, frame: usize): u64 {
  const before = <u32>load<u8>(entry, COMMAND_FIRST) - 1;
  const args = load<u32>(frame, FRAME_ARGC);
  if (args <= before) return 0;
  const start = skipArguments(frame + FRAME_HEADER, before);
  const search: u32 = load<u8>(entry, COMMAND_KEYS);
  if (search == KEYS_COUNTED) return countedRun(entry, start, args - before);
  if (search == KEYS_AFTER_KEYWORD) return runAfterKeyword(entry, start, args - before);
  return rangeFrom(entry, start, args - before);
}

/** Here and below, `left` is the number of arguments from the given one on. */
function rangeFrom(entry: usize, key: usize, left: u32): u64 {
  const last: i32 = load<i8>(entry, COMMAND_LAST);
  const span = last + 1 + (last < 0 ? <i32>(left / <u32>load<u8>(entry, COMMAND_LIMIT)) : 0);
  if (span <= 0 || <u32>span > left) return 0;
  return keyRun(key, <u32>(span - 1) / argumentsPerKey(entry) + 1);
}

/** Accepts the same positive numbers as `readSigned`, whose result a running handler may still need. */
function countedRun(entry: usize, numkeys: usize, left: u32): u64 {
  const digits = argLength(numkeys);
  if (digits == 0 || digits > COUNT_DIGITS_MAX) return 0;
  let keys: u64 = 0;
  for (let i: u32 = 0; i < digits; i++) {
    const digit = <u32>load<u8>(argData(numkeys) + i) - 0x30;
    keys = keys * 10 + digit;
    if (digit > 9 || keys == 0) return 0;
  }
  return keys * argumentsPerKey(entry) < <u64>left ? keyRun(nextArg(numkeys), <u32>keys) : 0;
}

function runAfterKeyword(entry: usize, argument: usize, left: u32): u64 {
  const options = entry + COMMAND_WORDS + <u32>load<u8>(entry, COMMAND_KEYWORDS) * KEYWORD_SIZE;
  let run: u64 = 0;
  while (left != 0) {
    const known = findWord(entry, argument);
    if (known != 0 && known < options) {
      run = rangeFrom(entry, nextArg(argument), left - 1);
      if (load<i8>(entry, COMMAND_LAST) < 0) break;
    }
    const skipped = known == 0 ? 1 : min<u32>(1 + <u32>load<u8>(known, KEYWORD_OPERANDS), left);
    argument = skipArguments(argument, skipped);
    left -= skipped;
  }
  return run;
}

/** The entry's word that the argument spells in any case, or 0. */
function findWord(entry: usize, argument: usize): usize {
  const length = argLength(argument);
  for (let known = entry + COMMAND_WORDS; length != 0 && known < entry + COMMAND_ENTRY; known += KEYWORD_SIZE) {
    if (<u32>load<u8>(known) != length) continue;
    let i: u32 = 0;
    while (i < length && (load<u8>(argData(argument) + i) | 0x20) == load<u8>(known + i, KEYWORD_LETTERS)) i++;
    if (i == length) return known;
  }
  return 0;
}
