/** Parses the commands with a FIELDS clause. As in Redis 8.8, options may stand before or after the clause. */
import { FIELDS, FNX, FXX, GT, KEEPTTL, LT, NX, PERSIST, wordOf, XX } from "../../base/words";
import { isInteger, lastInteger, readInteger } from "../../command/arguments";
import { ahead, argc, command, firstArg, frame, nextArg } from "../../command/context";
import { error, errorNaming } from "../../command/errors";
import { ABSOLUTE, expiryUnit, INVALID_TIME, SECONDS, toMilliseconds } from "../../command/expiry-option";
import { NEVER } from "../../dict/entry";
import { HEXPIRE, HEXPIREAT, HGETDEL, HGETEX, HPERSIST, HPEXPIRE, HPEXPIREAT, HSETEX } from "../../generated/commands";
import {
  CONDITION_TWICE_HEXPIRE, CONDITION_TWICE_HSETEX, EXPIRY_MISSING, EXPIRY_NEGATIVE, EXPIRY_TWICE_HGETEX,
  EXPIRY_TWICE_HSETEX, FIELDS_EMPTY, FIELDS_MISPLACED, FIELDS_MISSING, FIELDS_TOO_FEW, FIELDS_TWICE,
  INVALID_EXPIRE_HEXPIRE, INVALID_EXPIRE_HEXPIREAT, INVALID_EXPIRE_HGETEX, INVALID_EXPIRE_HPEXPIRE,
  INVALID_EXPIRE_HPEXPIREAT, INVALID_EXPIRE_HSETEX, NUMFIELDS_INVALID, NUMFIELDS_INVALID_HEXPIRE, NUMFIELDS_MISMATCH,
  NUMFIELDS_NOT_POSITIVE, UNKNOWN_ARGUMENT, WRONG_ARITY_HGETEX, WRONG_ARITY_HSETEX,
} from "../../generated/texts";
import { argumentsPerField, FieldsRequest, SAME_EXPIRY } from "./request";

/** The latest expiry that Redis accepts, in Unix milliseconds. */
const EXPIRY_MAX: i64 = (1 << 46) - 1;
/** HEXPIRE may repeat its condition. This bounds the work. */
const REPEATS_MAX: u32 = 1024;
export const FIELDS_SKIPPED_AT_ONCE: u32 = 8192;

/** Results of `parseRequest`. */
export const PARSED: u32 = 0;
/** An error has been replied. */
const REJECTED: u32 = 1;
/** Options follow very many fields. The caller finds them in steps, and parses again. */
export const NEEDS_FIELDS_END: u32 = 2;

function reject(id: u32): u32 {
  error(id);
  return REJECTED;
}

@inline
function isHexpire(): bool {
  return command != HGETEX && command != HSETEX;
}

/** Parses `key FIELDS numfields field...`. Returns the first field, or 0 after an error reply. */
export function parsePlainFields(): usize {
  const keyword = nextArg(firstArg);
  const numfields = nextArg(keyword);
  if (wordOf(keyword) != FIELDS) error(FIELDS_MISPLACED);
  else if (!isInteger(numfields) || lastInteger() < 1) error(NUMFIELDS_NOT_POSITIVE);
  else if (lastInteger() != <i64>(argc - 3)) error(NUMFIELDS_MISMATCH);
  else return nextArg(numfields);
  return 0;
}

export function skipFields(field: usize, fields: u32): usize {
  for (let left = fields * argumentsPerField(); left != 0; left--) field = nextArg(field);
  return field;
}

/** `fieldsEnd` is the argument after the fields, or 0 if unknown. */
export function parseRequest(request: FieldsRequest, fieldsEnd: usize): u32 {
  request.expiry = command == HGETDEL ? 0 : command == HGETEX ? SAME_EXPIRY : NEVER;
  request.condition = 0;
  request.fields = 0;
  request.changes = 0;
  if (command == HPERSIST || command == HGETDEL) {
    const first = parsePlainFields();
    request.offset = <u32>(first - frame);
    request.fields = argc - 3;
    return first == 0 ? REJECTED : PARSED;
  }
  const arg = nextArg(firstArg);
  if (!isHexpire()) return parseOptions(request, arg, argc - 1, fieldsEnd);
  const unit = (command == HEXPIRE || command == HEXPIREAT ? SECONDS : 0)
    | (command == HEXPIREAT || command == HPEXPIREAT ? ABSOLUTE : 0);
  return parseTime(request, arg, unit) ? parseOptions(request, nextArg(arg), argc - 2, fieldsEnd) : REJECTED;
}

