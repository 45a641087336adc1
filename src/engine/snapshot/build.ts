/** Builds a draft of any type from the elements (layout/snapshot.ts) of a file or a DUMP payload. */
import { isBlobSpan, Span, spanData, spanLength } from "../base/span";
import { putInDict } from "../dict/dict";
import { ADDED, asTrie, Dict, isTrie, NOT_ALLOCATED } from "../dict/header";
import { newDraft } from "../dict/version";
import { TYPE_LIST, TYPE_ZSET } from "../keyspace/item";
import { PAGE } from "../layout/memory";
import { nodeAt } from "../memory/node";
import { SLAB_BLOCK_MAX, SLAB_SIZE } from "../memory/slab";
import { TreeValue } from "../tree/header";
import { newTrees } from "../tree/version";
import { elementsOf, listFormat, pushElement } from "../type/list/list";
import { putMember } from "../type/zset/change";
import { zsetFormat } from "../type/zset/record";
import { isDictType, versionType } from "../value/any-version";
import { storeDict, storeTrees } from "../value/store";

/** An empty draft, to be freed with `freeVersion`. 0 if out of memory. */
export function beginBuild(type: u32): usize {
  if (isDictType(type)) return changetype<usize>(newDraft(type, null));
  return changetype<usize>(newTrees(type == TYPE_LIST ? listFormat() : zsetFormat()));
}

/**
 * `findSpace` works like `makeSpace`, and may evict or move any item. Returns ADDED, NOT_ALLOCATED, or EXISTED if the
 * element contradicts an earlier one.
 */
export function addToDraft(draft: usize, name: Span, value: Span, expiry: i64, findSpace: (size: u32) => bool): i32 {
  const type = versionType(draft);
  const dict = changetype<Dict>(draft);
  const copied = copiedBytes(name) + copiedBytes(value);
  const hasTrie = isDictType(type) && isTrie(dict);
  // Growing leaves keep changing their size class. A known parent lets compaction recover the blocks they leave.
  if (hasTrie) nodeAt(asTrie(dict).root).parent = draft;
  const allocates = !isDictType(type) || hasTrie || copied > SLAB_BLOCK_MAX;
  if (allocates && !findSpace(max(SLAB_SIZE, copied + 2 * PAGE))) return NOT_ALLOCATED;
  if (isDictType(type)) return putInDict(dict, name, value, expiry);
  const trees = changetype<TreeValue>(draft);
  if (type == TYPE_ZSET) return putMember(trees, value, load<f64>(spanData(name)));
  return pushElement(elementsOf(trees), true, value) ? ADDED : NOT_ALLOCATED;
}

@inline
function copiedBytes(bytes: Span): u32 {
  return isBlobSpan(bytes) ? 0 : spanLength(bytes);
}

/** `storeDict` or `storeTrees`. */
export function storeBuilt(old: usize, key: Span, keyHash: u64, draft: usize, expiry: i64): bool {
  if (isDictType(versionType(draft))) return storeDict(old, key, keyHash, changetype<Dict>(draft), expiry);
  return storeTrees(old, key, keyHash, changetype<TreeValue>(draft), expiry);
}
