/** For tests: whether the queues are as the items say. Builds without assertions have nothing of it. */
import { placeAt, usedPlaces } from "../index/bucket";
import { bucketAt, SEGMENT_BUCKETS } from "../index/segment";
import { entryOfPrefix, localDepth, nextPrefix, segmentOf } from "../index/table";
import { rootOf, USE_FREE } from "../keyspace/databases";
import { POLICY_FIFO, POLICY_VOLATILE_FIFO } from "../layout/policy";
import { DATABASE_COUNT, state } from "../state";
import { isPlaced, weightIn, weightOf } from "./queues";

let misplaced: u32 = 0;
let weight: u64 = 0;

/**
 * By how many bytes a queue is wrong about what its items weigh; NaN if items are not where the policy wants them. Holds
 * when all items have been adopted and there was memory for the queues.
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
    for (let bits = usedPlaces(bucket); bits != 0; bits &= bits - 1) {
      const item = load<u32>(placeAt(bucket, ctz<u32>(bits)));
      if (!isPlaced(item)) misplaced++;
      weight += weightIn(item, isMain);
    }
  }
}
