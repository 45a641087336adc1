/** ZRANGESTORE. It runs on the destination's shard, and copies from a pinned version of the source on any shard. */
import { firstOf, Pair, secondOf } from "../../base/pair";
import { spanLength } from "../../base/span";
import { argSpan, firstArg, hash, nextArg } from "../../command/context";
import { outOfMemory, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { tryAtOnce } from "../../job/at-once";
import { cancelStartedJob, startSteps } from "../../job/job";
import { TYPE_ZSET } from "../../keyspace/item";
import { noteChange } from "../../keyspace/keys";
import { SCRATCH_SCORE } from "../../layout/memory";
import { NOTE_DEL, NOTE_ZRANGESTORE } from "../../layout/note";
import { copyFrom, onShard, thisShard } from "../../lend/remote";
import { hasTreeFailed } from "../../tree/change";
import { TreeValue } from "../../tree/header";
import { pinTrees } from "../../tree/version";
import { WRITE_EMPTIED, WRITE_FAILED } from "../../value/edit";
import { isOtherType, locate } from "../../value/located";
import { REPLY_BUDGET } from "../../value/read";
import { FETCH_FAILED, FETCH_MORE } from "../../value/remote-text";
import {
  fetchRecord, freeTreeReader, newTreeReader, pinRemoteTrees, seekRecord, TreeReader,
} from "../../value/remote-tree";
import { makeSpaceForElements } from "../../value/store";
import { beginTreeDraft, beginTreeStep, endTreeWrite, releaseTreeJob, TreeJob } from "../../value/tree-jobs";
import { failReply } from "../../wire/reply";
import { integer } from "../../wire/resp";
import { CHANGE_COST, putMember } from "./change";
import { BY_OPTIONS, Range, ranksOfRange, readRange } from "./range";
import { recordMember, recordScore, zsetFormat, zsetSize } from "./record";

@unmanaged
class RangeStoreJob extends TreeJob {
  reader: TreeReader | null;
  left: u32;
}

export function zrangestore(): void {
  if (!makeSpaceForElements(1)) {
    outOfMemory();
    return;
  }
  if (sourceRange() == null) return;
  const source = locate(nextArg(firstArg), true);
  if (isOtherType(source, TYPE_ZSET)) {
    wrongType();
    return;
  }
  const job = startSteps<RangeStoreJob>(step, release);
  if (job == null || !beginTreeDraft(job, 0, zsetFormat()) || !openRange(job, source.shard, source.data)) {
    cancelStartedJob();
    outOfMemory();
    return;
  }
  job.pinsReads = true;
  job.existed = findKey() != 0;
  tryAtOnce(job);
}

function release(job: RangeStoreJob): void {
  freeTreeReader(job.reader);
  releaseTreeJob(job);
}

function sourceRange(): Range | null {
  return readRange(nextArg(firstArg), BY_OPTIONS, 0);
}

/** Runs on the source's shard. The range has been checked. The result is in SCRATCH_SCORE: it may exceed 53 bits. */
function findRanks(zset: usize, _: usize, __: usize): i64 {
  store<Pair>(SCRATCH_SCORE, ranksOfRange(changetype<TreeValue>(zset), changetype<Range>(sourceRange())));
  return 0;
}

/** `zset` is 0 for a missing key. Returns false if out of memory. */
function openRange(job: RangeStoreJob, shard: u32, zset: usize): bool {
  if (zset == 0) return true;
  if (shard == thisShard()) job.pinned = pinTrees(changetype<TreeValue>(zset));
  const pinned = shard == thisShard() ? changetype<usize>(job.pinned) : pinRemoteTrees(shard, zset);
  if (pinned == 0) return false;
  const reader = newTreeReader(shard, pinned, 0);
  if (reader == null) return false;
  onShard(shard, findRanks, pinned);
  copyFrom(SCRATCH_SCORE, shard, SCRATCH_SCORE, sizeof<Pair>());
  const ranks = load<Pair>(SCRATCH_SCORE);
  seekRecord(reader, firstOf(ranks));
  job.reader = reader;
  job.left = secondOf(ranks);
  return true;
}

function step(job: RangeStoreJob): bool {
  const draft = changetype<TreeValue>(job.draft);
  const reader = changetype<TreeReader>(job.reader);
  beginTreeStep(true);
  for (let budget = REPLY_BUDGET; job.left != 0 && !hasTreeFailed; job.left--) {
    const fetched = budget > 0 ? fetchRecord(reader) : FETCH_MORE;
    if (fetched == FETCH_MORE) return false;
    if (fetched == FETCH_FAILED) {
      failReply();
      return true;
    }
    const member = recordMember(reader.place);
    putMember(draft, member, recordScore(reader.place));
    budget -= CHANGE_COST + spanLength(member);
    seekRecord(reader, reader.rank + 1);
  }
  const outcome = endTreeWrite(job, argSpan(firstArg), hash);
  if (outcome == WRITE_FAILED) return true;
  if (outcome == WRITE_EMPTIED) noteChange(NOTE_DEL);
  else if (zsetSize(draft) != 0) noteChange(NOTE_ZRANGESTORE);
  integer(zsetSize(draft));
  return true;
}
