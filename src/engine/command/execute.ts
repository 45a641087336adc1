/**
 * The inner loop of a shard. Runs each frame of each batch through dispatch.ts, and writes one reply record per batch
 * (layout/reply.ts) into an area that the caller provides.
 */
import { compressAfterRun } from "../compression/schedule";
import { forgetNames } from "../dict/hashed-names";
import { awaitsDisk } from "../disk/wait";
import { reviewBudget } from "../eviction/budget";
import { enforceLimits } from "../eviction/limits";
import { beginCommandSample, measureCommand } from "../hot/measure";
import { sampleFrames } from "../hot/sample";
import { AHEAD, prefetchBatches, prefetchFrames } from "../index/prefetch";
import { isHeld } from "../job/filter";
import { isHold } from "../job/job";
import { isEachKeyJob } from "../job/many-keys";
import { mustWait, suspend } from "../job/suspended";
import { keepUp } from "../keep-up";
import { dropBlob } from "../keyspace/blob";
import {
  BATCH_CONNECTION, BATCH_EXCHANGE, BATCH_FLAGS, BATCH_FORCE, BATCH_FRAMES, BATCH_GATHER, BATCH_HEADER, BATCH_LOGGED,
  BATCH_REMOTE, BATCH_SILENT, BATCH_SIZE, FRAME_ARGC, FRAME_EXTERNALS, FRAME_HEADER, FRAME_INDEX, FRAME_JOIN,
  FRAME_SIZE,
} from "../layout/batch";
import {
  GATHER_BYTES, GATHER_HEADER, GATHER_INDEX, GATHER_JOIN, REFERENCE_SIZE, REPLY_BYTES, REPLY_CONNECTION, REPLY_COUNT,
  REPLY_EXCHANGE, REPLY_FLAGS, REPLY_GATHER, REPLY_HEADER, REPLY_LAST, REPLY_REFERENCES, REPLY_SIZE,
} from "../layout/reply";
import { RING_PAD } from "../layout/ring";
import { STAT_COMMANDS } from "../layout/stats";
import { free } from "../memory/heap";
import { payIndexDebt } from "../search/indexer";
import { state } from "../state";
import { countCall, countMany } from "../stats";
import {
  AREA_MIN, endSpill, failed, hasSlack, moveOut, openArea, out, payloadBytes, references, referencesAt, rewind,
} from "../wire/reply";
import { command, connection, enterFrame, freeze, isExternal, isTracked, nextArg, root } from "./context";
import { dispatch } from "./dispatch";
import { enterHeader } from "./enter";
import { outOfMemory } from "./errors";
import { enterLogged, isLogged, isWrite } from "./logged";
import { settle } from "./settle";
import { noteReads } from "./track";

/** Reasons for `runFrames` to stop. */
export const ENDED: u32 = 0;
export const AREA_FULL: u32 = 1;
/** The next frame's key is held or cold, or the frame has become a job (`state().startedJob`). */
export const SUSPENDED: u32 = 2;
/** The next frame has been answered, but its keys stay held (command/hold.ts). */
export const HOLDING: u32 = 3;

/** Result of `runFrames`: bits 0-31 the frame it stopped at, 32-47 frames left including that one, 48-63 the cause. */
type Stop = u64;

@inline
export function stopAt(frame: usize, frames: u32, cause: u32): Stop {
  return <u64>frame | (<u64>frames << 32) | (<u64>cause << 48);
}

@inline
export function stopFrame(stop: Stop): usize {
  return <usize>stop;
}

@inline
export function framesLeft(stop: Stop): u32 {
  return <u32>(stop >> 32) & 0xffff;
}

@inline
export function stopCause(stop: Stop): u32 {
  return <u32>(stop >> 48);
}

/**
 * Executes the batches from `batches` to `end` and writes records between `area` and `areaEnd`. Returns the bytes
 * written; `state().consumed` is where it stopped. It stops early when the area is full, before a batch whose frame
 * must be loaded first, and before a log batch while an earlier one is suspended. With `state().single` it stops after
 * every frame, so that commands can be timed individually.
 */
export function execute(batches: usize, end: usize, area: usize, areaEnd: usize, nowMs: f64): u32 {
  const s = state();
  s.nowMs = <i64>nowMs;
  s.recordsEnd = <u32>area;
  s.currentFrame = 0;
  let batch = batches;
  let record = area;
  let prefetched: u32 = 0;
  while (batch < end && record + AREA_MIN <= areaEnd) {
    const size = load<u32>(batch, BATCH_SIZE);
    if ((size & RING_PAD) != 0) {
      batch += size & ~RING_PAD;
      continue;
    }
    if (isLogged(batch) && s.resumeFrame == 0) {
      if (s.suspendedLogged != 0 && !isForced(load<u8>(batch, BATCH_FLAGS))) break;
      if (enterLogged(batch)) {
        keepUp();
        batch += size;
        continue;
      }
    }
    if ((load<u8>(batch, BATCH_FLAGS) & BATCH_REMOTE) != 0) break;
    // A command that is timed must not pay for the cache misses of the next ones.
    if (prefetched == 0 && (s.resumeFrame | s.single) == 0) prefetched = prefetchBatches(batch, end);
    s.currentBatch = <u32>batch;
    record += runBatch(batch, record, areaEnd, prefetched != 0);
    if (prefetched != 0) prefetched--;
    s.recordsEnd = <u32>record;
    if (s.resumeFrame != 0) break;
    batch += size;
    if (s.single != 0) break;
  }
  s.consumed = <u32>batch;
  s.currentBatch = 0;
  forgetNames();
  payIndexDebt();
  compressAfterRun();
  enforceLimits();
  reviewBudget();
  return <u32>(record - area);
}

