/** The encoding that Redis would use for a dict, by its thresholds. It never changes back to a smaller one. */
import { readSigned } from "../base/decimal";
import { Span, spanData, spanLength } from "../base/span";
import { TYPE_HASH } from "../keyspace/item";
import { state } from "../state";
import { entryExpires, entryName, valueLength } from "./entry";
import { Dict, HASHTABLE, INTSET, LISTPACK, LISTPACK_EX } from "./header";

/** The encoding once `entry` has been put and the dict has `elements` elements. */
export function encodingWith(dict: Dict, entry: usize, elements: u32): u8 {
  if (dict.encoding == HASHTABLE) return HASHTABLE;
  const s = state();
  const name = entryName(entry);
  if (dict.type == TYPE_HASH) {
    const longest = max(spanLength(name), valueLength(entry));
    if (elements > s.hashListpackEntries || longest > s.hashListpackValue) return HASHTABLE;
    return entryExpires(entry) ? LISTPACK_EX : dict.encoding;
  }
  if (dict.encoding == INTSET && readSigned(spanData(name), spanLength(name))) {
    if (elements <= s.setIntsetEntries) return INTSET;
    if (elements > 1) return HASHTABLE;
  }
  return elements > s.setListpackEntries || spanLength(name) > s.setListpackValue ? HASHTABLE : LISTPACK;
}

/** Before SADD, Redis chooses the encoding by the number of arguments, even if few of them are new. */
export function expectMembers(set: Dict, first: Span, members: u32): void {
  const s = state();
  if (set.count == 0 && (members > s.setIntsetEntries || !readSigned(spanData(first), spanLength(first)))) {
    set.encoding = LISTPACK;
  }
  if (members > (set.encoding == INTSET ? s.setIntsetEntries : s.setListpackEntries)) set.encoding = HASHTABLE;
}
