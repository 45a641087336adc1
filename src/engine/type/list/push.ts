/** LPUSH, RPUSH, LPUSHX and RPUSHX. */
import { argc, argSpan, firstArg, frame, hash, nextArg } from "../../command/context";
import { findKey } from "../../command/key";
import { FRAME_SIZE } from "../../layout/batch";
import { hasTreeFailed } from "../../tree/change";
import { BYTES_AT_ONCE, ELEMENTS_AT_ONCE } from "../../value/edit";
import { closeTrees, leaveTrees, openedItem, openTrees } from "../../value/tree-edit";
import { beginTreeStep, endTreeWrite, startTreeWrite, TreeJob } from "../../value/tree-jobs";
import { integer } from "../../wire/resp";
import { elementsOf, listFormat, pushElement } from "./list";
import { notePush } from "./notes";

const PUSHES_PER_STEP: u32 = 1024;

@unmanaged
class PushJob extends TreeJob {
  /** Offset of the next element in the frame, and the elements from there on. */
  argOffset: u32;
  left: u32;
  isRight: bool;
}

export function push(isRight: bool, mustExist: bool): void {
  const bytes = load<u32>(frame, FRAME_SIZE);
  if (argc > PUSHES_PER_STEP || bytes > BYTES_AT_ONCE) {
    startPush(isRight, mustExist);
    return;
  }
  const list = openTrees(firstArg, hash, listFormat(), min(argc - 1, ELEMENTS_AT_ONCE), bytes);
  if (list == null) return;
  if (mustExist && openedItem == 0) {
    leaveTrees();
    integer(0);
    return;
  }
  const elements = elementsOf(list);
  let arg = nextArg(firstArg);
  for (let left = argc - 1; left != 0 && pushElement(elements, isRight, argSpan(arg)); left--) arg = nextArg(arg);
  integer(elements.count);
  notePush(closeTrees(), firstArg, isRight, argc - 1);
}

function startPush(isRight: bool, mustExist: bool): void {
  const item = findKey();
  if (mustExist && item == 0) {
    integer(0);
    return;
  }
  const job = startTreeWrite<PushJob>(item, listFormat(), stepPush);
  if (job == null) return;
  job.argOffset = <u32>(nextArg(firstArg) - frame);
  job.left = argc - 1;
  job.isRight = isRight;
}

function stepPush(job: PushJob): bool {
  beginTreeStep(true);
  const elements = elementsOf(job.draft);
  let arg = frame + job.argOffset;
  const end = arg + BYTES_AT_ONCE;
  for (let i = min(job.left, PUSHES_PER_STEP); i != 0 && arg < end && !hasTreeFailed; i--, job.left--) {
    pushElement(elements, job.isRight, argSpan(arg));
    arg = nextArg(arg);
  }
  job.argOffset = <u32>(arg - frame);
  if (job.left != 0 && !hasTreeFailed) return false;
  integer(elements.count);
  notePush(endTreeWrite(job, argSpan(firstArg), hash), firstArg, job.isRight, argc - 1);
  return true;
}
