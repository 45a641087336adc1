/**
 * The keys of a frame, wherever its command has them: an optional leading key, then a run (key-run.ts).
 *
 *   for (let key = firstKey(frame); key != 0; key = nextKey(frame, key)) use(keyArgument(key));
 *
 * The places follow from the command table and the arguments alone, so it does not matter who built the frame, or
 * which release stored it. commands/find-keys.ts applies the same rules to requests that are not frames.
 */
import { argData, argLength } from "../command/context";
import { hashOf } from "../index/hash";
import { FRAME_COMMAND, FRAME_HASH, FRAME_HEADER } from "../layout/batch";
import {
  COMMAND_ACCESS_LEADING, COMMAND_ACCESS_RUN, COMMAND_KEYS, COMMAND_LEADING, COMMAND_WRITTEN, KEYS_NONE, KEYS_ONE,
  WRITTEN_LEADING, WRITTEN_RUN,
} from "../layout/command";
import { commandEntry } from "./commands";
import { argumentsPerKey, findRun, keyRun, skipArguments } from "./key-run";

/**
 * A key and those after it; 0 if there is none. Bits 0-31: the argument's address. Bits 32-61: the number of keys,
 * including this one. Valid until the frame moves.
 */
export type KeyCursor = u64;

const ONE_KEY: u64 = 1 << 32;
const IS_LEADING: u64 = 1 << 62;
/** The frame's header has this key's hash. */
const IS_FIRST: u64 = 1 << 63;

@inline
export function firstKey(frame: usize): KeyCursor {
  return firstKeyBy(entryOfFrame(frame), frame);
}

/** `firstKey` for a caller that has the command's entry. For one-key commands it does not read the frame. */
@inline
export function firstKeyBy(entry: usize, frame: usize): KeyCursor {
  if (<u32>load<u8>(entry, COMMAND_KEYS) == KEYS_ONE) return <u64>(frame + FRAME_HEADER) | ONE_KEY | IS_FIRST;
  return takesKeys(entry) ? searchKeys(entry, frame) : 0;
}

/** Whether requests for the command can have keys. One with `numkeys` or a keyword may still have none. */
@inline
export function takesKeys(entry: usize): bool {
  return <u32>load<u8>(entry, COMMAND_KEYS) != KEYS_NONE;
}

function searchKeys(entry: usize, frame: usize): KeyCursor {
  const run = findRun(entry, frame);
  const leading: u32 = load<u8>(entry, COMMAND_LEADING);
  if (leading == 0) return run == 0 ? 0 : run | IS_FIRST;
  return keyRun(skipArguments(frame + FRAME_HEADER, leading - 1), keysLeft(run) + 1) | IS_LEADING | IS_FIRST;
}

export function nextKey(frame: usize, key: KeyCursor): KeyCursor {
  if (keysLeft(key) == 1) return 0;
  const entry = entryOfFrame(frame);
  if ((key & IS_LEADING) != 0) return findRun(entry, frame);
  return keyRun(skipArguments(keyArgument(key), argumentsPerKey(entry)), keysLeft(key) - 1);
}

/** A cursor over only the keys that the frame's command may change. */
export function writtenKeys(frame: usize): KeyCursor {
  const written: u32 = load<u8>(entryOfFrame(frame), COMMAND_WRITTEN);
  if (written == 0) return 0;
  const key = firstKey(frame);
  if (written == WRITTEN_LEADING) return keyRun(keyArgument(key), 1) | IS_LEADING | IS_FIRST;
  return written == WRITTEN_RUN && (key & IS_LEADING) != 0 ? nextKey(frame, key) : key;
}

@inline
export function keyArgument(key: KeyCursor): usize {
  return <usize>key;
}

/** Number of keys from this one on. */
@inline
export function keysLeft(key: KeyCursor): u32 {
  return <u32>((key & ~(IS_LEADING | IS_FIRST)) >> 32);
}

export function frameKeyCount(frame: usize): u32 {
  return keysLeft(firstKey(frame));
}

/** For frames in a shard's memory. In the acceptor's, use `hashOfArgument` (sharding.ts). */
@inline
export function keyHash(frame: usize, key: KeyCursor): u64 {
  const argument = keyArgument(key);
  return (key & IS_FIRST) != 0 ? load<u64>(frame, FRAME_HASH) : hashOf(argData(argument), argLength(argument));
}

@inline
export function isKeyWritten(frame: usize, key: KeyCursor): bool {
  const written: u32 = load<u8>(entryOfFrame(frame), COMMAND_WRITTEN);
  return (written & ((key & IS_LEADING) != 0 ? WRITTEN_LEADING : WRITTEN_RUN)) != 0;
}

/** The ACL permissions (ACCESS_...) that the command needs on the key. */
@inline
export function accessToKey(entry: usize, key: KeyCursor): u32 {
  return load<u8>(entry + ((key & IS_LEADING) != 0 ? COMMAND_ACCESS_LEADING : COMMAND_ACCESS_RUN));
}

@inline
function entryOfFrame(frame: usize): usize {
  return commandEntry(load<u16>(frame, FRAME_COMMAND));
}
