/**
 * Dicts outside items. A *pinned* dict is a read-only version that later writes do not affect. A *draft* is changed
 * aside and then stored under a key (value/store.ts). Both share a trie's nodes, so making them takes constant time.
 */
import { moveBytes } from "../base/bytes";
import { TYPE_SET } from "../keyspace/item";
import { allocateWork, free } from "../memory/heap";
import { nodeAt } from "../memory/node";
import { asTrie, Dict, dictSize, INTSET, isTrie, LISTPACK, PACKED_MAX, timerSize } from "./header";
import { releaseTrie } from "./trie";

/** Writes an empty draft at `to`. */
export function formatDraft(to: usize, type: u32): Dict {
  v128.store(to, i64x2.splat(0));
  const draft = changetype<Dict>(to);
  draft.type = <u8>type;
  draft.encoding = type == TYPE_SET ? INTSET : LISTPACK;
  draft.capacity = <u16>PACKED_MAX;
  return draft;
}

/** Writes another version of a dict at `to`. It is a draft if there is space for PACKED_MAX bytes of entries. */
export function cloneDict(to: usize, dict: Dict): Dict {
  moveBytes(to, changetype<usize>(dict), dictSize(dict) - timerSize(dict));
  const clone = changetype<Dict>(to);
  if (isTrie(clone)) nodeAt(asTrie(clone).root).references++;
  else clone.capacity = <u16>PACKED_MAX;
  return clone;
}

/** Releases what a version refers to. */
@inline
export function releaseDict(dict: Dict): void {
  if (isTrie(dict)) releaseTrie(asTrie(dict));
}

/** Null if out of memory. */
export function pinDict(dict: Dict): Dict | null {
  const block = allocateWork(dictSize(dict));
  return block == 0 ? null : cloneDict(block, dict);
}

/** A draft with the elements of `from`, or an empty one. Null if out of memory. */
export function newDraft(type: u32, from: Dict | null): Dict | null {
  const block = allocateWork(<u32>offsetof<Dict>() + PACKED_MAX);
  if (block == 0) return null;
  return from == null ? formatDraft(block, type) : cloneDict(block, from);
}

/** Frees the result of `pinDict` or `newDraft`. */
export function freeDict(dict: Dict | null): void {
  if (dict == null) return;
  releaseDict(dict);
  free(changetype<usize>(dict));
}
