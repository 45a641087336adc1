/**
 * Finds the keys to compress. One that is written joins the *pending* queue, and a sweep of the index adds those
 * that are older than the start of compression. One that is in use, or is edited again and again, goes to the
 * *deferred* queue. An entry is only an address: if another item has got it meanwhile, that one is considered instead.
 *
 * Every edit in place sets an item's flag RAW, which only matters to the encoding of short strings. For a string long
 * enough to be compressed, it therefore serves as "edited lately": housekeeping clears it, and compresses a deferred
 * string if it is still clear at the next look. A hot string (serving.ts) has the flag too, until it cools down.
 */
import { asTrie } from "../dict/header";
import { Fifo, push } from "../eviction/fifo";
import { kindOf, Pool, poolAt, poolOf, SHARED_POOL } from "../eviction/pools";
import { databaseRoot, USE_LIVE } from "../keyspace/databases";
import { COMPRESSED, flagsOf, RAW, storedData, storedLength, TYPE_MASK, TYPE_STRING } from "../keyspace/item";
import { COMPRESS_MAX, COMPRESS_MIN, COMPRESS_SHORT_MAX } from "../layout/compression";
import { HLL_MAGIC } from "../layout/hyperloglog";
import { HEAP, PAGE } from "../layout/memory";
import { POLICY_COMPRESSES, POLICY_COMPRESSES_ALL, POLICY_NONE } from "../layout/policy";
import { sharePages } from "../memory/grant";
import { lastPossiblePage, LONG_AREA_PAGES, longAreaPage } from "../memory/commit";
import { CANDIDATES, CANDIDATES_SIZE, DATABASE_COUNT, state } from "../state";
import { dictOf, isHashTrie } from "../value/value";
import { hasUntriedValues } from "./fields";

/** With POLICY_COMPRESSES_ALL: the codec's shortest input. */
const SHORTEST: u32 = 4;

@inline
export function pending(): Fifo {
  return changetype<Fifo>(CANDIDATES);
}

@inline
export function deferred(): Fifo {
  if (<u32>offsetof<Fifo>() * 2 > CANDIDATES_SIZE) ERROR("The queues exceed CANDIDATES_SIZE.");
  return changetype<Fifo>(CANDIDATES + offsetof<Fifo>());
}

@inline
export function compressesAll(): bool {
  return (poolAt(SHARED_POOL).policy & POLICY_COMPRESSES_ALL) != 0;
}

export function allowsCompression(pool: Pool): bool {
  if ((pool.policy & POLICY_COMPRESSES) == 0) return false;
  return kindOf(pool) != POLICY_NONE || state().compressesEveryPool || compressesAll();
}

export function isWorthTrying(length: u32): bool {
  if (length <= COMPRESS_SHORT_MAX) return length >= (compressesAll() ? SHORTEST : COMPRESS_MIN);
  if (length > COMPRESS_MAX || state().topPage > longAreaPage()) return false;
  // A read fails if a full shard has no addresses for the plain copy.
  return compressesAll() || sharePages() + (HEAP + 2 * length) / PAGE <= lastPossiblePage() - LONG_AREA_PAGES;
}

export function isCandidate(item: usize): bool {
  if (!(isHashTrie(item) ? hasUntriedValues(asTrie(dictOf(item))) : isLongString(item))) return false;
  return databaseRoot(item).use == USE_LIVE && allowsCompression(poolOf(item));
}

function isLongString(item: usize): bool {
  if ((flagsOf(item) & (TYPE_MASK | COMPRESSED)) != TYPE_STRING || !isWorthTrying(storedLength(item))) return false;
  // PFADD replaces a string that it cannot edit in place, so a HyperLogLog would be compressed after every call.
  return load<u32>(storedData(item)) != HLL_MAGIC || compressesAll();
}

export function addCandidate(item: usize): void {
  if (isCandidate(item)) push(pending(), <u32>item);
}

/** Call when an indexed item has got a value or another address, except by compaction. */
@inline
export function noteWritten(item: usize): void {
  if (state().isCompressing) addWritten(item);
}

function addWritten(item: usize): void {
  if (!isCandidate(item)) return;
  // The running edit sets RAW only after this call, so an earlier one has set it.
  if (isEdited(item)) {
    push(deferred(), <u32>item);
    return;
  }
  push(pending(), <u32>item);
  const bytes = isHashTrie(item) ? asTrie(dictOf(item)).untried : storedLength(item);
  state().writtenBytes = min(state().writtenBytes + bytes, COMPRESS_MAX);
}

@inline
export function isEdited(item: usize): bool {
  return (flagsOf(item) & (TYPE_MASK | RAW)) == (TYPE_STRING | RAW) && !compressesAll();
}

/** Call when compaction has moved an item. It may have been waiting. */
@inline
export function noteMoved(item: usize): void {
  if (state().isCompressing && (hasWork() || deferred().length != 0) && isCandidate(item)) {
    push(isEdited(item) ? deferred() : pending(), <u32>item);
  }
}

@inline
export function hasTask(): bool {
  return state().taskItem != 0;
}

export function hasWork(): bool {
  return hasTask() || pending().length != 0 || state().sweepDatabase < DATABASE_COUNT;
}

export function beginSweep(): void {
  state().sweepDatabase = 0;
  state().sweepPrefix = 0;
}
