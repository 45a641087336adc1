/** Finding, adding and removing keys: the layer between the commands and index, heap, wheel and eviction queues. */
import { command, database, frame, isFrozen, noTouch, now, stamp } from "../command/context";
import { isWriteCommand } from "../command/logged";
import { sampleAbsence, sampleLookup, sampleRemoval } from "../curve/follow";
import { isSampled } from "../curve/sample";
import { addDiskCount } from "../disk/counts";
import { needsValue } from "../disk/needs";
import { failure, restoreNow } from "../disk/restore";
import { isCold } from "../disk/stub";
import { noteMiss } from "../eviction/balance";
import { poolAt } from "../eviction/pools";
import { countsOnlyChanges, noteEviction, notePersisted, noteVolatile } from "../eviction/queues";
import { shareRead } from "../eviction/shared-reads";
import { announceEarly, announceRemoval } from "../expiry/announce";
import { stayBeforeExpiry } from "../expiry/undecided";
import { keyWheel, schedule, unschedule } from "../expiry/wheel";
import { noteExpiredFields } from "../field-notes";
import { hashOf } from "../index/hash";
import { findSlot, remove, Root, slotOf } from "../index/table";
import { NOTE_DEL, NOTE_EVICTED, NOTE_EXPIRED, NOTE_HEXPIRED, NOTE_MISS } from "../layout/note";
import { STAT_DIRTY, STAT_EVICTED, STAT_EXPIRED, STAT_EXPIRED_FIELDS, STAT_HITS, STAT_MISSES } from "../layout/stats";
import { noteArgument, noteBytes, noteItem, noteKey, wanted } from "../notify";
import { sweepEvicted } from "../search/sweep";
import { preserve } from "../snapshot/copy-on-write";
import { state } from "../state";
import { count, countMany } from "../stats";
import { dictOf, hasExpired, isAlwaysPresent } from "../value/value";
import { hasWaitedKeys, signalRemoval } from "../wait/signal";
import { databaseRoot, noteRemoved } from "./databases";
import { disposeItem } from "./dispose";
import { hasTagSet } from "./extension";
import {
  COUNT_MASK, COUNT_ONE, expiryOf, flagsOf, keyLength, keyOf, setExpiryField, setFlags, setUseStamp, useStamp,
  VOLATILE,
} from "./item";
import { countsAsMissing, seesLease } from "./valueless";

/** A global: every lookup produces it, but only writes need it, often several calls further down. */
let slot: usize = 0;

/** The index slot of the key that was last found or inserted. */
@inline
export function lastSlot(): usize {
  return slot;
}

/** Records the slot of a newly inserted key, so that the command can go on to move or remove its item. */
@inline
export function setLastSlot(at: usize): void {
  slot = at;
}

/**
 * The key's item, or 0. An expired key counts as missing, and is removed unless the command is frozen. A key that is
 * only leased stays: which keys a command looks up can depend on the number of shards, and its effect must not.
 * A cold key gets its value back here (disk/), unless the command needs none. That moves no other item.
 */
export function find(root: Root, key: usize, keyBytes: u32, keyHash: u64): usize {
  slot = findSlot(root, key, keyBytes, keyHash);
  if (slot == 0) {
    if (isSampled(keyHash)) sampleAbsence(root, keyHash);
    return 0;
  }
  const item: usize = load<u32>(slot);
  if (isAlwaysPresent(item)) return withValue(root, item, keyHash);
  if (isFrozen) stayBeforeExpiry(item);
  if (hasExpired(item, now)) {
    if (isFrozen) {
      announceEarly(item, keyHash, now);
    } else {
      noteExpired(item, now);
      removeItem(root, slot, keyHash, item);
    }
    slot = 0;
    return 0;
  }
  return countsAsMissing(item) && !seesLease(item) ? hideLease() : withValue(root, item, keyHash);
}

@inline
function withValue(root: Root, item: usize, keyHash: u64): usize {
  return isCold(item) ? loadIfNeeded(root, item, keyHash) : item;
}

function loadIfNeeded(root: Root, stub: usize, keyHash: u64): usize {
  if (!needsValue(frame)) return stub;
  const item = loadNow(stub);
  slot = item == 0 ? 0 : slotOf(root, item, keyHash);
  return item;
}

/** Waits for the disk. It evicts and moves no other item. Returns the cold key's new item, or 0 if the key is gone. */
export function loadNow(stub: usize): usize {
  const item = restoreNow(stub);
  if (item == 0) dropCold(stub, failure);
  return item;
}

function hideLease(): usize {
  if (isWriteCommand(command)) state().hasHiddenLease = true;
  slot = 0;
  return 0;
}

/** For a write that has found the key missing, which must call this before it adds the key. True if it was leased. */
export function removeHiddenLease(root: Root, key: usize, keyBytes: u32, keyHash: u64): bool {
  const at = state().hasHiddenLease ? findSlot(root, key, keyBytes, keyHash) : 0;
  if (at == 0) return false;
  assert(countsAsMissing(load<u32>(at)));
  removeItem(root, at, keyHash, load<u32>(at));
  return true;
}

/** Counts and notes an item for which `hasExpired` holds. */
export function noteExpired(item: usize, time: i64): void {
  const isVolatile = (flagsOf(item) & VOLATILE) != 0;
  if (hasTagSet(item) || (isVolatile && expiryOf(item) <= time)) {
    if (isVolatile) announceRemoval(item);
    else noteItem(NOTE_EXPIRED, item);
    count(STAT_EXPIRED);
  } else {
    noteItem(NOTE_HEXPIRED, item);
    noteExpiredFields(item, dictOf(item), dictOf(item).count, time);
    noteItem(NOTE_DEL, item);
    countMany(STAT_EXPIRED_FIELDS, dictOf(item).count);
  }
}

