/**
 * Decides when a shard compresses its values: from when they would no longer fit in plain form, and then as they are
 * written. That depends only on the data and the limits, so followers, restarted nodes and the targets of moves need
 * no more memory than the leader, and nothing about it is in the log.
 */
import { Trie } from "../dict/header";
import { spillTouchedKeys } from "../disk/spill-all";
import { bytesIn, ownPool, poolAt } from "../eviction/pools";
import { COMPRESS_MAX, COMPRESS_SHORT_MAX } from "../layout/compression";
import { KIB, MIB, PAGE } from "../layout/memory";
import { compactOne, hasGaps } from "../memory/compact";
import { sharePages } from "../memory/grant";
import { plainBytes } from "../memory/largest";
import { pagesBeyondLimits } from "../memory/pages";
import { SLAB_PAGES, SLAB_SIZE } from "../memory/slab";
import { raiseLimits } from "../snapshot/allowance";
import { POOL_COUNT, state } from "../state";
import { allowsCompression, beginSweep, compressesAll, hasTask, hasWork } from "./candidates";
import { dropIdleOutsize } from "./copies";
import { findUntried, hasUntriedValues, isValueShared, workOfSearch } from "./fields";
import { catchUp } from "./serving";
import { compressStep, expandHot, forgetCandidates, retryDeferred } from "./step";
import { compressAtOnce, isTaskLong, setStepBytes, STEP_BYTES } from "./task";
import { savedBytes } from "./value";

/** Compression starts when 1/HEADROOM_SHARE of a limit is left, so that it can free memory before a key must go. */
const HEADROOM_SHARE: u32 = 16;
/** Strings that wait may take 1/BACKLOG_SHARE of the shard's memory. Beyond that, writers work them off. */
const BACKLOG_SHARE: u32 = 64;
/** No key is evicted while compaction can close gaps of over 1/GAPS_SHARE of the pages. */
const GAPS_SHARE: u32 = 8;
/** The work that follows a run of commands, in bytes of input: for its own strings, and at most for a backlog. */
const RUN_WORK: u32 = 2 * STEP_BYTES;
const BACKLOG_WORK: u64 = 2 * MIB;
/** The written bytes that may wait for `compressWhileIdle`, and the input of its steps: about 25 microseconds. */
const IDLE_BACKLOG: u32 = 256 * KIB;
const IDLE_STEP_BYTES: u32 = 8 * KIB;

/** Call when policies or limits have changed. With `hasOtherKeys`, databases that were left alone may no longer be. */
export function reviewCompression(hasOtherKeys: bool): void {
  const s = state();
  s.mayCompress = false;
  for (let i: u32 = 0; i < POOL_COUNT; i++) if (allowsCompression(poolAt(i))) s.mayCompress = true;
  if (s.isCompressing && (hasOtherKeys || !s.mayCompress || !isNearLimit())) stop();
}

function isNearLimit(): bool {
  const s = state();
  const pages = <u64>(s.usedPages - min(s.usedPages, s.snapshotPages + s.presizedPages)) + <u64>(savedBytes() / PAGE);
  if (pages >= <u64>(sharePages() - sharePages() / HEADROOM_SHARE) || compressesAll()) return true;
  for (let left = s.limitedDatabases; left != 0; left &= left - 1) {
    const pool = poolAt(ownPool(<u32>ctz(left)));
    const share = pool.limit / s.shards;
    if (allowsCompression(pool) && bytesIn(<u32>ctz(left)) >= share - share / HEADROOM_SHARE) return true;
  }
  return false;
}

export function startCompression(): void {
  const s = state();
  if (s.isCompressing || !s.mayCompress) return;
  s.isCompressing = true;
  s.plainBytesAtStart = plainBytes();
  s.bytesAfterRun = s.bytesWhenDone = s.usedBytes;
  beginSweep();
}

function stop(): void {
  state().isCompressing = false;
  forgetCandidates();
  repayBacklog();
}

/**
 * Lets a write of `size` bytes exceed the limit, because it has compressed its share and more strings can shrink. That
 * lasts until all are done, so a limit that was lowered costs neither keys that fit nor one long pause.
 */
export function overdrawForBacklog(size: u32): void {
  lendToBacklog(pagesBeyondLimits() + size / PAGE + SLAB_PAGES);
}

/**
 * The bytes that a write of `size` bytes must compress before it may overdraw. A long one leaves most to later steps,
 * unless the last overdraft is still open.
 */
export function shareOfWrite(size: u32): u32 {
  return 2 * min(size, state().backlogPages == 0 ? COMPRESS_SHORT_MAX : COMPRESS_MAX);
}

/** Raises the limits until no value waits to be compressed. */
export function lendToBacklog(pages: u32): void {
  state().backlogPages += pages;
  raiseLimits(pages);
}

function repayBacklog(): void {
  raiseLimits(-state().backlogPages);
  state().backlogPages = 0;
}

/** Call when no string is waiting. */
function noteDone(): void {
  const s = state();
  s.bytesWhenDone = s.usedBytes;
  s.writtenBytes = 0;
  if (s.backlogPages != 0) repayBacklog();
}

