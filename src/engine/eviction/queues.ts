/**
 * S3-FIFO (Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023): new keys enter a small queue;
 * those that are used before they reach its end move to the main queue, the others leave and are remembered as ghosts.
 * In the main queue a key that was used is reinserted with a lower access count. The queues' shares of the
 * memory follow the traffic (balance.ts).
 *
 * The LRM policies use the main queue alone, which makes it a CLOCK: a key that is changed gets one more round, and
 * one that is replaced also goes to the tail.
 *
 * Each pool (pools.ts) has its own queues, by size (bands.ts), and all share the ghosts. Every change of an item's
 * weight is reported here, so this file also counts the bytes of each database, and tells compression.
 */
import { sizeCode } from "../base/size-code";
import { noteWritten } from "../compression/candidates";
import { countCompressed, isCompressed, uncountCompressed } from "../compression/value";
import { countStub, isCold, isTooSmallForFile } from "../disk/stub";
import { hashOf } from "../index/hash";
import { databaseRoot } from "../keyspace/databases";
import {
  COUNT_MASK, COUNT_ONE, ERA, flagsOf, keyLength, keyOf, MAIN, QUEUE_BITS, QUEUED, setDatabase, setFlags,
  TAG_MASK, TAG_SHIFT, TYPE_STRING, typeOf, VOLATILE,
} from "../keyspace/item";
import { SMALL_VALUE } from "../layout/growth-kinds";
import { POLICY_BY_MODIFICATION, POLICY_FIFO, POLICY_VOLATILE_FIFO } from "../layout/policy";
import { isLiveItem } from "../memory/blocks";
import { noteSharedSize, noteSizeAt, noteValueSize } from "../memory/largest";
import { countUnowned } from "../snapshot/allowance";
import { POOL_COUNT, state } from "../state";
import { expandedWeight, isHashTrie, weightOfItem } from "../value/value";
import { favoursNewKeys, isMainNext, noteMainExamined, noteMiss, noteSmallVictim, resetBalance } from "./balance";
import { BANDS, bytesInQueues, drawQueue, ghostLifetime, keepsNewKeys, meanWeight, queueFor, queueIn } from "./bands";
import { clearFifo, Fifo, nextTag, pop, push } from "./fifo";
import { addGhost, ageOfGhost, dropGhosts, isFromMain, removeGhost, resizeGhosts } from "./ghost";
import { hasQueues, kindOf, Pool, poolAt, poolOf } from "./pools";

/** The table of ghosts is reviewed whenever the number of queued items is a multiple of this. */
const GHOSTS_EVERY: u32 = 64;
const STALE_MIN: u32 = 1024;
/** Housekeeping shrinks the queues once they have less than 1/SHRUNK_SHARE of the most items that they had. */
const SHRUNK_SHARE: u32 = 16;
const TRIMS_PER_STEP: u32 = 512;
/** With a disk cache, unused keys that are too small for it stay while their band has less than 1/SPARED_PART of the pool. */
const SPARED_PART: u64 = 8;

@inline
function queueOf(item: usize, weight: u32): Fifo {
  return queueFor(poolOf(item), (flagsOf(item) & MAIN) != 0, weight);
}

@inline
function isQueued(flags: u32): bool {
  return (flags & (QUEUED | ERA)) == (QUEUED | state().era);
}

/** Whether its policy keeps this item in a queue. Cold keys leave in the order of the file instead (disk/sweep.ts). */
function isKept(item: usize): bool {
  if (isCold(item)) return false;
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
  const pool = poolOf(item);
  const ghost = noteMiss(pool, hash);
  const isBack = ghost != 0 && !isFromMain(ghost) && ageOfGhost(ghost) <= ghostLifetime(pool, weight);
  if (ghost != 0) removeGhost(ghost);
  const flags = !isBack ? 0 : keepsNewKeys(pool) ? inSmallQueue(MAIN) : MAIN;
  setFlags(item, flagsOf(item) & ~QUEUE_BITS);
  enqueue(item, flags & MAIN, flags & COUNT_MASK, weight);
}

/** The flags with which an item passes through the small queue, but keeps a place that it has earned in the main one. */
@inline
function inSmallQueue(flags: u32): u32 {
  return (flags & MAIN) == 0 ? flags : (flags & ~MAIN) | COUNT_ONE;
}

