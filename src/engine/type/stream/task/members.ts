/** Finds the group and the consumer that a command names, and gives the consumer entries. */
import { argSpan, firstArg, nextArg } from "../../../command/context";
import { NO_GROUP, NO_KEY_OR_GROUP } from "../../../generated/texts";
import { NOTE_XGROUP_CREATECONSUMER } from "../../../layout/note";
import { editConsumer, insertConsumer, searchConsumer, searchGroup, wasNameFound } from "../store/groups";
import { Id } from "../store/id";
import { pendingOwner, pendingTime, putPending, RELEASED } from "../store/pending";
import { errorShowing, reject } from "./parse";
import { openStream } from "./run";
import { groupOfTask, StreamTask } from "./task";

/** The further cost of a phase that rewrites a pending entry, and so moves its index records. */
export const REWRITE_COST: u32 = 1024;

export function findGroup(task: StreamTask, name: usize): bool {
  task.group = searchGroup(task.stream, argSpan(name));
  return wasNameFound;
}

export function findConsumer(task: StreamTask, name: usize): bool {
  task.consumer = searchConsumer(task.stream, groupOfTask(task).number, argSpan(name));
  return wasNameFound;
}

/** For commands that begin with `key group consumer`. */
export function groupArg(): usize {
  return nextArg(firstArg);
}

export function consumerArg(): usize {
  return nextArg(groupArg());
}

/** `openStream`, with an error for a missing key. */
export function openExisting(task: StreamTask, ifMissing: u32): bool {
  return openStream(task) && (task.existed || reject(ifMissing));
}

/** Opens the stream and finds the group. Returns false after an error reply. */
export function openGroup(task: StreamTask): bool {
  if (!openStream(task)) return false;
  if (findGroup(task, groupArg())) return true;
  errorShowing(NO_KEY_OR_GROUP, firstArg, groupArg());
  return false;
}

/** The same for an open stream, with the error of XGROUP and XINFO. */
export function requireGroup(task: StreamTask): bool {
  if (findGroup(task, groupArg())) return true;
  errorShowing(NO_GROUP, groupArg(), firstArg);
  return false;
}

/** Call after `findConsumer`, with its result. Creates the consumer if necessary; if that fails, so does the phase. */
export function seeConsumer(task: StreamTask, name: usize, exists: bool): void {
  if (exists) {
    editConsumer(task.stream, task.consumer).seenTime = task.time;
  } else {
    insertConsumer(task.stream, task.group, task.consumer, argSpan(name), task.time, -1);
    task.note = NOTE_XGROUP_CREATECONSUMER;
  }
}

export function giveEntry(task: StreamTask, id: Id, time: i64, deliveries: i64): void {
  const consumer = editConsumer(task.stream, task.consumer);
  const group = groupOfTask(task);
  consumer.activeTime = task.time;
  putPending(task.stream, group, id, consumer.number, time, deliveries);
  // A reader that is blocked with CLAIM must learn when this entry will be idle.
  task.wakesReaders = group.isQueued;
}

/** XNACK FATAL sets the highest count, which then stays. */
export function oneMoreDelivery(deliveries: i64): i64 {
  return deliveries + <i64>(deliveries != i64.MAX_VALUE);
}

export function idleSince(task: StreamTask, time: i64): i64 {
  return max<i64>(task.time - time, 0);
}

/** For the pending entry that was read last. */
export function isPendingIdle(task: StreamTask, minIdle: i64): bool {
  return pendingOwner == RELEASED || idleSince(task, pendingTime) >= minIdle;
}
