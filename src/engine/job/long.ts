/**
 * Jobs of commands with many keys (command/each-key.ts). From the moment at which one begins it counts as done, and is made in
 * the order in which they have begun: only the first is at work, the others wait for it.
 */
import { MGET } from "../generated/commands";
import { dropBlob } from "../keyspace/blob";
import { FRAME_COMMAND } from "../layout/batch";
import { give } from "../memory/heap";
import { state } from "../state";
import { Job, JOB_EACH_KEY } from "./job";
import { DEALT_WITH, entryAt, hasMark, Roll } from "./roll";

/** A command with more keys than this becomes a job. */
export const KEYS_AT_ONCE: u32 = 1024;

// Values of `EachKeyJob.phase`.
export const STARTED: u32 = 0;
/** Runs without a key table: the acceptor holds its keys, or there was no memory for one. */
export const ALONE: u32 = 1;
/** Adds its keys to the key table. */
export const ENTERING: u32 = 2;
/** Waits for the acceptor's `_go`. */
export const READY: u32 = 3;
/** The acceptor has cancelled it before it began. */
export const GIVEN_UP: u32 = 4;
export const BEGUN: u32 = 5;
/** Another job is working on its next key. */
export const HELD_UP: u32 = 6;
/** A write ran out of memory. */
export const FAILED: u32 = 7;

@unmanaged
export class EachKeyJob extends Job {
  phase: u32;
  /** The suspended batch that the job belongs to. */
  batch: u32;
  /** Offset of the next key in the frame. */
  keyOffset: u32;
  /** Keys from `keyOffset` on. */
  keysLeft: u32;
  /** Its key table (key-table.ts), or 0. */
  roll: u32;
  /** The next job that has begun, or 0. */
  next: u32;
  /** Sum of the per-key results: the reply of DEL, UNLINK, EXISTS and TOUCH. */
  sum: i64;
  /** MGET has written the header of its reply. */
  hasArrayHeader: bool;
}

@inline
export function isLong(job: usize): bool {
  return changetype<Job>(job).kind == JOB_EACH_KEY;
}

/** Whether it can make a step. `isRescan`: what held it up may be over. */
export function canStep(job: EachKeyJob, isRescan: bool): bool {
  if (job.phase == READY) return false;
  if (job.phase < BEGUN) return true;
  return state().firstLong == <u32>changetype<usize>(job) && (job.phase != HELD_UP || isRescan);
}

/** From now on it counts as done. */
export function beginLong(job: EachKeyJob): void {
  const s = state();
  const address = <u32>changetype<usize>(job);
  job.phase = BEGUN;
  job.next = 0;
  if (s.firstLong == 0) {
    s.firstLong = address;
    return;
  }
  let last = changetype<EachKeyJob>(s.firstLong);
  while (last.next != 0) last = changetype<EachKeyJob>(last.next);
  last.next = address;
}

/** It is over, whether or not it has come to all keys. `frame` is its request. */
export function endLong(job: EachKeyJob, frame: usize): void {
  const s = state();
  const address = <u32>changetype<usize>(job);
  if (s.firstLong == address) {
    s.firstLong = job.next;
  } else {
    let before: usize = s.firstLong;
    while (before != 0 && changetype<EachKeyJob>(before).next != address) before = changetype<EachKeyJob>(before).next;
    if (before != 0) changetype<EachKeyJob>(before).next = job.next;
  }
  if (job.roll == 0) return;
  if (load<u16>(frame, FRAME_COMMAND) == MGET) dropKept(job.roll);
  give(job.roll);
  job.roll = 0;
}

/** Values that were kept for the reply and have not been sent. */
function dropKept(roll: usize): void {
  const r = changetype<Roll>(roll);
  for (let number = r.done + 1; number <= r.entered; number++) {
    const entry = entryAt(roll, number);
    if (hasMark(entry, DEALT_WITH) && load<u32>(entry) != 0) dropBlob(load<u32>(entry));
  }
}
