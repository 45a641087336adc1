/**
 * Which keys (and connections) unfinished work holds: a counting filter. A chance collision makes a command wait that
 * need not have; nothing worse. It is rebuilt in order of arrival whenever something has finished, so that those who
 * wait go on first come, first served.
 */
import { argData, argLength, nextArg } from "../command/context";
import { hashOf } from "../index/hash";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER } from "../layout/batch";
import {
  COMMAND_FIRST, COMMAND_FLAGS, COMMAND_LAST, COMMAND_SPLIT_ARRAY, COMMAND_SPLIT_OK, COMMAND_SPLIT_SUM, COMMAND_STEP,
} from "../layout/command";
import { LOCKS, LOCKS_SIZE } from "../layout/memory";
import { takeWork } from "../memory/heap";
import { state } from "../state";
import { commandEntry } from "../wire/commands";
import { keyCount } from "../wire/keys";
import { KEYS_AT_ONCE } from "./long";

/** Fewer keys are hashed again whenever the filter is rebuilt; of more, their places in it are kept. */
const LISTED_LEAST: u32 = 8;
const COUNTERS: u32 = LOCKS_SIZE / 2;

/** The number of a hash's counter. */
@inline
function placeOf(hash: u64): u32 {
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
function add(place: u32): void {
  const at: usize = LOCKS + (place << 1);
  const count: u32 = load<u16>(at);
  if (count != 0xffff) store<u16>(at, count + 1);
  state().heldKeys++;
}

/** Undoes an `add`. A counter that was full has lost count: then the filter has to be rebuilt. */
function remove(place: u32): void {
  const at: usize = LOCKS + (place << 1);
  const count: u32 = load<u16>(at);
  if (count == 0xffff) state().rescan = 1;
  else store<u16>(at, count - 1);
  state().heldKeys--;
}

@inline
function has(place: u32): bool {
  return load<u16>(LOCKS + (place << 1)) != 0;
}

export function holdConnection(connection: u32): void {
  add(placeOf(ofConnection(connection)));
}

export function isConnectionHeld(connection: u32): bool {
  return has(placeOf(ofConnection(connection)));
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

/** The places of a frame's keys (u32 count | u16 places), to be given back; 0 for few keys, and without memory. */
export function listKeys(frame: usize): usize {
  const entry = commandEntry(load<u16>(frame, FRAME_COMMAND));
  if (load<u8>(entry, COMMAND_FIRST) == 0) return 0;
  const keys = keysOf(frame, entry);
  if (keys < LISTED_LEAST || (keys > KEYS_AT_ONCE && isEachKey(frame))) return 0;
  const list = takeWork(4 + (keys << 1));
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

/** With many keys such a command neither waits for any nor holds any (command/each-key.ts). */
@inline
export function isEachKey(frame: usize): bool {
  const entry = commandEntry(load<u16>(frame, FRAME_COMMAND));
  return (<u32>load<u16>(entry, COMMAND_FLAGS) & (COMMAND_SPLIT_SUM | COMMAND_SPLIT_OK | COMMAND_SPLIT_ARRAY)) != 0;
}

function eachKey(frame: usize, what: u32, list: usize): bool {
  const entry = commandEntry(load<u16>(frame, FRAME_COMMAND));
  const first: u32 = load<u8>(entry, COMMAND_FIRST);
  if (first == 0) return false;
  let place = placeOf(load<u64>(frame, FRAME_HASH));
  let left: u32 = load<u8>(entry, COMMAND_LAST) == first ? 1 : keysOf(frame, entry);
  if (left > KEYS_AT_ONCE && isEachKey(frame)) return false;
  const step: u32 = load<u8>(entry, COMMAND_STEP);
  let key = frame + FRAME_HEADER;
  for (let i: u32 = 1; i < first; i++) key = nextArg(key);
  while (true) {
    if (what == HOLD) {
      add(place);
    } else if (what == RELEASE) {
      remove(place);
    } else if (what == LIST) {
      store<u16>(list, <u16>place);
      list += 2;
    } else if (has(place)) {
      return true;
    }
    if (left <= 1) return false;
    left--;
    for (let j: u32 = 0; j < step; j++) key = nextArg(key);
    place = placeOf(hashOf(argData(key), argLength(key)));
  }
}
