/**
 * Lets requests wait for the disk before they run, so that the shard serves others meanwhile. A frame waits like one whose
 * key is held (job/suspended.ts): in its connection's order, and before later requests on its keys. It waits for the reads
 * of its cold keys, and if it stores data, while the file is behind with its writes.
 */
import { keyAfter, KeyQueue, oldestKey, QueuedKey, queuedName } from "../bins/key-queue";
import { argData, argLength, isExternal, now, root } from "../command/context";
import { hashOf } from "../index/hash";
import { findSlot, Root } from "../index/table";
import { KEYS_AT_ONCE } from "../job/many-keys";
import { batchOf, Suspended } from "../job/suspended";
import { physicalOf, rootOf } from "../keyspace/databases";
import { BATCH_DATABASE, FRAME_COMMAND, FRAME_EXTERNALS, FRAME_HEADER, FRAME_JOIN, FRAME_SIZE } from "../layout/batch";
import { COMMAND_DENY_OOM, COMMAND_FLAGS, COMMAND_KEYS, KEYS_ONE } from "../layout/command";
import { state } from "../state";
import { hasExpired } from "../value/value";
import { commandEntry } from "../wire/commands";
import { firstKey, keyArgument, KeyCursor, keyHash, keysLeft, nextKey } from "../wire/keys";
import { hasColdKeys } from "./counts";
import { diskIsBehind } from "./host";
import { DROPPED, NO_FREE_SLOT, startRead } from "./load";
import { needsValue } from "./needs";
import { isCold } from "./stub";

/** A waiting batch looks at this many further keys, and has up to half of the slots read. */
const KEYS_AHEAD: u32 = 64;
const READS_AHEAD: u32 = 16;

/** The frame that `hasWaited` has just let go. */
let readyFrame: usize = 0;
/** The last `request` found no free slot. */
let isBusy: bool = false;

/** Starts the read of a key if it is cold. Returns whether it stays so for now. */
@inline
function request(home: Root, key: usize, hash: u64, waitedMs: u32 = 0): bool {
  return requestName(home, argData(key), argLength(key), hash, state().nowMs, waitedMs);
}

/** A key that has expired at `time` needs no read. */
function requestName(home: Root, name: usize, length: u32, hash: u64, time: i64, waitedMs: u32 = 0): bool {
  const slot = findSlot(home, name, length, hash);
  const item: usize = slot == 0 ? 0 : load<u32>(slot);
  if (item == 0 || !isCold(item) || hasExpired(item, time)) return false;
  const result = startRead(item, hash, waitedMs);
  isBusy = result == NO_FREE_SLOT;
  return result != DROPPED;
}

/** With a log, the acceptor lets writers wait until eviction has made room. */
function isBehind(): bool {
  const s = state();
  if (s.isDiskBehind) s.isDiskBehind = diskIsBehind();
  return s.isDiskBehind && s.replicated == 0;
}

function waitsForWrites(frame: usize): bool {
  const flags: u32 = load<u16>(commandEntry(load<u16>(frame, FRAME_COMMAND)), COMMAND_FLAGS);
  return (flags & COMMAND_DENY_OOM) != 0 && isBehind();
}

@inline
function keysToLoad(frame: usize): KeyCursor {
  return hasColdKeys() && needsValue(frame) ? firstKey(frame) : 0;
}

/** Whether the next frame of the running batch must wait. */
export function awaitsDisk(frame: usize): bool {
  const isReady = frame == readyFrame;
  readyFrame = 0;
  if (isReady) return false;
  if (waitsForWrites(frame)) return true;
  let key = keysToLoad(frame);
  if (keysLeft(key) > KEYS_AT_ONCE) return true;
  while (key != 0 && !request(root, keyArgument(key), keyHash(frame, key))) key = nextKey(frame, key);
  return key != 0;
}

/**
 * Whether the first frame of a suspended batch, which waits for nothing else, may run now. Each key is waited for once.
 * If it is cold again by then, `find` reads it, so a request for more than the memory holds ends too.
 */
