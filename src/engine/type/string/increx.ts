/**
 * INCREX: an increment with bounds and an expiry. It replies with the new value and the increment that it applied. The
 * functions here that return a bool return false after an error reply.
 */
import { copyBytes } from "../../base/bytes";
import { parsedInteger, readSigned, writeSigned } from "../../base/decimal";
import { isInteger, lastInteger } from "../../command/arguments";
import { argData, argLength, firstArg, hash, now, protocol, root } from "../../command/context";
import { findKey } from "../../command/key";
import {
  INCREX_APPLIED_INFINITE, INCREX_APPLIED_OVERFLOW, INCREX_BOUNDS, INCREX_LBOUND_FLOAT, INCREX_LBOUND_INTEGER,
  INCREX_UBOUND_FLOAT, INCREX_UBOUND_INTEGER, INCREX_VALUE_INFINITE, NOT_A_FLOAT, NOT_AN_INTEGER, WRONG_TYPE,
} from "../../generated/texts";
import { lastSlot, noteChange, removeItem } from "../../keyspace/keys";
import { expiryOrNone } from "../../keyspace/link";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import { PROTOCOL_RESP3 } from "../../layout/batch";
import { SCRATCH_ENTRY, SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_DEL, NOTE_EXPIRE, NOTE_INCRBY, NOTE_INCRBYFLOAT, NOTE_PERSIST } from "../../layout/note";
import { noteKey } from "../../notify";
import { ensureSpace, moveOut, out } from "../../wire/reply";
import { array, bulk, integer } from "../../wire/resp";
import { IncrexOptions, readIncrexOptions, refuseIncrex, resolveExpiry } from "./increx-options";
import { replaceString } from "./put";
import { isString, KEEP_EXPIRY, NO_EXPIRY } from "./value";
import * as LongDouble from "../../base/long-double";

export function increx(): void {
  const options = readIncrexOptions();
  if (options == null) return;
  if (options.isFloat) addFloat(options);
  else addInteger(options);
}

function addInteger(options: IncrexOptions): bool {
  const delta = options.increment == 0 ? 1 : lastInteger();
  if (options.lower != 0 && !isInteger(options.lower)) return refuseIncrex(INCREX_LBOUND_INTEGER);
  const lower = options.lower == 0 ? i64.MIN_VALUE : lastInteger();
  if (options.upper != 0 && !isInteger(options.upper)) return refuseIncrex(INCREX_UBOUND_INTEGER);
  const upper = options.upper == 0 ? i64.MAX_VALUE : lastInteger();
  if (lower > upper) return refuseIncrex(INCREX_BOUNDS);
  if (!resolveExpiry(options)) return false;

  const item = findKey();
  if (item != 0 && !isString(item)) return refuseIncrex(WRONG_TYPE);
  if (item != 0 && !readSigned(stringData(item), stringLength(item))) return refuseIncrex(NOT_AN_INTEGER);
  const old = item == 0 ? 0 : parsedInteger();
  const sum = old + delta;
  const overflows = (sum < old) != (delta < 0);
  let result = overflows ? (delta < 0 ? lower : upper) : max(lower, min(sum, upper));
  if ((overflows || result != sum) && !options.saturates) result = old;
  else if ((result < old) != (result - old < 0)) return refuseIncrex(INCREX_APPLIED_OVERFLOW);
  else if (!putResult(options, item, writeSigned(SCRATCH_TEXT, result))) return false;
  array(2);
  integer(result);
  integer(result - old);
  return true;
}

/** Saves the current long double in one of several places, which are valid until space is made. */
function putAside(place: u32): LongDouble.Saved {
  const saved = changetype<LongDouble.Saved>(SCRATCH_ENTRY + place * 16);
  LongDouble.save(saved);
  return saved;
}

