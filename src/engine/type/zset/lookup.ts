/** ZCARD, ZSCORE, ZMSCORE, ZRANK, ZREVRANK. */
import { Span } from "../../base/span";
import { isWithScore } from "../../base/words";
import { argc, argLength, argSpan, firstArg, frame, nextArg } from "../../command/context";
import { error, syntaxError } from "../../command/errors";
import { WRONG_ARITY_ZRANK, WRONG_ARITY_ZREVRANK } from "../../generated/texts";
import { TreeValue } from "../../tree/header";
import { REPLY_BUDGET } from "../../value/read";
import { readTrees, startTreeRead, TreeJob } from "../../value/tree-jobs";
import { hasSlack } from "../../wire/reply";
import { array, double, integer, nil, nilArray } from "../../wire/resp";
import { zsetFormat, zsetSize } from "./record";
import { findScore, foundRank } from "./search";

/** Cost of finding a member, beside its bytes, in the unit of REPLY_BUDGET. */
export const FIND_COST: i32 = 768;

/** Replies for a member's score, which is NaN if the member is missing. */
type Reply = (score: f64) => void;

export function zcard(): void {
  const zset = readTrees(zsetFormat());
  if (zset != null) integer(zsetSize(zset));
}

export function zscore(): void {
  const zset = readTrees(zsetFormat());
  if (zset != null) replyScore(findScore(zset, argSpan(nextArg(firstArg))));
}

export function zmscore(): void {
  replyScores(nextArg(firstArg), argc - 1, replyScore);
}

function replyScore(score: f64): void {
  if (isNaN(score)) nil();
  else double(score);
}

export function zrank(isReversed: bool): void {
  const arg = nextArg(firstArg);
  if (argc > 3) error(isReversed ? WRONG_ARITY_ZREVRANK : WRONG_ARITY_ZRANK);
  else if (argc == 3 && !isWithScore(nextArg(arg))) syntaxError();
  else replyRank(argSpan(arg), isReversed, argc == 3);
}

function replyRank(member: Span, isReversed: bool, withScore: bool): void {
  const zset = readTrees(zsetFormat());
  if (zset == null) return;
  const score = findScore(zset, member);
  if (isNaN(score)) {
    if (withScore) nilArray();
    else nil();
    return;
  }
  if (withScore) array(2);
  integer(isReversed ? zsetSize(zset) - 1 - foundRank : foundRank);
  if (withScore) double(score);
}

/** Whether one step can process `names` arguments from `arg` on, each at this cost beside its bytes. */
export function areFewNames(arg: usize, names: u32, cost: i32): bool {
  let budget = REPLY_BUDGET;
  for (; names != 0 && budget >= 0; names--, arg = nextArg(arg)) budget -= cost + argLength(arg);
  return budget >= 0;
}

@unmanaged
class ScoresJob extends TreeJob {
  reply: usize;
  /** Offset of the next member in the frame, and the members from there on. */
  argOffset: u32;
  left: u32;
}

/** Reads the frame's first key, and replies with an array: an element for each of `names` arguments from `arg` on. */
export function replyScores(arg: usize, names: u32, reply: Reply): void {
  const zset = readTrees(zsetFormat());
  if (zset == null) return;
  if (areFewNames(arg, names, FIND_COST)) {
    array(names);
    for (; names != 0; names--, arg = nextArg(arg)) reply(findScore(zset, argSpan(arg)));
    return;
  }
  const job = startTreeRead<ScoresJob>(zset, stepScores);
  if (job == null) return;
  job.reply = changetype<usize>(reply);
  job.argOffset = <u32>(arg - frame);
  job.left = names;
}

function stepScores(job: ScoresJob): bool {
  if (job.steps == 1) array(job.left);
  for (let budget = REPLY_BUDGET; job.left != 0 && budget > 0 && hasSlack(); job.left--) {
    const arg = frame + job.argOffset;
    changetype<Reply>(job.reply)(findScore(changetype<TreeValue>(job.pinned), argSpan(arg)));
    budget -= FIND_COST + argLength(arg);
    job.argOffset = <u32>(nextArg(arg) - frame);
  }
  return job.left == 0;
}
