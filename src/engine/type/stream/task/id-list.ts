/** A list of IDs among a task's arguments. It is checked whole before the first is used. */
import { error } from "../../../command/errors";
import { INVALID_STREAM_ID } from "../../../generated/texts";
import { Id } from "../store/id";
import { isId, lastCount, parsedId, peekArg, reject, takeArg, takeAtLeast } from "./parse";
import { goTo, StreamTask } from "./task";

const IDS_PER_PHASE: u32 = 8;

@unmanaged
export class IdListTask extends StreamTask {
  hasInvalidId: bool;
  /** The list ends before the first argument that is no ID. */
  isOpenEnded: bool;
  idsOffset: u32;
  ids: u32;
  /** The phase after a shared loop, such as that of `scanIds`. */
  afterLoop: usize;
}

/** Takes the next `most` arguments as the list, then goes on with `after`. */
export function scanIds<T extends IdListTask>(task: T, most: u32, after: (task: T) => void): void {
  task.idsOffset = task.argOffset;
  task.ids = 0;
  task.hasInvalidId = false;
  task.end = most;
  task.afterLoop = changetype<usize>(after);
  scanSome(task);
}

function scanSome(task: IdListTask): void {
  task.phase = task.afterLoop;
  for (let i: u32 = 0; task.ids < task.end; i++, task.ids++) {
    if (i == IDS_PER_PHASE) return goTo(task, scanSome);
    if (!isId(peekArg(task))) {
      if (task.isOpenEnded) return;
      task.hasInvalidId = true;
    }
    takeArg(task);
  }
}

/** The same for `numids id...`, with the command's error texts. */
export function scanCountedIds<T extends IdListTask>(
  task: T, ifInvalid: u32, ifTooFew: u32, after: (task: T) => void,
): void {
  if (!takeAtLeast(task, 1, ifInvalid, ifInvalid)) return;
  if (lastCount() > task.argsLeft) error(ifTooFew);
  else scanIds<T>(task, lastCount(), after);
}

/** Makes the list the remaining arguments. Returns false after an error reply. */
export function rewindIds(task: IdListTask): bool {
  task.argOffset = task.idsOffset;
  task.argsLeft = task.ids;
  return !task.hasInvalidId || reject(INVALID_STREAM_ID);
}

export function takeListedId(task: IdListTask): Id {
  isId(takeArg(task));
  return parsedId();
}
