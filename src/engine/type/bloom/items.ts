/** What the commands that take items share: their job, and the reply for one item. */
import { argLength, frame, nextArg, protocol } from "../../command/context";
import { BLOOM_FULL, BLOOM_TOO_LARGE, RESP3_FALSE, RESP3_TRUE } from "../../generated/texts";
import { PROTOCOL_RESP3 } from "../../layout/batch";
import { TreeJob } from "../../value/tree-jobs";
import { integer, text } from "../../wire/resp";
import { BYTES_PER_PROBE, FILTER_FULL, hashSome, ITEM_ADDED, LongHash } from "./membership";

/** A command with more is a job, whose steps end at this many. */
export const PROBES_PER_STEP: u32 = 2048;

@unmanaged
export class ItemsJob extends TreeJob {
  /** A LongHash. */
  hash0: u64;
  hash1: u64;
  hash2: u64;
  /** Offset of the next item in the frame, and the items from there on. */
  argOffset: u32;
  left: u32;
  /** The reply is an array; its header has been written. */
  isArray: bool;
  hasHeader: bool;
}

export function beginItems(job: ItemsJob, arg: usize, items: u32, isArray: bool): void {
  job.argOffset = <u32>(arg - frame);
  job.left = items;
  job.isArray = isArray;
}

/** One step of hashing the job's next item. Returns true when that is done. */
export function takeItem(job: ItemsJob): bool {
  const arg = frame + job.argOffset;
  if (!hashSome(changetype<LongHash>(changetype<usize>(job) + offsetof<ItemsJob>("hash0")), arg)) return false;
  job.argOffset = <u32>(nextArg(arg) - frame);
  job.left--;
  return true;
}

/** Whether the items take no longer than a step, at `probes` each beside their hashing. */
@inline
export function areQuick(arg: usize, items: u32, probes: u32): bool {
  for (let sum: u32 = 0; items != 0; items--, arg = nextArg(arg)) {
    sum += probes + 2 * (argLength(arg) / BYTES_PER_PROBE);
    if (sum > PROBES_PER_STEP) return false;
  }
  return true;
}

/** The error for a result of `addItem` above ITEM_ADDED. */
@inline
export function errorOfOutcome(outcome: u32): u32 {
  return outcome == FILTER_FULL ? BLOOM_FULL : BLOOM_TOO_LARGE;
}

/** Replies with a result of `addItem` or `hasItem`. */
@inline
export function replyOutcome(outcome: u32): void {
  if (outcome > ITEM_ADDED) text(errorOfOutcome(outcome));
  else if (protocol == PROTOCOL_RESP3) text(outcome == ITEM_ADDED ? RESP3_TRUE : RESP3_FALSE);
  else integer(outcome);
}
