/**
 * A temporary hash table over a pinned packed dict, for a command that searches it many times. It uses linear probing.
 * A slot has the u16 offset of an entry from the dict, or 0.
 */
import { Span, spanData, spanLength } from "../base/span";
import { allocateWork } from "../memory/heap";
import { entryName, hasPlainName, plainEntrySize } from "./entry";
import { Dict, hashOfName } from "./header";
import { packedEnd, packedStart } from "./packed";

/** The table is at most a quarter full. */
@inline
function tableBytes(dict: Dict): u32 {
  return <u32>8 << (32 - clz(dict.count));
}

/** Returns a block that the caller frees, or 0 if out of memory. */
export function newLookupTable(dict: Dict): usize {
  const table = allocateWork(tableBytes(dict));
  if (table == 0) return 0;
  memory.fill(table, 0, tableBytes(dict));
  for (let entry = packedStart(dict); entry < packedEnd(dict); entry += plainEntrySize(entry)) {
    store<u16>(slotOfName(table, dict, entryName(entry)), entry - changetype<usize>(dict));
  }
  return table;
}

@inline
export function isInTable(table: usize, dict: Dict, name: Span): bool {
  return load<u16>(slotOfName(table, dict, name)) != 0;
}

/** The name's slot, or the empty one where it belongs. */
function slotOfName(table: usize, dict: Dict, name: Span): usize {
  for (let at = hashOfName(name); ; at += 2) {
    const slot = table + (at & (tableBytes(dict) - 2));
    const offset: usize = load<u16>(slot);
    if (offset == 0 || hasPlainName(changetype<usize>(dict) + offset, spanData(name), spanLength(name))) return slot;
  }
  return unreachable();
}
