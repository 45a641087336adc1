/** ZRANDMEMBER. Every member is equally likely. */
import { drawn, scaleBelow, shuffled } from "../../base/shuffle";
import { lastInteger } from "../../command/arguments";
import { argc } from "../../command/context";
import { mayReply, tryAtOnce } from "../../job/at-once";
import { TYPE_ZSET } from "../../keyspace/item";
import { nodeAt } from "../../memory/node";
import { placeOfRank } from "../../tree/cursor";
import { TreeValue } from "../../tree/header";
import { REPLY_BUDGET } from "../../value/read";
import { checkSampleArguments, checkSampleSize, newSeed, PICK_COST } from "../../value/sample";
import { readTrees, startTreeRead, TreeJob } from "../../value/tree-jobs";
import { nil } from "../../wire/resp";
import { membersOf, zsetFormat, zsetSize } from "./record";
import { membersHeader, replyMember, replyRanks, REVERSED, styleForProtocol, WITH_SCORES } from "./reply";

@unmanaged
class SampleJob extends TreeJob {
  seed: u64;
  picks: u32;
  done: u32;
  repeats: bool;
}

export function zrandmember(): void {
  if (argc > 1 && !checkSampleArguments(TYPE_ZSET)) return;
  const asked = lastInteger();
  const zset = readTrees(zsetFormat());
  if (zset == null) return;
  const size = zsetSize(zset);
  if (argc > 1) replySample(zset, asked);
  else if (size == 0) nil();
  else replyMember(placeOfRank(membersOf(zset), scaleBelow(newSeed(), size)), 0);
}

function replySample(zset: TreeValue, asked: i64): void {
  const size = zsetSize(zset);
  if (size == 0 || asked >= <i64>size) {
    replyRanks(zset, 0, size, sampleStyle() | REVERSED);
    return;
  }
  const picks = <u64>abs(asked);
  if (!checkSampleSize(picks, size, nodeAt(membersOf(zset).root).size / size)) return;
  const job = startTreeRead<SampleJob>(zset, stepSample);
  if (job == null) return;
  job.seed = newSeed();
  job.picks = <u32>picks;
  job.repeats = asked < 0;
  if (picks * PICK_COST <= <u64>REPLY_BUDGET) tryAtOnce(job);
}

function sampleStyle(): u32 {
  return argc == 3 ? styleForProtocol(WITH_SCORES) : 0;
}

function stepSample(job: SampleJob): bool {
  const members = membersOf(changetype<TreeValue>(job.pinned));
  // An unfinished attempt at once is repeated with the same choices. New ones would favour short members.
  if (job.steps <= 1) {
    job.done = 0;
    membersHeader(job.picks, sampleStyle());
  }
  for (let budget = REPLY_BUDGET; job.done < job.picks && budget > 0 && mayReply(job); job.done++) {
    const rank = job.repeats ? drawn(job.seed, members.count, job.done) : shuffled(job.seed, members.count, job.done);
    budget -= PICK_COST + replyMember(placeOfRank(members, rank), sampleStyle());
  }
  return job.done == job.picks;
}
