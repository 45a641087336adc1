/**
 * A part is one shard's state of a cross-shard command. It owns all that the command has in this memory, so closing
 * it leaks nothing even if another shard was emptied.
 *
 *   Part | Suspended (job/suspended.ts), whose job is the part | batch header | frame
 */
import { Job } from "../job/job";
import { Suspended } from "../job/suspended";
import { allocateWork, free } from "../memory/heap";
import { currentPart } from "./remote";

@unmanaged
export class Part extends Job {
  /** The frame's address in the acceptor's memory, its size, and the bytes copied so far. */
  source: usize;
  bytes: u32;
  copied: u32;
  /** External arguments before `arg` have their blobs. 0 until the frame is copied, or if it has none. */
  arg: usize;
  argsLeft: u32;
  /** The next chunk of the argument being loaded, and where its bytes go. */
  chunk: usize;
  chunkTo: usize;
  /** Home: the job that the command has become, or 0. */
  job: usize;
  kept: Kept | null;
  /** One of the kept blocks, in which the tasks of a JSON job run (type/json/commands/tasks.ts). */
  coroutine: usize;
  /** If the home has moved here (home.ts): the handler to call, the offset of its key, and its other arguments. */
  handler: usize;
  keyOffset: u32;
  value: u32;
  flag: bool;
  /** The shard on which the command goes on, if the home has moved away. Else HOME_STAYS. */
  nextHome: u32;
  /** The frame has only this shard's keys. */
  isDivided: bool;
  /** A unit's command that has no other shard (unit/open-call.ts). */
  isAlone: bool;
  /** The part is in the list of suspended batches (`isListed`), and no earlier batch needs its keys (`isNext`). */
  isListed: bool;
  isNext: bool;
}

@unmanaged
class Kept {
  next: Kept | null;
  block: usize;
  release: usize;
}

export const PART_SIZE: u32 = (<u32>offsetof<Part>() + 7) & ~7;

@inline
export function entryOfPart(part: Part): Suspended {
  return changetype<Suspended>(changetype<usize>(part) + PART_SIZE);
}

/** Calls `release` when the command ends. If out of memory, calls it now and returns false. */
export function keepUntilEnd(block: usize, release: (block: usize) => void): bool {
  const part = changetype<Part>(currentPart);
  const kept = changetype<Kept | null>(allocateWork(<u32>offsetof<Kept>()));
  if (kept == null) {
    release(block);
    return false;
  }
  kept.next = part.kept;
  kept.block = block;
  kept.release = changetype<usize>(release);
  part.kept = kept;
  return true;
}

export function releaseKept(part: Part): void {
  for (let kept = part.kept; kept != null; kept = part.kept) {
    part.kept = kept.next;
    changetype<(block: usize) => void>(kept.release)(kept.block);
    free(changetype<usize>(kept));
  }
}
