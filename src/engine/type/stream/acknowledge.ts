/** XACK and XNACK. */
import { FAIL, wordOf } from "../../base/words";
import { lastInteger } from "../../command/arguments";
import { error } from "../../command/errors";
import {
  XNACK_INVALID_MODE, XNACK_INVALID_NUMIDS, XNACK_NEGATIVE_COUNT, XNACK_NO_IDS, XNACK_TOO_FEW_IDS, XNACK_UNKNOWN_OPTION,
} from "../../generated/texts";
import { integer } from "../../wire/resp";
import { findStreamEntry, NO_RANK } from "./store/entries";
import { findPending, pendingDeliveries, putPending, RELEASED, removePending } from "./store/pending";
import { IdListTask, rewindIds, scanCountedIds, scanIds, takeListedId } from "./task/id-list";
import { findGroup, openGroup, REWRITE_COST } from "./task/members";
import { replyTotal } from "./task/output";
import { errorShowing, takeArg, takeAtLeast } from "./task/parse";
import { changeStream, openStream } from "./task/run";
import { goTo, groupOfTask, spendBudget } from "./task/task";
import { FATAL, FORCE, IDS, isRetryCount, SILENT } from "./words";

export function xack(task: IdListTask): void {
  if (!openStream(task)) return;
  if (findGroup(task, takeArg(task))) scanIds(task, task.argsLeft, beginAcknowledging);
  else integer(0);
}

function beginAcknowledging(task: IdListTask): void {
  if (rewindIds(task)) changeStream(task, task.ids, acknowledgeNext, (done: IdListTask): void => replyTotal(done));
}

function acknowledgeNext(task: IdListTask): void {
  if (removePending(task.stream, groupOfTask(task), takeListedId(task))) task.total++;
  if (task.argsLeft != 0) goTo(task, acknowledgeNext);
}

@unmanaged
export class ReleaseTask extends IdListTask {
  /** The new delivery count, or -1. */
  deliveries: i64;
  /** The last delivery does not count. */
  isSilent: bool;
  isForced: bool;
}

export function xnack(task: ReleaseTask): void {
  if (!openGroup(task)) return;
  takeArg(task);
  const mode = wordOf(takeArg(task));
  if (mode != SILENT && mode != FAIL && mode != FATAL) return error(XNACK_INVALID_MODE);
  task.isSilent = mode == SILENT;
  task.deliveries = mode == FATAL ? i64.MAX_VALUE : -1;
  takeOptions(task);
}

function takeOptions(task: ReleaseTask): void {
  while (task.argsLeft != 0) {
    const option = takeArg(task);
    if (wordOf(option) == FORCE) {
      task.isForced = true;
    } else if (wordOf(option) == IDS && task.argsLeft != 0) {
      return scanCountedIds(task, XNACK_INVALID_NUMIDS, XNACK_TOO_FEW_IDS, takeOptions);
    } else if (isRetryCount(option) && task.argsLeft != 0) {
      if (!takeAtLeast(task, 0, XNACK_NEGATIVE_COUNT)) return;
      task.deliveries = lastInteger();
    } else {
      return errorShowing(XNACK_UNKNOWN_OPTION, option, option);
    }
  }
  if (task.ids == 0) return error(XNACK_NO_IDS);
  if (!rewindIds(task)) return;
  changeStream(task, <u64>task.ids * 2, releaseNext, (done: ReleaseTask): void => replyTotal(done));
}

function releaseNext(task: ReleaseTask): void {
  const s = task.stream;
  const group = groupOfTask(task);
  const id = takeListedId(task);
  const isPending = findPending(s, group.number, id);
  if (isPending || (task.isForced && findStreamEntry(s, id) != NO_RANK)) {
    const counted: i64 = isPending ? max<i64>(pendingDeliveries - <i64>task.isSilent, 0) : 0;
    putPending(s, group, id, RELEASED, task.time, task.deliveries < 0 ? counted : task.deliveries);
    spendBudget(REWRITE_COST);
    task.total++;
    task.wakesReaders = true;
  }
  if (task.argsLeft != 0) goTo(task, releaseNext);
}
