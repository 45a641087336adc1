/**
 * A counting filter of the keys and connections that suspended batches hold. A false positive only makes a command wait
 * needlessly. When work finishes, the filter is rebuilt in arrival order, so waiters resume first come, first served.
 */
import { argData, argLength, nextArg } from "../command/context";
import { hashOf } from "../index/hash";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER } from "../layout/batch";
import {
  COMMAND_FIRST, COMMAND_FLAGS, COMMAND_LAST, COMMAND_SPLIT_ARRAY, COMMAND_SPLIT_OK, COMMAND_SPLIT_SUM, COMMAND_STEP,
} from "../layout/command";
import { LOCKS, LOCKS_SIZE } from "../layout/memory";
import { allocateWork } from "../memory/heap";
import { state } from "../state";
import { commandEntry } from "../wire/commands";
import { keyCount } from "../wire/keys";
import { KEYS_AT_ONCE } from "./many-keys";

/** From this many keys on, a frame's counter indexes are cached instead of rehashed at each rebuild. */
const LISTED_MIN: u32 = 8;
const COUNTERS: u32 = LOCKS_SIZE / 2;

/** Index of a hash's counter. */
@inline
function slotOf(hash: u64): u32 {
  return <u32>(hash >> 40) & (COUNTERS - 1);
}

@inline
function ofConnection(connection: u32): u64 {
  return <u64>(connection + 1) * 0x9e3779b97f4a7c15;
}

export function clearFilter(): void {
  memory.fill(LOCKS, 0, LOCKS_SIZE);
  state().heldKeys = 0;
}

@inline
function add(slot: u32): void {
  const at: usize = LOCKS + (slot << 1);
  const count: u32 = load<u16>(at);
  if (count != 0xffff) store<u16>(at, count + 1);
  state().heldKeys++;
}

/** Undoes `add`. A saturated counter cannot be decremented, so it forces a rebuild. */
function remove(slot: u32): void {
  const at: usize = LOCKS + (slot << 1);
  const count: u32 = load<u16>(at);
  if (count == 0xffff) state().rescan = 1;
  else store<u16>(at, count - 1);
  state().heldKeys--;
}

@inline
function has(slot: u32): bool {
  return load<u16>(LOCKS + (slot << 1)) != 0;
}

export function holdConnection(connection: u32): void {
  add(slotOf(ofConnection(connection)));
}

export function isConnectionHeld(connection: u32): bool {
  return has(slotOf(ofConnection(connection)));
}

const HOLD: u32 = 0;
const ASK: u32 = 1;
const LIST: u32 = 2;
const RELEASE: u32 = 3;

export function holdKeys(frame: usize): void {
  eachKey(frame, HOLD, 0);
}

export function releaseKeys(frame: usize): void {
  eachKey(frame, RELEASE, 0);
}

/** Whether one of the frame's keys is held. */
export function isHeld(frame: usize): bool {
  return eachKey(frame, ASK, 0);
}

/**
 * Lists the counter indexes of a frame's keys (u32 count | u16 indexes) in a block that the caller frees. Returns 0 if
 * no list is needed or memory is full.
 */
export function listKeys(frame: usize): usize {
  const entry = commandEntry(load<u16>(frame, FRAME_COMMAND));
  if (load<u8>(entry, COMMAND_FIRST) == 0) return 0;
  const keys = keysOf(frame, entry);
  if (keys < LISTED_MIN || (keys > KEYS_AT_ONCE && isEachKey(frame))) return 0;
  const list = allocateWork(4 + (keys << 1));
  if (list == 0) return 0;
  store<u32>(list, keys);
  eachKey(frame, LIST, list + 4);
  return list;
}

export function holdListed(list: usize): void {
  const end = list + 4 + (load<u32>(list) << 1);
  for (let at = list + 4; at != end; at += 2) add(load<u16>(at));
}

export function releaseListed(list: usize): void {
  const end = list + 4 + (load<u32>(list) << 1);
  for (let at = list + 4; at != end; at += 2) remove(load<u16>(at));
}

export function isListedHeld(list: usize): bool {
  const end = list + 4 + (load<u32>(list) << 1);
  for (let at = list + 4; at != end; at += 2) if (has(load<u16>(at))) return true;
  return false;
}

@inline
function keysOf(frame: usize, entry: usize): u32 {
  return keyCount(entry, load<u32>(frame, FRAME_ARGC) + 1 - load<u8>(entry, COMMAND_FIRST));
}

/** Whether command/each-key.ts runs this frame. With many keys, it neither holds keys nor waits for them. */
@inline
export function isEachKey(frame: usize): bool {
  const entry = commandEntry(load<u16>(frame, FRAME_COMMAND));
  return (<u32>load<u16>(entry, COMMAND_FLAGS) & (COMMAND_SPLIT_SUM | COMMAND_SPLIT_OK | COMMAND_SPLIT_ARRAY)) != 0;
}

function eachKey(frame: usize, what: u32, list: usize): bool {
  const entry = commandEntry(load<u16>(frame, FRAME_COMMAND));
  const first: u32 = load<u8>(entry, COMMAND_FIRST);
  if (first == 0) return false;
  let slot = slotOf(load<u64>(frame, FRAME_HASH));
  let left: u32 = load<u8>(entry, COMMAND_LAST) == first ? 1 : keysOf(frame, entry);
  if (left > KEYS_AT_ONCE && isEachKey(frame)) return false;
  const step: u32 = load<u8>(entry, COMMAND_STEP);
  let key = frame + FRAME_HEADER;
  for (let i: u32 = 1; i < first; i++) key = nextArg(key);
  while (true) {
    if (what == HOLD) {
      add(slot);
    } else if (what == RELEASE) {
      remove(slot);
    } else if (what == LIST) {
      store<u16>(list, <u16>slot);
      list += 2;
    } else if (has(slot)) {
      return true;
    }
    if (left <= 1) return false;
    left--;
    for (let j: u32 = 0; j < step; j++) key = nextArg(key);
    slot = slotOf(hashOf(argData(key), argLength(key)));
  }
}