/** Makes a bound the current long double. Unlike the others, it writes no error. */
function readBound(arg: usize, isLower: bool): bool {
  if (arg != 0) return LongDouble.read(argData(arg), argLength(arg));
  LongDouble.largest();
  if (isLower) LongDouble.negate();
  return true;
}

function addFloat(options: IncrexOptions): bool {
  // The parser has left the increment as the current number.
  LongDouble.keep();
  if (!readBound(options.lower, true)) return refuseIncrex(INCREX_LBOUND_FLOAT);
  const lower = putAside(0);
  if (!readBound(options.upper, false)) return refuseIncrex(INCREX_UBOUND_FLOAT);
  const upper = putAside(1);
  if (LongDouble.isBelow(upper, lower)) return refuseIncrex(INCREX_BOUNDS);
  if (!resolveExpiry(options)) return false;

  const item = findKey();
  if (item == 0) LongDouble.zero();
  else if (!isString(item)) return refuseIncrex(WRONG_TYPE);
  else if (!LongDouble.read(stringData(item), stringLength(item))) return refuseIncrex(NOT_A_FLOAT);
  if (LongDouble.isInfinite()) return refuseIncrex(INCREX_VALUE_INFINITE);
  const old = putAside(2);
  LongDouble.addKept();
  const sum = putAside(3);
  const clamped = clamp(sum, lower, upper);
  const isRejected = clamped != sum && !options.saturates;

  LongDouble.recall(isRejected ? old : clamped);
  const end = LongDouble.isInfinite() ? 0 : LongDouble.write(SCRATCH_TEXT);
  LongDouble.keep();
  LongDouble.recall(old);
  LongDouble.negate();
  if (!LongDouble.addKept()) return refuseIncrex(INCREX_APPLIED_INFINITE);
  if (!isRejected && !putResult(options, item, end)) return false;
  array(2);
  replyFloat(end);
  replyFloat(LongDouble.write(SCRATCH_TEXT));
  return true;
}

/** An infinite sum is out of bounds even if the bound is infinite. */
function clamp(sum: LongDouble.Saved, lower: LongDouble.Saved, upper: LongDouble.Saved): LongDouble.Saved {
  if (sum.infinite) return sum.negative ? lower : upper;
  return LongDouble.isBelow(sum, lower) ? lower : LongDouble.isBelow(upper, sum) ? upper : sum;
}

/** Replies with the text from SCRATCH_TEXT to `end`, as a double in RESP3. */
function replyFloat(end: usize): void {
  const length = <u32>(end - SCRATCH_TEXT);
  if (protocol != PROTOCOL_RESP3) {
    bulk(SCRATCH_TEXT, length);
  } else if (ensureSpace(length + 3)) {
    store<u8>(out, 0x2c);
    copyBytes(out + 1, SCRATCH_TEXT, length);
    store<u16>(out + 1 + length, 0x0a0d);
    moveOut(out + length + 3);
  }
}

/** Sets the key, just found as `item` (or 0), to the text from SCRATCH_TEXT to `end`. A past expiry deletes it. */
function putResult(options: IncrexOptions, item: usize, end: usize): bool {
  const before = item == 0 ? NO_EXPIRY : expiryOrNone(item);
  const keeps = options.expiry == KEEP_EXPIRY || (options.keepsOldExpiry && before != NO_EXPIRY);
  const expiry = keeps ? before : options.expiry;
  if (expiry != NO_EXPIRY && expiry <= now) {
    if (item == 0) return true;
    removeItem(root, lastSlot(), hash, item);
    noteChange(NOTE_DEL);
    return true;
  }
  const event = options.isFloat ? NOTE_INCRBYFLOAT : NOTE_INCRBY;
  if (replaceString(firstArg, SCRATCH_TEXT, <u32>(end - SCRATCH_TEXT), expiry) == 0) return false;
  noteChange(event);
  if (!keeps && expiry != NO_EXPIRY) noteKey(NOTE_EXPIRE);
  else if (expiry != before) noteKey(NOTE_PERSIST);
  return true;
}
