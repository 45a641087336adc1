/**
 * SSCAN and HSCAN. The cursor is the hash of the next name, and a call returns all names of a hash or none. So an
 * element that exists throughout a scan is returned exactly once, unless the key is replaced by a small value.
 * As in Redis, a value with a compact encoding is returned whole.
 */
import { parsedInteger, readCursor } from "../base/decimal";
import { matchesGlob } from "../base/glob";
import { EMPTY_SPAN, Span, spanData, spanLength } from "../base/span";
import { COUNT, MATCH, NOVALUES, wordOf } from "../base/words";
import { lastInteger, readInteger } from "../command/arguments";
import { argc, argData, argLength, argSpan, firstArg, frame, nextArg, now } from "../command/context";
import { error, outOfMemory, syntaxError, wrongType } from "../command/errors";
import { readKey } from "../command/key";
import { advance, cursorEntry, cursorHash, rankOfHash, seek } from "../dict/cursor";
import { entryExpiry, entryName, entryValue } from "../dict/entry";
import { asTrie, Dict, HASHTABLE, isTrie } from "../dict/header";
import { freeDict, pinDict } from "../dict/version";
import { INVALID_CURSOR, NOVALUES_WITHOUT_HASH } from "../generated/texts";
import { isAtOnce, mayReply, tryAtOnce } from "../job/at-once";
import { cancelStartedJob, startSteps, SteppedJob } from "../job/job";
import { TYPE_HASH, typeOf } from "../keyspace/item";
import { array, bulkInteger } from "../wire/resp";
import { REPLY_BUDGET, replySpan } from "./read";
import { dictOf } from "./value";

const DEFAULT_COUNT: u32 = 10;
const VISIT_COST: i32 = 48;

/** Takes two passes over its ranks, because the reply begins with the number of matches. */
@unmanaged
class ScanJob extends SteppedJob {
  dict: Dict | null;
  /** Elements that expire by this time are left out. */
  time: i64;
  /** The ranks to visit, and the next of them. */
  from: u32;
  end: u32;
  rank: u32;
  matches: u32;
  /** Offset of the pattern in the frame; 0 for none. */
  patternOffset: u32;
  withValues: bool;
  isCounted: bool;
}

export function scanElements(type: u32): void {
  const arg = nextArg(firstArg);
  if (!readCursor(argData(arg), argLength(arg))) {
    error(INVALID_CURSOR);
    return;
  }
  const fromHash = <u32>parsedInteger();
  const item = readKey();
  if (item == 0) replyHeader(0, 0);
  else if (typeOf(item) != type) wrongType();
  else if (!startScan(dictOf(item), fromHash)) cancelStartedJob();
}

/** Returns false after an error reply. */
function startScan(dict: Dict, fromHash: u32): bool {
  const job = startSteps<ScanJob>(stepScan, (done: ScanJob): void => freeDict(done.dict));
  if (job != null) job.dict = pinDict(dict);
  if (job == null || job.dict == null) {
    outOfMemory();
    return false;
  }
  const wanted = readOptions(job, dict.type == TYPE_HASH);
  if (wanted == 0) return false;
  job.pinsReads = true;
  job.time = now;
  job.end = dict.count;
  if (isTrie(dict) && dict.encoding == HASHTABLE) {
    job.from = rankOfHash(asTrie(dict), fromHash);
    const lastHash = wanted < dict.count - job.from ? cursorHash(seek(dict, job.from + wanted - 1)) : u32.MAX_VALUE;
    if (lastHash != u32.MAX_VALUE) job.end = rankOfHash(asTrie(dict), lastHash + 1);
  }
  job.rank = job.from;
  job.isCounted = job.patternOffset == 0 && dict.expiring == 0;
  if (job.isCounted) job.matches = job.end - job.from;
  tryAtOnce(job);
  return true;
}

/** Returns COUNT, or 0 after an error reply. */
function readOptions(job: ScanJob, isHash: bool): u32 {
  let wanted = DEFAULT_COUNT;
  let arg = nextArg(firstArg);
  job.withValues = isHash;
  for (let i: u32 = 2; i < argc && wanted != 0; i++) {
    arg = nextArg(arg);
    const word = wordOf(arg);
    if (word == NOVALUES && !isHash) {
      error(NOVALUES_WITHOUT_HASH);
      return 0;
    }
    if (word == NOVALUES) {
      job.withValues = false;
    } else if (word == MATCH && ++i < argc) {
      arg = nextArg(arg);
      job.patternOffset = <u32>(arg - frame);
    } else if (word == COUNT && ++i < argc) {
      arg = nextArg(arg);
      if (!readInteger(arg)) return 0;
      wanted = <u32>min<i64>(max<i64>(lastInteger(), 0), u32.MAX_VALUE);
    } else {
      wanted = 0;
    }
  }
  if (wanted == 0) syntaxError();
  return wanted;
}

function replyHeader(next: u32, strings: u32): void {
  array(2);
  bulkInteger(next);
  array(strings);
}

function stepScan(job: ScanJob): bool {
  const dict = changetype<Dict>(job.dict);
  if (!job.isCounted) {
    if (!visitSome(job, dict)) return false;
    job.isCounted = true;
    job.rank = job.from;
  }
  if (job.rank == job.from) {
    replyHeader(job.end == dict.count ? 0 : cursorHash(seek(dict, job.end)), job.matches << <u32>job.withValues);
  }
  if (job.matches == 0 || visitSome(job, dict)) return true;
  if (isAtOnce(job)) job.rank = job.from;
  return false;
}

/** Counts or writes the matches among the next elements. Returns true at the end of the pass. */
function visitSome(job: ScanJob, dict: Dict): bool {
  const pattern = job.patternOffset == 0 ? EMPTY_SPAN : argSpan(frame + job.patternOffset);
  let budget: i64 = REPLY_BUDGET;
  let cursor = seek(dict, job.rank);
  for (; job.rank < job.end && budget > 0 && mayReply(job); cursor = advance(dict, cursor, ++job.rank)) {
    const entry = cursorEntry(cursor);
    const name = entryName(entry);
    budget -= VISIT_COST + <i64>spanLength(name) * spanLength(pattern);
    if (entryExpiry(entry) <= job.time || (job.patternOffset != 0 && !matches(pattern, name))) continue;
    if (!job.isCounted) job.matches++;
    else budget -= VISIT_COST + replySpan(name) + (job.withValues ? replySpan(entryValue(entry)) : 0);
  }
  return job.rank == job.end;
}

@inline
function matches(pattern: Span, name: Span): bool {
  return matchesGlob(spanData(pattern), spanLength(pattern), spanData(name), spanLength(name));
}
