/**
 * Loads requests that are too large for the ring. Their batch carries only the frame's address in another memory. The
 * shard's thread copies the frame, then each external argument into a blob, slice by slice, while other requests run.
 */
import { argLength, isExternal, nextArg } from "../command/context";
import { makeSpace } from "../eviction/reclaim";
import { FAIL } from "../generated/commands";
import { BLOB_HEADER, blobData, dropBlob, formatBlob } from "../keyspace/blob";
import {
  FRAME_ARGC, FRAME_COMMAND, FRAME_EXTERNALS, FRAME_HEADER, FRAME_JOIN, FRAME_SPELLING_SHIFT, LOAD_MORE,
} from "../layout/batch";
import { COMMAND_DENY_OOM, COMMAND_FLAGS } from "../layout/command";
import { allocateRun, free } from "../memory/heap";
import { FOR_WORK } from "../memory/margin";
import { state } from "../state";
import { commandEntry } from "../wire/commands";
import { isWide } from "./filter";
import { isPutMany } from "./held-tables";
import { Job, JOB_LOAD, startJob } from "./job";
import { batchOf, entryOfBatch, forgetSuspended, indexFirstFrame, Suspended, suspendEmpty } from "./suspended";

@unmanaged
class LoadJob extends Job {
  /** Offset of the next argument in the frame; 0 before the first. */
  argOffset: u32;
  /** Arguments from `argOffset` on. */
  argsLeft: u32;
  /** The blob being filled. */
  blob: u32;
  /** The source of its bytes: a chain of chunks in the other memory. */
  source: u32;
}

/** Suspends a batch, with space for a frame of `bytes` bytes. Returns its entry, or 0 if out of memory. */
export function loadBegin(batch: usize, bytes: u32): usize {
  const job = startJob<LoadJob>(JOB_LOAD);
  state().startedJob = 0;
  if (job == null) return 0;
  const entry = suspendEmpty(batch, bytes, <u32>changetype<usize>(job));
  if (entry == null) {
    free(changetype<usize>(job));
    return 0;
  }
  return changetype<usize>(entry);
}

@inline
function jobOf(entry: usize): LoadJob {
  return changetype<LoadJob>(changetype<Suspended>(entry).job);
}

/** Where the frame's bytes go. */
export function loadFrame(entry: usize): usize {
  return changetype<Suspended>(entry).frame;
}

/** Arguments examined per call of `loadNext`. */
const ARGUMENTS_PER_CALL: u32 = 16384;

/** Source address of the argument being loaded. */
export function loadSource(entry: usize): u32 {
  return jobOf(entry).source;
}

export function loadLength(entry: usize): u32 {
  return argLength(changetype<Suspended>(entry).frame + jobOf(entry).argOffset);
}

/**
 * Call after copying the frame, and after each argument. Returns the destination of the next argument's bytes, or
 * LOAD_MORE if it must be called again first. Returns 0 when loading is complete or out of memory; the request
 * then runs or fails.
 */
export function loadNext(entry: usize): usize {
  const frame: usize = changetype<Suspended>(entry).frame;
  const job = jobOf(entry);
  if (job.argOffset == 0) {
    job.argOffset = FRAME_HEADER;
    job.argsLeft = load<u32>(frame, FRAME_ARGC);
  } else if (job.blob != 0) {
    store<u32>(frame + job.argOffset, job.blob, 4);
    store<u32>(frame, load<u32>(frame, FRAME_JOIN) | FRAME_EXTERNALS, FRAME_JOIN);
    step(frame, job);
    job.blob = 0;
  }
  for (let budget = ARGUMENTS_PER_CALL; job.argsLeft != 0; budget--) {
    if (budget == 0) return LOAD_MORE;
    const arg: usize = frame + job.argOffset;
    if (isExternal(arg)) {
      const blob = allocateArgument(frame, arg);
      if (blob == 0) {
        fail(frame, job);
        break;
      }
      formatBlob(blob, argLength(arg));
      job.blob = <u32>blob;
      job.source = load<u32>(arg, 4);
      return blobData(blob);
    }
    step(frame, job);
  }
  if (isPutMany(frame) && isWide(frame) && !indexFirstFrame(changetype<Suspended>(entry))) return LOAD_MORE;
  free(changetype<usize>(job));
  changetype<Suspended>(entry).job = 0;
  state().rescan = 1;
  return 0;
}

/** The block for an external argument's blob, or 0. For a command that adds no data, it is only working memory. */
export function allocateArgument(frame: usize, arg: usize): usize {
  const size = BLOB_HEADER + argLength(arg);
  const flags: u32 = load<u16>(commandEntry(load<u16>(frame, FRAME_COMMAND)), COMMAND_FLAGS);
  const block = (flags & COMMAND_DENY_OOM) == 0 ? allocateRun(size, FOR_WORK) : 0;
  return block == 0 && makeSpace(size) ? allocateRun(size, 0) : block;
}

/** The oldest batch that is being loaded, 0 if none is. */
export function firstLoad(): usize {
  let address: usize = state().suspendedHead;
  while (address != 0) {
    const entry = changetype<Suspended>(address);
    if (entry.job != 0 && jobOf(address).kind == JOB_LOAD) return batchOf(entry);
    address = entry.next;
  }
  return 0;
}

/** Discards a batch whose loading thread has died, and frees the arguments loaded so far. */
export function abandonLoad(batch: usize): void {
  const entry = entryOfBatch(batch);
  const frame: usize = entry.frame;
  const job = changetype<LoadJob>(entry.job);
  if (job.argOffset != 0) {
    for (let arg = frame + FRAME_HEADER; arg < frame + job.argOffset; arg = nextArg(arg)) {
      if (isExternal(arg)) dropBlob(load<u32>(arg, 4));
    }
    if (job.blob != 0) dropBlob(job.blob);
  }
  forgetSuspended(batch);
}

@inline
function step(frame: usize, job: LoadJob): void {
  job.argOffset = <u32>(nextArg(frame + job.argOffset) - frame);
  job.argsLeft--;
}

/** Turns the request into `_fail`. The arguments already loaded are freed with the frame. */
function fail(frame: usize, job: LoadJob): void {
  const id: u32 = load<u16>(frame, FRAME_COMMAND);
  const join = load<u32>(frame, FRAME_JOIN) & ((1 << FRAME_SPELLING_SHIFT) - 1);
  store<u32>(frame, join | (id << FRAME_SPELLING_SHIFT), FRAME_JOIN);
  store<u16>(frame, FAIL, FRAME_COMMAND);
  for (; job.argsLeft != 0; step(frame, job)) {
    const arg: usize = frame + job.argOffset;
    if (isExternal(arg)) store<u32>(arg, 0, 4);
  }
}
