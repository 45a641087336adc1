/** Prefetches for the elements that a load adds to a large hash, set or sorted set (see index/prefetch.ts). */
import { asTrie, Dict, hashOfName, isTrie } from "../dict/header";
import { LOOKUPS_MAX, prefetchQueued, queueLookup } from "../dict/prefetch";
import { TYPE_ZSET } from "../keyspace/item";
import { TreeValue } from "../tree/header";
import { PREFETCHED_MIN, prefetchMembers, queueIncrement } from "../type/zset/prefetch";
import { zsetSize } from "../type/zset/record";
import { isDictType } from "../value/any-version";
import { elementAfter, elementName, elementValue, partEnd, recordType } from "./rdb/record";

/** Covers LOOKUPS_MAX elements of a part with inline values, from `element` on. */
export function prefetchElements(draft: usize, record: usize, element: usize): void {
  const dict = changetype<Dict>(draft);
  const zset = changetype<TreeValue>(draft);
  const isZset = recordType(record) == TYPE_ZSET;
  if (isZset ? zsetSize(zset) < PREFETCHED_MIN : !isDictType(recordType(record)) || !isTrie(dict)) return;
  const end = partEnd(record);
  for (let i: u32 = 0; i < LOOKUPS_MAX && element < end; i++, element = elementAfter(record, element)) {
    // Files have members in the order of their scores, so only the index misses the cache.
    if (isZset) queueIncrement(zset, elementValue(element), NaN);
    else queueLookup(asTrie(dict), hashOfName(elementName(element)));
  }
  if (isZset) prefetchMembers();
  else prefetchQueued();
}
