/** JSON.SET, JSON.DEL and JSON.CLEAR. */
import { Span, spanLength } from "../../../base/span";
import { NX, wordOf, XX } from "../../../base/words";
import { argc, argSpan, nextArg } from "../../../command/context";
import { JSON_INDEX_RANGE, JSON_NOT_AT_ROOT, JSON_NOT_STATIC, SYNTAX } from "../../../generated/texts";
import { ARGUMENT_COST, STEP_COST } from "../../../layout/json";
import { NOTE_JSON_CLEAR, NOTE_JSON_DEL, NOTE_JSON_SET } from "../../../layout/note";
import { clearTree } from "../../../tree/version";
import { integer, nil, ok } from "../../../wire/resp";
import { addMembers, Insert, insertOf, insertSince, removeMember, replaceValue } from "../document/edits";
import { firstMember, movedTo, NO_NODE, rootNode, textOf } from "../document/members";
import { storeDocument } from "../document/pack";
import { INLINE_MAX, records } from "../document/records";
import { compilePath, INDEX, isRootPath, NAME, Step } from "../path/compile";
import { matchAt, matchCount, selectAll } from "../path/select";
import { doubleOf } from "../text/numbers";
import { parsedDepth, parseJson } from "../text/parse";
import { closerOf, COLON, COMMA, isContainer, isNumber, isObject, OPEN_ARRAY, OPEN_OBJECT, ZERO } from "../text/scan";
import { append, appendByte, appendSpan, fail, hasFailed, inserts, matches, pace, reserve } from "../work";
import {
  applyToKey, argument, beginDraft, checkDepth, commit, commitEdits, endDraft, keyExists, openToWrite, pathArgument,
  selectPath, selectToWrite,
} from "./run";

/** Asks Redis to store arrays of doubles with less precision. Here they keep all of it. */
const FPHA: u64 = 0x61687066;

export function set(): void {
  const path = pathArgument();
  const condition = readCondition();
  if (!openToWrite()) return;
  const value = parseJson(argSpan(argument(2)));
  if (hasFailed()) return;
  let isSet = false;
  if (isRootPath(path)) {
    isSet = condition != (keyExists() ? NX : XX);
    if (isSet) replaceDocument(value);
  } else if (keyExists()) {
    planSet(path, value, condition);
    isSet = applyToKey() != 0;
  } else if (condition != XX) {
    fail(JSON_NOT_AT_ROOT);
  }
  if (isSet) commit(NOTE_JSON_SET);
  if (isSet) ok();
  else nil();
}

/** NX, XX or 0. */
function readCondition(): u64 {
  let condition: u64 = 0;
  for (let left = argc - 3, arg = argument(2); left != 0 && pace(ARGUMENT_COST); left--) {
    arg = nextArg(arg);
    const word = wordOf(arg);
    if ((word == NX || word == XX) && condition == 0) {
      condition = word;
    } else if (word == FPHA && left > 1 && isFloatType(wordOf(nextArg(arg)))) {
      arg = nextArg(arg);
      left--;
    } else {
      fail(SYNTAX);
    }
  }
  return condition;
}

/** BF16, FP16, FP32 or FP64. */
function isFloatType(word: u64): bool {
  return word == 0x36316662 || word == 0x36317066 || word == 0x32337066 || word == 0x34367066;
}

/** For the open key. */
export function replaceDocument(text: Span): void {
  if (spanLength(text) <= INLINE_MAX) {
    storeDocument(text);
    return;
  }
  const draft = beginDraft();
  storeDocument(text);
  endDraft(draft);
}

/** Plans to put the last text parsed at a path other than the root. */
export function planSet(path: Span, text: Span, condition: u64): void {
  const nesting = parsedDepth;
  const value = insertOf(text);
  const steps = compilePath(path);
  selectAll(steps);
  if (matchCount() == 0) {
    if (condition != XX) planAddition(steps, value, nesting);
  } else if (condition != NX) {
    for (let i: u32 = 0; i < matchCount() && !hasFailed(); i++) {
      checkDepth(matchAt(i).depth, nesting);
      replaceValue(matchAt(i).value, value);
    }
  } else {
    checkStatic(steps);
  }
}

/** Fails unless the path can select only one value. Returns the step before the last, or null. */
function checkStatic(path: Step | null): Step | null {
  let previous: Step | null = null;
  let step = path;
  while (step != null) {
    if ((step.kind != NAME && step.kind != INDEX) || step.other != null) fail(JSON_NOT_STATIC);
    if (step.next != null) previous = step;
    step = step.next;
  }
  return previous;
}

/** For a path that selects nothing: plans to add its last name, if what comes before selects an object. */
export function planAddition(path: Step | null, value: Insert, nesting: u32): void {
  const previous = checkStatic(path);
  if (hasFailed()) return;
  const last = changetype<Step>(previous == null ? path : previous.next);
  if (last.kind != NAME) fail(JSON_INDEX_RANGE);
  if (previous != null) previous.next = null;
  matches().length = 0;
  selectAll(previous == null ? null : path);
  if (hasFailed() || matchCount() == 0 || !isObject(textOf(matchAt(0).value))) return;
  checkDepth(matchAt(0).depth + 1, nesting);
  const start = inserts().length;
  // The value is in the same buffer, which must not move while it is copied.
  if (!reserve(inserts(), spanLength(last.name) + spanLength(value) + 3)) return;
  const text = inserts().data + <u32>value;
  appendByte(inserts(), COMMA);
  appendSpan(inserts(), last.name);
  appendByte(inserts(), COLON);
  append(inserts(), text, text + spanLength(value));
  appendByte(inserts(), COMMA);
  addMembers(matchAt(0).value, NO_NODE, insertSince(start));
}

export function del(): void {
  if (argc > 2) fail(SYNTAX);
  if (!openToWrite()) return;
  let removed = <u32>keyExists();
  if (removed != 0 && !isRootPath(pathArgument())) {
    selectPath(pathArgument());
    for (let i: u32 = 0; i < matchCount() && !hasFailed(); i++) {
      removeMember(movedTo(matchAt(i).value, matchAt(i).member), matchAt(i).value);
    }
    removed = applyToKey();
  }
  if (removed != 0 && !hasFailed()) {
    // As in Redis, the key goes with the last member of its root.
    if (isRootPath(pathArgument()) || firstMember(rootNode()) == NO_NODE) clearTree(records);
    commit(NOTE_JSON_DEL);
  }
  integer(removed);
}

export function clear(): void {
  if (argc > 2) fail(SYNTAX);
  if (!selectToWrite(pathArgument())) return;
  for (let i: u32 = 0; i < matchCount() && pace(STEP_COST); i++) {
    const value = matchAt(i).value;
    const start = inserts().length;
    if (isContainer(textOf(value)) && firstMember(value) != NO_NODE) {
      const opener = isObject(textOf(value)) ? OPEN_OBJECT : OPEN_ARRAY;
      appendByte(inserts(), opener);
      appendByte(inserts(), closerOf(opener));
    } else if (isNumber(textOf(value)) && doubleOf(textOf(value)) != 0) {
      appendByte(inserts(), ZERO);
    }
    if (inserts().length != start) replaceValue(value, insertSince(start));
  }
  integer(commitEdits(NOTE_JSON_CLEAR));
}
