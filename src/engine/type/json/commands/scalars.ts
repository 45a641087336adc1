/** JSON.NUMINCRBY, JSON.NUMMULTBY, JSON.TOGGLE and JSON.STRAPPEND. */
import { writeUnsigned } from "../../../base/decimal";
import { span, spanData, spanLength } from "../../../base/span";
import { argc, argSpan, protocol } from "../../../command/context";
import {
  JSON_BAD_NUMBER, JSON_EXPECTED_STRING, JSON_NO_BOOLEAN, JSON_NO_NUMBER, JSON_NO_STRING, JSON_NOT_A_NUMBER,
  JSON_OVERFLOW, SYNTAX,
} from "../../../generated/texts";
import { PROTOCOL_RESP3 } from "../../../layout/batch";
import { STEP_COST } from "../../../layout/json";
import { NOTE_JSON_NUMINCRBY, NOTE_JSON_NUMMULTBY, NOTE_JSON_STRAPPEND, NOTE_JSON_TOGGLE } from "../../../layout/note";
import { array, bulk, integer, nil } from "../../../wire/resp";
import { extendString, Insert, insertOf, replaceValue } from "../document/edits";
import { storedLength } from "../document/long-strings";
import { textOf } from "../document/members";
import { Match, matchAt, matchCount } from "../path/select";
import { doubleOf, isInteger, magnitudeOf, readLong, writeFloat } from "../text/numbers";
import { parseJson } from "../text/parse";
import {
  byteAt, CLOSE_ARRAY, COMMA, FALSE, FALSE_WORD, isBoolean, isNumber, isString, MINUS, NULL_WORD, OPEN_ARRAY, TRUE_WORD,
} from "../text/scan";
import { stringLength } from "../text/strings";
import { append, appendByte, fail, hasFailed, inserts, mayContinue, output, WORK_TOKEN } from "../work";
import { changeMatches } from "./change";
import { replyNumber } from "./inspect";
import { replyOutput } from "./replies";
import { argument, commitEdits, defaultPath, hasLegacyPath, pathArgument, selectToWrite } from "./run";

/** The argument of JSON.STRAPPEND, without its quotes, and the bytes that it stands for. */
let suffix: Insert = 0;
let suffixLength: u32 = 0;

/** RESP3 has an array of numbers. RESP2 has their JSON: an array, or for a legacy path the last. */
export function calculate(multiplies: bool): void {
  if (!selectToWrite(pathArgument())) return;
  insertOf(parseJson(argSpan(argument(2))));
  appendByte(inserts(), COMMA);
  if (hasFailed()) return;
  if (!isNumber(inserts().data)) fail(JSON_BAD_NUMBER);
  const isResp3 = protocol == PROTOCOL_RESP3;
  const isList = !isResp3 && !hasLegacyPath;
  if (isResp3) array(matchCount());
  if (isList) appendByte(output(), OPEN_ARRAY);
  for (let i: u32 = 0; i < matchCount() && mayContinue(STEP_COST); i++) {
    const value = matchAt(i).value;
    if (isList && i != 0) appendByte(output(), COMMA);
    if (isNumber(textOf(value))) {
      const end = writeResult(textOf(value), inserts().data, multiplies);
      if (hasFailed()) return;
      replaceValue(value, insertOf(span(WORK_TOKEN, <u32>(end - WORK_TOKEN))));
      store<u8>(end, COMMA);
      if (!isList) output().length = 0;
      if (isResp3) replyNumber(WORK_TOKEN);
      else append(output(), WORK_TOKEN, end);
    } else if (isResp3) {
      nil();
    } else if (isList) {
      store<u32>(WORK_TOKEN, NULL_WORD);
      append(output(), WORK_TOKEN, WORK_TOKEN + 4);
    }
  }
  if (isList) appendByte(output(), CLOSE_ARRAY);
  if (!isResp3 && output().length == 0) fail(JSON_NO_NUMBER);
  if (!isResp3) replyOutput();
  commitEdits(multiplies ? NOTE_JSON_NUMMULTBY : NOTE_JSON_NUMINCRBY);
}

/** Writes at WORK_TOKEN, and returns the end. Two integers give an exact one if that fits; all else gives a double. */
function writeResult(value: usize, operand: usize, multiplies: bool): usize {
  if (isInteger(value) && isInteger(operand)) {
    const end = writeInteger(value, operand, multiplies);
    if (end != 0) return end;
    // As in Redis, only arithmetic on signed 64-bit integers can overflow.
    if (readLong(value) && readLong(operand)) fail(JSON_OVERFLOW);
  }
  const x = multiplies ? doubleOf(value) * doubleOf(operand) : doubleOf(value) + doubleOf(operand);
  if (isFinite(x)) return writeFloat(WORK_TOKEN, x);
  fail(JSON_NOT_A_NUMBER);
  return WORK_TOKEN;
}

/** By sign and magnitude, because the integers span more than 64 bits. Returns 0 if the result does not fit. */
function writeInteger(value: usize, operand: usize, multiplies: bool): usize {
  const a = magnitudeOf(value);
  const b = magnitudeOf(operand);
  const signsDiffer = (byteAt(value) == MINUS) != (byteAt(operand) == MINUS);
  const result = multiplies ? a * b : signsDiffer ? max(a, b) - min(a, b) : a + b;
  const isNegative = result != 0 && (multiplies ? signsDiffer : byteAt(a > b ? value : operand) == MINUS);
  const hasWrapped = multiplies ? a != 0 && result / a != b : !signsDiffer && result < a;
  if (hasWrapped || (isNegative && result > <u64>1 << 63)) return 0;
  store<u8>(WORK_TOKEN, MINUS);
  return writeUnsigned(WORK_TOKEN + <usize>isNegative, result);
}

export function toggle(): void {
  if (!selectToWrite(pathArgument())) return;
  changeMatches((value: usize): bool => isBoolean(value), toggleOne, NOTE_JSON_TOGGLE, JSON_NO_BOOLEAN);
}

function toggleOne(match: Match, replies: bool): void {
  const becomesTrue = byteAt(textOf(match.value)) == FALSE;
  const length: u32 = becomesTrue ? 4 : 5;
  store<u64>(WORK_TOKEN, becomesTrue ? <u64>TRUE_WORD : (<u64>FALSE_WORD << 8) | FALSE);
  replaceValue(match.value, insertOf(span(WORK_TOKEN, length)));
  if (replies && hasLegacyPath) bulk(WORK_TOKEN, length);
  else if (replies) integer(<i64>becomesTrue);
}

export function strappend(): void {
  if (argc > 3) fail(SYNTAX);
  if (!selectToWrite(argc == 3 ? pathArgument() : defaultPath())) return;
  const text = parseJson(argSpan(argument(argc - 1)));
  if (!hasFailed() && !isString(spanData(text))) fail(JSON_EXPECTED_STRING);
  if (hasFailed()) return;
  suffix = insertOf(span(spanData(text) + 1, spanLength(text) - 2));
  suffixLength = stringLength(spanData(text));
  changeMatches((value: usize): bool => isString(value), appendToOne, NOTE_JSON_STRAPPEND, JSON_NO_STRING);
}

function appendToOne(match: Match, replies: bool): void {
  extendString(match.value, suffix);
  if (replies) integer(storedLength(match.value) + suffixLength);
}
