/** INCR, DECR, INCRBY, DECRBY, INCRBYFLOAT. */
import { parsedInteger, readSigned, writeSigned } from "../../base/decimal";
import { lastInteger, readInteger } from "../../command/arguments";
import { argData, argLength, firstArg, hash, nextArg } from "../../command/context";
import { error, outOfMemory, wrongType } from "../../command/errors";
import { findKey, keyBytes, keyData } from "../../command/key";
import {
  DECREMENT_OVERFLOW, INCREMENT_NOT_FINITE, INCREMENT_OVERFLOW, NOT_A_FLOAT, NOT_AN_INTEGER,
} from "../../generated/texts";
import { noteChange } from "../../keyspace/keys";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import { SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_INCRBY, NOTE_INCRBYFLOAT } from "../../layout/note";
import { failReply } from "../../wire/reply";
import { bulk, integer } from "../../wire/resp";
import { isString, KEEP_EXPIRY, putString } from "./value";
import * as LongDouble from "../../base/long-double";
import { makeSpaceForString } from "./space";

/** Longest text of a 64-bit integer. */
const INTEGER_MAX: u32 = 20;

export function incr(): void {
  add(1);
}

export function decr(): void {
  add(-1);
}

export function incrby(): void {
  if (readInteger(nextArg(firstArg))) add(lastInteger());
}

export function decrby(): void {
  if (!readInteger(nextArg(firstArg))) return;
  if (lastInteger() == i64.MIN_VALUE) error(DECREMENT_OVERFLOW);
  else add(-lastInteger());
}

function add(delta: i64): void {
  if (!makeSpaceForNumber(INTEGER_MAX)) return;
  const item = findKey();
  let n: i64 = 0;
  if (item != 0) {
    if (!isString(item)) {
      wrongType();
      return;
    }
    if (!readSigned(stringData(item), stringLength(item))) {
      error(NOT_AN_INTEGER);
      return;
    }
    n = parsedInteger();
  }
  if ((delta < 0 && n < i64.MIN_VALUE - delta) || (delta > 0 && n > i64.MAX_VALUE - delta)) {
    error(INCREMENT_OVERFLOW);
    return;
  }
  n += delta;
  const length = <u32>(writeSigned(SCRATCH_TEXT, n) - SCRATCH_TEXT);
  if (putNumber(item, length, NOTE_INCRBY)) integer(n);
}

function makeSpaceForNumber(length: u32): bool {
  if (makeSpaceForString(keyBytes(), length, true)) return true;
  outOfMemory();
  return false;
}

/** Sets the key to the text at SCRATCH_TEXT, and emits the note `event`. */
function putNumber(item: usize, length: u32, event: u32): bool {
  if (putString(item, keyData(), keyBytes(), hash, SCRATCH_TEXT, length, KEEP_EXPIRY) == 0) {
    failReply();
    return false;
  }
  noteChange(event);
  return true;
}

export function incrbyfloat(): void {
  const item = findKey();
  if (item != 0 && !isString(item)) {
    wrongType();
    return;
  }
  const delta = nextArg(firstArg);
  if (!LongDouble.read(argData(delta), argLength(delta))) {
    error(NOT_A_FLOAT);
    return;
  }
  LongDouble.keep();
  if (item == 0) LongDouble.zero();
  else if (!LongDouble.read(stringData(item), stringLength(item))) {
    error(NOT_A_FLOAT);
    return;
  }
  if (!LongDouble.addKept()) {
    error(INCREMENT_NOT_FINITE);
    return;
  }
  const length = <u32>(LongDouble.write(SCRATCH_TEXT) - SCRATCH_TEXT);
  if (!makeSpaceForNumber(length)) return;
  // Making space may evict this very key, whose sum would then come back without its expiry.
  const found = findKey();
  if (found == 0 && item != 0) incrbyfloat();
  else if (putNumber(found, length, NOTE_INCRBYFLOAT)) bulk(SCRATCH_TEXT, length);
}
