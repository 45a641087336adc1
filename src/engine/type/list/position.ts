/** LPOS. With COUNT it searches twice, for the length of the reply and for its content, and so needs no memory. */
import { COUNT, wordOf } from "../../base/words";
import { isInteger, lastInteger } from "../../command/arguments";
import { argc, argSpan, firstArg, frame, nextArg } from "../../command/context";
import { error, outOfMemory } from "../../command/errors";
import {
  LPOS_COUNT_NEGATIVE, LPOS_MAXLEN_NEGATIVE, LPOS_RANK_ZERO, NOT_AN_INTEGER, NOT_NEGATABLE, SYNTAX,
} from "../../generated/texts";
import { isAtOnce, mayReply, tryAtOnce } from "../../job/at-once";
import { startSteps } from "../../job/job";
import { pinTrees } from "../../tree/version";
import { readTrees, releaseTreeJob } from "../../value/tree-jobs";
import { array, integer, nil } from "../../wire/resp";
import { elementsOf, listFormat } from "./list";
import { beginSearch, findNext, matchRank, SEARCH_STEP, SearchJob } from "./search";

const WORD_RANK: u64 = 0x6b6e6172;
const WORD_MAXLEN: u64 = 0x6e656c78616d;
const OPTIONS_PER_STEP: u32 = 2048;

@unmanaged
class PositionJob extends SearchJob {
  /** Offset of the next option in the frame, and the arguments from there on. */
  argOffset: u32;
  argsLeft: u32;
  /** Matches still to skip, to find at most, and found. While listing, `found` counts down. */
  skipped: u32;
  most: u32;
  found: u32;
  firstMatch: u32;
  maxLength: u32;
  fromRight: bool;
  hasCount: bool;
  isListing: bool;
}

export function lpos(): void {
  const job = startSteps<PositionJob>(stepPosition, (done: PositionJob): void => releaseTreeJob(done));
  if (job == null) {
    outOfMemory();
    return;
  }
  job.argOffset = <u32>(nextArg(nextArg(firstArg)) - frame);
  job.argsLeft = argc - 2;
  job.most = 1;
  job.maxLength = u32.MAX_VALUE;
  tryAtOnce(job);
}

function stepPosition(job: PositionJob): bool {
  for (let i: u32 = 0; job.argsLeft != 0; i++) {
    if (i == OPTIONS_PER_STEP) return false;
    if (!readOption(job)) return true;
  }
  if (job.pinned == null && !pinList(job)) return true;
  job.budget = SEARCH_STEP;
  if (!job.isListing && !countMatches(job)) return false;
  if (job.hasCount) return listMatches(job);
  if (job.found == 0) nil();
  else integer(job.firstMatch);
  return true;
}

function refuse(problem: u32): bool {
  error(problem);
  return false;
}

/** Returns false after an error reply. */
function readOption(job: PositionJob): bool {
  const word = wordOf(frame + job.argOffset);
  if (job.argsLeft == 1 || (word != WORD_RANK && word != COUNT && word != WORD_MAXLEN)) return refuse(SYNTAX);
  const operand = nextArg(frame + job.argOffset);
  job.argOffset = <u32>(nextArg(operand) - frame);
  job.argsLeft -= 2;
  const isNumber = isInteger(operand);
  const n = lastInteger();
  const magnitude = n == 0 ? u32.MAX_VALUE : <u32>min<i64>(abs(n), u32.MAX_VALUE);
  if (word == WORD_RANK) {
    if (!isNumber) return refuse(NOT_AN_INTEGER);
    if (n == 0 || n == i64.MIN_VALUE) return refuse(n == 0 ? LPOS_RANK_ZERO : NOT_NEGATABLE);
    job.fromRight = n < 0;
    job.skipped = magnitude - 1;
  } else if (!isNumber || n < 0) {
    return refuse(word == COUNT ? LPOS_COUNT_NEGATIVE : LPOS_MAXLEN_NEGATIVE);
  } else if (word == COUNT) {
    job.hasCount = true;
    job.most = magnitude;
  } else {
    job.maxLength = magnitude;
  }
  return true;
}

/** Returns false after an error reply. */
function pinList(job: PositionJob): bool {
  const list = readTrees(listFormat());
  if (list == null) return false;
  job.pinned = pinTrees(list);
  job.pinsReads = true;
  beginSearch(job, elementsOf(list), job.fromRight);
  job.left = min(job.left, job.maxLength);
  if (job.pinned == null) outOfMemory();
  return job.pinned != null;
}

function nextMatch(job: PositionJob): bool {
  return findNext(job, elementsOf(job.pinned), argSpan(nextArg(firstArg)));
}

/** Returns whether all are counted. */
function countMatches(job: PositionJob): bool {
  while (nextMatch(job)) {
    if (job.skipped != 0) job.skipped--;
    else if (job.found++ == 0) job.firstMatch = matchRank(job);
    if (job.found == job.most) job.left = 0;
  }
  return job.left == 0;
}

function listMatches(job: PositionJob): bool {
  if (!job.isListing) {
    // The second search costs no more than the first. What `tryAtOnce` writes must be the whole reply.
    if (isAtOnce(job) && job.budget < SEARCH_STEP / 2) return false;
    job.isListing = true;
    job.rank = job.firstMatch;
    job.left = u32.MAX_VALUE;
    array(job.found);
  }
  for (; job.found != 0 && mayReply(job) && nextMatch(job); job.found--) integer(matchRank(job));
  return job.found == 0;
}