function runBatch(batch: usize, record: usize, areaEnd: usize, isPrefetched: bool): u32 {
  const s = state();
  const flags: u32 = load<u8>(batch, BATCH_FLAGS);
  let frame = batch + BATCH_HEADER;
  let frames: u32 = load<u16>(batch, BATCH_FRAMES);
  if (s.resumeFrame != 0) {
    frame = s.resumeFrame;
    frames = s.resumeCount;
    s.resumeFrame = 0;
  } else if (s.suspendedCount != 0 && mustWait(load<u32>(batch, BATCH_CONNECTION)) && !isForced(flags)) {
    if (suspend(batch, frame, frames, 0)) return 0;
    openRecord(batch, record, areaEnd);
    refuse(frame, frames, flags);
    return closeRecord(batch, record, frames, REPLY_LAST);
  }
  openRecord(batch, record, areaEnd);
  const stop = runFrames(frame, frames, flags, isPrefetched);
  const cause = stopCause(stop);
  const restFrame = stopFrame(stop);
  let restFrames = framesLeft(stop);
  let replyFlags: u32 = REPLY_LAST;
  if (cause == AREA_FULL) {
    s.resumeFrame = <u32>restFrame;
    s.resumeCount = restFrames;
    replyFlags = 0;
  } else if (cause != ENDED) {
    const holding = cause == HOLDING;
    if (suspend(batch, restFrame, restFrames, s.startedJob)) {
      replyFlags = holding ? REPLY_LAST : 0;
      if (holding) restFrames = 0;
    } else {
      if (holding) rewind(record + REPLY_HEADER, 0);
      refuse(restFrame, restFrames, flags);
      restFrames = 0;
    }
    s.startedJob = 0;
  }
  if ((flags & BATCH_SILENT) != 0) return dropRecord(record);
  if (replyFlags == 0 && frames == restFrames) return 0;
  return closeRecord(batch, record, frames - restFrames, replyFlags);
}

/** Discards the replies written so far and releases the blobs they refer to. */
export function dropRecord(record: usize): u32 {
  rewind(record + REPLY_HEADER, 0);
  return 0;
}

@inline
function isForced(flags: u32): bool {
  return (flags & BATCH_FORCE) != 0;
}

export function openRecord(batch: usize, record: usize, areaEnd: usize): void {
  enterHeader(batch);
  openArea(record + REPLY_HEADER, areaEnd);
}

/** Runs frames until none is left or one cannot proceed. */
export function runFrames(frame: usize, frames: u32, flags: u32, isPrefetched: bool = false): Stop {
  const s = state();
  const gather = (flags & BATCH_GATHER) != 0;
  const fromLog = (flags & BATCH_LOGGED) != 0;
  const isSilent = (flags & BATCH_SILENT) != 0;
  const first = frame;
  const before = frames;
  let cause = ENDED;
  let untilPrefetch: u32 = isPrefetched ? frames : 0;
  while (frames != 0) {
    if (untilPrefetch == 0 && frames > 1 && s.single == 0) {
      prefetchFrames(root, frame, frames);
      untilPrefetch = AHEAD;
    }
    untilPrefetch--;
    if (!hasSlack() || (s.single != 0 && frames != before)) {
      cause = AREA_FULL;
      break;
    }
    if (s.firstEachKeyJob != 0 && !isForced(flags) && !canSettle(frame)) {
      cause = SUSPENDED;
      break;
    }
    if (fromLog) {
      const writes = isWrite(frame);
      if (!writes && isSilent) {
        frame += load<u32>(frame, FRAME_SIZE);
        frames--;
        continue;
      }
      // Reads in a log batch run only on the sender's replica, so they must not change data.
      freeze(!writes);
    }
    cause = mustSuspend(frame, flags) ? SUSPENDED : runFrame(frame, gather);
    if (cause != ENDED) break;
    frame += load<u32>(frame, FRAME_SIZE);
    frames--;
  }
  if (!isPrefetched) forgetNames();
  countFrames(first, before - frames);
  return stopAt(frame, frames, cause);
}

@inline
function mustSuspend(frame: usize, flags: u32): bool {
  const s = state();
  return !isForced(flags) && ((s.heldKeys != 0 && isHeld(frame)) || (s.hasDisk && awaitsDisk(frame)));
}

