/**
 * ZSCAN. As in value/scan.ts, a call returns the members whose hashes lie in a window, and the cursor is the next hash.
 * So a change of score neither hides a member nor repeats it.
 *
 * An entry of the index leads to the run of members with its score, which are hashed to find the right one. If runs are
 * long, a call instead sweeps the whole set once, and widens its window to make that worthwhile.
 */
import { EMPTY_SPAN, spanLength } from "../../base/span";
import { argSpan, frame } from "../../command/context";
import { hashOfName } from "../../dict/header";
import { mayReply, tryAtOnce } from "../../job/at-once";
import { TYPE_ZSET } from "../../keyspace/item";
import { outStructure } from "../../state";
import { placeOfRank, stepPlace } from "../../tree/cursor";
import { Tree, TreeValue } from "../../tree/header";
import { NO_PLACE, Place } from "../../tree/record";
import { foundPlace } from "../../tree/search";
import { REPLY_BUDGET } from "../../value/read";
import { matchesName, readScannedKey, replyScanHeader, ScanRequest } from "../../value/scan-request";
import { startTreeRead, TreeJob } from "../../value/tree-jobs";
import { treesOf } from "../../value/value";
import { bulkDouble } from "../../wire/resp";
import { indexedCode, indexedHash, rankOfEntry, seekHash } from "./hash-index";
import { FIND_COST } from "./lookup";
import { decodeScore, hashIndexOf, membersOf, recordMember, recordScore, zsetSize } from "./record";
import { replyMember, SCORE_COST } from "./reply";
import { rankOfScore } from "./search";

/** A call sweeps if the mean length of its runs exceeds this. */
const RUN_MAX: u64 = 1024;
/** Finding a run takes as long as visiting this many members. */
const SEARCH_VISITS: u32 = 32;
/** Most sweeps in a whole scan. */
const SWEEPS_MAX: u32 = 256;
/** Cost of hashing a member, beside its bytes, in the unit of REPLY_BUDGET. */
const VISIT_COST: i32 = 16;

// Phases. With MATCH there are two passes, because the reply begins with the number of matches.
const PLANNING: u8 = 0;
const COUNTING: u8 = 1;
const REPLYING: u8 = 2;

@unmanaged
class ScanJob extends TreeJob {
  budget: i64;
  /** Visits that the runs seen by PLANNING would take. */
  planned: u64;
  /** The window as ranks in the index, and the next of them. */
  firstEntry: u32;
  endEntry: u32;
  entry: u32;
  /** The ranks of the members being visited, and the hashes wanted among them. */
  rank: u32;
  endRank: u32;
  lowHash: u32;
  highHash: u32;
  nextCursor: u32;
  matches: u32;
  patternOffset: u32;
  phase: u8;
  sweeps: bool;
}

export function zscan(): void {
  const item = readScannedKey(TYPE_ZSET);
  if (item == 0) return;
  const request = outStructure<ScanRequest>();
  const zset = treesOf(item);
  const job = startTreeRead<ScanJob>(zset, stepScan);
  if (job == null) return;
  job.patternOffset = request.patternOffset;
  if (zset.isLarge && hashIndexOf(zset).count != 0) {
    job.lowHash = request.fromHash;
    job.entry = job.firstEntry = seekHash(hashIndexOf(zset), job.lowHash);
    setWindow(job, zset, request.count);
  } else {
    setWindow(job, zset, zsetSize(zset));
    job.sweeps = true;
  }
  tryAtOnce(job);
}

/** Ends the window after `entries` entries, and all others with the hash of the last one. */
function setWindow(job: ScanJob, zset: TreeValue, entries: u32): void {
  const index = hashIndexOf(zset);
  const isLast = entries >= zsetSize(zset) - job.firstEntry;
  job.highHash = isLast ? u32.MAX_VALUE : indexedHash(placeOfRank(index, job.firstEntry + entries - 1));
  job.nextCursor = job.highHash + 1;
  job.endEntry = job.nextCursor == 0 ? zsetSize(zset) : seekHash(index, job.nextCursor);
}

