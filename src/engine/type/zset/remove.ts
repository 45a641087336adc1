/** ZREM, ZREMRANGEBYRANK, ZREMRANGEBYSCORE, ZREMRANGEBYLEX. */
import { firstOf, secondOf } from "../../base/pair";
import { argc, argLength, argSpan, firstArg, frame, hash, nextArg } from "../../command/context";
import { findKey } from "../../command/key";
import { NOTE_ZREM } from "../../layout/note";
import { hasTreeFailed } from "../../tree/change";
import { TreeValue } from "../../tree/header";
import { ELEMENTS_AT_ONCE } from "../../value/edit";
import { REPLY_BUDGET } from "../../value/read";
import { closeTrees, openTrees } from "../../value/tree-edit";
import { beginTreeStep, endTreeWrite, startTreeWrite, TreeJob } from "../../value/tree-jobs";
import { integer } from "../../wire/resp";
import { CHANGE_COST, CHANGES_PER_MEMBER, DRAFT_CHANGE_COST, removeMember, removeRanks } from "./change";
import { CutJob, cutSome, endCut, isShortCut, noteRemoval, startCut } from "./cut";
import { areFewNames } from "./lookup";
import { ranksOfRange, readRange } from "./range";
import { zsetFormat, zsetSize } from "./record";

@unmanaged
class RemoveJob extends TreeJob {
  /** Offset of the next member in the frame, and the members from there on. */
  argOffset: u32;
  left: u32;
  removed: u32;
}

export function zrem(): void {
  let arg = nextArg(firstArg);
  let left = argc - 1;
  if (!areFewNames(arg, left, CHANGE_COST)) {
    const job = startTreeWrite<RemoveJob>(findKey(), zsetFormat(), stepRemove);
    if (job == null) return;
    job.argOffset = <u32>(arg - frame);
    job.left = left;
    return;
  }
  const zset = openTrees(firstArg, hash, zsetFormat(), left * CHANGES_PER_MEMBER, 0);
  if (zset == null) return;
  let removed: u32 = 0;
  for (; left != 0 && !hasTreeFailed; left--, arg = nextArg(arg)) removed += <u32>removeMember(zset, argSpan(arg));
  finish(closeTrees(), NOTE_ZREM, removed);
}

function stepRemove(job: RemoveJob): bool {
  beginTreeStep(false);
  for (let budget = REPLY_BUDGET; job.left != 0 && !hasTreeFailed; job.left--) {
    if (budget <= 0) return false;
    const arg = frame + job.argOffset;
    job.removed += <u32>removeMember(changetype<TreeValue>(job.draft), argSpan(arg));
    budget -= DRAFT_CHANGE_COST + argLength(arg);
    job.argOffset = <u32>(nextArg(arg) - frame);
  }
  finish(endTreeWrite(job, argSpan(firstArg), hash), NOTE_ZREM, job.removed);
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
  if (!cutSome(job)) return false;
  if (endCut(job)) integer(job.left);
  return true;
}