/** Queues an item that predates the current policy. */
export function adopt(item: usize): void {
  const flags = flagsOf(item);
  if (isQueued(flags)) return;
  if (isKept(item)) enqueue(item, 0, carriedAccesses(item, inSmallQueue(flags)), weightOfItem(item));
  // Clear the stale flag, or it would become valid when the era flips back.
  else setFlags(item, flags & ~QUEUED);
}

/** `noteReplacement` for a write. */
@inline
export function noteRewritten(item: usize, oldFlags: u32): void {
  noteReplacement(item, (oldFlags & MAIN) != 0 && keepsNewKeys(poolOf(item)) ? inSmallQueue(oldFlags) : oldFlags);
  // The item often gets a block that its key had before, and so may match a stale entry (fifo.ts).
  if (countsOnlyChanges(item)) setFlags(item, flagsOf(item) | COUNT_ONE);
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
  if (!isCompressed(item)) return noteEdited(item);
  if (isCold(item)) countStub(item, 1);
  else countCompressed(item);
  // A copy of the key may take this much, and so may an edit.
  noteExpandedSize(item);
  noteSharedSize(expandedWeight(item));
}

/** Call after the elements of a dict have changed in place. */
@inline
export function noteEdited(item: usize): void {
  if (state().compressedFields != 0 && isHashTrie(item)) noteExpandedSize(item);
  noteWritten(item);
}

function noteExpandedSize(item: usize): void {
  const weight = expandedWeight(item);
  noteValueSize(weight);
  if (weight > SMALL_VALUE) noteLarge(item, weight);
}

function noteLarge(item: usize, bytes: u32): void {
  noteSizeAt(<u32>hashOf(keyOf(item), keyLength(item)), bytes);
}

function carriedAccesses(item: usize, flags: u32): u32 {
  return countsOnlyChanges(item) ? 0 : flags & COUNT_MASK;
}

/**
 * `isAged`: an entry has just matched the item. In a queue that has grown, further stale ones with that tag may follow
 * (fifo.ts), and would use up its accesses at once. So it gets another tag.
 */
function enqueue(item: usize, queueBit: u32, accesses: u32, weight: u32, isAged: bool = false): void {
  const s = state();
  const pool = poolOf(item);
  const isClock = (pool.policy & POLICY_BY_MODIFICATION) != 0;
  if (isClock) queueBit = MAIN;
  const queue = queueFor(pool, queueBit != 0, weight);
  trim(queue);
  let tag = nextTag(queue);
  if (isAged && tag == (flagsOf(item) & TAG_MASK) >> TAG_SHIFT) tag = (tag - 1) & 7;
  if (!push(queue, <u32>item | tag)) return;
  setFlags(item, (flagsOf(item) & ~QUEUE_BITS) | QUEUED | s.era | queueBit | accesses | (tag << TAG_SHIFT));
  queue.live++;
  queue.bytes += weight;
  if (++s.queuedItems % GHOSTS_EVERY != 0) return;
  s.mostQueued = max(s.mostQueued, s.queuedItems);
  if (!isClock) resizeGhosts(s.queuedItems);
}

/**
 * Call before freeing, moving or resizing an indexed item. It then no longer counts for its database, and a copy made
 * afterwards is in no queue.
 */