function stepScan(job: ScanJob): bool {
  const zset = changetype<TreeValue>(job.pinned);
  job.budget = REPLY_BUDGET;
  // What an unfinished attempt at once has written is gone.
  if (job.steps == 1 && job.phase == REPLYING) beginPass(job, zset, REPLYING);
  if (job.phase == PLANNING) {
    if (!planSome(job, zset)) return false;
    if (job.patternOffset == 0) job.matches = job.endEntry - job.firstEntry;
    beginPass(job, zset, job.patternOffset == 0 ? REPLYING : COUNTING);
  }
  if (job.phase == COUNTING) {
    if (!visitSome(job, zset)) return false;
    beginPass(job, zset, REPLYING);
  }
  return job.matches == 0 || visitSome(job, zset);
}

/** Returns true when it is known whether to sweep. */
function planSome(job: ScanJob, zset: TreeValue): bool {
  const entries = job.endEntry - job.firstEntry;
  while (!job.sweeps && job.entry < job.endEntry) {
    if (job.budget <= 0) return false;
    openRun(job, zset);
    job.planned += SEARCH_VISITS + job.endRank - job.rank;
    job.sweeps = job.planned > min<u64>(RUN_MAX * entries, zsetSize(zset));
    if (job.sweeps) setWindow(job, zset, max(entries, zsetSize(zset) / SWEEPS_MAX + 1));
  }
  return true;
}

/** Finds the run of the next entry. Returns the entry. */
function openRun(job: ScanJob, zset: TreeValue): Place {
  const entry = placeOfRank(hashIndexOf(zset), job.entry++);
  const score = decodeScore(indexedCode(entry));
  job.rank = rankOfScore(zset, score, false);
  const next = stepPlace(membersOf(zset), foundPlace, 1, job.rank + 1);
  job.endRank = next != NO_PLACE && recordScore(next) == score ? rankOfScore(zset, score, true) : job.rank + 1;
  job.budget -= FIND_COST;
  return entry;
}

function beginPass(job: ScanJob, zset: TreeValue, phase: u8): void {
  job.phase = phase;
  job.entry = job.sweeps ? job.endEntry : job.firstEntry;
  job.rank = 0;
  job.endRank = job.sweeps ? zsetSize(zset) : 0;
  if (phase == REPLYING) replyScanHeader(job.nextCursor, job.matches * 2);
}

/** Returns true at the end of the pass. */
function visitSome(job: ScanJob, zset: TreeValue): bool {
  while (visitRun(job, membersOf(zset))) {
    if (job.entry == job.endEntry) return true;
    const entry = openRun(job, zset);
    job.lowHash = job.highHash = indexedHash(entry);
    // The first of equal entries has found all their members.
    if (rankOfEntry(hashIndexOf(zset), job.lowHash, indexedCode(entry)) != job.entry - 1) job.rank = job.endRank;
  }
  return false;
}

/** Counts or writes the matches among the next members. Returns true at `endRank`. */
function visitRun(job: ScanJob, members: Tree): bool {
  const pattern = job.patternOffset == 0 ? EMPTY_SPAN : argSpan(frame + job.patternOffset);
  let place = placeOfRank(members, job.rank);
  for (; job.rank < job.endRank && job.budget > 0 && mayReply(job); place = stepPlace(members, place, 1, ++job.rank)) {
    const member = recordMember(place);
    job.budget -= VISIT_COST + spanLength(member);
    if (hashOfName(member) - job.lowHash > job.highHash - job.lowHash) continue;
    job.budget -= <i64>spanLength(member) * spanLength(pattern);
    if (job.patternOffset != 0 && !matchesName(pattern, member)) continue;
    if (job.phase == COUNTING) {
      job.matches++;
    } else {
      job.budget -= replyMember(place, 0) + SCORE_COST;
      bulkDouble(recordScore(place));
    }
  }
  return job.rank == job.endRank;
}
