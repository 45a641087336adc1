/**
 * Removes a range of ranks in steps, with almost no memory. The members go at once. Their entries are scattered over
 * the index, all of which a draft would have to copy. So the set is stored with stale entries, which are then purged in
 * place while the job still holds the key. If few members remain, the draft gets a new index instead.
 */
import { firstOf, Pair, secondOf } from "../../base/pair";
import { spanLength } from "../../base/span";
import { argData, argLength, argSpan, frame } from "../../command/context";
import { reweigh } from "../../eviction/queues";
import { cancelStartedJob } from "../../job/job";
import { rootOf } from "../../keyspace/databases";
import { TYPE_ZSET, typeOf } from "../../keyspace/item";
import { find } from "../../keyspace/keys";
import { NOTE_DEL } from "../../layout/note";
import { STAT_DIRTY } from "../../layout/stats";
import { canAllocate } from "../../memory/heap";
import { fitsWithReserve } from "../../memory/pages";
import { SLAB_SIZE } from "../../memory/slab";
import { noteArgument, wanted } from "../../notify";
import { state } from "../../state";
import { countMany } from "../../stats";
import { hasTreeFailed, removeRecords, setTreeFailed } from "../../tree/change";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { bytesOfTrees, TreeValue } from "../../tree/header";
import { clearTree, cloneTrees, pinTrees, releaseTrees } from "../../tree/version";
import { ELEMENTS_AT_ONCE, WRITE_EMPTIED, WRITE_FAILED } from "../../value/edit";
import { hashOfKey } from "../../value/multi-pop";
import { BLOCKS_PER_STEP, freeNodes } from "../../value/nodes";
import { REPLY_BUDGET } from "../../value/read";
import { makeSpaceForElements } from "../../value/store";
import { leaveTrees, openedItem } from "../../value/tree-edit";
import { endTreeWrite, startTreeWrite } from "../../value/tree-jobs";
import { treesOf } from "../../value/value";
import { failReply } from "../../wire/reply";
import { CHANGE_COST, DRAFT_CHANGE_COST, dropNeedlessIndex } from "./change";
import { indexRecord, unindexRecord } from "./hash-index";
import { hashIndexOf, hasStaleEntries, membersOf, recordMember, zsetFormat, zsetSize } from "./record";
import { RanksJob } from "./reply";

/** The removed members are the `left` records of `pinned` from rank `from` on. */
@unmanaged
export class CutJob extends RanksJob {
  event: u32;
  keyOffset: u32;
  /** How many of them, counted from the first, still have their entries. */
  unpurged: u32;
  isStored: bool;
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
  prepareCut(job, key, event, pinTrees(treesOf(openedItem)));
}

/** Completes a job that has just started, or cancels it if there was no memory for `pinned`. */
export function prepareCut(job: CutJob, key: usize, event: u32, pinned: TreeValue | null): void {
  job.event = event;
  job.keyOffset = <u32>(key - frame);
  job.pinned = pinned;
  if (pinned != null) return;
  cancelStartedJob();
  failReply();
}

/** One step of the removal. Returns true when `storeCut` is due. */
export function cutSome(job: CutJob): bool {
  const draft = changetype<TreeValue>(job.draft);
  const before = changetype<TreeValue>(job.pinned);
  const members = membersOf(draft);
  const index = hashIndexOf(draft);
  freeNodes(BLOCKS_PER_STEP);
  // A new index only saves time, which is no reason to evict.
  const hasSpace = canAllocate(SLAB_SIZE);
  setTreeFailed(false);
  if (members.count == zsetSize(before)) {
    if (!removeRecords(members, job.from, job.left) || dropNeedlessIndex(draft)) return true;
    if (index.count <= 2 * members.count) return true;
    clearTree(index);
  }
  for (let budget = REPLY_BUDGET; hasSpace && !hasTreeFailed; ) {
    if (index.count == members.count) return true;
    if (budget <= 0) return false;
    const place = placeOfRank(members, index.count);
    indexRecord(index, place);
    budget -= CHANGE_COST + spanLength(recordMember(place));
  }
  // A new index does not fit, so go back to the old one.
  releaseTrees(draft);
  cloneTrees(changetype<usize>(draft), before);
  setTreeFailed(!removeRecords(members, job.from, job.left));
  return true;
}

/** Stores the draft; `purgeSome` is due next. Returns false after an error reply. */
export function storeCut(job: CutJob): bool {
  const key = frame + job.keyOffset;
  const draft = changetype<TreeValue>(job.draft);
  const outcome = endTreeWrite(job, argSpan(key), hashOfKey(key));
  job.isStored = true;
  job.unpurged = hasStaleEntries(draft) ? job.left : 0;
  // A shared index could not change in place.
  clearTree(hashIndexOf(draft));
  clearTree(hashIndexOf(changetype<TreeValue>(job.pinned)));
  return noteRemoval(key, outcome, job.event, job.left);
}

/** One step of purging. It may give up, since stale entries only waste memory. */
export function purgeSome(job: CutJob): void {
  const key = frame + job.keyOffset;
  const hasSpace = fitsWithReserve(state().reservePages / 2) || makeSpaceForElements(ELEMENTS_AT_ONCE);
  const keys = rootOf(job.database);
  const item = keys.flushes == job.flushes ? find(keys, argData(key), argLength(key), hashOfKey(key)) : 0;
  // The key is held, but it may have expired, or been evicted or flushed.
  const membersRoot = membersOf(changetype<TreeValue>(job.draft)).root;
  if (item == 0 || typeOf(item) != TYPE_ZSET || membersOf(treesOf(item)).root != membersRoot) {
    job.unpurged = 0;
    return;
  }
  // Snapshots do not read the index, so the item needs no `preserve`.
  const zset = treesOf(item);
  const bytes = bytesOfTrees(zset);
  const usedBefore = state().usedBytes;
  for (let budget = REPLY_BUDGET; job.unpurged != 0 && budget > 0; ) {
    const place = placeOfRank(membersOf(changetype<TreeValue>(job.pinned)), job.from + --job.unpurged);
    if (!unindexRecord(hashIndexOf(zset), place)) job.unpurged = 0;
    budget -= DRAFT_CHANGE_COST + spanLength(recordMember(place));
  }
  reweigh(item, bytes, bytesOfTrees(zset));
  // If a COPY or a snapshot shares the index, purging takes memory. It must not use up the reserve.
  if (!hasSpace && state().usedBytes > usedBefore) job.unpurged = 0;
}

/** Reports a removal whose write has ended with `outcome`. Returns false if it has failed. */
export function noteRemoval(key: usize, outcome: u32, event: u32, removed: u32): bool {
  if (outcome == WRITE_FAILED) return false;
  countMany(STAT_DIRTY, removed);
  if (removed != 0 && wanted(event)) noteArgument(event, key);
  if (outcome == WRITE_EMPTIED) noteArgument(NOTE_DEL, key);
  return true;
}
