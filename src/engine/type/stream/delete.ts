/** XDEL, XDELEX and XACKDEL. */
import { pair } from "../../base/pair";
import { wordOf } from "../../base/words";
import { command } from "../../command/context";
import { syntaxError } from "../../command/errors";
import { XACKDEL, XDEL } from "../../generated/commands";
import { XDELEX_INVALID_NUMIDS, XDELEX_TOO_FEW_IDS } from "../../generated/texts";
import { NOTE_XDEL } from "../../layout/note";
import { array, integer } from "../../wire/resp";
import { acceptPolicy, applyPolicy, groupsToCheck, REMOVABLE, RemovalTask } from "./policy";
import { findStreamEntry, NO_RANK, removeStreamEntries } from "./store/entries";
import { isOlder, zeroId } from "./store/id";
import { removePending } from "./store/pending";
import { metaOf } from "./store/stream";
import { rewindIds, scanCountedIds, scanIds, takeListedId } from "./task/id-list";
import { findGroup, groupArg } from "./task/members";
import { replyTotal } from "./task/output";
import { takeArg } from "./task/parse";
import { appendResult, firstResult, readResult } from "./task/results";
import { changeStream, openStream } from "./task/run";
import { beginReply, goTo, groupOfTask, loopOver } from "./task/task";
import { IDS } from "./words";

// What the last two reply for each ID.
const ID_UNKNOWN: i64 = -1;
const ID_DELETED: i64 = 1;
const ID_REFERENCED: i64 = 2;

export function xdel(task: RemovalTask): void {
  if (!openStream(task)) return;
  if (task.existed) scanIds(task, task.argsLeft, beginDeleting);
  else integer(0);
}

/** Also XACKDEL. */
export function xdelex(task: RemovalTask): void {
  if (command == XACKDEL) takeArg(task);
  if (openStream(task)) takeOptions(task);
}

function takeOptions(task: RemovalTask): void {
  while (task.argsLeft != 0) {
    const word = wordOf(takeArg(task));
    if (acceptPolicy(task, word)) continue;
    if (word != IDS || task.argsLeft == 0) return syntaxError();
    return scanCountedIds(task, XDELEX_INVALID_NUMIDS, XDELEX_TOO_FEW_IDS, takeOptions);
  }
  if (command == XACKDEL ? findGroup(task, groupArg()) : task.existed) beginDeleting(task);
  else beginReply(task, replyStatuses);
}

function beginDeleting(task: RemovalTask): void {
  if (rewindIds(task)) changeStream(task, <u64>task.ids * (groupsToCheck(task) + 2), deleteNext, conclude);
}

function deleteNext(task: RemovalTask): void {
  const id = takeListedId(task);
  if (command == XACKDEL) {
    if (!removePending(task.stream, groupOfTask(task), id)) return report(task, ID_UNKNOWN);
    task.total++;
  }
  applyPolicy(task, id, followVerdict);
}

function followVerdict(task: RemovalTask): void {
  if (task.verdict != REMOVABLE) return report(task, ID_REFERENCED);
  const s = task.stream;
  const rank = findStreamEntry(s, task.id);
  if (rank == NO_RANK) return report(task, command == XACKDEL ? ID_DELETED : ID_UNKNOWN);
  removeStreamEntries(s, rank, 1);
  if (isOlder(metaOf(s).maxDeletedId, task.id)) metaOf(s).maxDeletedId = task.id;
  task.total++;
  task.note = NOTE_XDEL;
  report(task, ID_DELETED);
}

function report(task: RemovalTask, status: i64): void {
  if (command != XDEL) appendResult(task, zeroId(), status);
  if (task.argsLeft != 0) goTo(task, deleteNext);
}

function conclude(task: RemovalTask): void {
  if (command == XDEL) replyTotal(task);
  else beginReply(task, replyStatuses);
}

function replyStatuses(task: RemovalTask): void {
  array(loopOver(task, pair(0, task.ids)));
  replyNextStatus(task);
}

/** There are no results if the key or group is missing. */
function replyNextStatus(task: RemovalTask): void {
  if (task.resultCount != 0) readResult(task, task.rank);
  integer(task.resultCount == 0 ? ID_UNKNOWN : firstResult);
  if (++task.rank < task.end) goTo(task, replyNextStatus);
}
