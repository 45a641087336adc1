/**
 * SSCAN and HSCAN. The cursor is the hash of the next name, and a call returns all names of a hash or none. So an
 * element that exists throughout a scan is returned exactly once, unless the key is replaced by a small value.
 * As in Redis, a value with a compact encoding is returned whole.
 */
import { EMPTY_SPAN, spanLength } from "../base/span";
import { argSpan, frame, now } from "../command/context";
import { outOfMemory } from "../command/errors";
import { advance, cursorEntry, cursorHash, rankOfHash, seek } from "../dict/cursor";
import { entryExpiry, entryName } from "../dict/entry";
import { asTrie, Dict, HASHTABLE, isTrie } from "../dict/header";
import { freeDict, pinDict } from "../dict/version";
import { isAtOnce, mayReply, tryAtOnce } from "../job/at-once";
import { cancelStartedJob, startSteps, SteppedJob } from "../job/job";
import { outStructure } from "../state";
import { REPLY_BUDGET, replyEntryValue, replySpan } from "./read";
import { matchesName, readScannedKey, replyScanHeader, ScanRequest } from "./scan-request";
import { dictOf } from "./value";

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
  const item = readScannedKey(type);
  if (item != 0 && !startScan(dictOf(item), outStructure<ScanRequest>())) cancelStartedJob();
}

/** Returns false after an error reply. */
function startScan(dict: Dict, request: ScanRequest): bool {
  const job = startSteps<ScanJob>(stepScan, (done: ScanJob): void => freeDict(done.dict));
  if (job != null) job.dict = pinDict(dict);
  if (job == null || job.dict == null) {
    outOfMemory();
    return false;
  }
  const wanted = request.count;
  job.patternOffset = request.patternOffset;
  job.withValues = request.withValues;
  job.pinsReads = true;
  job.time = now;
  job.end = dict.count;
  if (isTrie(dict) && dict.encoding == HASHTABLE) {
    job.from = rankOfHash(asTrie(dict), <u32>request.cursor);
    const lastHash = wanted < dict.count - job.from ? cursorHash(seek(dict, job.from + wanted - 1)) : u32.MAX_VALUE;
    if (lastHash != u32.MAX_VALUE) job.end = rankOfHash(asTrie(dict), lastHash + 1);
  }
  job.rank = job.from;
  job.isCounted = job.patternOffset == 0 && dict.expiring == 0;
  if (job.isCounted) job.matches = job.end - job.from;
  tryAtOnce(job);
  return true;
}

function stepScan(job: ScanJob): bool {
  const dict = changetype<Dict>(job.dict);
  if (!job.isCounted) {
    if (!visitSome(job, dict)) return false;
    job.isCounted = true;
    job.rank = job.from;
  }
  if (job.rank == job.from) {
    replyScanHeader(job.end == dict.count ? 0 : cursorHash(seek(dict, job.end)), job.matches << <u32>job.withValues);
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
    if (entryExpiry(entry) <= job.time || (job.patternOffset != 0 && !matchesName(pattern, name))) continue;
    if (!job.isCounted) job.matches++;
    else budget -= VISIT_COST + replySpan(name) + (job.withValues ? replyEntryValue(entry) : 0);
  }
  return job.rank == job.end;
}