/** Parses the `left` arguments from `arg` on. */
function parseOptions(request: FieldsRequest, arg: usize, left: u32, fieldsEnd: usize): u32 {
  let hasExpiry = false;
  let hasConflict = false;
  let repeats: u32 = 0;
  while (left != 0) {
    const option = arg;
    const word = wordOf(option);
    arg = nextArg(arg);
    left--;
    if (word == FIELDS) {
      if (parseClause(request, arg, left) == REJECTED) return REJECTED;
      left -= 1 + request.fields * argumentsPerField();
      if (left == 0) break;
      if (fieldsEnd == 0 && request.fields > FIELDS_SKIPPED_AT_ONCE) return NEEDS_FIELDS_END;
      arg = fieldsEnd != 0 ? fieldsEnd : skipFields(nextArg(arg), request.fields);
    } else if (isHexpire() && (word == NX || word == XX || word == GT || word == LT)) {
      if (++repeats > REPEATS_MAX) return reject(CONDITION_TWICE_HEXPIRE);
      if (request.condition != 0 && request.condition != word) hasConflict = true;
      request.condition = word;
    } else if (command == HSETEX && (word == FNX || word == FXX)) {
      if (request.condition != 0) return reject(CONDITION_TWICE_HSETEX);
      request.condition = word;
    } else if (!isHexpire() && (expiryUnit(word) >= 0 || word == (command == HSETEX ? KEEPTTL : PERSIST))) {
      if (hasExpiry) return reject(command == HSETEX ? EXPIRY_TWICE_HSETEX : EXPIRY_TWICE_HGETEX);
      hasExpiry = true;
      request.expiry = word == PERSIST ? NEVER : SAME_EXPIRY;
      if (expiryUnit(word) < 0) continue;
      if (left == 0) return reject(EXPIRY_MISSING);
      if (!parseTime(request, arg, expiryUnit(word))) return REJECTED;
      arg = nextArg(arg);
      left--;
    } else {
      errorNaming(UNKNOWN_ARGUMENT, option);
      return REJECTED;
    }
  }
  if (request.fields == 0) return reject(FIELDS_MISSING);
  return hasConflict ? reject(CONDITION_TWICE_HEXPIRE) : PARSED;
}

/** `left` arguments follow the word FIELDS, beginning with `numfields`. */
function parseClause(request: FieldsRequest, numfields: usize, left: u32): u32 {
  if (request.fields != 0) return reject(FIELDS_TWICE);
  if (isHexpire() && left < 2) return reject(FIELDS_EMPTY);
  if (left == 0) return reject(command == HSETEX ? WRONG_ARITY_HSETEX : WRONG_ARITY_HGETEX);
  if (!isInteger(numfields) || lastInteger() < 1 || lastInteger() > i32.MAX_VALUE) {
    return reject(isHexpire() ? NUMFIELDS_INVALID_HEXPIRE : NUMFIELDS_INVALID);
  }
  request.fields = <u32>lastInteger();
  request.offset = <u32>(nextArg(numfields) - frame);
  return request.fields * argumentsPerField() < left ? PARSED : reject(FIELDS_TOO_FEW);
}

/** Returns false after an error reply. */
function parseTime(request: FieldsRequest, arg: usize, unit: u32): bool {
  if (!readInteger(arg)) return false;
  request.expiry = toMilliseconds(lastInteger(), unit);
  if (lastInteger() < 0) error(EXPIRY_NEGATIVE);
  else if (request.expiry == INVALID_TIME || request.expiry - ahead > EXPIRY_MAX) error(invalidTimeText());
  else return true;
  return false;
}

function invalidTimeText(): u32 {
  if (command == HEXPIRE) return INVALID_EXPIRE_HEXPIRE;
  if (command == HPEXPIRE) return INVALID_EXPIRE_HPEXPIRE;
  if (command == HEXPIREAT) return INVALID_EXPIRE_HEXPIREAT;
  if (command == HPEXPIREAT) return INVALID_EXPIRE_HPEXPIREAT;
  return command == HGETEX ? INVALID_EXPIRE_HGETEX : INVALID_EXPIRE_HSETEX;
}
