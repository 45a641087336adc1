/**
 * A stream in RDB. Numbers are lengths, an id is two of them, a raw id is 16 bytes big endian, and a time is an i64.
 * `{ }` is a count with that many repetitions. The numbers in brackets are the RDB types that added a field.
 *
 *   stream     { node } | length | last id | [19: first id, highest deleted id, entries added] | { group }
 *              [26: duration, size, { producer, { string, id } }, added, duplicates]
 *   group      name | last id | [19: entries read] | { raw id, time, deliveries } | { consumer } | [27: { raw id }]
 *   consumer   name | seen time | [21: active time] | { raw id }
 *   node       a raw id as a string | a listpack as a string
 *
 * Type 19 may be followed by active times (active-times.ts). A node's listpack has
 *
 *   live entries | deleted entries | { shared field } | 0 | entry ...
 *   entry      flags | its id minus the node's, in two halves | value ... or { field, value } | the count of all these
 */
import { Id, makeId, msOf, seqOf } from "../../../type/stream/store/id";
import { writeInt64 } from "../write";

export const RAW_ID_SIZE: u32 = 16;
/** An entry's flags. With NODE_SHARED_FIELDS it has the node's fields, and stores only values. */
export const NODE_DELETED: u32 = 1;
export const NODE_SHARED_FIELDS: u32 = 2;

/** The count that ends an entry. */
@inline
export function itemsOfEntry(fields: u32, hasSharedFields: bool): u32 {
  return hasSharedFields ? 3 + fields : 4 + 2 * fields;
}

export function loadRawId(from: usize): Id {
  return makeId(bswap<u64>(load<u64>(from)), bswap<u64>(load<u64>(from, 8)));
}

export function writeRawId(to: usize, id: Id): usize {
  return writeInt64(writeInt64(to, bswap<u64>(msOf(id))), bswap<u64>(seqOf(id)));
}
