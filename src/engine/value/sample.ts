/** SRANDMEMBER and HRANDFIELD. Every live element is equally likely: a draw that hits an expired one is skipped. */
import { random64 } from "../base/random";
import { drawn, scaleBelow, shuffled } from "../base/shuffle";
import { isWithScores, isWithValues } from "../base/words";
import { isInteger, lastInteger } from "../command/arguments";
import { argc, firstArg, frameVersion, nextArg, now, protocol } from "../command/context";
import { error, outOfMemory, syntaxError } from "../command/errors";
import { advance, cursorEntry, seek } from "../dict/cursor";
import { entryName } from "../dict/entry";
import { isLiveEntry } from "../dict/expiry";
import { Dict, expandedBytes, isTrie } from "../dict/header";
import { entryOfRank, indexAsStored, indexByHash } from "../dict/order";
import { freeDict, pinDict } from "../dict/version";
import { NOT_AN_INTEGER, NOT_NEGATABLE, OUT_OF_RANGE, SAMPLE_TOO_LARGE } from "../generated/texts";
import { hashOf } from "../index/hash";
import { mayReply, tryAtOnce } from "../job/at-once";
import { cancelStartedJob, keepTime, startSteps, SteppedJob } from "../job/job";
import { TYPE_HASH, TYPE_SET } from "../keyspace/item";
import { PROTOCOL_RESP3 } from "../layout/batch";
import { SCRATCH_DIGITS } from "../layout/memory";
import { allocateWork, free } from "../memory/heap";
import { COPY_MAX } from "../wire/reply";
import { array, nil } from "../wire/resp";
import { ENTRIES_PER_STEP, withExpiredCount } from "./expired-count";
import { readDict, REPLY_BUDGET, replyEntryValue, replySpan } from "./read";

/** Cost of choosing an element and finding it by rank, in the unit of REPLY_BUDGET. */
export const PICK_COST: i32 = 384;
/**
 * Limits for a negative count, whose reply the data does not bound: its elements, and its expected bytes. The acceptor
 * may have to buffer all of it.
 */
const REPEATED_MAX: u64 = 1 << 24;
const REPEATED_BYTES_MAX: u64 = 512 << 20;
/** If fewer than one element in this many is live, the draws are from a list of the live ones. */
const SPARSE: u32 = 8;

@unmanaged
class SampleJob extends SteppedJob {
  dict: Dict | null;
  seed: u64;
  picks: u32;
  done: u32;
  draws: u32;
  /** A block with the ranks of the live elements, or 0; its length; and the elements examined for it. */
  liveRanks: usize;
  listed: u32;
  examined: u32;
  repeats: bool;
  withValues: bool;
}

/** Rank number `i` of `picks` different ones below `size`. All elements come in their order, as in Redis. */
@inline
export function distinctRank(seed: u64, size: u32, picks: u32, i: u32): u32 {
  return picks == size ? i : shuffled(seed, size, i);
}

/** In the log, a draw depends only on the command's position, the hash key and the live elements. */
@inline
export function newSeed(): u64 {
  return seedFor(frameVersion());
}

export function seedFor(version: u64): u64 {
  if (version == 0) return random64();
  store<u64>(SCRATCH_DIGITS, version);
  return hashOf(SCRATCH_DIGITS, 8);
}

/** Prepares `entryOfRank`. */
@inline
export function indexForDraws(dict: Dict): void {
  if (frameVersion() == 0) indexAsStored(dict);
  else indexByHash(dict);
}

export function randomElements(type: u32): void {
  if (argc > 1 && !checkSampleArguments(type)) return;
  const dict = readDict(type);
  if (dict == null) return;
  if (argc > 1) {
    withExpiredCount(dict, replySample);
  } else if (dict.count == 0) {
    nil();
  } else if (frameVersion() != 0) {
    withExpiredCount(dict, replySample);
  } else {
    const entry = cursorEntry(seek(dict, scaleBelow(random64(), dict.count)));
    if (isLiveEntry(entry, now)) replySpan(entryName(entry));
    else withExpiredCount(dict, replySample);
  }
}

