/**
 * S3-FIFO (Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023): new keys enter a small queue;
 * those that are read again before they reach its end move to the main queue, the others leave and are remembered as
 * ghosts. In the main queue a key that was read is reinserted with its access count decremented.
 *
 * The LRM policies use the main queue alone, which makes it a CLOCK: a replaced item goes to the tail, and one that is
 * changed in place gets one more round.
 *
 * Each pool (pools.ts) has its own queues, by size (bands.ts), and all share the ghosts. Every change of an item's
 * weight is reported here, so this file also counts the bytes of each database, and tells compression.
 */
import { sizeCode } from "../base/size-code";
import { noteWritten } from "../compression/candidates";
import { countCompressed, isCompressed, uncountCompressed } from "../compression/value";
import { hashOf } from "../index/hash";
import { databaseRoot } from "../keyspace/databases";
import {
  COUNT_MASK, COUNT_ONE, ERA, flagsOf, keyLength, keyOf, MAIN, QUEUE_BITS, QUEUED, setDatabase, setFlags,
  TAG_MASK, TAG_SHIFT, TYPE_STRING, typeOf, VOLATILE,
} from "../keyspace/item";
import { SMALL_VALUE } from "../layout/growth-kinds";
import { POLICY_BY_MODIFICATION, POLICY_FIFO, POLICY_VOLATILE_FIFO } from "../layout/policy";
import { isLiveItem } from "../memory/blocks";
import { noteSizeAt, noteValueSize } from "../memory/largest";
import { countUnowned } from "../snapshot/allowance";
import { POOL_COUNT, state } from "../state";
import { expandedWeight, weightOfItem } from "../value/value";
import { bandOf, BANDS, bytesInQueues, drawQueue, ghostLifetime, meanWeight, queueIn, weighsSizes } from "./bands";
import { clearFifo, Fifo, pop, push } from "./fifo";
import { addGhost, dropGhosts, NO_GHOST, resizeGhosts, takeGhost } from "./ghost";
import { hasQueues, kindOf, Pool, poolAt, poolOf } from "./pools";

/** The small queue gets 1/SMALL_SHARE of all bytes, but at least SMALL_FLOOR, so that it holds more than a few keys. */
const SMALL_SHARE: u64 = 10;
const SMALL_FLOOR: u64 = 65536;
const STALE_MIN: u32 = 1024;

@inline
function queueOf(item: usize, weight: u32): Fifo {
  const pool = poolOf(item);
  return queueIn(pool, (flagsOf(item) & MAIN) != 0, bandOf(pool, weight));
}

@inline
function isQueued(flags: u32): bool {
  return (flags & (QUEUED | ERA)) == (QUEUED | state().era);
}

/** Whether its policy keeps this item in a queue. */
function isKept(item: usize): bool {
  const kind = kindOf(poolOf(item));
  return kind == POLICY_FIFO || (kind == POLICY_VOLATILE_FIFO && (flagsOf(item) & VOLATILE) != 0);
}

/** Whether the item's policy is an LRM policy. */
@inline
export function countsOnlyChanges(item: usize): bool {
  return state().byModification != 0 && (poolOf(item).policy & POLICY_BY_MODIFICATION) != 0;
}

/** Called for every item that enters the index under a new key. */
@inline
export function noteNewItem(item: usize, hash: u64): void {
  const weight = weightOfItem(item);
  databaseRoot(item).bytes += weight;
  if (weight > SMALL_VALUE) noteSizeAt(<u32>hash, weight);
  noteForm(item);
  if (state().evicts) admit(item, hash, weight);
}

/** Called when an item has got an expiry. */
@inline
export function noteVolatile(item: usize, hash: u64): void {
  if (state().evicts && !isQueued(flagsOf(item))) admit(item, hash, weightOfItem(item));
}

function admit(item: usize, hash: u64, weight: u32): void {
  if (!isKept(item)) return;
  const age = takeGhost(hash);
  const back = age != NO_GHOST && age <= ghostLifetime(poolOf(item), weight);
  setFlags(item, flagsOf(item) & ~QUEUE_BITS);
  enqueue(item, back ? MAIN : 0, 0, weight);
}

