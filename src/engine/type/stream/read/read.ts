/**
 * XREAD and XREADGROUP. They check all keys, run a reader for each, and then let the readers reply. The request's
 * results are those readers; while there is none, they are the IDs that `$` and `+` stand for if the command waits.
 */
import { firstOf, pair, secondOf } from "../../../base/pair";
import { spanData, spanLength } from "../../../base/span";
import { argLength, argSpan, frame, frameVersion, nextArg, protocol } from "../../../command/context";
import { noteNoMemory } from "../../../command/errors";
import { OK, OUT_OF_MEMORY, XREADGROUP_NO_GROUP } from "../../../generated/texts";
import { isAtOnce } from "../../../job/at-once";
import { PROTOCOL_RESP3 } from "../../../layout/batch";
import { ownerOf, thisShard } from "../../../cross-shard/remote";
import { noteLostWrite } from "../../../lost-write";
import { state } from "../../../state";
import { hasTreeFailed } from "../../../tree/change";
import { clearTree } from "../../../tree/version";
import { fixArgument, retryAfter, waitFor } from "../../../wait/attempt";
import { failReply } from "../../../wire/reply";
import { array, map, nilArray } from "../../../wire/resp";
import { zeroId } from "../store/id";
import { replyName, textOfId } from "../task/output";
import { DOLLAR, errorShowing, peekArg, PLUS, symbolOf, takeArg } from "../task/parse";
import { appendResult, firstResult, readResult, resultsOf, secondResult } from "../task/results";
import { ARGS_PER_PHASE, releaseTask } from "../task/run";
import { beginReply, goTo, keyOfTask, spendBudget } from "../task/task";
import { isReplyFull } from "./limits";
import { NOT_GIVEN, ReadRequest, takeReadOptions } from "./request";
import { checkKey, freeReader, runReader, runReaderReply, visit } from "./visit";

export function xread(request: ReadRequest): void {
  request.releaseFunction = changetype<usize>(release);
  if (takeReadOptions(request)) findIds(request);
}

function release(request: ReadRequest): void {
  if (request.replyPhase == 0 && request.reader != 0) closeReader(request);
  while (request.closed < request.total) {
    selectReader(request, request.closed++);
    closeReader(request);
  }
  releaseTask(request);
}

/** Other shards free their own readers. */
function closeReader(request: ReadRequest): void {
  if (request.shard == thisShard()) freeReader(request.reader);
}

function findIds(request: ReadRequest): void {
  for (let i = min(request.argsLeft - request.keys, ARGS_PER_PHASE); i != 0; i--) takeArg(request);
  if (request.argsLeft != request.keys) return goTo(request, findIds);
  request.idsOffset = request.argOffset;
  rewindKeys(request);
  // A reader checks its own key.
  goTo(request, request.keys == 1 ? readNextKey : checkNextKey);
}

function rewindKeys(request: ReadRequest): void {
  request.keyOffset = request.keysOffset;
  request.argOffset = request.idsOffset;
  request.argsLeft = request.keys;
}

/** Returns whether there is another key. */
function passKey(request: ReadRequest): bool {
  spendBudget(argLength(keyOfTask(request)));
  request.keyOffset = <u32>(nextArg(keyOfTask(request)) - frame);
  takeArg(request);
  return request.argsLeft != 0;
}

function checkNextKey(request: ReadRequest): void {
  request.shard = ownerOf(keyOfTask(request));
  visit(request, checkKey);
  if (request.outcome != OK) return stop(request);
  if (passKey(request)) return goTo(request, checkNextKey);
  rewindKeys(request);
  goTo(request, readNextKey);
}

function readNextKey(request: ReadRequest): void {
  request.shard = ownerOf(keyOfTask(request));
  visit(request, runReader);
  if (request.outcome != OK) return stop(request);
  if (request.wouldWrite) return nilArray();
  if (request.isReaderBusy) return goTo(request, readNextKey);
  const symbol = symbolOf(peekArg(request));
  if (request.reader != 0) {
    addReader(request);
  } else if (request.total == 0 && request.timeout != NOT_GIVEN && (symbol == DOLLAR || symbol == PLUS)) {
    appendResult(request, request.lastId, request.argOffset);
  }
  goTo(request, passKey(request) && !isReplyFull(request) ? readNextKey : conclude);
}

function addReader(request: ReadRequest): void {
  if (request.total == 0) clearTree(resultsOf(request));
  appendResult(request, zeroId(), <i64>pair(<u32>request.reader, request.shard), request.keyOffset);
  if (hasTreeFailed) return;
  request.total++;
  request.reader = 0;
}

function selectReader(request: ReadRequest, rank: u32): void {
  readResult(request, rank);
  request.reader = firstOf(firstResult);
  request.shard = secondOf(firstResult);
  request.keyOffset = <u32>secondResult;
}

/** Ends at a key that has failed. Entries that earlier keys have delivered must still reach the client. */
function stop(request: ReadRequest): void {
  const outcome = request.outcome;
  if (request.total != 0 && request.groupOffset != 0) {
    if (state().dryRunPages != 0) noteNoMemory();
    else if (frameVersion() != 0) noteLostWrite();
    conclude(request);
  } else if (outcome == OUT_OF_MEMORY) {
    failReply();
  } else if (outcome == XREADGROUP_NO_GROUP) {
    errorShowing(outcome, keyOfTask(request), frame + request.groupOffset);
  } else {
    errorShowing(outcome, peekArg(request), peekArg(request));
  }
}

function conclude(request: ReadRequest): void {
  request.pinsReads = true;
  if (request.total != 0) return beginReply(request, replyStreams);
  if (request.timeout != NOT_GIVEN) wait(request);
  nilArray();
}

function wait(request: ReadRequest): void {
  for (let rank: u32 = 0; rank < request.resultCount; rank++) {
    const id = textOfId(readResult(request, rank));
    fixArgument(frame + <u32>firstResult, spanData(id), spanLength(id));
  }
  if (request.untilIdle != 0) retryAfter(request.untilIdle);
  waitFor(request.timeout);
}

function replyStreams(request: ReadRequest): void {
  if (protocol == PROTOCOL_RESP3) map(request.total);
  else array(request.total);
  request.rank = 0;
  request.isReaderBusy = false;
  replyKey(request);
}

function replyKey(request: ReadRequest): void {
  selectReader(request, request.rank++);
  if (protocol != PROTOCOL_RESP3) array(2);
  replyName(argSpan(keyOfTask(request)));
  goTo(request, replyEntries);
}

function replyEntries(request: ReadRequest): void {
  visit(request, runReaderReply);
  if (request.isReaderBusy) return goTo(request, replyEntries);
  // After the first step the reply cannot begin again, so the reader is no longer needed.
  if (!isAtOnce(request)) {
    closeReader(request);
    request.closed++;
  }
  if (request.rank < request.total) goTo(request, replyKey);
}
