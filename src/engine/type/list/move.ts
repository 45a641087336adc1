/** LMOVE, LMOVEM, RPOPLPUSH and their blocking forms. They run on the destination's shard (cross-shard/remote.ts). */
import { span, Span, spanData, spanLength } from "../../base/span";
import { COUNT, LEFT, RIGHT, wordOf } from "../../base/words";
import { argc, firstArg, hash, nextArg } from "../../command/context";
import { outOfMemory, syntaxError, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { TEXT_NODE_MAX } from "../../dict/text";
import { TYPE_LIST, typeOf } from "../../keyspace/item";
import { SCRATCH_LIST } from "../../layout/memory";
import { copyFrom, onShard, onShardOf, ownerOf } from "../../cross-shard/remote";
import { fitsWithReserve } from "../../memory/pages";
import { SLAB_PAGES } from "../../memory/slab";
import { state } from "../../state";
import { hashOfKey, readPositiveCount } from "../../value/multi-pop";
import { replySpan } from "../../value/read";
import { makeSpaceForElements } from "../../value/store";
import { closeTrees, openTrees } from "../../value/tree-edit";
import { treesOf } from "../../value/value";
import { readTimeoutSeconds, waitFor } from "../../wait/attempt";
import { skipArguments } from "../../wire/key-run";
import { array, nil, nilArray } from "../../wire/resp";
import { dropFromEnd, elementAt, elementsOf, listFormat, pushElement, rankOfEnd } from "./list";
import { AS_ARRAY, FROM_RIGHT, IN_BULK, startMove, TO_RIGHT } from "./move-job";
import { notePop, notePush } from "./notes";

const WORD_EXACTLY: u64 = 0x796c7463617865;
const WORD_OBO: u64 = 0x6f626f;
const WORD_BULK: u64 = 0x6b6c7562;
/** With this many pages left, neither the push nor the pop of one element can fail. */
const AMPLE_PAGES: u32 = 16 * SLAB_PAGES;
const NOT_BLOCKING: i64 = -1;

export function rpoplpush(isBlocking: bool): void {
  const timeoutMs = isBlocking ? readTimeoutSeconds(nextArg(nextArg(firstArg))) : NOT_BLOCKING;
  if (!isBlocking || timeoutMs >= 0) moveElements(FROM_RIGHT, 1, 1, timeoutMs);
}

export function lmove(isBlocking: bool, isMultiple: bool): void {
  const from = nextArg(nextArg(firstArg));
  const to = nextArg(from);
  if (!isSide(from) || !isSide(to)) {
    syntaxError();
    return;
  }
  let how = isMultiple ? AS_ARRAY : 0;
  if (wordOf(from) == RIGHT) how |= FROM_RIGHT;
  if (wordOf(to) == RIGHT) how |= TO_RIGHT;
  const timeoutMs = isBlocking ? readTimeoutSeconds(nextArg(to)) : NOT_BLOCKING;
  if (isBlocking && timeoutMs < 0) return;
  const fixed = 4 + <u32>isBlocking;
  if (argc == fixed) moveElements(how, 1, 1, timeoutMs);
  else if (argc == fixed + 3) moveCounted(how, skipArguments(firstArg, fixed), timeoutMs);
  else syntaxError();
}

function isSide(arg: usize): bool {
  return wordOf(arg) == LEFT || wordOf(arg) == RIGHT;
}

/** `COUNT|EXACTLY count OBO|BULK` */
function moveCounted(how: u32, arg: usize, timeoutMs: i64): void {
  const selector = wordOf(arg);
  const order = wordOf(nextArg(nextArg(arg)));
  if ((selector != COUNT && selector != WORD_EXACTLY) || (order != WORD_OBO && order != WORD_BULK)) {
    syntaxError();
    return;
  }
  const most = readPositiveCount(nextArg(arg));
  if (most != 0) moveElements(order == WORD_BULK ? how | IN_BULK : how, selector == COUNT ? 1 : most, most, timeoutMs);
}

function moveElements(how: u32, least: u32, most: u32, timeoutMs: i64): void {
  // Workers take their jobs this way, and so must go on when memory is full.
  if (!makeSpaceForElements(1) && (most != 1 || !fitsWithReserve(state().reservePages / 2))) {
    outOfMemory();
    return;
  }
  const length = onShardOf(firstArg, sourceLength);
  if (length < 0) {
    wrongType();
  } else if (length < <i64>least) {
    if (timeoutMs != NOT_BLOCKING) waitFor(timeoutMs);
    if ((how & AS_ARRAY) != 0) nilArray();
    else nil();
  } else if (most != 1 || !moveOne(how)) {
    startMove(how, min(most, <u32>length), <u32>length);
  }
}

/** -1 for another type. */
function sourceLength(_: usize): i64 {
  const item = findKey();
  if (item == 0) return 0;
  return typeOf(item) == TYPE_LIST ? <i64>elementsOf(treesOf(item)).count : -1;
}

/** The usual case, in place. Returns false if it needs a job instead. */
function moveOne(how: u32): bool {
  const shard = ownerOf(firstArg);
  const stored = <Span>onShard(shard, peekSource, how & FROM_RIGHT);
  if (stored == 0) return false;
  const destination = nextArg(firstArg);
  const list = openTrees(destination, hashOfKey(destination), listFormat(), 2, 0);
  if (list == null) return true;
  const element = span(SCRATCH_LIST, spanLength(stored));
  copyFrom(SCRATCH_LIST, shard, spanData(stored), spanLength(stored));
  if ((how & AS_ARRAY) != 0) array(1);
  replySpan(element);
  // On one list, the pop takes the old element or its equal copy.
  pushElement(elementsOf(list), (how & TO_RIGHT) != 0, element);
  if (notePush(closeTrees(), destination, (how & TO_RIGHT) != 0, 0)) onShard(shard, popSource, how & FROM_RIGHT);
  return true;
}

/** The element's Span; 0 if it is long or its removal might run out of memory. */
function peekSource(isRight: usize, _: usize, __: usize): i64 {
  const elements = elementsOf(treesOf(findKey()));
  const element = elementAt(elements, rankOfEnd(elements, isRight != 0));
  if (spanLength(element) > TEXT_NODE_MAX || !fitsWithReserve(AMPLE_PAGES)) return 0;
  return span(spanData(element), spanLength(element));
}

function popSource(isRight: usize, _: usize, __: usize): i64 {
  dropFromEnd(elementsOf(openTrees(firstArg, hash, listFormat(), 1, 0)), isRight != 0, 1);
  return <i64>notePop(closeTrees(), firstArg, isRight != 0, 1);
}
