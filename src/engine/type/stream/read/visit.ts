/**
 * What XREAD and XREADGROUP do on the shard of their current key. Another shard works on a copy of the request, and
 * writes into its own reply area; the home then copies both back. Errors are left in the request's `outcome`.
 */
import { span, spanData, spanLength } from "../../../base/span";
import { argData, argLength, argSpan, frame, isFrozen, root } from "../../../command/context";
import {
  INVALID_STREAM_ID, OK, OUT_OF_MEMORY, WRONG_TYPE, XREAD_GROUP_ID, XREADGROUP_LAST_ID, XREADGROUP_NO_GROUP,
} from "../../../generated/texts";
import { isAtOnce } from "../../../job/at-once";
import { allocateZeroedJob, JOB_SIZE } from "../../../job/job";
import { TYPE_STREAM, typeOf } from "../../../keyspace/item";
import { find } from "../../../keyspace/keys";
import { SCRATCH_EMPTY, SCRATCH_TEXT } from "../../../layout/memory";
import { keepUntilEnd } from "../../../cross-shard/part";
import { copyFrom, onShard, thisShard } from "../../../cross-shard/remote";
import { free } from "../../../memory/heap";
import { setTreeFailed } from "../../../tree/change";
import { formatTrees } from "../../../tree/version";
import { hashOfKey } from "../../../value/multi-pop";
import { makeSpaceForElements } from "../../../value/store";
import { treesOf } from "../../../value/value";
import { ensureSpace, failed, moveOut, out, references, rewind } from "../../../wire/reply";
import { searchGroup, wasNameFound } from "../store/groups";
import { metaOf, Stream, streamFormat } from "../store/stream";
import { DOLLAR, GREATER, isId, peekArg, PLUS, symbolOf } from "../task/parse";
import { advanceTask, lookUpStream, pinStream, releaseTask } from "../task/run";
import { beginTaskStep, DELIVERS, goTo, keyOfTask, READS, rewindReply, taskBudget } from "../task/task";
import { beginReading, Reader } from "./reader";
import { ReadRequest } from "./request";

type Action = (request: ReadRequest) => void;

/** After the text of an ID. */
const REQUEST_COPY: u32 = SCRATCH_TEXT + 64;
/** A call through the host, with its copies. */
const REMOTE_COST: u32 = 1024;

export function visit(request: ReadRequest, action: Action): void {
  const shard = request.shard;
  if (shard == thisShard()) return action(request);
  request.budgetLeft = taskBudget;
  onShard(shard, serveVisit, changetype<usize>(action), thisShard(), changetype<usize>(request));
  copyFrom(changetype<usize>(request), shard, REQUEST_COPY, JOB_SIZE);
  beginTaskStep(request.budgetLeft - REMOTE_COST, false);
  const length = spanLength(request.output);
  if (length == 0 || !ensureSpace(length)) return;
  copyFrom(out, shard, spanData(request.output), length);
  moveOut(out + length);
}

function serveVisit(action: usize, home: usize, original: usize): i64 {
  const request = changetype<ReadRequest>(REQUEST_COPY);
  const start = out;
  copyFrom(REQUEST_COPY, <u32>home, original, JOB_SIZE);
  beginTaskStep(request.budgetLeft, false);
  changetype<Action>(action)(request);
  request.budgetLeft = taskBudget;
  request.output = span(start, <u32>(out - start));
  return 0;
}

/** Checks the key's type, its group and its ID. */
export function checkKey(request: ReadRequest): void {
  const key = keyOfTask(request);
  const item = find(root, argData(key), argLength(key), hashOfKey(key));
  if (item != 0 && typeOf(item) != TYPE_STREAM) request.outcome = WRONG_TYPE;
  else request.outcome = checkStream(request, item == 0 ? formatTrees(SCRATCH_EMPTY, streamFormat()) : treesOf(item));
}

function checkStream(request: ReadRequest, s: Stream): u32 {
  const hasGroup = request.groupOffset != 0;
  if (hasGroup) {
    searchGroup(s, argSpan(frame + request.groupOffset));
    if (!wasNameFound) return XREADGROUP_NO_GROUP;
  }
  const symbol = symbolOf(peekArg(request));
  if (symbol == DOLLAR || symbol == PLUS) return hasGroup ? XREADGROUP_LAST_ID : OK;
  if (symbol == GREATER) return hasGroup ? OK : XREAD_GROUP_ID;
  return isId(peekArg(request)) ? OK : INVALID_STREAM_ID;
}

/** Starts or continues the key's reader. When it is no longer busy, it remains only if it has something to reply. */
export function runReader(request: ReadRequest): void {
  request.isReaderBusy = false;
  if (request.reader == 0) request.outcome = startReader(request);
  if (request.reader == 0) return;
  const reader = changetype<Reader>(request.reader);
  if (request.outcome == OK) {
    reader.request = request;
    request.isReaderBusy = !advanceTask(reader);
    if (!failed && (request.isReaderBusy || reader.replyPhase != 0) && pinStream(reader)) return keep(request, reader);
    if (failed) request.outcome = OUT_OF_MEMORY;
    // Only this key has failed.
    rewind(out, references);
    setTreeFailed(false);
  }
  if (!reader.isKept) freeReader(request.reader);
  request.reader = 0;
}

function startReader(request: ReadRequest): u32 {
  // Thousands of readers would not fit into the reserve.
  if (!isAtOnce(request)) makeSpaceForElements(1);
  request.reader = allocateZeroedJob();
  if (request.reader == 0) return OUT_OF_MEMORY;
  const reader = changetype<Reader>(request.reader);
  reader.effect = request.groupOffset == 0 || isFrozen ? READS : DELIVERS;
  reader.time = request.time;
  reader.keyOffset = request.keyOffset;
  reader.isRemote = changetype<usize>(request) == REQUEST_COPY;
  goTo(reader, beginReading);
  const outcome = lookUpStream(reader);
  if (outcome != OK) return outcome;
  request.lastId = metaOf(reader.stream).lastId;
  return checkStream(request, reader.stream);
}

function keep(request: ReadRequest, reader: Reader): void {
  if (!reader.isRemote || reader.isKept) return;
  reader.isKept = true;
  if (keepUntilEnd(request.reader, freeReader)) return;
  request.reader = 0;
  request.outcome = OUT_OF_MEMORY;
}

export function freeReader(reader: usize): void {
  releaseTask(changetype<Reader>(reader));
  free(reader);
}

/** Starts or continues the reader's part of the reply. */
export function runReaderReply(request: ReadRequest): void {
  const reader = changetype<Reader>(request.reader);
  if (!request.isReaderBusy) rewindReply(reader);
  request.isReaderBusy = !advanceTask(reader);
}
