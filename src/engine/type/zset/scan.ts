/**
 * ZSCAN. As in value/scan.ts, a call returns the members whose hashes lie in a range, and the cursor is the next hash.
 * So a change of score neither hides a member nor repeats it.
 *
 * An entry of the index leads to the run of members with its score, which are hashed to find the right one. If runs are
 * long, a call instead sweeps the whole set once, and widens that range to make that worthwhile.
 *
 * A set that is one long run is scanned by anchors (scan-anchor.ts). If the anchor goes or a second score appears, the
 * scan starts again by hash, which repeats members but misses none.
 */
import { firstOf, pair } from "../../base/pair";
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
import { startTreeRead } from "../../value/tree-jobs";
import { treesOf } from "../../value/value";
import { bulkDouble } from "../../wire/resp";
import { indexedCode, indexedHash, rankOfEntry, seekHash } from "./hash-index";
import { FIND_COST } from "./lookup";
import { decodeScore, hashIndexOf, hasStaleEntries, membersOf, recordMember, recordScore, zsetSize } from "./record";
import { replyMember, SCORE_COST } from "./reply";
import { AnchoredJob, canScanByAnchor, findPage, hasAnchor } from "./scan-anchor";
import { rankOfScore } from "./search";

/** A call sweeps if the mean length of its runs exceeds this. */
const RUN_MAX: u64 = 1024;
/** Finding a run takes as long as visiting this many members. */
const SEARCH_VISITS: u32 = 32;
/** Most sweeps in a whole scan. */
const SWEEPS_MAX: u32 = 256;
/** Cost of hashing a member, beside its bytes, in the unit of REPLY_BUDGET. */
const VISIT_COST: i32 = 16;

// Phases. With MATCH or stale entries there are two passes, because the reply begins with its length.
const ANCHORING: u8 = 0;
const PLANNING: u8 = 1;
const COUNTING: u8 = 2;
const REPLYING: u8 = 3;

@unmanaged
class ScanJob extends AnchoredJob {
  /** Visits that the runs seen by PLANNING would take. */
  planned: u64;
  /** The hash range as ranks in the index, and the next of them. */
  firstEntry: u32;
  endEntry: u32;
  entry: u32;
  /** The ranks of the members being visited, and the hashes wanted among them. */
  rank: u32;
  endRank: u32;
  lowHash: u32;
  highHash: u32;
  matches: u32;
  patternOffset: u32;
  phase: u8;
  /** It visits the ranks of the page rather than runs. */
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
  job.count = request.count;
  job.highHash = u32.MAX_VALUE;
  const cursor = request.cursor;
  const isWhole = !zset.isLarge || hashIndexOf(zset).count == 0;
  if (!isWhole && (hasAnchor(cursor) || <u64>zsetSize(zset) > RUN_MAX) && canScanByAnchor(zset, cursor)) {
    job.cursor = cursor;
    job.sweeps = true;
  } else {
    job.phase = PLANNING;
    job.pageEnd = zsetSize(zset);
    job.sweeps = isWhole;
    if (!isWhole) openHashRange(job, hashIndexOf(zset), hasAnchor(cursor) ? 0 : firstOf(cursor));
  }
  tryAtOnce(job);
}

function openHashRange(job: ScanJob, index: Tree, lowHash: u32): void {
  job.lowHash = lowHash;
  job.entry = job.firstEntry = seekHash(index, lowHash);
  endHashRange(job, index, job.count);
}

/** Ends the hash range after `entries` entries, and all others with the hash of the last one. */
function endHashRange(job: ScanJob, index: Tree, entries: u32): void {
  const isLast = entries >= index.count - job.firstEntry;
  job.highHash = isLast ? u32.MAX_VALUE : indexedHash(placeOfRank(index, job.firstEntry + entries - 1));
  job.cursor = pair(job.highHash + 1, 0);
  job.endEntry = job.cursor == 0 ? index.count : seekHash(index, firstOf(job.cursor));
}

function stepScan(job: ScanJob): bool {
  const zset = changetype<TreeValue>(job.pinned);
  job.budget = REPLY_BUDGET;
  // What an unfinished attempt at once has written is gone.
  if (job.steps == 1 && job.phase == REPLYING) beginPass(job, REPLYING);
  if (job.phase < COUNTING) {
    if (!(job.phase == ANCHORING ? findPage(job, zset) : planSome(job, zset))) return false;
    const mustCount = job.patternOffset != 0 || hasStaleEntries(zset);
    const hasHashRange = job.endEntry != 0;
    if (!mustCount) job.matches = hasHashRange ? job.endEntry - job.firstEntry : job.pageEnd - job.pageStart;
    beginPass(job, mustCount ? COUNTING : REPLYING);
  }
  if (job.phase == COUNTING) {
    if (!visitSome(job, zset)) return false;
    beginPass(job, REPLYING);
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
    if (job.sweeps) endHashRange(job, hashIndexOf(zset), max(entries, zsetSize(zset) / SWEEPS_MAX + 1));
  }
  return true;
}

/** Finds the run of the next entry. Returns the entry. */
function openRun(job: ScanJob, zset: TreeValue): Place {
  const entry = placeOfRank(hashIndexOf(zset), job.entry++);
  const score = decodeScore(indexedCode(entry));
  job.budget -= FIND_COST;
  job.rank = job.endRank = rankOfScore(zset, score, false);
  // A stale entry may have no run.
  if (foundPlace == NO_PLACE || recordScore(foundPlace) != score) return entry;
  const next = stepPlace(membersOf(zset), foundPlace, 1, job.rank + 1);
  job.endRank = next != NO_PLACE && recordScore(next) == score ? rankOfScore(zset, score, true) : job.rank + 1;
  return entry;
}

function beginPass(job: ScanJob, phase: u8): void {
  job.phase = phase;
  job.entry = job.sweeps ? job.endEntry : job.firstEntry;
  job.rank = job.pageStart;
  job.endRank = job.sweeps ? job.pageEnd : 0;
  if (phase == REPLYING) replyScanHeader(job.cursor, job.matches * 2);
}

/** Returns true at the end of the pass. */
function visitSome(job: ScanJob, zset: TreeValue): bool {
  while (visitRun(job, membersOf(zset))) {
    if (job.entry == job.endEntry) return true;
    if (job.budget <= 0) break;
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