/** Leaves the count in `lastInteger`. Returns false after an error reply. */
export function checkSampleArguments(type: u32): bool {
  const arg = nextArg(firstArg);
  const isOption = type == TYPE_HASH ? isWithValues : isWithScores;
  if (type == TYPE_SET && argc > 2) syntaxError();
  else if (!isInteger(arg)) error(NOT_AN_INTEGER);
  else if (lastInteger() == i64.MIN_VALUE) error(NOT_NEGATABLE);
  else if (argc > 3 || (argc == 3 && !isOption(nextArg(arg)))) syntaxError();
  else if (argc == 3 && abs(lastInteger()) > i64.MAX_VALUE / 2) error(OUT_OF_RANGE);
  else return true;
  return false;
}

/** Returns false after an error reply. */
export function checkSampleSize(picks: u64, size: u32, bytesEach: u32): bool {
  if (picks <= size || (picks <= REPEATED_MAX && picks * bytesEach <= REPEATED_BYTES_MAX)) return true;
  error(SAMPLE_TOO_LARGE);
  return false;
}

function replySample(dict: Dict, expired: u32): void {
  const wanted: i64 = argc > 1 && isInteger(nextArg(firstArg)) ? lastInteger() : 1;
  const live = dict.count - expired;
  if (dict.count == 0 || wanted == 0) {
    array(0);
    return;
  }
  const picks = <u64>(wanted < 0 ? -wanted : min<i64>(wanted, live));
  const withValues = argc == 3;
  // Without values, a hash's size says little about its names.
  const meanBytes = <u32>(expandedBytes(dict) / dict.count);
  const bytesEach = min(meanBytes, dict.type == TYPE_HASH && !withValues ? COPY_MAX : u32.MAX_VALUE);
  if (!checkSampleSize(picks, dict.count, bytesEach)) return;
  // Replicas free expired elements at different times.
  const isSparse = frameVersion() == 0 ? live < dict.count / SPARSE : expired != 0;
  const job = startSteps<SampleJob>(stepSample, releaseSample);
  if (job != null) job.dict = pinDict(dict);
  if (job != null && isSparse) job.liveRanks = allocateWork(live << 2);
  if (job == null || job.dict == null || (isSparse && job.liveRanks == 0)) {
    cancelStartedJob();
    outOfMemory();
    return;
  }
  keepTime(job);
  job.pinsReads = true;
  job.seed = newSeed();
  job.picks = <u32>picks;
  job.repeats = wanted < 0;
  job.withValues = withValues;
  if (picks * PICK_COST <= <u64>REPLY_BUDGET) tryAtOnce(job);
}

function releaseSample(job: SampleJob): void {
  freeDict(job.dict);
  if (job.liveRanks != 0) free(job.liveRanks);
}

/** Continues the list of live elements. Returns true when it is complete. */
function listLive(job: SampleJob, dict: Dict): bool {
  const end = min(dict.count, job.examined + ENTRIES_PER_STEP);
  for (let cursor = seek(dict, job.examined); job.examined < end; cursor = advance(dict, cursor, ++job.examined)) {
    const entry = isTrie(dict) ? cursorEntry(cursor) : entryOfRank(dict, job.examined);
    if (isLiveEntry(entry, now)) store<u32>(job.liveRanks + (job.listed++ << 2), job.examined);
  }
  return end == dict.count;
}

function drawEntry(job: SampleJob, dict: Dict): usize {
  const size = job.liveRanks == 0 ? dict.count : job.listed;
  const i = job.repeats ? drawn(job.seed, size, job.draws) : distinctRank(job.seed, size, job.picks, job.draws);
  job.draws++;
  return entryOfRank(dict, job.liveRanks == 0 ? i : load<u32>(job.liveRanks + (i << 2)));
}

function stepSample(job: SampleJob): bool {
  const dict = changetype<Dict>(job.dict);
  indexForDraws(dict);
  if (job.liveRanks != 0 && !listLive(job, dict)) return false;
  const isNested = job.withValues && protocol == PROTOCOL_RESP3;
  // An unfinished attempt at once is repeated with the same choices. New ones would favour short elements.
  if (job.steps == 1) job.draws = job.done = 0;
  if (job.draws == 0 && argc > 1) array(job.withValues && !isNested ? job.picks * 2 : job.picks);
  for (let budget = REPLY_BUDGET; job.done < job.picks && budget > 0 && mayReply(job); budget -= PICK_COST) {
    const entry = drawEntry(job, dict);
    if (!isLiveEntry(entry, now)) continue;
    job.done++;
    if (isNested) array(2);
    budget -= replySpan(entryName(entry));
    if (job.withValues) budget -= replyEntryValue(entry);
  }
  return job.done == job.picks;
}
