/** Removes a range of ranks in steps, from a draft. The members go at once; the work is in the index. */
import { firstOf, Pair, secondOf } from "../../base/pair";
import { spanLength } from "../../base/span";
import { argSpan, frame } from "../../command/context";
import { cancelStartedJob } from "../../job/job";
import { NOTE_DEL } from "../../layout/note";
import { STAT_DIRTY } from "../../layout/stats";
import { noteArgument, wanted } from "../../notify";
import { countMany } from "../../stats";
import { hasTreeFailed, removeRecords } from "../../tree/change";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { TreeValue } from "../../tree/header";
import { clearTree, freeTrees, pinTrees } from "../../tree/version";
import { WRITE_EMPTIED, WRITE_FAILED } from "../../value/edit";
import { hashOfKey } from "../../value/multi-pop";
import { REPLY_BUDGET } from "../../value/read";
import { leaveTrees, openedItem } from "../../value/tree-edit";
import { beginTreeStep, endTreeWrite, startTreeWrite } from "../../value/tree-jobs";
import { treesOf } from "../../value/value";
import { failReply } from "../../wire/reply";
import { CHANGE_COST, dropNeedlessIndex } from "./change";
import { indexRecord, unindexRecord } from "./hash-index";
import { hashIndexOf, membersOf, recordMember, zsetFormat } from "./record";
import { RanksJob } from "./reply";

/** `pinned` is the set before the removal, and `from` and `left` are the range. */
@unmanaged
export class CutJob extends RanksJob {
  event: u32;
  keyOffset: u32;
}

/** Whether one step can remove these members and reply with them. */
export function isShortCut(zset: TreeValue, from: u32, removed: u32): bool {
  if (removed <= 1) return true;
  const members = membersOf(zset);
  let budget = <i64>REPLY_BUDGET - <i64>removed * CHANGE_COST;
  let place = placeOfRank(members, from);
  for (; removed != 0 && budget >= 0; removed--, place = stepPlace(members, place, 1, ++from)) {
    budget -= spanLength(recordMember(place));
  }
  return budget >= 0;
}

/** Leaves the open key, which is in the argument `key`, and starts a job on it. */
export function startCut(key: usize, ranks: Pair, style: u32, event: u32, step: (job: CutJob) => bool): void {
  leaveTrees();
  const job = startTreeWrite<CutJob>(openedItem, zsetFormat(), step);
  if (job == null) return;
  job.from = firstOf(ranks);
  job.left = secondOf(ranks);
  job.style = style;
  job.event = event;
  job.keyOffset = <u32>(key - frame);
  job.pinned = pinTrees(treesOf(openedItem));
  if (job.pinned != null) return;
  cancelStartedJob();
  failReply();
}

/** One step of the removal. Returns true when `endCut` is due. */
export function cutSome(job: CutJob): bool {
  const draft = changetype<TreeValue>(job.draft);
  const before = membersOf(changetype<TreeValue>(job.pinned));
  const members = membersOf(draft);
  const index = hashIndexOf(draft);
  beginTreeStep(false);
  if (members.count == before.count) {
    if (!removeRecords(members, job.from, job.left) || index.count == 0 || dropNeedlessIndex(draft)) return true;
    // Indexing the rest again is less work.
    if (members.count < job.left) clearTree(index);
  }
  for (let budget = REPLY_BUDGET; index.count != members.count && !hasTreeFailed; ) {
    if (budget <= 0) return false;
    const adds = index.count < members.count;
    const place = adds ? placeOfRank(members, index.count) : placeOfRank(before, job.from + before.count - index.count);
    if (adds) indexRecord(index, place);
    else unindexRecord(index, place);
    budget -= CHANGE_COST + spanLength(recordMember(place));
  }
  return true;
}

/** Stores the draft and frees it. Returns false after an error reply. */
export function endCut(job: CutJob): bool {
  const key = frame + job.keyOffset;
  const outcome = endTreeWrite(job, argSpan(key), hashOfKey(key));
  freeTrees(job.draft);
  job.draft = null;
  return noteRemoval(key, outcome, job.event, job.left);
}

/** Reports a removal whose write has ended with `outcome`. Returns false if it has failed. */
export function noteRemoval(key: usize, outcome: u32, event: u32, removed: u32): bool {
  if (outcome == WRITE_FAILED) return false;
  countMany(STAT_DIRTY, removed);
  if (removed != 0 && wanted(event)) noteArgument(event, key);
  if (outcome == WRITE_EMPTIED) noteArgument(NOTE_DEL, key);
  return true;
}