export function hasWaited(entry: Suspended): bool {
  const frame: usize = entry.frame;
  if (entry.coldFrame != frame) {
    entry.coldFrame = frame;
    entry.coldSince = <u32>state().nowMs;
    entry.coldKey = keysToLoad(frame);
  }
  const home = rootOfBatch(entry);
  const waitedMs = <u32>state().nowMs - entry.coldSince;
  for (let left = KEYS_AT_ONCE; entry.coldKey != 0; entry.coldKey = nextKey(frame, entry.coldKey)) {
    if (left-- == 0) {
      state().rescan = 1;
      return false;
    }
    if (!request(home, keyArgument(entry.coldKey), keyHash(frame, entry.coldKey), waitedMs)) continue;
    if (!isBusy) readFrom(entry, entry.coldKey);
    return false;
  }
  if (entry.job == 0 && waitsForWrites(frame)) return false;
  readyFrame = entry.job == 0 ? frame : 0;
  return true;
}

/** Starts the reads of a batch that waits for an earlier one, so that those of a pipeline overlap. */
export function readAhead(entry: Suspended): void {
  if (entry.hasReadAhead) return;
  entry.hasReadAhead = true;
  readFrom(entry, keysToLoad(entry.frame));
}

/** `key` is of the entry's first frame, or 0 to begin with the next. */
function readFrom(entry: Suspended, key: KeyCursor): void {
  const home = rootOfBatch(entry);
  let frame: usize = entry.frame;
  let frames = entry.frames;
  assert(frames != 0);
  isBusy = false;
  for (let keys: u32 = 0, reads: u32 = 0; keys < KEYS_AHEAD && reads < READS_AHEAD && !isBusy; keys++) {
    if (key != 0) {
      reads += <u32>request(home, keyArgument(key), keyHash(frame, key));
      key = nextKey(frame, key);
    } else if (--frames != 0) {
      frame += load<u32>(frame, FRAME_SIZE);
      key = keysToLoad(frame);
    } else {
      return;
    }
  }
}

@inline
function rootOfBatch(entry: Suspended): Root {
  return rootOf(physicalOf(load<u8>(batchOf(entry), BATCH_DATABASE)));
}

/** Whether the oldest key of an export's queue is cold. If so, its read and those of the next keys are under way. */
export function awaitsQueued(queue: KeyQueue): bool {
  let key = oldestKey(queue);
  if (key == null || !requestQueued(key)) return false;
  for (let keys: u32 = 0, reads: u32 = 1; keys < KEYS_AHEAD && reads < READS_AHEAD && !isBusy; keys++) {
    key = keyAfter(queue, changetype<QueuedKey>(key));
    if (key == null) break;
    reads += <u32>requestQueued(key);
  }
  return true;
}

function requestQueued(key: QueuedKey): bool {
  return requestName(rootOf(physicalOf(key.database)), queuedName(key), key.keyBytes, key.hash, now);
}

/** For a unit that has not begun: starts the read of the argument `key`. Returns 1 if the unit has to wait for it. */
export function awaitKey(logical: u32, key: usize): u32 {
  return <u32>(request(rootOf(physicalOf(logical)), key, hashOf(argData(key), argLength(key))) || isBehind());
}

/**
 * The same for copies of a transaction's frames, whose keys may be on any shard, and whose long arguments are not here.
 * Returns for how many keys and writes it has to wait.
 */
export function awaitFrames(logical: u32, first: usize, end: usize): u32 {
  const home = rootOf(physicalOf(logical));
  let awaited: u32 = 0;
  for (let frame = first; frame < end; frame += load<u32>(frame, FRAME_SIZE)) {
    awaited += <u32>waitsForWrites(frame);
    if ((load<u32>(frame, FRAME_JOIN) & FRAME_EXTERNALS) != 0 && !hasShortKey(frame)) continue;
    for (let key = keysToLoad(frame); key != 0; key = nextKey(frame, key)) {
      const name = keyArgument(key);
      awaited += <u32>request(home, name, hashOf(argData(name), argLength(name)));
    }
  }
  return awaited;
}

/** Whether the frame has one key, and that in itself. */
function hasShortKey(frame: usize): bool {
  const keys: u32 = load<u8>(commandEntry(load<u16>(frame, FRAME_COMMAND)), COMMAND_KEYS);
  return keys == KEYS_ONE && !isExternal(frame + FRAME_HEADER);
}
