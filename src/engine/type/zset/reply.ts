/** Replies with consecutive members of a sorted set. A long reply is written by a job from a pinned version. */
import { protocol } from "../../command/context";
import { PROTOCOL_RESP3 } from "../../layout/batch";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { TreeValue } from "../../tree/header";
import { Place } from "../../tree/record";
import { REPLY_BUDGET, replySpan } from "../../value/read";
import { startTreeRead, TreeJob } from "../../value/tree-jobs";
import { hasSlack } from "../../wire/reply";
import { array, double } from "../../wire/resp";
import { membersOf, recordMember, recordScore } from "./record";

// The style of a reply.
export const WITH_SCORES: u32 = 1;
export const REVERSED: u32 = 2;
/** Each member and its score form an array. */
export const NESTED: u32 = 4;

/** Costs beside the member's bytes, in the unit of REPLY_BUDGET. */
const MEMBER_COST: i32 = 64;
export const SCORE_COST: i32 = 128;

/** Adds NESTED where RESP3 has it. */
@inline
export function styleForProtocol(style: u32): u32 {
  return (style & WITH_SCORES) != 0 && protocol == PROTOCOL_RESP3 ? style | NESTED : style;
}

export function membersHeader(members: u32, style: u32): void {
  array((style & (WITH_SCORES | NESTED)) == WITH_SCORES ? members * 2 : members);
}

/** Returns the cost. */
export function replyMember(place: Place, style: u32): i32 {
  if ((style & NESTED) != 0) array(2);
  const cost = MEMBER_COST + <i32>replySpan(recordMember(place));
  if ((style & WITH_SCORES) == 0) return cost;
  double(recordScore(place));
  return cost + SCORE_COST;
}

/**
 * Writes members of a range for one step, and returns how many are left. A job must stay within the reply area: more
 * memory might not be available, and part of its reply has been sent.
 */
export function replySomeRanks(zset: TreeValue, from: u32, left: u32, style: u32, isJob: bool): u32 {
  const members = membersOf(zset);
  const direction: i32 = (style & REVERSED) != 0 ? -1 : 1;
  let rank = direction < 0 ? from + left - 1 : from;
  let place = placeOfRank(members, rank);
  for (let budget = REPLY_BUDGET; left != 0 && budget > 0 && (!isJob || hasSlack()); left--) {
    budget -= replyMember(place, style);
    rank += direction;
    place = stepPlace(members, place, direction, rank);
  }
  return left;
}

/** A job that replies with `left` members of `pinned`, whose lowest rank is `from`. */
@unmanaged
export class RanksJob extends TreeJob {
  from: u32;
  left: u32;
  style: u32;
}

/** Returns true after the last member. */
export function continueRanks(job: RanksJob): bool {
  const left = replySomeRanks(changetype<TreeValue>(job.pinned), job.from, job.left, job.style, true);
  if ((job.style & REVERSED) == 0) job.from += job.left - left;
  job.left = left;
  return left == 0;
}

/** Replies with an array of `members` members, whose lowest rank is `from`. */
export function replyRanks(zset: TreeValue, from: u32, members: u32, style: u32): void {
  style = styleForProtocol(style);
  if (members <= <u32>(REPLY_BUDGET / MEMBER_COST)) {
    membersHeader(members, style);
    if (replySomeRanks(zset, from, members, style, false) == 0) return;
  }
  // Starting a job discards what has been written.
  const job = startTreeRead<RanksJob>(zset, stepRanks);
  if (job == null) return;
  job.from = from;
  job.left = members;
  job.style = style;
}

function stepRanks(job: RanksJob): bool {
  if (job.steps == 1) membersHeader(job.left, job.style);
  return continueRanks(job);
}
