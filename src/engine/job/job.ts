/**
 * A job is the remaining work of a command that takes longer than a slice. Its frame waits in a suspended batch and
 * holds its keys, so no other command changes them between steps. A job stores offsets into the frame, not addresses,
 * because suspending a batch copies the frame.
 */
import { allocateWork } from "../memory/heap";
import { state } from "../state";

/** Bytes that one step may process: a few hundred microseconds of work. */
export const SLICE: u32 = 512 * 1024;

export const JOB_EACH_KEY: u32 = 1;
export const JOB_KEYS: u32 = 2;
export const JOB_EDIT: u32 = 4;
export const JOB_COUNT_BITS: u32 = 5;
export const JOB_FIND_BIT: u32 = 6;
export const JOB_COMBINE_BITS: u32 = 7;
export const JOB_LCS: u32 = 8;
/** Holds keys until the acceptor releases them. */
export const JOB_HOLD: u32 = 9;
/** Waits until the shard's thread has copied the frame in (load.ts). */
export const JOB_LOAD: u32 = 10;

export const JOB_DUMP: u32 = 11;
export const JOB_RESTORE: u32 = 12;

/** Bytes allocated for a job of any kind, so that all jobs share one slab size class. */
const JOB_SIZE: u32 = 56;

/** The fields that all jobs have. Each kind extends this class. */
@unmanaged
export class Job {
  kind: u32;
  /** Steps taken. */
  steps: u32;
  /** Start time in Unix milliseconds. */
  since: i64;
}

@inline
export function isHold(job: usize): bool {
  return changetype<Job>(job).kind == JOB_HOLD;
}

/** Turns the current command into a job whose own fields are 0. Returns null if out of memory. */
@inline
export function startJob<T extends Job>(kind: u32): T | null {
  if (offsetof<T>() > JOB_SIZE) ERROR("The job's fields exceed JOB_SIZE.");
  return changetype<T | null>(allocateJob(kind));
}

function allocateJob(kind: u32): usize {
  const block = allocateWork(JOB_SIZE);
  if (block == 0) return 0;
  memory.fill(block, 0, JOB_SIZE);
  const job = changetype<Job>(block);
  job.kind = kind;
  job.since = state().nowMs;
  state().startedJob = <u32>block;
  return block;
}
