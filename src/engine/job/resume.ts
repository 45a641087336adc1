/**
 * Runs rounds over the suspended batches, one step per job. If work has finished since the last round, the round is a
 * rescan: unblocked batches resume, and the filter is rebuilt along the way, so that each batch sees only what older
 * ones and running jobs hold. Other rounds keep the filter, because rehashing all keys at every step would cost more
 * than the command.
 */
import { enterFrame, freeze } from "../command/context";
import { outOfMemory } from "../command/errors";
import {
  AREA_FULL, closeGathered, closeRecord, dropExternals, dropRecord, ENDED, framesLeft, HOLDING, openRecord, runFrames,
  stopAt, stopCause, stopFrame,
} from "../command/execute";
import { isWrite } from "../command/logged";
import { compressAfterRun } from "../compression/schedule";
import { hasWaited, readAhead } from "../disk/wait";
import { reviewBudget } from "../eviction/budget";
import { enforceLimits } from "../eviction/limits";
import { beginStepSample, measureStep } from "../hot/measure";
import {
  BATCH_CONNECTION, BATCH_FLAGS, BATCH_FORCE, BATCH_GATHER, BATCH_LOGGED, BATCH_SILENT, FRAME_EXTERNALS, FRAME_JOIN,
  FRAME_SIZE,
} from "../layout/batch";
import { ENDED_FRAME, ENDED_FRAME_SIZE } from "../layout/memory";
import { NOTE_READ } from "../layout/note";
import { GATHER_HEADER, REPLY_LAST, REPLY_PART, REPLY_READY } from "../layout/reply";
import { STAT_COMMANDS } from "../layout/stats";
import { hasListeners } from "../notify";
import { payIndexDebt } from "../search/indexer";
import { state } from "../state";
import { count } from "../stats";
import { AREA_MIN, bytesSince, endSpill, failed, moveOut, out, payloadBytes, references, rewind } from "../wire/reply";
import { isUnwanted } from "./abandon";
import { clearFilter } from "./filter";
import { freeJob, isHold, Job, JOB_EACH_KEY, JOB_LOAD } from "./job";
import { canStep, EachKeyJob } from "./many-keys";
import { partItems, STEP_DONE, STEP_PART, STEP_READY, stepJob } from "./step";
import {
  batchOf, forgetTable, hasBegun, hasPinnedReads, hold, isAnyHeld, mustWait, removeEntry, resetFilter, Suspended,
} from "./suspended";

/**
 * Runs one round, writing records between `area` and `areaEnd`. Returns the bytes written. Afterwards `state().rescan`
 * and `state().running` show whether another round has work.
 */
export function runJobs(area: usize, areaEnd: usize, nowMs: f64): u32 {
  const s = state();
  s.nowMs = <i64>nowMs;
  s.recordsEnd = <u32>area;
  const isRescan = s.rescan != 0;
  s.rescan = 0;
  s.running = 0;
  if (isRescan) resetFilter();
  let record = area;
  let previous: u32 = 0;
  let address = s.suspendedHead;
  while (address != 0) {
    const entry = changetype<Suspended>(address);
    const frame = entry.frame;
    const hadPinnedReads = hasPinnedReads(entry);
    const hadBegun = hasBegun(entry);
    const hasSpace = record + AREA_MIN <= areaEnd;
    if (!hasSpace && isRescan) s.rescan = 1;
    if (hasSpace && (isRescan ? canResume(entry) : isRunning(entry, false))) {
      s.currentBatch = <u32>batchOf(entry);
      record += resumeBatch(entry, record, areaEnd);
      s.recordsEnd = <u32>record;
      s.currentBatch = 0;
      if (entry.frames == 0) {
        address = removeEntry(entry, previous);
        s.rescan = 1;
        continue;
      }
    }
    if (hadBegun && (entry.frame != frame || hasPinnedReads(entry) != hadPinnedReads)) {
      hold(entry);
      s.rescan = 1;
    } else if (isRescan) {
      hold(entry, hadBegun);
    }
    if (isRunning(entry, false)) s.running = 1;
    previous = address;
    address = entry.next;
  }
  if (s.suspendedCount == 0 && s.rescan != 0) {
    // There will be no next round.
    clearFilter();
    s.rescan = 0;
  }
  payIndexDebt();
  compressAfterRun();
  enforceLimits();
  reviewBudget();
  return <u32>(record - area);
}

@inline
function isRunning(entry: Suspended, isRescan: bool): bool {
  if (entry.job == 0) return false;
  const kind = changetype<Job>(entry.job).kind;
  if (kind == JOB_EACH_KEY) return canStep(changetype<EachKeyJob>(entry.job), isRescan);
  return !isHold(entry.job) && kind != JOB_LOAD;
}

function canResume(entry: Suspended): bool {
  if (entry.job != 0) return isRunning(entry, true);
  // A forced batch was suspended only for loading, and the holder of its keys is waiting for it.
  if ((load<u8>(batchOf(entry), BATCH_FLAGS) & BATCH_FORCE) != 0) return true;
  const isNext = !mustWait(load<u32>(batchOf(entry), BATCH_CONNECTION)) && !isAnyHeld(entry);
  if (!state().hasDisk) return isNext;
  if (!isNext) readAhead(entry);
  return isNext && hasWaited(entry);
}