@inline
export function noteLeaving(item: usize): void {
  const weight = weightOfItem(item);
  databaseRoot(item).bytes -= weight;
  if (isCold(item)) countStub(item, -1);
  else if (isCompressed(item)) uncountCompressed(item);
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

/** Gives a key from another group or a file its uses and its queue there. As new keys, they would push each other out. */
export function restoreHeat(item: usize, heat: u32): void {
  const flags = flagsOf(item);
  setFlags(item, (flags & ~COUNT_MASK) | (heat & COUNT_MASK));
  if (!isQueued(flags) || (heat & ~flags & MAIN) == 0) return;
  const weight = weightOfItem(item);
  dequeue(item, weight);
  enqueue(item, MAIN, heat & COUNT_MASK, weight);
}

@inline
function isBloated(queue: Fifo): bool {
  return queue.length >= 2 * queue.live + STALE_MIN;
}

/**
 * One step of housekeeping after most keys have gone. Only a push shrinks the queues and the table of ghosts otherwise,
 * and their size would keep the shard from giving its memory back. Returns false if there is nothing to do.
 */
export function shrinkQueues(): bool {
  const s = state();
  if (s.queuedItems >= s.mostQueued / SHRUNK_SHARE) return false;
  for (let i: u32 = 0; i < POOL_COUNT * BANDS * 2; i++) {
    const queue = queueIn(poolAt(i / (BANDS * 2)), (i & 1) != 0, (i >> 1) % BANDS);
    if (!isBloated(queue)) continue;
    for (let step: u32 = 0; step < TRIMS_PER_STEP; step++) trim(queue);
    return true;
  }
  s.mostQueued = s.queuedItems;
  if (s.ghostTable != 0) resizeGhosts(s.queuedItems);
  return true;
}

/** Bounds stale entries: when there are too many, each push first checks the two oldest entries. */
function trim(queue: Fifo): void {
  if (!isBloated(queue)) return;
  for (let i = 0; i < 2; i++) {
    const entry = pop(queue);
    if (entry == 0) return;
    if (!isValid(queue, entry)) continue;
    // A key that is often replaced has many entries that match. With a new tag, only this one does.
    const item: usize = entry & ~7;
    const tag = nextTag(queue);
    if (push(queue, <u32>item | tag)) setFlags(item, (flagsOf(item) & ~TAG_MASK) | (tag << TAG_SHIFT));
    else dequeue(item, weightOfItem(item));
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
  let hasSpared = false;
  while (true) {
    const small = bytesInQueues(pool, false);
    const main = bytesInQueues(pool, true);
    if (small + main == 0) return 0;
    // The main queue may have only keys that are spared.
    const isMain = hasSpared ? small == 0 : isMainNext(pool, small, main);
    const victim = examine(pool, drawQueue(pool, isMain, mean));
    if (victim == 0) continue;
    if (!state().hasDisk || !spare(pool, victim, small + main)) return victim;
    hasSpared = true;
  }
}

/**
 * Evicting a lock or a counter would lose it, whereas a larger victim only moves to the file. And the values that reads and
 * moves bring through memory turn it over within seconds. Returns whether the victim is back in the main queue.
 */
function spare(pool: Pool, victim: usize, poolBytes: u64): bool {
  const weight = weightOfItem(victim);
  // Not all bands can be below this part, so `nextVictim` ends.
  if (SPARED_PART < <u64>BANDS) ERROR("All keys could be spared.");
  if (!isTooSmallForFile(victim, weight) || (queueFor(pool, true, weight).bytes + weight) * SPARED_PART >= poolBytes) return false;
  enqueue(victim, MAIN, 0, weight, true);
  return isQueued(flagsOf(victim));
}

/** Dequeues the oldest item, and returns it if it has not been used. Otherwise it goes to the main queue. */
function examine(pool: Pool, queue: Fifo): usize {
  const item = popValid(queue);
  if (item == 0) return 0;
  const isMain = (flagsOf(item) & MAIN) != 0;
  const accesses = flagsOf(item) & COUNT_MASK;
  const weight = weightOfItem(item);
  dequeue(item, weight);
  if (isMain) noteMainExamined(pool, weight);
  if (accesses == 0) return item;
  // A new key's uses may be one burst. Where keys soon go out of use, further rounds would mostly be those of dead ones.
  const isLasting = isMain && !favoursNewKeys(pool);
  enqueue(item, MAIN, isLasting ? accesses - COUNT_ONE : accesses == COUNT_MASK ? COUNT_ONE : 0, weight, isMain);
  return 0;
}

/** Puts a victim that is not evicted yet at the end of the queue that it came from. */
export function requeue(item: usize): void {
  const flags = flagsOf(item);
  if (!isQueued(flags) && isKept(item)) enqueue(item, flags & MAIN, flags & COUNT_MASK, weightOfItem(item));
}

/**
 * Moves the queue of the leader's victim on to the next unused item, as the leader has done. So a follower promotes and
 * ages about the same keys, and is ready to take over.
 */
export function followVictim(victim: usize): void {
  if (!isQueued(flagsOf(victim)) || !isKept(victim)) return;
  const queue = queueOf(victim, weightOfItem(victim));
  let unused: usize = 0;
  while (unused == 0 && queue.live != 0) unused = examine(poolOf(victim), queue);
  if (unused != 0 && unused != victim) requeue(unused);
}

/** Call before an evicted item is freed. */
export function noteEviction(item: usize, hash: u64): void {
  // A dry run replays evictions, and rolls them back.
  if (!isKept(item) || countsOnlyChanges(item) || state().journaling != 0) return;
  const isMain = (flagsOf(item) & MAIN) != 0;
  const weight = weightOfItem(item);
  state().evictedBytes += weight;
  addGhost(hash, isMain);
  if (!isMain) noteSmallVictim(poolOf(item), weight);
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
    resetBalance(poolAt(i));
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
