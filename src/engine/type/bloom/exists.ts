/** BF.EXISTS and BF.MEXISTS. */
import { argc, firstArg, nextArg } from "../../command/context";
import { recordsOf } from "../../module/value";
import { readTrees, startTreeRead } from "../../value/tree-jobs";
import { hasSlack } from "../../wire/reply";
import { array } from "../../wire/resp";
import { bloomFormat, filterOf } from "./filter";
import { areQuick, beginItems, ItemsJob, PROBES_PER_STEP, replyOutcome, takeItem } from "./items";
import { hashItem, hasItem, probes, probesPerItem, resetProbes } from "./membership";

export function exists(isArray: bool): void {
  const value = readTrees(bloomFormat());
  if (value == null) return;
  const records = recordsOf(value);
  let arg = nextArg(firstArg);
  if (!areQuick(arg, argc - 1, records.count == 0 ? 1 : probesPerItem(filterOf(records)))) {
    const job = startTreeRead<ItemsJob>(value, stepExists);
    if (job != null) beginItems(job, arg, argc - 1, isArray);
    return;
  }
  if (isArray) array(argc - 1);
  for (let left = argc - 1; left != 0; left--, arg = nextArg(arg)) {
    hashItem(arg);
    replyOutcome(<u32>hasItem(records));
  }
}

function stepExists(job: ItemsJob): bool {
  if (job.isArray && !job.hasHeader) array(job.left);
  job.hasHeader = true;
  for (resetProbes(); job.left != 0 && probes < PROBES_PER_STEP && hasSlack(); ) {
    if (takeItem(job)) replyOutcome(<u32>hasItem(recordsOf(job.pinned)));
  }
  return job.left == 0;
}
