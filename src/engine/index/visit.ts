/** Visits the items of an index, a segment at a time. Segments may split and merge between two calls. */
import { USE_FREE } from "../keyspace/databases";
import { slotAt, usedSlots } from "./bucket";
import { bucketAt, SEGMENT_BUCKETS } from "./segment";
import { entryOfPrefix, localDepth, nextPrefix, Root, segmentOf } from "./table";

/**
 * Calls `visit`, which must not change the index, for the segment of `prefix`. Returns the next prefix, 0 at the end.
 */
export function visitSegment(root: Root, prefix: u32, visit: (item: usize) => void): u32 {
  const entry = root.use != USE_FREE ? entryOfPrefix(root, prefix) : 0;
  if (entry == 0) return 0;
  for (let i: u32 = 0; i < SEGMENT_BUCKETS; i++) {
    const bucket = bucketAt(segmentOf(entry), i);
    for (let bits = usedSlots(bucket); bits != 0; bits &= bits - 1) visit(load<u32>(slotAt(bucket, ctz<u32>(bits))));
  }
  return nextPrefix(prefix, localDepth(entry));
}
