/** The reads that reply with something about each selected value: its type, length, names, size or RESP form. */
import { parsedInteger } from "../../../base/decimal";
import { argc, protocol } from "../../../command/context";
import {
  JSON_ARRAY_MARK, JSON_EXPECTED_OBJECT, JSON_EXPECTED_STRING, JSON_FALSE, JSON_NO_ARRAY, JSON_NO_KEY, JSON_NO_OBJECT,
  JSON_NO_PATH, JSON_OBJECT_MARK, JSON_TRUE, JSON_TYPE_ARRAY, JSON_TYPE_BOOLEAN, JSON_TYPE_INTEGER, JSON_TYPE_NULL,
  JSON_TYPE_NUMBER, JSON_TYPE_OBJECT, JSON_TYPE_STRING, SYNTAX,
} from "../../../generated/texts";
import { PROTOCOL_RESP3 } from "../../../layout/batch";
import { array, double, integer, nil, text } from "../../../wire/resp";
import { storedLength } from "../document/long-strings";
import { countMembers, firstMember, nextMember, NO_NODE, Node, textOf, valueIn } from "../document/members";
import { renderCompact } from "../document/render";
import { matchAt, matchCount } from "../path/select";
import { doubleOf, isInteger, readLong } from "../text/numbers";
import { byteAt, isArray, isBoolean, isContainer, isNull, isNumber, isObject, isString, TRUE } from "../text/scan";
import { fail, isWithinDepth, mayContinue, NO_FAILURE, output, pace } from "../work";
import { replyDecoded } from "./replies";
import { hasLegacyPath, openToRead, pathArgument, selectPath, usePath } from "./run";

/** Replies for a value, or returns false if the command does not apply to its type. */
type Describe = (value: Node) => bool;
/** In place of an error: the reply is null. */
const NIL: u32 = NO_FAILURE;
const REPLY_COST: u32 = 40;

function failOrNil(error: u32): void {
  if (error == NIL) nil();
  else fail(error);
}

/** Returns whether the key exists and the path is valid. */
function selectToRead(): bool {
  if (argc > 2) fail(SYNTAX);
  usePath(pathArgument());
  return openToRead() && selectPath(pathArgument());
}

/** The errors are for a legacy path that selects nothing, and for one whose first value has another type. */
export function describeMatches(describe: Describe, noMatch: u32, otherType: u32): void {
  if (!hasLegacyPath) {
    array(matchCount());
    for (let i: u32 = 0; i < matchCount() && mayContinue(REPLY_COST); i++) if (!describe(matchAt(i).value)) nil();
  } else if (matchCount() == 0) {
    failOrNil(noMatch);
  } else if (!describe(matchAt(0).value)) {
    fail(otherType);
  }
}

/** `noKey` is for JSONPath. With a legacy path, a missing key gives null. */
function inspect(describe: Describe, noKey: u32, noMatch: u32, otherType: u32): void {
  if (selectToRead()) describeMatches(describe, noMatch, otherType);
  else failOrNil(hasLegacyPath ? NIL : noKey);
}

export function typeOfValues(): void {
  if (protocol == PROTOCOL_RESP3) array(1);
  inspect(describeType, NIL, NIL, NIL);
}

function describeType(value: Node): bool {
  const at = textOf(value);
  if (isNumber(at)) text(isInteger(at) ? JSON_TYPE_INTEGER : JSON_TYPE_NUMBER);
  else if (isContainer(at)) text(isArray(at) ? JSON_TYPE_ARRAY : JSON_TYPE_OBJECT);
  else text(isString(at) ? JSON_TYPE_STRING : isNull(at) ? JSON_TYPE_NULL : JSON_TYPE_BOOLEAN);
  return true;
}

export function strlen(): void {
  inspect(describeString, JSON_NO_KEY, JSON_NO_PATH, JSON_EXPECTED_STRING);
}

function describeString(value: Node): bool {
  if (isString(textOf(value))) integer(storedLength(value));
  return isString(textOf(value));
}

export function arrlen(): void {
  inspect(describeArray, JSON_NO_KEY, JSON_NO_PATH, JSON_NO_ARRAY);
}

function describeArray(value: Node): bool {
  if (isArray(textOf(value))) integer(countMembers(value));
  return isArray(textOf(value));
}

export function objlen(): void {
  inspect(describeObject, JSON_NO_OBJECT, NIL, JSON_EXPECTED_OBJECT);
}

function describeObject(value: Node): bool {
  if (isObject(textOf(value))) integer(countMembers(value));
  return isObject(textOf(value));
}

export function objkeys(): void {
  inspect(describeNames, JSON_NO_KEY, NIL, JSON_NO_OBJECT);
}

function describeNames(object: Node): bool {
  if (!isObject(textOf(object))) return false;
  array(countByWalking(object));
  for (let member = firstMember(object); member != NO_NODE; member = nextMember(object, member)) {
    if (!mayContinue(REPLY_COST)) break;
    replyDecoded(member);
  }
  return true;
}

/** The header of a reply must be right even if a forged payload's counts are not. */
function countByWalking(container: Node): u32 {
  let count: u32 = 0;
  for (let member = firstMember(container); member != NO_NODE && pace(0); count++) {
    member = nextMember(container, member);
  }
  return count;
}

export function resp(): void {
  inspect((value: Node): bool => describeAsResp(value, 0), NIL, JSON_NO_PATH, NIL);
}

function describeAsResp(value: Node, depth: u32): bool {
  const at = textOf(value);
  if (isString(at)) replyDecoded(value);
  else if (isNumber(at)) replyNumber(at);
  else if (isBoolean(at)) text(byteAt(at) == TRUE ? JSON_TRUE : JSON_FALSE);
  else if (isNull(at)) nil();
  if (!isContainer(at) || !isWithinDepth(depth + 1)) return true;
  array(1 + (countByWalking(value) << <u32>isObject(at)));
  text(isObject(at) ? JSON_OBJECT_MARK : JSON_ARRAY_MARK);
  for (let member = firstMember(value); member != NO_NODE; member = nextMember(value, member)) {
    if (!mayContinue(REPLY_COST)) break;
    if (isObject(at)) replyDecoded(member);
    describeAsResp(valueIn(value, member), depth + 1);
  }
  return true;
}

/** An integer above 2^63 - 1 becomes a double, as in Redis. */
export function replyNumber(value: usize): void {
  if (readLong(value)) integer(parsedInteger());
  else double(doubleOf(value));
}

/** JSON.DEBUG MEMORY: the length of the text, which is what a value takes. */
export function debugMemory(): void {
  if (selectToRead()) describeMatches(describeSize, JSON_NO_PATH, NIL);
  else if (hasLegacyPath) integer(0);
  else array(0);
}

function describeSize(value: Node): bool {
  output().length = 0;
  renderCompact(value);
  integer(output().length);
  return true;
}
