/** The subcommands of XGROUP. */
import { wordOf } from "../../base/words";
import { lastInteger } from "../../command/arguments";
import { argSpan, command } from "../../command/context";
import { error } from "../../command/errors";
import { XGROUP_CREATE } from "../../generated/commands";
import {
  INVALID_STREAM_ID, XGROUP_CREATE_SYNTAX, XGROUP_EXISTS, XGROUP_NEGATIVE_READ, XGROUP_NO_KEY, XGROUP_SETID_SYNTAX,
} from "../../generated/texts";
import { NOTE_XGROUP_CREATE, NOTE_XGROUP_DELCONSUMER, NOTE_XGROUP_DESTROY, NOTE_XGROUP_SETID } from "../../layout/note";
import { integer, ok } from "../../wire/resp";
import { editGroup, insertGroup, removeConsumer, removeGroup, UNKNOWN_COUNT } from "./store/groups";
import { Id } from "./store/id";
import { ownedBy, ownedId, removePending } from "./store/pending";
import { metaOf } from "./store/stream";
import {
  consumerArg, findConsumer, findGroup, groupArg, openExisting, requireGroup, seeConsumer,
} from "./task/members";
import { replyTotal } from "./task/output";
import { DOLLAR, isExtremeId, isId, parsedId, symbolOf, takeArg, takeAtLeast } from "./task/parse";
import { changeStream, openStream } from "./task/run";
import { consumerNumber, goTo, groupOfTask, loopOver, StreamTask } from "./task/task";
import { isEntriesRead, MKSTREAM } from "./words";

@unmanaged
export class PositionTask extends StreamTask {
  entriesRead: i64;
  lastId: Id;
}

/** XGROUP CREATE and XGROUP SETID. */
export function xgroupPosition(task: PositionTask): void {
  const creates = command == XGROUP_CREATE;
  const badSyntax = creates ? XGROUP_CREATE_SYNTAX : XGROUP_SETID_SYNTAX;
  const name = takeArg(task);
  const id = takeArg(task);
  const hasTooMany = task.argsLeft > 2 + <u32>creates;
  let createsKey = false;
  task.entriesRead = UNKNOWN_COUNT;
  while (task.argsLeft != 0) {
    const option = takeArg(task);
    if (creates && wordOf(option) == MKSTREAM) createsKey = true;
    else if (!isEntriesRead(option) || task.argsLeft == 0) return error(badSyntax);
    else if (takeAtLeast(task, UNKNOWN_COUNT, XGROUP_NEGATIVE_READ)) task.entriesRead = lastInteger();
    else return;
  }
  if (!(createsKey ? openStream(task) : openExisting(task, XGROUP_NO_KEY)) || !(creates || requireGroup(task))) return;
  if (hasTooMany) return error(badSyntax);
  if (symbolOf(id) == DOLLAR) task.lastId = metaOf(task.stream).lastId;
  else if (isId(id) || (!creates && isExtremeId(id))) task.lastId = parsedId();
  else return error(INVALID_STREAM_ID);
  task.entriesRead = min(task.entriesRead, metaOf(task.stream).entriesAdded);
  if (creates && findGroup(task, name)) error(XGROUP_EXISTS);
  else changeStream(task, 0, creates ? createGroup : moveGroup, (_: PositionTask): void => ok());
}

function createGroup(task: PositionTask): void {
  insertGroup(task.stream, task.group, argSpan(groupArg()), task.lastId, task.entriesRead);
  task.note = NOTE_XGROUP_CREATE;
}

function moveGroup(task: PositionTask): void {
  const group = editGroup(task.stream, task.group);
  group.lastId = task.lastId;
  group.entriesRead = task.entriesRead;
  task.note = NOTE_XGROUP_SETID;
  task.wakesReaders = true;
}

export function xgroupDestroy(task: StreamTask): void {
  if (!openExisting(task, XGROUP_NO_KEY)) return;
  if (findGroup(task, groupArg())) changeStream(task, 1, destroyGroup, replyTotal);
  else integer(0);
}

function destroyGroup(task: StreamTask): void {
  removeGroup(task.stream, task.group);
  task.total = 1;
  task.note = NOTE_XGROUP_DESTROY;
  task.wakesReaders = true;
}

export function xgroupCreateConsumer(task: StreamTask): void {
  if (!openExisting(task, XGROUP_NO_KEY) || !requireGroup(task)) return;
  if (findConsumer(task, consumerArg())) integer(0);
  else changeStream(task, 0, createConsumer, replyTotal);
}

function createConsumer(task: StreamTask): void {
  seeConsumer(task, consumerArg(), false);
  task.total = 1;
}

export function xgroupDeleteConsumer(task: StreamTask): void {
  if (!openExisting(task, XGROUP_NO_KEY) || !requireGroup(task)) return;
  if (!findConsumer(task, consumerArg())) return integer(0);
  task.total = loopOver(task, ownedBy(task.stream, groupOfTask(task).number, consumerNumber(task)));
  task.note = NOTE_XGROUP_DELCONSUMER;
  changeStream(task, task.total, deleteOwned, replyTotal);
}

function deleteOwned(task: StreamTask): void {
  const s = task.stream;
  if (task.rank == task.end) return removeConsumer(s, groupOfTask(task).number, task.consumer);
  removePending(s, groupOfTask(task), ownedId(s, --task.end));
  goTo(task, deleteOwned);
}
