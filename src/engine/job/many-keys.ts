/**
 * State and queue of many-key jobs (command/each-key.ts). A job logically takes effect when it begins. Jobs that have
 * begun run one at a time, in the order in which they began.
 */
import { MGET } from "../generated/commands";
import { dropBlob } from "../keyspace/blob";
import { FRAME_COMMAND } from "../layout/batch";
import { free } from "../memory/heap";
import { state } from "../state";
import { Job, JOB_EACH_KEY } from "./job";
import { entryAt, hasFlag, KeyTable, SETTLED } from "./key-table";

/** A command with more keys than this becomes a job. */
export const KEYS_AT_ONCE: u32 = 1024;

// Values of `EachKeyJob.phase`.
export const STARTED: u32 = 0;
/** Runs without a key table: the acceptor holds its keys, or there was no memory for one. */
export const UNINDEXED: u32 = 1;
/** Adds its keys to the key table. */
export const INDEXING: u32 = 2;
/** Waits for the acceptor's `_go`. */
export const READY: u32 = 3;
/** The acceptor has cancelled it before it began. */
export const CANCELLED: u32 = 4;
/** Would begin, but must not overtake a waiting command (precedence.ts). */
export const YIELDING: u32 = 5;
export const BEGUN: u32 = 6;
/** Another job is working on its next key. */
export const BLOCKED: u32 = 7;
/** A write ran out of memory. */
export const FAILED: u32 = 8;

@unmanaged
export class EachKeyJob extends Job {
  phase: u32;
  /** The suspended batch that the job belongs to. */
  batch: u32;
  /** Offset of the next key in the frame. */
  keyOffset: u32;
  /** Keys from `keyOffset` on. */
  keysLeft: u32;
  /** The job's key table (key-table.ts), or 0. */
  keyTable: u32;
  /** The next job that has begun, or 0. */
  next: u32;
  /** Sum of the per-key results: the reply of DEL, UNLINK, EXISTS and TOUCH. */
  sum: i64;
  /** MGET has written the header of its reply. */
  hasArrayHeader: bool;
  /** In a partitioned cluster: the keys whose bins have been checked, and the bytes of their arguments. */
  checkedKeys: u32;
  checkedBytes: u32;
}

@inline
export function isEachKeyJob(job: usize): bool {
  return changetype<Job>(job).kind == JOB_EACH_KEY;
}

/** Whether the job can run a step. On a rescan, a blocked job tries again. */
export function canStep(job: EachKeyJob, isRescan: bool): bool {
  const s = state();
  if (job.phase == READY || s.exclusiveJob != 0 || s.isPuttingMany || s.readsPatterns) return false;
  if (job.phase < BEGUN) return job.phase != YIELDING || isRescan;
  return s.firstEachKeyJob == <u32>changetype<usize>(job) && (job.phase != BLOCKED || isRescan);
}

/** Appends the job to the queue. This is the moment at which it logically takes effect. */
export function enqueueJob(job: EachKeyJob): void {
  const s = state();
  const address = <u32>changetype<usize>(job);
  job.phase = BEGUN;
  job.next = 0;
  if (s.firstEachKeyJob == 0) {
    s.firstEachKeyJob = address;
    return;
  }
  let last = changetype<EachKeyJob>(s.firstEachKeyJob);
  while (last.next != 0) last = changetype<EachKeyJob>(last.next);
  last.next = address;
}

/** Removes a finished or aborted job from the queue and frees its key table. `frame` is its request. */
export function dequeueJob(job: EachKeyJob, frame: usize): void {
  const s = state();
  const address = <u32>changetype<usize>(job);
  if (s.firstEachKeyJob == address) {
    s.firstEachKeyJob = job.next;
  } else {
    let before: usize = s.firstEachKeyJob;
    while (before != 0 && changetype<EachKeyJob>(before).next != address) before = changetype<EachKeyJob>(before).next;
    if (before != 0) changetype<EachKeyJob>(before).next = job.next;
  }
  if (job.keyTable == 0) return;
  if (load<u16>(frame, FRAME_COMMAND) == MGET) dropKept(job.keyTable);
  free(job.keyTable);
  job.keyTable = 0;
}

/** Releases values that MGET saved but has not sent. */
function dropKept(keyTable: usize): void {
  const r = changetype<KeyTable>(keyTable);
  for (let number = r.done + 1; number <= r.entered; number++) {
    const entry = entryAt(keyTable, number);
    if (hasFlag(entry, SETTLED) && load<u32>(entry) != 0) dropBlob(load<u32>(entry));
  }
}