/** Starts or stops compression. Returns whether it may run now. */
function isDue(): bool {
  const s = state();
  // A unit may be rolled back, and its journal refers to blobs.
  if (!s.mayCompress || s.unitPages != 0 || s.journaling != 0) return false;
  // Each start costs a sweep, so it stops only when much has gone.
  if (s.isCompressing && plainBytes() < s.plainBytesAtStart / 2) stop();
  if (!s.isCompressing && isNearLimit()) startCompression();
  return s.isCompressing;
}

/** Call after a run of commands, so that compression keeps pace with writes, however fast a log is replayed. */
@inline
export function compressAfterRun(): void {
  if (state().mayCompress) keepPace();
  if (state().spillsAll) spillTouchedKeys();
}

function keepPace(): void {
  if (!isDue()) return;
  const s = state();
  const changing = s.changing;
  s.changing = 1;
  const growth = s.usedBytes - min(s.usedBytes, s.bytesAfterRun);
  const leftForIdle = s.compressesWhileIdle ? min(s.writtenBytes, IDLE_BACKLOG) : 0;
  let left = compressesAll() ? i64.MAX_VALUE : <i64>min(s.writtenBytes - leftForIdle, RUN_WORK);
  while (left > 0 && hasWork()) left -= max<u32>(compressStep(false), 1);
  // At this rate, a sweep of all data ends before writes have taken the headroom.
  left = <i64>min(growth * HEADROOM_SHARE, BACKLOG_WORK);
  const allowed = s.bytesWhenDone + <u64>(sharePages() / BACKLOG_SHARE) * PAGE;
  // A run can add more than BACKLOG_WORK by a long value. Once two such wait, it pays in full.
  if (isTaskLong() && s.usedBytes > allowed + 2 * growth) left = max(left, <i64>min<u64>(2 * growth, 2 * COMPRESS_MAX));
  while (left > 0 && s.usedBytes > allowed && hasWork()) left -= max<u32>(compressStep(false), 1);
  if (s.hotItem != 0) expandHot();
  s.writtenBytes = leftForIdle;
  s.bytesAfterRun = s.usedBytes;
  if (!hasWork()) noteDone();
  s.changing = changing;
}

/** It may be called without the shard's lock, like the next. */
export function setCompressesWhileIdle(on: bool): void {
  state().compressesWhileIdle = on;
}

export function hasIdleWork(): bool {
  return state().writtenBytes != 0;
}

/** One step on the strings that were just written, so short that a request which arrives meanwhile hardly waits. */
export function takeIdleStep(): void {
  const s = state();
  setStepBytes(IDLE_STEP_BYTES);
  const work = isDue() ? compressStep(false) : 0;
  setStepBytes(STEP_BYTES);
  s.writtenBytes = work == 0 ? 0 : s.writtenBytes - min(s.writtenBytes, work);
  if (work != 0 && isTaskLong()) s.writtenBytes = IDLE_BACKLOG;
  s.bytesAfterRun = s.usedBytes;
  if (s.isCompressing && !hasWork()) noteDone();
}

/** Call before `added` bytes are put into a hash that is being loaded. In plain form, it may exceed the whole limit. */
export function compressDraft(draft: Trie, added: u32): void {
  if (draft.untried / PAGE <= sharePages() / BACKLOG_SHARE || !isDue()) return;
  for (let left = <i64>max<u64>(min(<u64>added * HEADROOM_SHARE, BACKLOG_WORK), added); left > 0 && hasUntriedValues(draft); ) {
    const entry = findUntried(draft);
    left -= entry == 0 || isValueShared(draft, entry) ? workOfSearch(draft) : compressAtOnce(draft, entry);
  }
}

/** One step of housekeeping. Returns false if there is nothing to do. */
export function compressInBackground(): bool {
  dropIdleOutsize();
  if (!isDue()) return false;
  catchUp();
  if (compressStep(false) != 0) return true;
  const wasOverdrawn = state().backlogPages != 0;
  state().bytesAfterRun = state().usedBytes;
  noteDone();
  return retryDeferred() || wasOverdrawn;
}

/**
 * Call instead of evicting. Works until a string has shrunk, and returns the work. Unless it `insists`, it gives up
 * after RUN_WORK, so that a sweep which finds nothing cannot hold up eviction. Returns 0 if it has got nowhere.
 */
export function compressInstead(isInCommand: bool = false, insists: bool = false): u32 {
  const s = state();
  if (!s.mayCompress || s.unitPages != 0 || s.journaling != 0) return 0;
  // Its own part of the data may be small, if other shards have more.
  startCompression();
  const before = s.compressedValues;
  let work: u32 = 0;
  while ((insists || work < RUN_WORK) && s.compressedValues == before && hasWork()) {
    work = min(work + compressStep(isInCommand), COMPRESS_MAX);
  }
  if (s.compressedValues != before || hasTask()) return work;
  // Strings that have shrunk leave gaps in many slabs.
  return s.compressedValues != 0 && s.replicated == 0 && hasGaps(GAPS_SHARE) && compactOne() ? SLAB_SIZE / 4 : 0;
}

/**
 * For a load that has run out of memory: the file may be of a cache, though this server was not told to evict. Returns
 * false if that changes nothing.
 */
export function setCompressesEveryPool(on: bool): bool {
  const s = state();
  if (s.compressesEveryPool == on) return false;
  s.compressesEveryPool = on;
  reviewCompression(on);
  return s.mayCompress;
}
