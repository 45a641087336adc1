/** For tests: checks the recorded bytes against the items. Compiled out of builds without assertions. */
import { slotAt, usedSlots } from "../index/bucket";
import { hashOf } from "../index/hash";
import { bucketAt, SEGMENT_BUCKETS } from "../index/segment";
import { entryOfPrefix, localDepth, nextPrefix, Root, segmentOf } from "../index/table";
import { rootOf, USE_FREE } from "../keyspace/databases";
import { keyLength, keyOf } from "../keyspace/item";
import { largestAt } from "../memory/largest";
import { DATABASE_COUNT, POOL_COUNT } from "../state";
import { contentSize } from "../value/content-size";
import { weightOfItem } from "../value/value";
import { hasQueues, poolAt, queueIn } from "./pools";
import { isPlaced, weightIn } from "./queues";

let misplaced: u32 = 0;
let queuedWeight: u64 = 0;
let weight: i64 = 0;

/**
 * By how much the recorded bytes of the small or main queues differ from their items'; NaN if an item is wrongly queued
 * or not queued. Meaningful only if all items have been adopted and the queues never ran out of memory.
 */
export function queueError(isMain: bool): f64 {
  if (ASC_NO_ASSERT) return 0;
  let error: f64 = 0;
  misplaced = 0;
  for (let pool: u32 = 0; pool < POOL_COUNT; pool++) {
    if (!hasQueues(poolAt(pool))) continue;
    queuedWeight = 0;
    for (let i: u32 = 0; i < DATABASE_COUNT; i++) if (rootOf(i).pool == pool) weighDatabase(rootOf(i), isMain);
    error += abs(<f64>queueIn(poolAt(pool), isMain).bytes - <f64>queuedWeight);
  }
  return misplaced != 0 ? NaN : error;
}

/** By how much the recorded bytes of the databases differ from their items'. */
export function databaseBytesError(): f64 {
  if (ASC_NO_ASSERT) return 0;
  let error: f64 = 0;
  for (let i: u32 = 0; i < DATABASE_COUNT; i++) {
    weight = 0;
    weighDatabase(rootOf(i), false);
    error += abs(<f64>(rootOf(i).bytes - weight));
  }
  return error;
}

function weighDatabase(root: Root, isMain: bool): void {
  if (root.use == USE_FREE || root.keys == 0) return;
  let prefix: u32 = 0;
  do {
    const entry = entryOfPrefix(root, prefix);
    weighSegment(segmentOf(entry), isMain);
    prefix = nextPrefix(prefix, localDepth(entry));
  } while (prefix != 0);
}

function weighSegment(segment: usize, isMain: bool): void {
  for (let i: u32 = 0; i < SEGMENT_BUCKETS; i++) {
    const bucket = bucketAt(segment, i);
    for (let bits = usedSlots(bucket); bits != 0; bits &= bits - 1) {
      const item = load<u32>(slotAt(bucket, ctz<u32>(bits)));
      if (!isPlaced(item)) misplaced++;
      queuedWeight += weightIn(item, isMain);
      weight += weightOfItem(item);
      // Admission relies on both.
      const content = contentSize(item, 0, u32.MAX_VALUE);
      assert(content <= weightOfItem(item) && <f64>content <= largestAt(<u32>hashOf(keyOf(item), keyLength(item))));
    }
  }
}
