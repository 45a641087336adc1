/** XCLAIM and XAUTOCLAIM. Their results are the claimed IDs, followed by the pending IDs whose entries were gone. */
import { COUNT, wordOf } from "../../base/words";
import { isInteger, lastInteger } from "../../command/arguments";
import { command } from "../../command/context";
import { error, syntaxError } from "../../command/errors";
import { XAUTOCLAIM, XCLAIM } from "../../generated/commands";
import {
  XAUTOCLAIM_INVALID_COUNT, XAUTOCLAIM_INVALID_MIN_IDLE, XCLAIM_INVALID_COUNT, XCLAIM_INVALID_IDLE,
  XCLAIM_INVALID_MIN_IDLE, XCLAIM_INVALID_TIME, XCLAIM_UNKNOWN_OPTION,
} from "../../generated/texts";
import { array } from "../../wire/resp";
import { findStreamEntry, NO_RANK } from "./store/entries";
import { editGroup } from "./store/groups";
import { Id, isOlder, maxId } from "./store/id";
import { findPending, pendingDeliveries, pendingRank, readPending, removePending } from "./store/pending";
import { IdListTask, rewindIds, scanIds, takeListedId } from "./task/id-list";
import {
  consumerArg, findConsumer, giveEntry, isPendingIdle, oneMoreDelivery, openGroup, REWRITE_COST, seeConsumer,
} from "./task/members";
import { replyId, sendEntryWithId } from "./task/output";
import { errorShowing, lastCount, parsedId, readIdBound, takeArg, takeId, takeInteger } from "./task/parse";
import { appendResult, insertResult, readResult } from "./task/results";
import { changeStream } from "./task/run";
import { beginReply, goTo, groupOfTask, loopOver, ranksBetween, spendBudget } from "./task/task";
import { FORCE, IDLE, isRetryCount, JUSTID, LASTID, TIME } from "./words";

const DEFAULT_COUNT: u32 = 100;
const COUNT_MAX: i64 = i64.MAX_VALUE / 16;
/** XAUTOCLAIM examines this many pending entries for each of COUNT. */
const EXAMINED_PER_RESULT: u64 = 10;

@unmanaged
export class ClaimTask extends IdListTask {
  minIdle: i64;
  /** XCLAIM's LASTID, or where the next XAUTOCLAIM should start. */
  position: Id;
  deliveryTime: i64;
  /** The new delivery count, if it is not negative. */
  deliveries: i64;
  resultsMax: u32;
  claimed: u32;
  isForced: bool;
  isJustId: bool;
}

/** Takes `group consumer min-idle-time`. */
function takeMinIdle(task: ClaimTask, ifInvalid: u32): bool {
  takeArg(task);
  takeArg(task);
  if (!takeInteger(task, ifInvalid)) return false;
  task.minIdle = lastInteger();
  task.deliveryTime = task.time;
  task.deliveries = -1;
  return true;
}

export function xclaim(task: ClaimTask): void {
  if (!openGroup(task) || !takeMinIdle(task, XCLAIM_INVALID_MIN_IDLE)) return;
  task.isOpenEnded = true;
  scanIds(task, task.argsLeft, takeOptions);
}

function takeOptions(task: ClaimTask): void {
  while (task.argsLeft != 0) if (!takeOption(task)) return;
  if (task.deliveryTime < 0 || task.deliveryTime > task.time) task.deliveryTime = task.time;
  rewindIds(task);
  changeStream(task, <u64>task.ids * 2, beginPendinging, conclude);
}

function takeOption(task: ClaimTask): bool {
  const option = takeArg(task);
  const word = wordOf(option);
  const hasOperand = task.argsLeft != 0;
  if (word == FORCE) {
    task.isForced = true;
  } else if (word == JUSTID) {
    task.isJustId = true;
  } else if ((word == IDLE || word == TIME) && hasOperand) {
    if (!takeInteger(task, word == IDLE ? XCLAIM_INVALID_IDLE : XCLAIM_INVALID_TIME)) return false;
    task.deliveryTime = word == IDLE ? task.time - lastInteger() : lastInteger();
  } else if (isRetryCount(option) && hasOperand) {
    if (!takeInteger(task, XCLAIM_INVALID_COUNT)) return false;
    task.deliveries = lastInteger();
  } else if (word == LASTID && hasOperand) {
    if (!takeId(task)) return false;
    task.position = parsedId();
  } else {
    errorShowing(XCLAIM_UNKNOWN_OPTION, option, option);
    return false;
  }
  return true;
}

