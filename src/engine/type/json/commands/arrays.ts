/** JSON.ARRAPPEND, ARRINSERT, ARRPOP, ARRTRIM and ARRINDEX. */
import { isInteger, lastInteger } from "../../../command/arguments";
import { argc, argSpan, nextArg } from "../../../command/context";
import {
  JSON_EXPECTED_ARRAY, JSON_INDEX_BOUNDS, JSON_NO_ARRAY, JSON_NO_PATH, NOT_AN_INTEGER, SYNTAX,
} from "../../../generated/texts";
import { ARGUMENT_COST, STEP_COST } from "../../../layout/json";
import { NOTE_JSON_ARRAPPEND, NOTE_JSON_ARRINSERT, NOTE_JSON_ARRPOP, NOTE_JSON_ARRTRIM } from "../../../layout/note";
import { integer, nil } from "../../../wire/resp";
import { addMembers, Insert, insertOf, insertSince, removeElements, removeMember } from "../document/edits";
import { countMembers, elementAt, nextMember, NO_NODE, Node, textOf } from "../document/members";
import { areEqual } from "../path/compare";
import { Match } from "../path/select";
import { parsedDepth, parseJson } from "../text/parse";
import { COMMA, isArray } from "../text/scan";
import { appendByte, fail, hasFailed, inserts, mayContinue } from "../work";
import { changeMatches } from "./change";
import { describeMatches } from "./inspect";
import { replyText } from "./replies";
import { argument, checkDepth, openToRead, pathArgument, selectPath, selectToWrite } from "./run";

const AT_END: i64 = i64.MAX_VALUE;
/** Indexes are clamped to this, which is beyond any array, so that adding to them cannot overflow. */
const INDEX_MAX: i64 = 1 << 40;

/** The command's indexes. */
let first: i64 = 0;
let last: i64 = 0;
/** The new elements between commas, their number and their greatest nesting. */
let elements: Insert = 0;
let added: u32 = 0;
let nesting: u32 = 0;

function readIndex(position: u32, fallback: i64): i64 {
  if (position >= argc) return fallback;
  if (isInteger(argument(position))) return min(max(lastInteger(), -INDEX_MAX), INDEX_MAX);
  fail(NOT_AN_INTEGER);
  return 0;
}

/** Counts a negative index from the end, and brings it into an array that is not empty. */
function clamp(index: i64, length: i64): i64 {
  return index < 0 ? max<i64>(length + index, 0) : min(index, length - 1);
}

function changeArrays(change: (match: Match, replies: bool) => void, event: u32): void {
  if (!selectToWrite(pathArgument())) return;
  changeMatches((value: usize): bool => isArray(value), change, event, JSON_NO_ARRAY);
}

export function arrappend(): void {
  first = AT_END;
  readElements(2);
  changeArrays(insertInOne, NOTE_JSON_ARRAPPEND);
}

export function arrinsert(): void {
  first = readIndex(2, 0);
  readElements(3);
  changeArrays(insertInOne, NOTE_JSON_ARRINSERT);
}

function readElements(position: u32): void {
  added = argc - position;
  nesting = 0;
  appendByte(inserts(), COMMA);
  let arg = argument(position);
  for (let left = added; left != 0 && mayContinue(ARGUMENT_COST); left--, arg = nextArg(arg)) {
    insertOf(parseJson(argSpan(arg)));
    appendByte(inserts(), COMMA);
    nesting = max(nesting, parsedDepth);
  }
  elements = insertSince(0);
}

function insertInOne(match: Match, replies: bool): void {
  const length = <i64>countMembers(match.value);
  const index = first == AT_END ? length : first < 0 ? length + first : first;
  if (index < 0 || index > length) fail(JSON_INDEX_BOUNDS);
  checkDepth(match.depth + 1, nesting);
  if (hasFailed()) return;
  addMembers(match.value, index == length ? NO_NODE : elementAt(match.value, <u32>index), elements);
  if (replies) integer(length + added);
}

export function arrpop(): void {
  if (argc > 3) fail(SYNTAX);
  first = readIndex(2, -1);
  changeArrays(popFromOne, NOTE_JSON_ARRPOP);
}

function popFromOne(match: Match, replies: bool): void {
  const length = <i64>countMembers(match.value);
  const element = length == 0 ? NO_NODE : elementAt(match.value, <u32>clamp(first, length));
  if (element != NO_NODE) removeMember(element, element);
  if (replies && element == NO_NODE) nil();
  else if (replies) replyText(element);
}

export function arrtrim(): void {
  first = readIndex(2, 0);
  last = readIndex(3, 0);
  changeArrays(trimOne, NOTE_JSON_ARRTRIM);
}

function trimOne(match: Match, replies: bool): void {
  const length = <i64>countMembers(match.value);
  const end = length == 0 ? 0 : clamp(last, length) + 1;
  const start = first < 0 ? clamp(first, length) : first;
  const kept = max<i64>(end - start, 0);
  removeElements(match.value, 0, <u32>(kept == 0 ? length : start));
  if (kept != 0) removeElements(match.value, <u32>end, <u32>length);
  if (replies) integer(kept);
}

export function arrindex(): void {
  if (argc > 5) fail(SYNTAX);
  first = readIndex(3, 0);
  last = readIndex(4, 0);
  insertOf(parseJson(argSpan(argument(2))));
  appendByte(inserts(), COMMA);
  if (!openToRead()) fail(JSON_NO_PATH);
  else if (selectPath(pathArgument())) describeMatches(searchOne, JSON_NO_PATH, JSON_EXPECTED_ARRAY);
}

/** The range excludes `last`, and 0 there means the end. */
function searchOne(array: Node): bool {
  if (!isArray(textOf(array))) return false;
  const length = <i64>countMembers(array);
  const end = last > 0 ? last : length + last;
  let index = clamp(first, length);
  let element = length == 0 ? NO_NODE : elementAt(array, <u32>index);
  for (; index < end && element != NO_NODE && mayContinue(STEP_COST); index++, element = nextMember(array, element)) {
    if (areEqual(element, inserts().data, true, 0)) break;
  }
  integer(index < end && element != NO_NODE ? index : -1);
  return true;
}
