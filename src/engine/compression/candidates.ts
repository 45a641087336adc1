/**
 * Finds the strings to compress. One that is written joins the *pending* queue, and a sweep of the index adds those
 * that are older than the start of compression. One that is in use, or is edited again and again, goes to the
 * *deferred* queue. An entry is only an address: if another item has got it meanwhile, that one is considered instead.
 */
import { hash } from "../command/context";
import { clearFifo, Fifo, pop, push } from "../eviction/fifo";
import { kindOf, Pool, poolAt, poolOf, SHARED_POOL } from "../eviction/pools";
import { hashOf } from "../index/hash";
import { visitSegment } from "../index/visit";
import { isKeyHeld } from "../job/filter";
import { blobCapacity, blobLength, isShared } from "../keyspace/blob";
import { databaseRoot, rootOf, USE_LIVE } from "../keyspace/databases";
import {
  blobOfItem, COMPRESSED, flagsOf, keyLength, keyOf, RAW, SEPARATE, setFlags, storedData, storedLength, TYPE_MASK,
  TYPE_STRING,
} from "../keyspace/item";
import { COMPRESS_MAX, COMPRESS_MIN } from "../layout/compression";
import { PAGE } from "../layout/memory";
import { POLICY_COMPRESSES, POLICY_COMPRESSES_ALL, POLICY_NONE } from "../layout/policy";
import { isLiveItem } from "../memory/blocks";
import { pagesBeyondLimits } from "../memory/pages";
import { raiseLimits } from "../snapshot/allowance";
import { CANDIDATES, CANDIDATES_SIZE, DATABASE_COUNT, state } from "../state";
import { HLL_MAGIC } from "../type/hyperloglog/format";
import { beginTask, endTask, hasTask, stepTask } from "./task";

/** Between two looks at the deferred strings. One that is edited more often than this stays plain. */
const DEFERRAL_MS: i64 = 2000;
/** The work of visiting a segment of the index, and of dropping an entry, in bytes of input that take as long. */
const SEGMENT_WORK: u32 = 8 * 1024;
const ENTRY_WORK: u32 = 64;
/** With POLICY_COMPRESSES_ALL: the codec's shortest input. */
const SHORTEST: u32 = 4;

@inline
function pending(): Fifo {
  return changetype<Fifo>(CANDIDATES);
}

@inline
function deferred(): Fifo {
  if (<u32>offsetof<Fifo>() * 2 > CANDIDATES_SIZE) ERROR("The queues exceed CANDIDATES_SIZE.");
  return changetype<Fifo>(CANDIDATES + offsetof<Fifo>());
}

/** An empty queue keeps no page. */
function take(queue: Fifo): usize {
  const item = pop(queue);
  if (queue.length == 0) clearFifo(queue);
  return item;
}

@inline
export function compressesAll(): bool {
  return (poolAt(SHARED_POOL).policy & POLICY_COMPRESSES_ALL) != 0;
}

export function allowsCompression(pool: Pool): bool {
  if ((pool.policy & POLICY_COMPRESSES) == 0) return false;
  return kindOf(pool) != POLICY_NONE || state().compressesEveryPool || compressesAll();
}

function isCandidate(item: usize): bool {
  if ((flagsOf(item) & (TYPE_MASK | COMPRESSED)) != TYPE_STRING) return false;
  const length = storedLength(item);
  if (length < (compressesAll() ? SHORTEST : COMPRESS_MIN) || length > COMPRESS_MAX) return false;
  // PFADD replaces a string that it cannot edit in place, so a HyperLogLog would be compressed after every call.
  if (load<u32>(storedData(item)) == HLL_MAGIC && !compressesAll()) return false;
  return databaseRoot(item).use == USE_LIVE && allowsCompression(poolOf(item));
}

function addCandidate(item: usize): void {
  if (isCandidate(item)) push(pending(), <u32>item);
}

/** Call when an indexed item has got a value or another address, except by compaction. */
@inline
export function noteWritten(item: usize): void {
  if (state().isCompressing) addWritten(item);
}

function addWritten(item: usize): void {
  if (!isCandidate(item)) return;
  // An edit sets RAW only after this call, so this is a further one.
  if ((flagsOf(item) & RAW) != 0 && !compressesAll()) {
    push(deferred(), <u32>item);
    return;
  }
  push(pending(), <u32>item);
  state().writtenBytes = min(state().writtenBytes + storedLength(item), COMPRESS_MAX);
}

