/** Locates the keys among a request's arguments, using the command table. */
import { argData, argLength, nextArg } from "../command/context";
import { hashOf } from "../index/hash";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER } from "../layout/batch";
import { COMMAND_FIRST, COMMAND_LAST, COMMAND_STEP } from "../layout/command";
import { commandEntry } from "./commands";

/** Number of keys among `args` arguments, counted from the command's first key. */
export function keyCount(entry: usize, args: u32): u32 {
  const step: u32 = load<u8>(entry, COMMAND_STEP);
  const first: i32 = load<i8>(entry, COMMAND_FIRST);
  const last: i32 = load<i8>(entry, COMMAND_LAST);
  const span = last < 0 ? <i32>args + last + 1 : min<i32>(last - first + 1, args);
  return (<u32>span + step - 1) / step;
}

export function frameKeyCount(frame: usize): u32 {
  const entry = entryOfFrame(frame);
  const first: u32 = load<u8>(entry, COMMAND_FIRST);
  if (first == 0) return 0;
  return load<u8>(entry, COMMAND_LAST) == first ? 1 : keyCount(entry, load<u32>(frame, FRAME_ARGC) + 1 - first);
}

export function firstKeyOf(frame: usize): usize {
  let key = frame + FRAME_HEADER;
  for (let left: u32 = load<u8>(entryOfFrame(frame), COMMAND_FIRST); left > 1; left--) key = nextArg(key);
  return key;
}

export function nextKeyOf(frame: usize, key: usize): usize {
  for (let left: u32 = load<u8>(entryOfFrame(frame), COMMAND_STEP); left != 0; left--) key = nextArg(key);
  return key;
}

/** Hash of the frame's key number `index`, the argument at `key`. The frame header has the first key's hash. */
@inline
export function hashOfKey(frame: usize, key: usize, index: u32): u64 {
  return index == 0 ? load<u64>(frame, FRAME_HASH) : hashOf(argData(key), argLength(key));
}

@inline
function entryOfFrame(frame: usize): usize {
  return commandEntry(load<u16>(frame, FRAME_COMMAND));
}
