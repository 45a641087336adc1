/** LPOP, RPOP, LMPOP and their blocking forms. Elements are removed only once their reply can no longer fail. */
import { LEFT, RIGHT } from "../../base/words";
import { isInteger, lastInteger } from "../../command/arguments";
import {
  argc, argData, argLength, argSpan, command, firstArg, frame, hash, isExternal, nextArg,
} from "../../command/context";
import { error } from "../../command/errors";
import { BLMPOP, LMPOP } from "../../generated/commands";
import { NOT_POSITIVE, WRONG_ARITY_LPOP, WRONG_ARITY_RPOP } from "../../generated/texts";
import { TYPE_LIST } from "../../keyspace/item";
import { setTreeFailed } from "../../tree/change";
import { removableEnd, removeEnd } from "../../tree/ends";
import { Tree, TreeValue } from "../../tree/header";
import { NO_PLACE, Place, tailAt } from "../../tree/record";
import { pinTrees } from "../../tree/version";
import { blockingPop, hashOfKey, multiPop } from "../../value/multi-pop";
import { replySpan } from "../../value/read";
import { closeTrees, leaveTrees, openedItem, openTrees } from "../../value/tree-edit";
import { beginTreeStep, endTreeWrite, startTreeWrite } from "../../value/tree-jobs";
import { failed } from "../../wire/reply";
import { array, bulk, nil, nilArray } from "../../wire/resp";
import { dropFromEnd, elementAt, elementsOf, listFormat, rankOfEnd } from "./list";
import { notePop } from "./notes";
import { RangeJob, replyAtOnce, replyStep } from "./reply";

@unmanaged
class PopJob extends RangeJob {
  keyOffset: u32;
}

export function pop(isRight: bool): void {
  if (argc == 1) popOne(firstArg, hash, isRight);
  else if (argc > 2) error(isRight ? WRONG_ARITY_RPOP : WRONG_ARITY_LPOP);
  else if (!isInteger(nextArg(firstArg)) || lastInteger() < 0) error(NOT_POSITIVE);
  else popMany(firstArg, <u32>min<i64>(lastInteger(), u32.MAX_VALUE), isRight);
}

export function bpop(isRight: bool): void {
  blockingPop(TYPE_LIST, isRight, (key: usize, _: u32, fromEnd: bool): void => {
    beginKeyed(key);
    popOne(key, hashOfKey(key), fromEnd);
  });
}

export function lmpop(isBlocking: bool): void {
  multiPop(TYPE_LIST, isBlocking, LEFT, RIGHT, popMany);
}

function beginKeyed(key: usize): void {
  array(2);
  if (isExternal(key)) replySpan(argSpan(key));
  else bulk(argData(key), argLength(key));
}

function beginReply(key: usize, length: u32): void {
  if (command == LMPOP || command == BLMPOP) beginKeyed(key);
  array(length);
}

function popOne(key: usize, keyHash: u64, isRight: bool): void {
  const list = openTrees(key, keyHash, listFormat(), 1, 0);
  if (list == null) return;
  const elements = elementsOf(list);
  const end = removableEnd(elements, isRight);
  if (elements.count == 0) nil();
  else replySpan(end != NO_PLACE ? tailAt(end, 0) : elementAt(elements, rankOfEnd(elements, isRight)));
  closePop(key, elements, isRight, <u32>(elements.count != 0), end);
}

/** `end` is the result of `removableEnd`, if there is one element to pop. */
@inline
function closePop(key: usize, elements: Tree, isRight: bool, popped: u32, end: Place = NO_PLACE): void {
  if (popped == 0 || failed) {
    leaveTrees();
  } else {
    if (end != NO_PLACE) removeEnd(elements, end, isRight);
    else dropFromEnd(elements, isRight, popped);
    notePop(closeTrees(), key, isRight, popped);
  }
}

function popMany(key: usize, most: u32, isRight: bool): void {
  const list = openTrees(key, hashOfKey(key), listFormat(), 2, 0);
  if (list == null) return;
  const elements = elementsOf(list);
  const length = min(most, elements.count);
  if (elements.count == 0) nilArray();
  else beginReply(key, length);
  // A job needs no memory for its reply.
  if (replyAtOnce(elements, rankOfEnd(elements, isRight), length, isRight ? -1 : 1) && !failed) {
    closePop(key, elements, isRight, length);
    return;
  }
  leaveTrees();
  const job = startTreeWrite<PopJob>(openedItem, listFormat(), stepPop);
  if (job == null) return;
  job.keyOffset = <u32>(key - frame);
  job.rank = rankOfEnd(elementsOf(job.draft), isRight);
  job.left = length;
  job.direction = isRight ? -1 : 1;
}

function stepPop(job: PopJob): bool {
  if (job.pinned == null) {
    const key = frame + job.keyOffset;
    beginTreeStep(false);
    job.pinned = pinTrees(changetype<TreeValue>(job.draft));
    beginReply(key, job.left);
    setTreeFailed(job.pinned == null || failed);
    dropFromEnd(elementsOf(job.draft), job.direction < 0, job.left);
    if (!notePop(endTreeWrite(job, argSpan(key), hashOfKey(key)), key, job.direction < 0, job.left)) return true;
  }
  return replyStep(job, elementsOf(job.pinned));
}
