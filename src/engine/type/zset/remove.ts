/** ZREM, ZREMRANGEBYRANK, ZREMRANGEBYSCORE, ZREMRANGEBYLEX. */
import { firstOf, secondOf } from "../../base/pair";
import { argc, argLength, argSpan, firstArg, frame, hash, nextArg } from "../../command/context";
import { findKey } from "../../command/key";
import { NOTE_ZREM } from "../../layout/note";
import { hasTreeFailed, insertRecord, removeRecords } from "../../tree/change";
import { placeOfRank } from "../../tree/cursor";
import { TreeValue } from "../../tree/header";
import { inlineAt, textAt } from "../../tree/record";
import { newTrees } from "../../tree/version";
import { ELEMENTS_AT_ONCE } from "../../value/edit";
import { REPLY_BUDGET } from "../../value/read";
import { closeTrees, openTrees } from "../../value/tree-edit";
import { beginTreeStep, startTreeWrite } from "../../value/tree-jobs";
import { integer } from "../../wire/resp";
import {
  CHANGE_COST, CHANGES_PER_MEMBER, DRAFT_CHANGE_COST, dropNeedlessIndex, removeMember, removeRanks,
} from "./change";
import { CutJob, cutSome, isShortCut, noteRemoval, prepareCut, purgeSome, startCut, storeCut } from "./cut";
import { areFewNames } from "./lookup";
import { ranksOfRange, readRange } from "./range";
import { membersOf, zsetFormat, zsetSize } from "./record";
import { findScore, foundRank } from "./search";

/** This job collects the removed records in `pinned`, so that their entries can be purged like those of a range. */
@unmanaged
class RemoveJob extends CutJob {
  /** Offset of the next member in the frame, and the members from there on. */
  argOffset: u32;
  argsLeft: u32;
}

export function zrem(): void {
  let arg = nextArg(firstArg);
  let left = argc - 1;
  if (!areFewNames(arg, left, CHANGE_COST)) {
    startRemoving();
    return;
  }
  const zset = openTrees(firstArg, hash, zsetFormat(), left * CHANGES_PER_MEMBER, 0);
  if (zset == null) return;
  let removed: u32 = 0;
  for (; left != 0 && !hasTreeFailed; left--, arg = nextArg(arg)) removed += <u32>removeMember(zset, argSpan(arg));
  finish(closeTrees(), NOTE_ZREM, removed);
}

function startRemoving(): void {
  const job = startTreeWrite<RemoveJob>(findKey(), zsetFormat(), stepRemove);
  if (job == null) return;
  job.argOffset = <u32>(nextArg(firstArg) - frame);
  job.argsLeft = argc - 1;
  prepareCut(job, firstArg, NOTE_ZREM, newTrees(zsetFormat()));
}

function stepRemove(job: RemoveJob): bool {
  return (job.isStored || removeSome(job)) && storeAndPurge(job);
}

/** Returns true when `storeCut` is due. */
function removeSome(job: RemoveJob): bool {
  const draft = changetype<TreeValue>(job.draft);
  beginTreeStep(false);
  for (let budget = REPLY_BUDGET; job.argsLeft != 0 && !hasTreeFailed; job.argsLeft--) {
    if (budget <= 0) return false;
    const arg = frame + job.argOffset;
    budget -= DRAFT_CHANGE_COST + argLength(arg);
    job.argOffset = <u32>(nextArg(arg) - frame);
    if (isNaN(findScore(draft, argSpan(arg)))) continue;
    const place = placeOfRank(membersOf(draft), foundRank);
    insertRecord(membersOf(changetype<TreeValue>(job.pinned)), job.left++, inlineAt(place), textAt(place));
    removeRecords(membersOf(draft), foundRank, 1);
  }
  dropNeedlessIndex(draft);
  return true;
}

function finish(outcome: u32, event: u32, removed: u32): void {
  if (noteRemoval(firstArg, outcome, event, removed)) integer(removed);
}

export function zremrange(by: u32, event: u32): void {
  const range = readRange(firstArg, by, 0);
  if (range == null) return;
  const zset = openTrees(firstArg, hash, zsetFormat(), ELEMENTS_AT_ONCE, 0);
  if (zset == null) return;
  const ranks = ranksOfRange(zset, range);
  const removed = secondOf(ranks);
  if (removed == zsetSize(zset) || isShortCut(zset, firstOf(ranks), removed)) {
    removeRanks(zset, firstOf(ranks), removed);
    finish(closeTrees(), event, removed);
  } else {
    startCut(firstArg, ranks, 0, event, stepRange);
  }
}

function stepRange(job: CutJob): bool {
  return (job.isStored || cutSome(job)) && storeAndPurge(job);
}

/** One step of a job whose draft is complete. Returns true after the reply. */
function storeAndPurge(job: CutJob): bool {
  if (job.isStored) purgeSome(job);
  else if (!storeCut(job)) return true;
  if (job.unpurged != 0) return false;
  integer(job.left);
  return true;
}
