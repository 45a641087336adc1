/** The sets that algebra.ts combines. Each is pinned, and read only through these functions. */
import { Span, spanLength } from "../../base/span";
import { argData, argLength, root } from "../../command/context";
import { advance, Cursor, cursorEntry, seek } from "../../dict/cursor";
import { convertToTrie, findEntry } from "../../dict/dict";
import { Dict, dictSize, HASHTABLE, isTrie } from "../../dict/header";
import { cloneDict, releaseDict } from "../../dict/version";
import { hashOf } from "../../index/hash";
import { TYPE_SET, typeOf } from "../../keyspace/item";
import { findToRead } from "../../keyspace/keys";
import { allocateWork, free } from "../../memory/heap";
import { state } from "../../state";
import { REPLY_BUDGET } from "../../value/read";
import { dictOf } from "../../value/value";

/** Costs, in the unit of REPLY_BUDGET: opening a source, a lookup in a trie, and passing one packed entry. */
const OPEN_COST: i32 = 512;
const TRIE_COST: i32 = 128;
const PACKED_ENTRY_COST: i32 = 4;
/** A packed source with more members than this becomes a trie after as many lookups. */
const LINEAR_MAX: u32 = 48;

@unmanaged
export class Source {
  next: Source | null;
  /** Never 0. */
  count: u32;
  dict: Dict;
  lookups: u32;
  /** The current member. At the end, `rank` equals `count`. */
  cursor: Cursor;
  rank: u32;
}

/** What the running step may still spend. */
export let stepBudget: i32 = 0;

export function setStepBudget(budget: i32): void {
  stepBudget = budget;
}

@inline
export function spend(cost: i32): void {
  stepBudget -= cost;
}

/** The cost of finding a name. A change costs a small multiple. */
@inline
export function searchCost(dict: Dict, name: Span): i32 {
  return isTrie(dict) ? TRIE_COST + min<i32>(spanLength(name), REPLY_BUDGET) : PACKED_ENTRY_COST * (dict.count + 8);
}

/** Results of `openSource` other than the address of a Source. */
export const SOURCE_MISSING: usize = 0;
export const SOURCE_WRONG_TYPE: usize = 1;
export const SOURCE_NOT_ALLOCATED: usize = 2;

export function openSource(key: usize): usize {
  spend(OPEN_COST + argLength(key));
  const item = findToRead(root, argData(key), argLength(key), hashOf(argData(key), argLength(key)));
  if (item == 0) return SOURCE_MISSING;
  if (typeOf(item) != TYPE_SET) return SOURCE_WRONG_TYPE;
  const dict = dictOf(item);
  const block = allocateWork(<u32>offsetof<Source>() + dictSize(dict));
  if (block == 0) return SOURCE_NOT_ALLOCATED;
  spend(dictSize(dict));
  const source = changetype<Source>(block);
  source.next = null;
  source.count = dict.count;
  source.dict = cloneDict(block + offsetof<Source>(), dict);
  source.lookups = 0;
  return block;
}

export function closeSource(source: Source): void {
  spend(TRIE_COST);
  releaseDict(source.dict);
  free(changetype<usize>(source));
}

/** Not for a source that is being walked: it may change the order of the members. */
export function sourceHas(source: Source, name: Span): bool {
  const dict = source.dict;
  if (!isTrie(dict) && dict.count > LINEAR_MAX && ++source.lookups == LINEAR_MAX) {
    spend(TRIE_COST * dict.count);
    convertToTrie(dict);
  }
  spend(searchCost(dict, name));
  return findEntry(dict, name) != 0;
}

/** Begins a walk over the members. */
export function rewindSource(source: Source): void {
  source.rank = 0;
  source.cursor = seek(source.dict, 0);
}

/** The current member's entry. It stays valid until `skipMember`, also between steps. */
@inline
export function currentMember(source: Source): usize {
  return cursorEntry(source.cursor);
}

@inline
export function skipMember(source: Source): void {
  source.cursor = advance(source.dict, source.cursor, ++source.rank);
}

/** Gives an empty draft all members in constant time, if that gives the same encoding as adding them one by one. */
export function shareSource(draft: Dict, source: Source): bool {
  if (source.count <= max(state().setIntsetEntries, state().setListpackEntries)) return false;
  cloneDict(changetype<usize>(draft), source.dict).encoding = HASHTABLE;
  return true;
}
