/** For tests: checks the eviction queues against the items' flags. Compiled out of builds without assertions. */
import { slotAt, usedSlots } from "../index/bucket";
import { bucketAt, SEGMENT_BUCKETS } from "../index/segment";
import { entryOfPrefix, localDepth, nextPrefix, segmentOf } from "../index/table";
import { rootOf, USE_FREE } from "../keyspace/databases";
import { POLICY_FIFO, POLICY_VOLATILE_FIFO } from "../layout/policy";
import { DATABASE_COUNT, state } from "../state";
import { isPlaced, weightIn, weightOf } from "./queues";

let misplaced: u32 = 0;
let weight: u64 = 0;

/**
 * A queue's recorded bytes minus its items' actual bytes; NaN if an item is wrongly queued or not queued. Meaningful
 * only if all items have been adopted and the queues never ran out of memory.
 */
export function queueError(isMain: bool): f64 {
  if (ASC_NO_ASSERT) return 0;
  const policy = state().policy;
  if (policy != POLICY_FIFO && policy != POLICY_VOLATILE_FIFO) return 0;
  misplaced = 0;
  weight = 0;
  for (let i: u32 = 0; i < DATABASE_COUNT; i++) {
    const root = rootOf(i);
    if (root.use == USE_FREE || root.keys == 0) continue;
    let prefix: u32 = 0;
    do {
      const entry = entryOfPrefix(root, prefix);
      weighSegment(segmentOf(entry), isMain);
      prefix = nextPrefix(prefix, localDepth(entry));
    } while (prefix != 0);
  }
  return misplaced != 0 ? NaN : <f64>weightOf(isMain) - <f64>weight;
}

function weighSegment(segment: usize, isMain: bool): void {
  for (let i: u32 = 0; i < SEGMENT_BUCKETS; i++) {
    const bucket = bucketAt(segment, i);
    for (let bits = usedSlots(bucket); bits != 0; bits &= bits - 1) {
      const item = load<u32>(slotAt(bucket, ctz<u32>(bits)));
      if (!isPlaced(item)) misplaced++;
      weight += weightIn(item, isMain);
    }
  }
}
