/** LLEN, LINDEX and LRANGE. */
import { firstOf, secondOf } from "../../base/pair";
import { clampRanks } from "../../base/rank-range";
import { lastInteger, readInteger } from "../../command/arguments";
import { firstArg, nextArg } from "../../command/context";
import { replySpan } from "../../value/read";
import { readTrees, startTreeRead } from "../../value/tree-jobs";
import { array, integer, nil } from "../../wire/resp";
import { elementAt, elementsOf, listFormat, rankOfIndex } from "./list";
import { RangeJob, replyAtOnce, replyStep } from "./reply";

export function llen(): void {
  const list = readTrees(listFormat());
  if (list != null) integer(elementsOf(list).count);
}

export function lindex(): void {
  const list = readTrees(listFormat());
  if (list == null) return;
  const elements = elementsOf(list);
  if (elements.count != 0 && !readInteger(nextArg(firstArg))) return;
  const rank = rankOfIndex(elements, lastInteger());
  if (rank < elements.count) replySpan(elementAt(elements, rank));
  else nil();
}

export function lrange(): void {
  if (!readInteger(nextArg(firstArg))) return;
  const start = lastInteger();
  if (!readInteger(nextArg(nextArg(firstArg)))) return;
  const list = readTrees(listFormat());
  if (list == null) return;
  const range = clampRanks(start, lastInteger(), elementsOf(list).count);
  array(secondOf(range));
  if (replyAtOnce(elementsOf(list), firstOf(range), secondOf(range), 1)) return;
  const job = startTreeRead<RangeJob>(list, stepRange);
  if (job == null) return;
  job.rank = firstOf(range);
  job.left = secondOf(range);
  job.direction = 1;
}

function stepRange(job: RangeJob): bool {
  if (job.steps == 1) array(job.left);
  return replyStep(job, elementsOf(job.pinned));
}