/** Runs one frame that need not wait, in an empty area. Returns false if it has become a job. */
@inline
export function runAlone(frame: usize, flags: u32): bool {
  if ((flags & BATCH_LOGGED) != 0) freeze(!isWrite(frame));
  const hasEnded = runFrame(frame, false) == ENDED;
  countFrames(frame, <u32>hasEnded);
  return hasEnded;
}

/** The acceptor's own requests do not count as client commands. */
@inline
function countFrames(first: usize, frames: u32): void {
  if (connection == 0) return;
  const s = state();
  countMany(STAT_COMMANDS, frames);
  if (s.hotNext > frames) s.hotNext -= frames;
  else sampleFrames(first, frames);
}

/** Lets earlier many-key jobs process the frame's keys. Returns false if the frame must wait. */
@inline
function canSettle(frame: usize): bool {
  return (state().heldKeys != 0 && isHeld(frame)) ? false : settle(frame);
}

/** Runs one command; SUSPENDED when it has become a job. */
@inline
function runFrame(frame: usize, gather: bool): u32 {
  const s = state();
  s.currentFrame = <u32>frame;
  enterFrame(frame);
  const start = out;
  const referencesBefore = references;
  if (gather) moveOut(start + GATHER_HEADER);
  countCall(command);
  const since = beginCommandSample();
  s.changing = 1;
  dispatch();
  s.changing = 0;
  if (isTracked && (s.startedJob == 0 || !isEachKeyJob(s.startedJob))) noteReads();
  if (s.startedJob != 0) {
    if (!isHold(s.startedJob)) {
      rewind(start, referencesBefore);
      return SUSPENDED;
    }
    if (!failed) {
      endSpill();
      return HOLDING;
    }
    free(s.startedJob);
    s.startedJob = 0;
  }
  if (failed) {
    rewind(gather ? start + GATHER_HEADER : start, referencesBefore);
    outOfMemory();
  }
  endSpill();
  measureCommand(frame, gather ? start + GATHER_HEADER : start, referencesBefore, since);
  if (gather) closeGathered(frame, start);
  if ((load<u32>(frame, FRAME_JOIN) & FRAME_EXTERNALS) != 0) dropExternals(frame);
  return ENDED;
}

/** Frees the external arguments that the command did not adopt as values. */
export function dropExternals(frame: usize): void {
  let arg = frame + FRAME_HEADER;
  for (let left = load<u32>(frame, FRAME_ARGC); left != 0; left--) {
    const next = nextArg(arg);
    if (isExternal(arg) && load<u32>(arg, 4) != 0) dropBlob(load<u32>(arg, 4));
    arg = next;
  }
}

/** Writes the header before a reply, or a part of one, that began at `start`. */
export function closeGathered(frame: usize, start: usize): void {
  store<u16>(start, load<u16>(frame, FRAME_INDEX), GATHER_INDEX);
  store<u16>(start, load<u8>(frame, FRAME_JOIN), GATHER_JOIN);
  store<u32>(start, <u32>(out - start) - GATHER_HEADER, GATHER_BYTES);
  moveOut((out + 3) & ~3);
}

/** Replies with an out-of-memory error to frames that could not be suspended. */
function refuse(frame: usize, frames: u32, flags: u32): void {
  for (; frames != 0; frames--) {
    const start = out;
    if ((flags & BATCH_GATHER) != 0) moveOut(start + GATHER_HEADER);
    enterFrame(frame);
    countCall(command);
    outOfMemory();
    if ((flags & BATCH_GATHER) != 0) closeGathered(frame, start);
    frame += load<u32>(frame, FRAME_SIZE);
  }
  endSpill();
}

/** Fills in a record's header and moves its references to just after the payload. Returns the record's size. */
export function closeRecord(batch: usize, record: usize, count: u32, flags: u32): u32 {
  const bytes = payloadBytes();
  const payloadEnd = (record + REPLY_HEADER + bytes + 7) & ~7;
  const referenceBytes = references * REFERENCE_SIZE;
  if (referenceBytes != 0) memory.copy(payloadEnd, referencesAt(), referenceBytes);
  const size = <u32>(payloadEnd - record) + referenceBytes;
  if ((load<u8>(batch, BATCH_FLAGS) & BATCH_GATHER) != 0) flags |= REPLY_GATHER;
  store<u32>(record, size, REPLY_SIZE);
  store<u32>(record, load<u32>(batch, BATCH_CONNECTION), REPLY_CONNECTION);
  store<u32>(record, load<u32>(batch, BATCH_EXCHANGE), REPLY_EXCHANGE);
  store<u16>(record, count, REPLY_COUNT);
  store<u16>(record, flags, REPLY_FLAGS);
  store<u32>(record, bytes, REPLY_BYTES);
  store<u32>(record, references, REPLY_REFERENCES);
  return size;
}