/** The item of a key, whether or not it has expired. */
export function findEvenIfExpired(root: Root, key: usize, keyBytes: u32, keyHash: u64): usize {
  slot = findSlot(root, key, keyBytes, keyHash);
  return slot == 0 ? 0 : load<u32>(slot);
}

/** `find` for introspection: counts a hit or a miss. */
@inline
export function findToInspect(root: Root, key: usize, keyBytes: u32, keyHash: u64): usize {
  const item = find(root, key, keyBytes, keyHash);
  count(item == 0 ? STAT_MISSES : STAT_HITS);
  if (isSampled(keyHash)) sampleLookup(root, keyHash, item);
  if (item == 0 && state().hasGhosts) countMiss(root, keyHash);
  return item;
}

function countMiss(root: Root, keyHash: u64): void {
  if (!noTouch && noteMiss(poolAt(root.pool), keyHash) != 0) shareRead(keyHash, false);
}

/** Like `findToInspect`, and also emits a note on a miss. */
@inline
export function findToPeek(root: Root, key: usize, keyBytes: u32, keyHash: u64): usize {
  const item = findToInspect(root, key, keyBytes, keyHash);
  if (item == 0 && wanted(NOTE_MISS)) noteBytes(NOTE_MISS, database, key, keyBytes);
  return item;
}

/** `find` for a command that reads the value: counts hit or miss, and the access. */
export function findToRead(root: Root, key: usize, keyBytes: u32, keyHash: u64): usize {
  const item = findToPeek(root, key, keyBytes, keyHash);
  if (item != 0 && !noTouch) countRead(item, keyHash);
  return item;
}

/** `touch` for a command that may run on this node alone. */
@inline
export function countRead(item: usize, keyHash: u64): void {
  touch(item);
  shareRead(keyHash, true);
}

/** Counts an access. The LRM policies count only changes (`preserve`). */
@inline
export function touch(item: usize): void {
  if (countsOnlyChanges(item)) return;
  const flags = flagsOf(item);
  if ((flags & COUNT_MASK) != COUNT_MASK) setFlags(item, flags + COUNT_ONE);
  if (useStamp(item) != stamp) setUseStamp(item, stamp);
}

/** Removes a key from the index and frees its item. */
export function removeItem(root: Root, at: usize, keyHash: u64, item: usize, isEviction: bool = false): void {
  if (hasWaitedKeys()) signalRemoval(item, keyHash);
  if (isSampled(keyHash)) sampleRemoval(item, keyHash, isEviction);
  if (isEviction) noteEviction(item, keyHash);
  remove(root, at, keyHash);
  disposeItem(root, item);
}

/** Removes an item whose slot and hash are not known. */
export function removeByAddress(item: usize, isEviction: bool = false): void {
  const root = databaseRoot(item);
  const keyHash = hashOf(keyOf(item), keyLength(item));
  removeItem(root, slotOf(root, item, keyHash), keyHash, item, isEviction);
  noteRemoved(root);
}

/** Evicts a key for good. */
export function discard(victim: usize): void {
  noteItem(NOTE_EVICTED, victim);
  removeByAddress(victim, true);
  sweepEvicted();
  count(STAT_EVICTED);
}

/** Evicts a cold key, for a reason DROPS_... of layout/disk.ts. */
export function dropCold(item: usize, reason: u32): void {
  const s = state();
  const changing = s.changing;
  const journaling = s.journaling;
  s.changing = 1;
  // A script that is rolled back and runs again must miss the key again.
  s.journaling = 0;
  discard(item);
  s.journaling = journaling;
  s.changing = changing;
  addDiskCount(reason);
}

/** Sets the expiry of an indexed item that has expiry fields. */
export function setExpiry(root: Root, item: usize, hash: u64, at: i64): void {
  preserve(item);
  initExpiry(root, item, at);
  noteVolatile(item, hash);
}

/** Sets the expiry of an item being inserted. The caller notifies the eviction policy. */
export function initExpiry(root: Root, item: usize, at: i64): void {
  const flags = flagsOf(item);
  if ((flags & VOLATILE) != 0) unschedule(keyWheel(), item);
  else root.volatileKeys++;
  setExpiryField(item, at);
  setFlags(item, flags | VOLATILE);
  schedule(keyWheel(), item);
}

/** Removes a key's expiry. Returns false if it had none. */
export function clearExpiry(root: Root, item: usize): bool {
  if ((flagsOf(item) & VOLATILE) == 0) return false;
  preserve(item);
  unschedule(keyWheel(), item);
  root.volatileKeys--;
  setFlags(item, flagsOf(item) & ~VOLATILE);
  notePersisted(item);
  return true;
}

/** Counts a change of the data. */
@inline
export function countChange(): void {
  count(STAT_DIRTY);
}

/** Counts a change and emits a note (NOTE_...) for the current frame's first key. */
@inline
export function noteChange(event: u32): void {
  countChange();
  noteKey(event);
}

/** `noteChange` for any number of changed elements: one note, or none for 0. */
@inline
export function noteChanges(event: u32, changes: u32): void {
  countMany(STAT_DIRTY, changes);
  if (changes != 0) noteKey(event);
}

/** `noteChange` for the argument `key`. */
@inline
export function noteChangeOf(event: u32, key: usize): void {
  countChange();
  if (wanted(event)) noteArgument(event, key);
}