/** Call when compaction has moved an item. It may have been waiting. */
@inline
export function noteMoved(item: usize): void {
  if (state().isCompressing && (hasWork() || deferred().length != 0)) addCandidate(item);
}

export function hasWork(): bool {
  return hasTask() || pending().length != 0 || state().sweepDatabase < DATABASE_COUNT;
}

export function beginSweep(): void {
  state().sweepDatabase = 0;
  state().sweepPrefix = 0;
}

export function forgetCandidates(): void {
  endTask();
  clearFifo(pending());
  clearFifo(deferred());
  state().deferredLeft = 0;
}

/**
 * One step of compression. Returns its work in bytes of input, or 0 if there is none left. With `isInCommand`, the
 * running command's first key stays as it is, because the command may be about to edit it.
 */
export function compressStep(isInCommand: bool): u32 {
  // A step needs a block before it frees one, also far above the limit, as after a transaction or CONFIG SET.
  const pages: u32 = state().replicated != 0 ? 0 : pagesBeyondLimits();
  raiseLimits(pages);
  const work = takeStep(isInCommand);
  raiseLimits(-pages);
  return work;
}

function takeStep(isInCommand: bool): u32 {
  const s = state();
  if (hasTask()) {
    if (!isInCommand || !isLiveItem(s.taskItem) || !isFirstKey(s.taskItem)) return stepTask();
    push(deferred(), <u32>s.taskItem);
    return endTask(ENTRY_WORK);
  }
  if (pending().length != 0) {
    const item: usize = take(pending());
    if (!isLiveItem(item) || !isCandidate(item)) return ENTRY_WORK;
    if (!isInUse(item) && !(isInCommand && isFirstKey(item))) return beginTask(item);
    push(deferred(), <u32>item);
    return ENTRY_WORK;
  }
  while (s.sweepDatabase < DATABASE_COUNT) {
    const root = rootOf(s.sweepDatabase);
    const isSwept = root.use == USE_LIVE && root.keys != 0 && allowsCompression(poolAt(root.pool));
    s.sweepPrefix = isSwept ? visitSegment(root, s.sweepPrefix, addCandidate) : 0;
    if (s.sweepPrefix == 0) s.sweepDatabase++;
    if (isSwept) return SEGMENT_WORK;
  }
  return 0;
}

function isFirstKey(item: usize): bool {
  return hashOf(keyOf(item), keyLength(item)) == hash;
}

/** A job may be editing a held key in place. */
function isHeldItem(item: usize): bool {
  return state().heldKeys != 0 && isKeyHeld(hashOf(keyOf(item), keyLength(item)));
}

/** Whether a job may need the string, or it is arriving in parts, or compressing it would not free its blob. */
function isInUse(item: usize): bool {
  if (isHeldItem(item)) return true;
  if (compressesAll()) return false;
  if ((flagsOf(item) & SEPARATE) == 0) return false;
  const blob = blobOfItem(item);
  return isShared(blob) || ((flagsOf(item) & RAW) == 0 && blobCapacity(blob) - blobLength(blob) >= PAGE);
}

/** For housekeeping: looks at one deferred string, if they are due. Returns false if none is. */
export function retryDeferred(): bool {
  const s = state();
  if (s.deferredLeft == 0) {
    if (deferred().length == 0 || s.tickMs < s.deferredDueMs) return false;
    s.deferredLeft = deferred().length;
    s.deferredDueMs = s.tickMs + DEFERRAL_MS;
  }
  s.deferredLeft--;
  const item: usize = take(deferred());
  if (!isLiveItem(item) || !isCandidate(item)) return true;
  if (isHeldItem(item)) {
    push(deferred(), <u32>item);
  } else if ((flagsOf(item) & RAW) != 0 && !compressesAll()) {
    // RAW means nothing to a string this long, so it can show whether another edit comes.
    setFlags(item, flagsOf(item) & ~RAW);
    push(deferred(), <u32>item);
  } else if ((flagsOf(item) & SEPARATE) == 0 || !isSharedByKeys(blobOfItem(item))) {
    beginTask(item);
  }
  return true;
}

/** Replies and snapshots share a blob briefly. After a deferral, it is COPY that has shared it. */
@inline
function isSharedByKeys(blob: usize): bool {
  return isShared(blob) && !compressesAll();
}