/** Runs a step of the entry's job. Once there is no job left, runs the remaining frames. */
function resumeBatch(entry: Suspended, record: usize, areaEnd: usize): u32 {
  const s = state();
  const batch = batchOf(entry);
  const flags: u32 = load<u8>(batch, BATCH_FLAGS);
  openRecord(batch, record, areaEnd);
  let answered: u32 = 0;
  let partFlag: u32 = 0;
  if (entry.job != 0) {
    const result = step(entry, flags);
    const done = (result & STEP_DONE) != 0;
    const isPart = (result & STEP_PART) != 0;
    partFlag = isPart ? REPLY_PART : 0;
    if (isPart) answered = partItems(result);
    else if (done) answered = 1;
    if (!done) {
      if ((flags & BATCH_SILENT) != 0) return dropRecord(record);
      if ((result & STEP_READY) != 0) return closeRecord(batch, record, 0, REPLY_READY);
      return payloadBytes() == 0 && references == 0 ? 0 : closeRecord(batch, record, answered, partFlag);
    }
  }
  const frames = entry.frames;
  // While clients track keys, a job's reply ends its record, so that an invalidation fits in before the next reply.
  const endsRecord = answered != 0 && frames != 0 && hasListeners(NOTE_READ);
  const stop = endsRecord ? stopAt(entry.frame, frames, AREA_FULL) : runFrames(entry.frame, frames, flags);
  const cause = stopCause(stop);
  const restFrame = stopFrame(stop);
  const restFrames = framesLeft(stop);
  if (cause == HOLDING) {
    answered += frames;
  } else {
    answered += frames - restFrames;
  }
  if (entry.frame != restFrame && entry.frame == entry.coldFrame) noteForSlowLog(entry, entry.coldSince);
  if (entry.frame != restFrame) forgetTable(entry);
  entry.frame = <u32>restFrame;
  entry.frames = restFrames;
  entry.job = s.startedJob;
  s.startedJob = 0;
  if (cause == AREA_FULL) s.rescan = 1;
  if ((flags & BATCH_SILENT) != 0) return dropRecord(record);
  const last = cause == ENDED || cause == HOLDING;
  if (!last && answered == 0) return 0;
  return closeRecord(batch, record, answered, (last ? REPLY_LAST : 0) | partFlag);
}

/** Records the start of the entry's frame, and the time for which it has run or waited for the disk. */
function noteForSlowLog(entry: Suspended, since: u32): void {
  const s = state();
  s.endedJobs++;
  s.endedConnection = load<u32>(batchOf(entry), BATCH_CONNECTION);
  s.endedMs = <u32>s.nowMs - since;
  memory.copy(ENDED_FRAME, entry.frame, min<u32>(load<u32>(entry.frame, FRAME_SIZE), ENDED_FRAME_SIZE));
}

/** Runs one step and returns its STEP_... flags. With STEP_DONE, the entry has advanced to the next frame. */
function step(entry: Suspended, flags: u32): u32 {
  const s = state();
  const gather = (flags & BATCH_GATHER) != 0;
  const start = out;
  const referencesBefore = references;
  s.currentFrame = entry.frame;
  enterFrame(entry.frame);
  if ((flags & BATCH_LOGGED) != 0) freeze(!isWrite(entry.frame));
  if (gather) moveOut(start + GATHER_HEADER);
  const job = changetype<Job>(entry.job);
  job.steps++;
  const since = beginStepSample();
  s.changing = 1;
  const result = isUnwanted(entry) ? STEP_DONE : stepJob(job);
  s.changing = 0;
  if (s.startedJob != 0) {
    // The command restarted as a new job.
    rewind(start, referencesBefore);
    freeJob(entry.job);
    entry.job = s.startedJob;
    s.startedJob = 0;
    s.hasValueJobs = true;
    return result & ~STEP_DONE;
  }
  if (failed) {
    rewind(gather ? start + GATHER_HEADER : start, referencesBefore);
    outOfMemory();
  }
  endSpill();
  const bytes = bytesSince(gather ? start + GATHER_HEADER : start, referencesBefore);
  measureStep(entry.frame, entry.job, bytes, since, (result & STEP_DONE) != 0);
  if (gather) {
    if (out != start + GATHER_HEADER || references != referencesBefore) closeGathered(entry.frame, start);
    else moveOut(start);
  }
  if ((result & STEP_DONE) == 0) return result;
  noteForSlowLog(entry, <u32>job.since);
  if (s.endedConnection != 0) count(STAT_COMMANDS);
  freeJob(entry.job);
  entry.job = 0;
  forgetTable(entry);
  if ((load<u32>(entry.frame, FRAME_JOIN) & FRAME_EXTERNALS) != 0) dropExternals(entry.frame);
  entry.frame += load<u32>(entry.frame, FRAME_SIZE);
  entry.frames--;
  return result;
}
