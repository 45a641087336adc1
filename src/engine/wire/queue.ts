/**
 * Keeps a connection's requests between MULTI and EXEC (layout/queue.ts).
 *
 * Next: src/coordinator/transactions/multi.
 */
import { moveBytes } from "../base/bytes";
import { FRAME_ARGC, FRAME_HEADER, FRAME_INDEX } from "../layout/batch";
import { COMMAND_FLAGS, COMMAND_LOCAL, COMMAND_QUEUEING } from "../layout/command";
import { CONN_FLAGS, CONN_HELD, CONN_QUEUE, CONN_QUEUEING } from "../layout/connection";
import {
  QUEUE_BYTES, QUEUE_COMMANDS, QUEUE_FIRST, QUEUE_FLAGS, QUEUE_LAST, QUEUE_SHARDS, QUEUE_SIZE, QUEUED_END,
  QUEUED_HEADER, QUEUED_IS_LOCAL, QUEUED_LIMIT, QUEUED_NEXT, QUEUED_START, QUEUEING_EVERYWHERE,
} from "../layout/queue";
import { allocateWork, free } from "../memory/heap";
import { dropArguments, recordOf, releaseRequest } from "./connections";
import { hasPatterns } from "./key-patterns";
import { firstKeyBy, keyArgument, keysLeft, nextKey } from "./keys";
import { dropFrame, fitsBatch, forgetKept, frameAt, isInHeap, markExternals, moveToHeap } from "./request";
import { shardOfArgument } from "./sharding";
import { framer } from "./staging";

/** Bytes for frames in the first segment, and the most that doubling leads to. */
const FIRST_CAPACITY: u32 = 2000;
const CAPACITY_MAX: u32 = 8000;
/** Locating more keys would take too long, and they are likely to be everywhere. */
const LOCATED_MAX: u32 = 1024;
const FREED_PER_STEP: u32 = 64;

/** Starts queueing. Returns the queue, which the host must free, or 0 if out of memory. */
export function beginQueue(id: u32): usize {
  const queue = allocateWork(QUEUE_SIZE);
  if (queue == 0) return 0;
  for (let at: u32 = 0; at < QUEUE_SIZE; at += 8) store<u64>(queue + at, 0);
  const connection = recordOf(id);
  store<u32>(connection, <u32>queue, CONN_QUEUE);
  store<u16>(connection, load<u16>(connection, CONN_FLAGS) | CONN_QUEUEING, CONN_FLAGS);
  return queue;
}

/** Frees a part of a queue. Returns true when nothing is left. */
export function freeQueue(queue: usize): bool {
  for (let i: u32 = 0; i < FREED_PER_STEP; i++) {
    const segment: usize = load<u32>(queue, QUEUE_FIRST);
    if (segment == 0) {
      free(queue);
      return true;
    }
    store<u32>(queue, load<u32>(segment, QUEUED_NEXT), QUEUE_FIRST);
    if (load<u32>(segment, QUEUED_LIMIT) == 0) releaseRequest(load<u32>(segment, QUEUED_START));
    free(segment);
  }
  return false;
}

/** While on, the acceptor checks each queued command that needs memory. */
export function setMayBeFull(on: bool): void {
  framer().mayBeFull = on;
}

/** Moves the sealed request to the queue. Returns its new address, or 0 if the queue has grown too large. */
export function addToQueue(connection: usize, entry: usize, size: u32): usize {
  const queue: usize = load<u32>(connection, CONN_QUEUE);
  const flags: u32 = load<u16>(entry, COMMAND_FLAGS);
  const isLocal = flags & COMMAND_LOCAL;
  const shards = shardsOfRequest(entry, isLocal != 0);
  if (popcnt(shards) == 1) store<u16>(frameAt, <u16>ctz(shards) + 1, FRAME_INDEX);
  store<u64>(queue, load<u64>(queue, QUEUE_SHARDS) | shards, QUEUE_SHARDS);
  store<u32>(queue, load<u32>(queue, QUEUE_FLAGS) | flags, QUEUE_FLAGS);
  store<u32>(queue, load<u32>(queue, QUEUE_COMMANDS) + 1, QUEUE_COMMANDS);
  const frame = fitsBatch(connection, size)
    ? copyRequest(connection, queue, size, isLocal)
    : adoptRequest(connection, queue, size, isLocal);
  return load<u32>(queue, QUEUE_BYTES) > framer().maxHeld ? 0 : frame;
}

