/** Takes a key's tags along to another name, shard or database. The lease stays behind. */
import { frameVersion } from "../command/context";
import { copyFrom, onShard, thisShard } from "../cross-shard/remote";
import { newCas, setCas, setMarks, STALE, storedCasOf } from "../keyspace/extension";
import { SCRATCH_TAGS } from "../layout/memory";
import { encodeTagSet, newTagSet } from "./encoded";
import { attachTagSet } from "./attach";
import { marksWithTags, TagSet, tagsOf } from "./tag-set";

/** At SCRATCH_TAGS: u64 CAS id | u32 marks | the encoded set. */
const MARKS: u32 = 8;
const ENCODED: u32 = 12;

/** `item` is in the memory of `shard`, and has a tag set. Null if out of memory. */
export function copyTagSet(shard: u32, item: usize, physical: u32): TagSet | null {
  const end = <usize>onShard(shard, describe, item);
  if (shard != thisShard()) copyFrom(SCRATCH_TAGS, shard, SCRATCH_TAGS, <u32>end - SCRATCH_TAGS);
  return newTagSet(physical, SCRATCH_TAGS + ENCODED, end);
}

function describe(item: usize, _: usize, __: usize): i64 {
  store<u64>(SCRATCH_TAGS, storedCasOf(item));
  store<u32>(SCRATCH_TAGS, marksWithTags(item) & STALE, MARKS);
  return <i64>encodeTagSet(SCRATCH_TAGS + ENCODED, tagsOf(item));
}

/** Gives the result of the last `copyTagSet` to an item with an extension. */
export function attachCopy(item: usize, set: TagSet): void {
  // Without a log each shard counts by itself, so the target key may have had the source's id.
  setCas(item, frameVersion() == 0 ? newCas() : load<u64>(SCRATCH_TAGS));
  setMarks(item, load<u32>(SCRATCH_TAGS, MARKS));
  attachTagSet(item, set);
}