export function xautoclaim(task: ClaimTask): void {
  if (!takeMinIdle(task, XAUTOCLAIM_INVALID_MIN_IDLE) || !readIdBound(takeArg(task), false)) return;
  const start = parsedId();
  task.resultsMax = DEFAULT_COUNT;
  while (task.argsLeft != 0) {
    const word = wordOf(takeArg(task));
    if (word == JUSTID) task.isJustId = true;
    else if (word != COUNT || task.argsLeft == 0) return syntaxError();
    else if (isInteger(takeArg(task)) && lastInteger() > 0 && lastInteger() <= COUNT_MAX) task.resultsMax = lastCount();
    else return error(XAUTOCLAIM_INVALID_COUNT);
  }
  if (!openGroup(task)) return;
  const range = ranksBetween(pendingRank(task.stream, groupOfTask(task).number, start, false), endOfPending(task));
  const examined = loopOver(task, range, <u32>min<u64>(EXAMINED_PER_RESULT * task.resultsMax, u32.MAX_VALUE));
  changeStream(task, <u64>examined + min(examined, task.resultsMax), beginPendinging, conclude);
}

function endOfPending(task: ClaimTask): u32 {
  return pendingRank(task.stream, groupOfTask(task).number, maxId(), true);
}

function beginPendinging(task: ClaimTask): void {
  if (isOlder(groupOfTask(task).lastId, task.position)) {
    editGroup(task.stream, task.group).lastId = task.position;
    task.total++;
  }
  seeConsumer(task, consumerArg(), findConsumer(task, consumerArg()));
  goTo(task, command == XCLAIM ? claimListed : claimScanned);
}

function claimListed(task: ClaimTask): void {
  if (task.argsLeft == 0) return;
  const id = takeListedId(task);
  if (findPending(task.stream, groupOfTask(task).number, id)) examine(task, id);
  else if (task.isForced && findStreamEntry(task.stream, id) != NO_RANK) claim(task, id, 1);
  goTo(task, claimListed);
}

function claimScanned(task: ClaimTask): void {
  if (task.rank < task.end && task.resultCount < task.resultsMax) {
    if (examine(task, readPending(task.stream, task.rank))) task.rank++;
    else task.end--;
    goTo(task, claimScanned);
  } else if (task.rank < endOfPending(task)) {
    task.position = readPending(task.stream, task.rank);
  }
}

/** For the pending entry that was read last. Returns whether it stays pending. */
function examine(task: ClaimTask, id: Id): bool {
  if (findStreamEntry(task.stream, id) != NO_RANK) {
    if (isPendingIdle(task, task.minIdle)) claim(task, id, pendingDeliveries);
    return true;
  }
  removePending(task.stream, groupOfTask(task), id);
  appendResult(task, id);
  task.total++;
  return false;
}

function claim(task: ClaimTask, id: Id, deliveries: i64): void {
  if (task.deliveries >= 0) deliveries = task.deliveries;
  else if (!task.isJustId) deliveries = oneMoreDelivery(deliveries);
  giveEntry(task, id, task.deliveryTime, deliveries);
  spendBudget(REWRITE_COST);
  insertResult(task, task.claimed++, id);
  task.total++;
}

function conclude(task: ClaimTask): void {
  beginReply(task, replyClaimed);
}

function replyClaimed(task: ClaimTask): void {
  if (command == XAUTOCLAIM) {
    array(3);
    replyId(task.position);
  }
  array(task.claimed);
  task.rank = 0;
  replyNext(task);
}

function replyNext(task: ClaimTask): void {
  const rank = task.rank++;
  if (rank == task.claimed) {
    if (command == XCLAIM) return;
    array(task.resultCount - rank);
  }
  if (rank == task.resultCount) return;
  if (task.isJustId || rank >= task.claimed) replyId(readResult(task, rank));
  else sendEntryWithId(task, readResult(task, rank));
  goTo(task, replyNext);
}