/** A bit for each shard that the sealed request needs. */
export function shardsOfRequest(entry: usize, isLocal: bool): u64 {
  const f = framer();
  const all = u64.MAX_VALUE >> (64 - f.shards);
  if ((<u32>load<u8>(entry, COMMAND_QUEUEING) & QUEUEING_EVERYWHERE) != 0) return all;
  if (isLocal) return 0;
  if (f.shards == 1) return all;
  let key = firstKeyBy(entry, frameAt);
  if (key == 0 || keysLeft(key) > LOCATED_MAX || hasPatterns(frameAt)) return all;
  let shards: u64 = 0;
  for (; key != 0; key = nextKey(frameAt, key)) shards |= <u64>1 << shardOfArgument(f, keyArgument(key));
  return shards;
}

function copyRequest(connection: usize, queue: usize, size: u32, isLocal: u32): usize {
  const segment = segmentWithSpace(queue, size, isLocal);
  let frame: usize = 0;
  if (segment != 0) {
    frame = load<u32>(segment, QUEUED_END);
    moveBytes(frame, frameAt, size);
    store<u32>(segment, <u32>frame + size, QUEUED_END);
  }
  if (isInHeap()) dropFrame(connection);
  return frame;
}

@inline
function segmentWithSpace(queue: usize, size: u32, isLocal: u32): usize {
  const last: usize = load<u32>(queue, QUEUE_LAST);
  if (last == 0) return addSegment(queue, max(size, FIRST_CAPACITY), isLocal);
  const limit = load<u32>(last, QUEUED_LIMIT);
  // The kinds may alternate with every command.
  if (limit == 0 || load<u32>(last, QUEUED_IS_LOCAL) != isLocal) return addSegment(queue, size, isLocal);
  if (size <= limit - load<u32>(last, QUEUED_END)) return last;
  return addSegment(queue, max(size, min(2 * (limit - <u32>last), CAPACITY_MAX)), isLocal);
}

function adoptRequest(connection: usize, queue: usize, size: u32, isLocal: u32): usize {
  const segment = moveToHeap(connection, 0) ? addSegment(queue, 0, isLocal) : 0;
  if (segment == 0) {
    dropArguments(frameAt + FRAME_HEADER, load<u32>(frameAt, FRAME_ARGC));
    if (isInHeap()) free(frameAt);
  } else {
    markExternals(connection);
    store<u32>(segment, <u32>frameAt, QUEUED_START);
    store<u32>(segment, <u32>frameAt + size, QUEUED_END);
    store<u32>(segment, 0, QUEUED_LIMIT);
    store<u32>(queue, load<u32>(queue, QUEUE_BYTES) + load<u32>(connection, CONN_HELD), QUEUE_BYTES);
  }
  forgetKept(connection);
  return segment == 0 ? 0 : frameAt;
}

/** Returns 0 if out of memory. */
function addSegment(queue: usize, capacity: u32, isLocal: u32): usize {
  const segment = <u32>allocateWork(QUEUED_HEADER + capacity);
  if (segment == 0) return 0;
  store<u32>(segment, 0, QUEUED_NEXT);
  store<u32>(segment, segment + QUEUED_HEADER, QUEUED_START);
  store<u32>(segment, segment + QUEUED_HEADER, QUEUED_END);
  store<u32>(segment, segment + QUEUED_HEADER + capacity, QUEUED_LIMIT);
  store<u32>(segment, isLocal, QUEUED_IS_LOCAL);
  const last: usize = load<u32>(queue, QUEUE_LAST);
  store<u32>(last == 0 ? queue + QUEUE_FIRST : last + QUEUED_NEXT, segment);
  store<u32>(queue, segment, QUEUE_LAST);
  store<u32>(queue, load<u32>(queue, QUEUE_BYTES) + QUEUED_HEADER + capacity, QUEUE_BYTES);
  return segment;
}
