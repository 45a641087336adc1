/**
 * Brings the value of a cold key back into memory. Usually its read is started before the command runs (wait.ts), and
 * `collectReads` stores the value. Otherwise `find` waits for the disk (keyspace/keys.ts). A key whose value cannot be had is
 * evicted, before any command has seen it.
 */
import { reviewBudget } from "../eviction/budget";
import { enforceLimits } from "../eviction/limits";
import { makeSpace } from "../eviction/reclaim";
import { findByHash } from "../index/table";
import { rootOf, USE_LIVE } from "../keyspace/databases";
import { databaseOf, INLINE_ITEM_MAX, valueField } from "../keyspace/item";
import { dropCold } from "../keyspace/keys";
import { DISK_BUSY, DISK_OVERWRITTEN, DROPS_OVERWRITTEN, DROPS_UNREAD, READ_SLOTS, SYNC_SLOT } from "../layout/disk";
import { SLAB_SIZE } from "../memory/slab";
import { DISK_READS, DISK_READS_SIZE, state } from "../state";
import { diskFinished, diskIsBehind, diskStartRead, diskTake } from "./host";
import { failure, restore } from "./restore";
import { FORM_TRIE, isCold, stubOf } from "./stub";

/** Whose record a slot reads. The key may be deleted, overwritten or flushed meanwhile, and its stub may move. */
@unmanaged
class Read {
  position: f64;
  keyHash: u64;
  database: u32;
  isUnderWay: bool;
}

@inline
function readIn(slot: u32): Read {
  if (READ_SLOTS * <u32>offsetof<Read>() > DISK_READS_SIZE) ERROR("The reads exceed DISK_READS_SIZE.");
  assert(slot < READ_SLOTS);
  return changetype<Read>(DISK_READS + slot * offsetof<Read>());
}

/** Results of `startRead`. */
export const READING: u32 = 0;
export const NO_FREE_SLOT: u32 = 1;
export const DROPPED: u32 = 2;

/** Has the record of a cold key read, unless that is under way. `waitedMs` is how long its request has waited. */
export function startRead(item: usize, keyHash: u64, waitedMs: u32): u32 {
  assert(isCold(item));
  const stub = stubOf(item);
  if (readIn(stub.slot).isUnderWay && readIn(stub.slot).position == stub.position) return READING;
  const slot = diskStartRead(stub.position, stub.bytes, waitedMs);
  if (slot == DISK_BUSY) return NO_FREE_SLOT;
  if (slot < 0) {
    dropCold(item, slot == DISK_OVERWRITTEN ? DROPS_OVERWRITTEN : DROPS_UNREAD);
    return DROPPED;
  }
  const read = readIn(slot);
  // The port gives a slot out again only after `collect` has taken its result.
  assert(<u32>slot != SYNC_SLOT && !read.isUnderWay);
  read.position = stub.position;
  read.keyHash = keyHash;
  read.database = databaseOf(item);
  read.isUnderWay = true;
  stub.slot = <u8>slot;
  return READING;
}

/** Stores the values whose reads have ended, and lets the batches that wait for the disk look again. */
export function collectReads(nowMs: f64): void {
  const s = state();
  s.nowMs = <i64>nowMs;
  s.changing = 1;
  for (let slots = diskFinished(); slots != 0; slots &= slots - 1) collect(ctz(slots));
  s.isDiskBehind = diskIsBehind();
  enforceLimits();
  reviewBudget();
  s.changing = 0;
  if (s.suspendedCount != 0) s.rescan = 1;
}

function collect(slot: u32): void {
  assert(slot != SYNC_SLOT);
  const read = readIn(slot);
  const before = stubOfRead(read);
  if (before != 0) makeSpace(spaceFor(before));
  const item = stubOfRead(read);
  read.isUnderWay = false;
  if (item == 0) diskTake(slot, 0);
  else if (restore(item, slot) == 0) dropCold(item, failure);
}

function stubOfRead(read: Read): usize {
  const root = rootOf(read.database);
  const item: usize = read.isUnderWay && root.use == USE_LIVE ? findByHash(root, read.keyHash) : 0;
  return item != 0 && isCold(item) && stubOf(item).position == read.position ? item : 0;
}

/** The nodes of a trie are not known in advance. What they take beyond a slab, the next call evicts for. */
function spaceFor(item: usize): u32 {
  const size = <u32>(valueField(item) - item) + stubOf(item).bytes;
  return stubOf(item).form == FORM_TRIE && size <= INLINE_ITEM_MAX ? SLAB_SIZE : size;
}
