/** HINCRBY, HINCRBYFLOAT. Both keep the field's expiry. */
import { parsedInteger, readSigned, writeSigned } from "../../base/decimal";
import { span, spanData } from "../../base/span";
import { lastInteger, readInteger } from "../../command/arguments";
import { argData, argLength, argSpan, firstArg, hash, nextArg } from "../../command/context";
import { error } from "../../command/errors";
import { entryExpiry, entryValue, NEVER, valueLength } from "../../dict/entry";
import { noteFieldArguments } from "../../field-notes";
import {
  FIELD_NOT_A_FLOAT, FIELD_NOT_AN_INTEGER, INCREMENT_NOT_FINITE, INCREMENT_OVERFLOW, NOT_A_FLOAT, VALUE_NOT_FINITE,
} from "../../generated/texts";
import { TYPE_HASH } from "../../keyspace/item";
import { noteChange } from "../../keyspace/keys";
import { SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_HINCRBY, NOTE_HINCRBYFLOAT } from "../../layout/note";
import { closeWrite, findElement, openForWrite, putElement, WRITE_FAILED } from "../../value/edit";
import { bulk, integer } from "../../wire/resp";
import * as LongDouble from "../../base/long-double";

export function hincrby(): void {
  const field = nextArg(firstArg);
  if (!readInteger(nextArg(field))) return;
  const delta = lastInteger();
  if (!openForWrite(firstArg, hash, TYPE_HASH, 1, true)) return;
  const entry = findElement(argSpan(field));
  if (entry != 0 && !readSigned(spanData(entryValue(entry)), valueLength(entry))) {
    closeWithError(FIELD_NOT_AN_INTEGER);
    return;
  }
  const n = entry == 0 ? 0 : parsedInteger();
  if (delta < 0 ? n < i64.MIN_VALUE - delta : n > i64.MAX_VALUE - delta) {
    closeWithError(INCREMENT_OVERFLOW);
    return;
  }
  const length = <u32>(writeSigned(SCRATCH_TEXT, n + delta) - SCRATCH_TEXT);
  if (closeWithNumber(entry, length, NOTE_HINCRBY)) integer(n + delta);
}

export function hincrbyfloat(): void {
  const field = nextArg(firstArg);
  const delta = nextArg(field);
  const isNumber = LongDouble.read(argData(delta), argLength(delta));
  if (!isNumber || LongDouble.isInfinite()) {
    error(isNumber ? VALUE_NOT_FINITE : NOT_A_FLOAT);
    return;
  }
  LongDouble.keep();
  LongDouble.zero();
  if (!openForWrite(firstArg, hash, TYPE_HASH, 1, true)) return;
  const entry = findElement(argSpan(field));
  if (entry != 0 && !LongDouble.read(spanData(entryValue(entry)), valueLength(entry))) {
    closeWithError(FIELD_NOT_A_FLOAT);
    return;
  }
  if (!LongDouble.addKept()) {
    closeWithError(INCREMENT_NOT_FINITE);
    return;
  }
  const length = <u32>(LongDouble.write(SCRATCH_TEXT) - SCRATCH_TEXT);
  if (closeWithNumber(entry, length, NOTE_HINCRBYFLOAT)) bulk(SCRATCH_TEXT, length);
}

function closeWithError(id: u32): void {
  closeWrite();
  error(id);
}

/** Sets the field, whose entry is `old` or 0, to the text at SCRATCH_TEXT. Returns false if out of memory. */
function closeWithNumber(old: usize, length: u32, event: u32): bool {
  putElement(argSpan(nextArg(firstArg)), span(SCRATCH_TEXT, length), old == 0 ? NEVER : entryExpiry(old));
  if (closeWrite() == WRITE_FAILED) return false;
  noteChange(event);
  noteFieldArguments(event, 1);
  return true;
}