/** Queues an item that predates the current policy. */
export function adopt(item: usize): void {
  const flags = flagsOf(item);
  if (isQueued(flags)) return;
  if (isKept(item)) enqueue(item, 0, carriedAccesses(item, flags), weightOfItem(item));
  // Clear the stale flag, or it would become valid when the era flips back.
  else setFlags(item, flags & ~QUEUED);
}

/** Called when an item took the place of another one with the same key, for which `noteLeaving` was called. */
@inline
export function noteReplacement(item: usize, oldFlags: u32): void {
  const weight = weightOfItem(item);
  databaseRoot(item).bytes += weight;
  if (weight > SMALL_VALUE) noteLarge(item, weight);
  noteForm(item);
  if (state().evicts && isKept(item)) enqueue(item, oldFlags & MAIN, carriedAccesses(item, oldFlags), weight);
}

@inline
function noteForm(item: usize): void {
  if (isCompressed(item)) countCompressed(item, expandedWeight(item));
  else noteWritten(item);
}

function noteLarge(item: usize, bytes: u32): void {
  noteSizeAt(<u32>hashOf(keyOf(item), keyLength(item)), bytes);
}

function carriedAccesses(item: usize, flags: u32): u32 {
  return countsOnlyChanges(item) ? 0 : flags & COUNT_MASK;
}

function enqueue(item: usize, queueBit: u32, accesses: u32, weight: u32): void {
  const s = state();
  const tag = s.queueTag++ & 7;
  const pool = poolOf(item);
  const isClock = (pool.policy & POLICY_BY_MODIFICATION) != 0;
  if (isClock) queueBit = MAIN;
  const queue = queueIn(pool, queueBit != 0, bandOf(pool, weight));
  trim(queue);
  if (!push(queue, <u32>item | tag)) return;
  setFlags(item, (flagsOf(item) & ~QUEUE_BITS) | QUEUED | s.era | queueBit | accesses | (tag << TAG_SHIFT));
  queue.live++;
  queue.bytes += weight;
  if ((++s.queuedItems & 1023) == 0 && !isClock) resizeGhosts(s.queuedItems);
}

/**
 * Call before freeing, moving or resizing an indexed item. It then no longer counts for its database, and a copy made
 * afterwards is in no queue.
 */
@inline
export function noteLeaving(item: usize): void {
  const weight = weightOfItem(item);
  databaseRoot(item).bytes -= weight;
  if (isCompressed(item)) uncountCompressed(item);
  if (isQueued(flagsOf(item))) dequeue(item, weight);
}

/** Makes an item count for another physical database, and follow that one's policy. */
export function changeDatabase(item: usize, physical: u32): void {
  noteLeaving(item);
  // A flag of the last era must go too, because adoption may have passed that database.
  setFlags(item, flagsOf(item) & ~QUEUED);
  setDatabase(item, physical);
  noteReplacement(item, flagsOf(item));
}

/** Called when an item does not expire any more. */
@inline
export function notePersisted(item: usize): void {
  if (isQueued(flagsOf(item)) && !isKept(item)) dequeue(item, weightOfItem(item));
}

/** Call after the memory that a value uses outside its item has changed. */
export function reweigh(item: usize, before: u32, after: u32): void {
  const growth = <i64>after - <i64>before;
  noteValueSize(after);
  if (growth > 0 && after > SMALL_VALUE && sizeCode(after) != sizeCode(before)) noteLarge(item, after);
  if (typeOf(item) != TYPE_STRING) countUnowned(-growth);
  databaseRoot(item).bytes += growth;
  const flags = flagsOf(item);
  if (!isQueued(flags)) return;
  const weight = weightOfItem(item);
  const oldWeight = weight - after + before;
  const queue = queueOf(item, oldWeight);
  if (queue == queueOf(item, weight)) {
    queue.bytes += <u64>growth;
  } else {
    dequeue(item, oldWeight);
    enqueue(item, flags & MAIN, flags & COUNT_MASK, weight);
  }
}

function dequeue(item: usize, weight: u32): void {
  const queue = queueOf(item, weight);
  // When the last pool with queues has lost them, items keep their flags until the next era.
  assert(!hasQueues(poolOf(item)) || (queue.live != 0 && queue.bytes >= <u64>weight));
  if (queue.live != 0) {
    queue.live--;
    state().queuedItems--;
  }
  queue.bytes = queue.live != 0 && <u64>weight < queue.bytes ? queue.bytes - weight : 0;
  // No draw would reach the stale entries of a band that has no keys left.
  if (queue.live == 0 && queue.length > STALE_MIN) clearFifo(queue);
  setFlags(item, flagsOf(item) & ~QUEUED);
}

