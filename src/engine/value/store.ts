/** Stores a draft (dict/version.ts, tree/version.ts) under a key, in one step. */
import { Span, spanData, spanLength } from "../base/span";
import { database, logicalDatabase, root, selectDatabase, stamp } from "../command/context";
import { Dict, dictSize, isTrie } from "../dict/header";
import { cloneDict, newDraft } from "../dict/version";
import { makeSpace } from "../eviction/reclaim";
import { SteppedJob } from "../job/job";
import { rootOf } from "../keyspace/databases";
import { formatItem, HAS_EXPIRY_FIELDS, overhead, valueField } from "../keyspace/item";
import { find, lastSlot, removeItem } from "../keyspace/keys";
import { linkItem, NO_EXPIRY } from "../keyspace/link";
import { allocateItem } from "../memory/heap";
import { SLAB_SIZE } from "../memory/slab";
import { logicalOf } from "../notify";
import { countUnowned } from "../snapshot/allowance";
import { state } from "../state";
import { isEmptyValue, TreeValue } from "../tree/header";
import { freeNodes } from "./nodes";
import { dictChanged, dictOf, giveTrees, isDict, outsideBytes } from "./value";

/** Garbage blocks freed per element written, so that garbage cannot pile up while a shard is never idle. */
const FREED_PER_ELEMENT: u32 = 4;
/** Spare space of a growing packed dict, up to the size from which size classes are that far apart anyway. */
const SPARE_SHARE: u32 = 6;
const SPARE_UP_TO: u32 = 4096;

/**
 * Call before writing up to ELEMENTS_AT_ONCE elements. Their blocks are not known in advance, so it asks for one slab;
 * the reserve covers the rest. Like `makeSpace`, it may evict or move any item. Returns false if memory is full.
 */
@inline
export function makeSpaceForElements(elements: u32): bool {
  if (state().garbageNodes != 0) freeNodes(elements * FREED_PER_ELEMENT);
  return makeSpace(SLAB_SIZE);
}

/**
 * Sets a key to a version of `dict`, which the caller still has to release. An empty dict removes the key. `old` is
 * the result of the last lookup. Returns false if out of memory; the key is then unchanged.
 */
export function storeDict(old: usize, key: Span, keyHash: u64, dict: Dict, expiry: i64): bool {
  if (dict.count == 0) return storeNothing(old, keyHash);
  // A dict that has outgrown its block will probably grow again.
  const hasGrown = old != 0 && isDict(old) && dictOf(old).count < dict.count;
  const spare = hasGrown && !isTrie(dict) && dict.bytes <= SPARE_UP_TO ? dict.bytes / SPARE_SHARE : 0;
  const item = newItem(dict.type, key, dictSize(dict) + spare, expiry);
  if (item == 0) return false;
  cloneDict(valueField(item), dict);
  dictChanged(item);
  return linkWithNodes(old, item, keyHash, expiry);
}

/** Like `storeDict`. */
export function storeTrees(old: usize, key: Span, keyHash: u64, value: TreeValue, expiry: i64): bool {
  if (isEmptyValue(value)) return storeNothing(old, keyHash);
  const item = newItem(value.type, key, value.size, expiry);
  if (item == 0) return false;
  giveTrees(item, value);
  return linkWithNodes(old, item, keyHash, expiry);
}

function storeNothing(old: usize, keyHash: u64): bool {
  if (old != 0) removeItem(root, lastSlot(), keyHash, old);
  return true;
}

function newItem(type: u32, key: Span, valueBytes: u32, expiry: i64): usize {
  const expires = expiry != NO_EXPIRY;
  const item = allocateItem(overhead(spanLength(key), expires) + valueBytes);
  if (item == 0) return 0;
  formatItem(item, type | (expires ? HAS_EXPIRY_FIELDS : 0), database, spanData(key), spanLength(key), stamp);
  return item;
}

function linkWithNodes(old: usize, item: usize, keyHash: u64, expiry: i64): bool {
  countUnowned(-<i64>outsideBytes(item));
  return linkItem(root, old, item, keyHash, expiry);
}

/**
 * A job that builds a draft while it holds the key. Holds do not stop FLUSHDB and SWAPDB. The job takes effect as of
 * its start, so they apply to its result.
 */
@unmanaged
export class StoreJob extends SteppedJob {
  /** The physical database, and its `flushes` at the start. */
  database: u32;
  flushes: u32;
}

export function beginStore(job: StoreJob): void {
  job.database = database;
  job.flushes = root.flushes;
}

/** Calls `storeDict` or `storeTrees` in the job's database. Returns false if out of memory. */
export function storeResult<V>(
  job: StoreJob, key: Span, keyHash: u64, value: V, expiry: i64,
  storeValue: (old: usize, key: Span, keyHash: u64, value: V, expiry: i64) => bool,
): bool {
  if (rootOf(job.database).flushes != job.flushes) return true;
  const selected = logicalDatabase;
  selectDatabase(logicalOf(job.database));
  const isStored = storeValue(find(root, spanData(key), spanLength(key), keyHash), key, keyHash, value, expiry);
  selectDatabase(selected);
  return isStored;
}

@unmanaged
export class DraftJob extends StoreJob {
  draft: Dict | null;
}

/** Call when the job starts. Returns false if out of memory. */
export function beginDraft(job: DraftJob, type: u32, from: Dict | null): bool {
  beginStore(job);
  job.draft = newDraft(type, from);
  return job.draft != null;
}

/** Stores the job's draft under a key. Returns false if out of memory. */
export function storeDraft(job: DraftJob, key: Span, keyHash: u64, expiry: i64): bool {
  return storeResult<Dict>(job, key, keyHash, changetype<Dict>(job.draft), expiry, storeDict);
}
