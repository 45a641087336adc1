/**
 * A short write to a value made of trees: `openTrees`, changes to the value (tree/change.ts), `closeTrees`. It
 * happens whole or not at all. One key is open at a time, and `makeSpace` must not run meanwhile.
 */
import { Span } from "../base/span";
import { argData, argLength, argSpan, noTouch, root } from "../command/context";
import { outOfMemory, wrongType } from "../command/errors";
import { reweigh } from "../eviction/queues";
import { find, lastSlot, removeItem, touch } from "../keyspace/keys";
import { NO_EXPIRY } from "../keyspace/link";
import { PAGE, SCRATCH_TREES } from "../layout/memory";
import { fitsWithReserve } from "../memory/pages";
import { SLAB_PAGES } from "../memory/slab";
import { preserve } from "../snapshot/copy-on-write";
import { hasTreeFailed, setTreeFailed } from "../tree/change";
import { bytesOfTrees, isEmptyValue, TreeFormat, TreeValue } from "../tree/header";
import { adoptTrees, cloneTrees, formatTrees, releaseTrees } from "../tree/version";
import { failReply } from "../wire/reply";
import { WRITE_DONE, WRITE_EMPTIED, WRITE_FAILED } from "./edit";
import { makeSpaceForElements, storeTrees } from "./store";
import { hasFormat, treesOf } from "./value";

/** A change may copy and split a path, and each new node may begin a slab. */
const PAGES_PER_CHANGE: u32 = 2;
const SLABS_PER_CHANGE: u32 = 6;
const SLABS_WORST: u32 = 64;

/** The open key's item, or 0 if it is missing. */
export let openedItem: usize = 0;
let openKey: Span = 0;
let openHash: u64 = 0;
let openSlot: usize = 0;
let bytesBefore: u32 = 0;
/** Changes go to the item's own value rather than to a draft. */
let isInPlace: bool = false;

/**
 * Opens the key in argument `key` for up to `changes` changes that add `bytes` bytes. With `bytes` other than 0 it makes
 * space first, and is refused when memory is full. Returns an empty value for a missing key, and null after an error
 * reply. A command that then changes nothing calls `leaveTrees`.
 */
export function openTrees(key: usize, keyHash: u64, format: TreeFormat, changes: u32, bytes: u32): TreeValue | null {
  if (bytes != 0 && !makeSpaceForElements(changes)) {
    outOfMemory();
    return null;
  }
  const item = find(root, argData(key), argLength(key), keyHash);
  if (item != 0 && !hasFormat(item, format)) {
    wrongType();
    return null;
  }
  openKey = argSpan(key);
  openHash = keyHash;
  openedItem = item;
  openSlot = lastSlot();
  isInPlace = false;
  setTreeFailed(false);
  if (item == 0) return formatTrees(SCRATCH_TREES, format);
  if (!noTouch) touch(item);
  preserve(item);
  const value = treesOf(item);
  bytesBefore = bytesOfTrees(value);
  const slabs = min(changes * SLABS_PER_CHANGE, SLABS_WORST);
  isInPlace = fitsWithReserve(slabs * SLAB_PAGES + changes * PAGES_PER_CHANGE + bytes / (PAGE / 2));
  return isInPlace ? value : cloneTrees(SCRATCH_TREES, value);
}

/** Ends a write that has changed nothing. */
@inline
export function leaveTrees(): void {
  if (!isInPlace) releaseTrees(changetype<TreeValue>(SCRATCH_TREES));
}

/** Ends the write, and creates or removes the key as needed. Returns what `closeWrite` (edit.ts) would. */
export function closeTrees(): u32 {
  const item = openedItem;
  const draft = changetype<TreeValue>(SCRATCH_TREES);
  let outcome = hasTreeFailed ? WRITE_FAILED : WRITE_DONE;
  if (item == 0) {
    if (!hasTreeFailed && !storeTrees(0, openKey, openHash, draft, NO_EXPIRY)) outcome = WRITE_FAILED;
  } else {
    const value = treesOf(item);
    if (!isInPlace && !hasTreeFailed) replaceTrees(value, draft);
    const bytes = bytesOfTrees(value);
    if (bytes != bytesBefore) reweigh(item, bytesBefore, bytes);
    if (isEmptyValue(value)) {
      removeItem(root, openSlot, openHash, item);
      if (!hasTreeFailed) outcome = WRITE_EMPTIED;
    }
  }
  leaveTrees();
  if (outcome == WRITE_FAILED) failReply();
  return outcome;
}

/** Makes `value` a version of `draft`. It cannot fail. */
export function replaceTrees(value: TreeValue, draft: TreeValue): void {
  releaseTrees(value);
  adoptTrees(cloneTrees(changetype<usize>(value), draft));
}
