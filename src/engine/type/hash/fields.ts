/** The writes with a FIELDS clause: the HEXPIRE family, HPERSIST, HGETEX, HSETEX, HGETDEL. */
import { argc, argSpan, command, firstArg, frame, hash, nextArg } from "../../command/context";
import { outOfMemory, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { findEntry } from "../../dict/dict";
import { valueLength } from "../../dict/entry";
import { HGETDEL, HPERSIST, HSETEX } from "../../generated/commands";
import { startSteps, SteppedJob } from "../../job/job";
import { TYPE_HASH, typeOf } from "../../keyspace/item";
import { FRAME_SIZE } from "../../layout/batch";
import { FIELD_OUTCOMES } from "../../layout/memory";
import { outStructure } from "../../state";
import {
  BYTES_AT_ONCE, closeWrite, ELEMENTS_AT_ONCE, findElement, hasEditFailed, openForWrite,
} from "../../value/edit";
import { makeSpaceForElements } from "../../value/store";
import { dictOf } from "../../value/value";
import { COPY_MAX } from "../../wire/reply";
import { array, integer } from "../../wire/resp";
import { startFieldsJob } from "./fields-job";
import { FIELDS_SKIPPED_AT_ONCE, NEEDS_FIELDS_END, PARSED, parseRequest, skipFields } from "./parse";
import { replyValue } from "./read";
import {
  allowsWrite, changeField, FieldsRequest, hasPrecondition, noteFields, repliesNumber, repliesValues, replyNumber,
} from "./request";

/** `fieldsEnd`: see `parseRequest`. */
export function writeFields(fieldsEnd: usize = 0): void {
  // Expiries take memory too, but only HSETEX is refused for lack of it.
  if (command != HSETEX && command != HGETDEL && command != HPERSIST) makeSpaceForElements(1);
  const item = findKey();
  const isWrongType = item != 0 && typeOf(item) != TYPE_HASH;
  const request = outStructure<FieldsRequest>();
  // Only HSETEX reports bad arguments before a wrong type.
  const result = isWrongType && command != HSETEX ? PARSED : parseRequest(request, fieldsEnd);
  if (result == NEEDS_FIELDS_END) startSkip(request);
  if (result != PARSED) return;
  if (isWrongType) wrongType();
  else if (isShort(request, item)) writeAtOnce(request);
  else startFieldsJob(request, item);
}

/** HDEL as such a write, which unlike `writeElements` remembers the fields that it has changed. */
export function deleteNamingFields(): void {
  const item = findKey();
  if (item != 0 && typeOf(item) != TYPE_HASH) return wrongType();
  const request = outStructure<FieldsRequest>();
  memory.fill(changetype<usize>(request), 0, offsetof<FieldsRequest>());
  request.offset = <u32>(nextArg(firstArg) - frame);
  request.fields = argc - 1;
  if (isShort(request, item)) writeAtOnce(request);
  else startFieldsJob(request, item);
}

/** Whether the work fits a slice and the reply fits its area, so that replying cannot fail after the change. */
function isShort(request: FieldsRequest, item: usize): bool {
  if (request.fields > ELEMENTS_AT_ONCE || load<u32>(frame, FRAME_SIZE) > BYTES_AT_ONCE) return false;
  if (item == 0 || request.fields == 1 || !repliesValues()) return true;
  let bytes: u32 = 0;
  for (let i: u32 = 0, field = frame + request.offset; i < request.fields; i++, field = nextArg(field)) {
    const entry = findEntry(dictOf(item), argSpan(field));
    if (entry != 0) bytes += min(valueLength(entry), COPY_MAX);
  }
  return bytes <= 2 * COPY_MAX;
}

function writeAtOnce(request: FieldsRequest): void {
  if (!openForWrite(firstArg, hash, TYPE_HASH, request.fields, command == HSETEX)) return;
  const fields: u32 = hasPrecondition(request) && !allowsAll(request) ? 0 : request.fields;
  if (!repliesNumber()) array(fields);
  let field = frame + request.offset;
  for (let i: u32 = 0; i < fields && !hasEditFailed; i++, field = skipFields(field, 1)) {
    const entry = findElement(argSpan(field));
    if (repliesValues()) replyValue(entry);
    const outcome = changeField(request, field, entry);
    store<i8>(FIELD_OUTCOMES + i, outcome);
    if (!repliesValues() && !repliesNumber()) integer(outcome);
  }
  if (repliesNumber()) replyNumber(request);
  noteFields(request, closeWrite(), FIELD_OUTCOMES);
}

function allowsAll(request: FieldsRequest): bool {
  for (let i: u32 = 0, field = frame + request.offset; i < request.fields; i++, field = skipFields(field, 1)) {
    if (!allowsWrite(request, field)) return false;
  }
  return true;
}

/** Finds the options that follow the fields. */
@unmanaged
class SkipJob extends SteppedJob {
  offset: u32;
  left: u32;
}

function startSkip(request: FieldsRequest): void {
  const job = startSteps<SkipJob>(stepSkip, (): void => {});
  if (job == null) {
    outOfMemory();
    return;
  }
  job.offset = request.offset;
  job.left = request.fields;
}

function stepSkip(job: SkipJob): bool {
  const fields = min(job.left, FIELDS_SKIPPED_AT_ONCE);
  job.offset = <u32>(skipFields(frame + job.offset, fields) - frame);
  job.left -= fields;
  if (job.left == 0) writeFields(frame + job.offset);
  return job.left == 0;
}
