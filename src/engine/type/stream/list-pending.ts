/** XPENDING. Where it filters, it goes through its range twice: to count the rows, and to write them. */
import { firstOf, Pair, secondOf } from "../../base/pair";
import { wordOf } from "../../base/words";
import { lastInteger } from "../../command/arguments";
import { syntaxError } from "../../command/errors";
import { array, bulkInteger, integer, nil, nilArray } from "../../wire/resp";
import { consumerAt, consumerName, consumersOf, nameOfOwner } from "./store/groups";
import { Id } from "./store/id";
import {
  ownedBy, ownedRank, pendingDeliveries, pendingOf, pendingOwner, pendingRank, pendingTime, readOwned, readPending,
  RELEASED,
} from "./store/pending";
import { findConsumer, idleSince, isPendingIdle, openGroup } from "./task/members";
import { replyId, replyName } from "./task/output";
import { lastCount, parsedId, peekArg, readIdBound, takeArg, takeInteger } from "./task/parse";
import { beginReply, consumerNumber, goTo, groupOfTask, loopOver, ranksBetween, StreamTask } from "./task/task";
import { IDLE } from "./words";

@unmanaged
export class PendingTask extends StreamTask {
  minIdle: i64;
  /** Of consumers, of the group's pending entries, or of one consumer's. */
  range: Pair;
  rowsMax: u32;
  hasConsumer: bool;
}

export function xpending(task: PendingTask): void {
  takeArg(task);
  if (task.argsLeft != 0) return listEntries(task);
  if (!openGroup(task)) return;
  task.range = consumersOf(task.stream, groupOfTask(task).number);
  loopOver(task, task.range);
  countOwners(task);
}

function ownedAtRank(task: PendingTask, rank: u32): u32 {
  return secondOf(ownedBy(task.stream, groupOfTask(task).number, consumerAt(task.stream, rank).number));
}

function countOwners(task: PendingTask): void {
  if (task.rank == task.end) return beginReply(task, replySummary);
  if (ownedAtRank(task, task.rank++) != 0) task.total++;
  goTo(task, countOwners);
}

function replySummary(task: PendingTask): void {
  const s = task.stream;
  const pending = pendingOf(s, groupOfTask(task).number);
  array(4);
  integer(secondOf(pending));
  if (secondOf(pending) == 0) {
    nil();
    nil();
    return nilArray();
  }
  replyId(readPending(s, firstOf(pending)));
  replyId(readPending(s, firstOf(pending) + secondOf(pending) - 1));
  array(task.total);
  loopOver(task, task.range);
  replyOwner(task);
}

function replyOwner(task: PendingTask): void {
  if (task.rank == task.end) return;
  const owned = ownedAtRank(task, task.rank);
  if (owned != 0) {
    array(2);
    replyName(consumerName(task.stream, task.rank));
    bulkInteger(owned);
  }
  task.rank++;
  goTo(task, replyOwner);
}

/** `[IDLE ms] start end count [consumer]` */
function listEntries(task: PendingTask): void {
  if (task.argsLeft < 3 || task.argsLeft > 6) return syntaxError();
  if (wordOf(peekArg(task)) == IDLE) {
    takeArg(task);
    if (!takeInteger(task)) return;
    if (task.argsLeft < 3) return syntaxError();
    task.minIdle = lastInteger();
  }
  const from = takeArg(task);
  const to = takeArg(task);
  if (!takeInteger(task) || !readIdBound(from, false)) return;
  task.rowsMax = lastCount();
  const oldest = parsedId();
  if (!readIdBound(to, true) || !openGroup(task)) return;
  task.hasConsumer = task.argsLeft != 0;
  if (task.hasConsumer && !findConsumer(task, peekArg(task))) return array(0);
  task.range = ranksBetween(rankOfId(task, oldest, false), rankOfId(task, parsedId(), true));
  if (task.minIdle > 0) {
    loopOver(task, task.range);
    countRows(task);
  } else {
    task.total = loopOver(task, task.range, task.rowsMax);
    beginReply(task, replyRows);
  }
}

function rankOfId(task: PendingTask, id: Id, isAfter: bool): u32 {
  const group = groupOfTask(task).number;
  if (task.hasConsumer) return ownedRank(task.stream, group, consumerNumber(task), id, isAfter);
  return pendingRank(task.stream, group, id, isAfter);
}

function readRow(task: PendingTask): Id {
  const rank = task.rank++;
  return task.hasConsumer ? readOwned(task.stream, groupOfTask(task).number, rank) : readPending(task.stream, rank);
}

function countRows(task: PendingTask): void {
  if (task.total == task.rowsMax) task.end = task.rank;
  if (task.rank == task.end) return beginReply(task, replyRows);
  readRow(task);
  if (isPendingIdle(task, task.minIdle)) task.total++;
  goTo(task, countRows);
}

function replyRows(task: PendingTask): void {
  array(task.total);
  task.rank = firstOf(task.range);
  if (task.total != 0) replyRow(task);
}

function replyRow(task: PendingTask): void {
  const id = readRow(task);
  if (isPendingIdle(task, task.minIdle)) {
    array(4);
    replyId(id);
    replyName(nameOfOwner(task.stream, groupOfTask(task).number, pendingOwner));
    integer(pendingOwner == RELEASED ? -1 : idleSince(task, pendingTime));
    integer(pendingDeliveries);
  }
  if (task.rank < task.end) goTo(task, replyRow);
}