/** Requeues an item that has moved, which made its entry stale. */
export function moveEntry(item: usize): void {
  const flags = flagsOf(item);
  if (!isQueued(flags)) return;
  const weight = weightOfItem(item);
  dequeue(item, weight);
  enqueue(item, flags & MAIN, flags & COUNT_MASK, weight);
}

/** Bounds stale entries: when there are too many, each push first checks the two oldest entries. */
function trim(queue: Fifo): void {
  if (queue.length < 2 * queue.live + STALE_MIN) return;
  for (let i = 0; i < 2; i++) {
    const entry = pop(queue);
    if (entry == 0) return;
    if (isValid(queue, entry)) push(queue, entry);
  }
}

function isValid(queue: Fifo, entry: u32): bool {
  const item: usize = entry & ~7;
  if (!isLiveItem(item)) return false;
  const flags = flagsOf(item);
  if (!isQueued(flags) || ((flags & TAG_MASK) >> TAG_SHIFT) != (entry & 7)) return false;
  return queueOf(item, weightOfItem(item)) == queue;
}

/** Dequeues the next item to evict; 0 if the queues are empty. */
export function nextVictim(pool: Pool): usize {
  const mean = meanWeight(pool);
  while (true) {
    const small = bytesInQueues(pool, false);
    const main = bytesInQueues(pool, true);
    if (small + main == 0) return 0;
    const isMain = main != 0 && small <= max<u64>((small + main) / SMALL_SHARE, SMALL_FLOOR);
    const item = popValid(drawQueue(pool, isMain, mean));
    if (item == 0) continue;
    const accesses = flagsOf(item) & COUNT_MASK;
    const weight = weightOfItem(item);
    dequeue(item, weight);
    if (isMain) {
      if (accesses == 0) return item;
      enqueue(item, MAIN, accesses - COUNT_ONE, weight);
    } else if (accesses >= accessesToPromote(pool, weight, mean)) {
      enqueue(item, MAIN, 0, weight);
    } else {
      addGhost(hashOf(keyOf(item), keyLength(item)));
      return item;
    }
  }
}

/** A key that is clearly smaller than the average costs little if its one read was the last. */
@inline
function accessesToPromote(pool: Pool, weight: u32, mean: u64): u32 {
  return weighsSizes(pool) && <u64>weight < mean - mean / 8 ? COUNT_ONE : 2 * COUNT_ONE;
}

/** Pops stale entries and one valid one, whose item it returns. Returns 0 if there is none. */
function popValid(queue: Fifo): usize {
  while (queue.length != 0) {
    const entry = pop(queue);
    if (isValid(queue, entry)) return entry & ~7;
  }
  // Every queued item has a valid entry. Should that ever fail, eviction must still not draw this queue for ever.
  assert(queue.live == 0);
  state().queuedItems -= queue.live;
  queue.live = 0;
  queue.bytes = 0;
  return 0;
}

/** Dequeues an item that is to be the victim. Returns false if it is in no queue, like an earlier victim. */
export function takeAsVictim(item: usize): bool {
  if (!isQueued(flagsOf(item))) return false;
  dequeue(item, weightOfItem(item));
  return true;
}

export function clearQueues(): void {
  for (let i: u32 = 0; i < POOL_COUNT; i++) {
    for (let band: u32 = 0; band < BANDS; band++) {
      clearFifo(queueIn(poolAt(i), false, band));
      clearFifo(queueIn(poolAt(i), true, band));
    }
  }
  state().queuedItems = 0;
  dropGhosts();
}

/** Invalidates every item's QUEUED flag. The previous adoption must have finished. */
export function beginEra(): void {
  state().era ^= ERA;
}

/** For tests: whether an item is queued exactly if the policy requires it. */
export function isPlaced(item: usize): bool {
  return isKept(item) == isQueued(flagsOf(item));
}

/** For tests: bytes of an item in that queue, 0 if it is not in it. */
export function weightIn(item: usize, queue: Fifo): u64 {
  const weight = weightOfItem(item);
  return isQueued(flagsOf(item)) && queueOf(item, weight) == queue ? weight : 0;
}
