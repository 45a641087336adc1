/**
 * Every stream command is a task: a chain of *phases*, each a function that does a bounded piece of work and names the
 * next one. A phase that names none ends the chain, as after an error reply. So one implementation serves short and
 * long requests: run.ts goes on while the step's budget lasts, and most commands end without being suspended.
 */
import { firstOf, Pair, pair, secondOf } from "../../../base/pair";
import { frame } from "../../../command/context";
import { TreeJob } from "../../../value/tree-jobs";
import { hasSlack } from "../../../wire/reply";
import { consumerAt, Group, groupAt } from "../store/groups";
import { Stream } from "../store/stream";

/** What a command does to memory. */
export const READS: u8 = 0;
export const SHRINKS: u8 = 1;
/** Adds pending entries. It may use half of the reserve, so that a queue that has filled the memory can be drained. */
export const DELIVERS: u8 = 2;
export const GROWS: u8 = 3;

/** Phases are addresses of function objects, or 0. Offsets are in the frame. */
@unmanaged
export class StreamTask extends TreeJob {
  /** The key's own value during the first step, and `draft` afterwards, also in a task that only reads. */
  stream: Stream;
  /** Wall-clock time at the start. */
  time: i64;
  phase: usize;
  /** Set while the stream is being changed: the phase after the commit. */
  afterChange: usize;
  /** The phase that begins the reply. */
  replyPhase: usize;
  keyOffset: u32;
  argOffset: u32;
  argsLeft: u32;
  /** The ranks of the command's group and consumer. */
  group: u32;
  consumer: u32;
  /** The range that the current loop has left. */
  rank: u32;
  end: u32;
  /** Elements changed or found, and the events to emit at the commit. */
  total: u32;
  note: u32;
  secondNote: u32;
  /** A Tree (results.ts). */
  resultRoot: usize;
  resultCount: u32;
  /** Output that is due before the next phase (output.ts). */
  entryRank: u32;
  entriesLeft: u32;
  partRank: u32;
  partsLeft: u32;
  partOffset: u32;
  isReversed: bool;
  /** Two more elements follow each entry's fields. */
  hasDeliveryInfo: bool;
  /** The task's output gets copied to another shard, so it cannot refer to blobs. */
  isRemote: bool;
  /** The change may matter to a blocked reader. */
  wakesReaders: bool;
  effect: u8;
}

/** What the running step may still spend, in the units of REPLY_BUDGET. */
export let taskBudget: i32 = 0;
/** Whether output may take memory beyond the reply area. Not after a commit, or once part of the reply is sent. */
let maySpill: bool = false;

export function beginTaskStep(budget: i32, allowsSpill: bool): void {
  taskBudget = budget;
  maySpill = allowsSpill;
}

@inline
export function forbidSpill(): void {
  maySpill = false;
}

@inline
export function spendBudget(cost: u32): void {
  taskBudget -= cost;
}

@inline
export function hasBudget(): bool {
  return taskBudget > 0 && (maySpill || hasSlack());
}

@inline
export function goTo<T extends StreamTask>(task: T, phase: (task: T) => void): void {
  task.phase = changetype<usize>(phase);
}

/** Begins a reply of more than one phase. The output of a first step is discarded, so `phase` may run a second time. */
export function beginReply<T extends StreamTask>(task: T, phase: (task: T) => void): void {
  task.replyPhase = changetype<usize>(phase);
  rewindReply(task);
}

export function rewindReply(task: StreamTask): void {
  task.phase = task.replyPhase;
  task.entriesLeft = 0;
  task.partsLeft = 0;
  task.partOffset = 0;
}

/** Sets the loop's range to at most `most` ranks. Returns their number. */
export function loopOver(task: StreamTask, range: Pair, most: u32 = u32.MAX_VALUE): u32 {
  task.rank = firstOf(range);
  task.end = task.rank + min(secondOf(range), most);
  return task.end - task.rank;
}

/** Empty if `end` is not above `first`. */
export function ranksBetween(first: u32, end: u32): Pair {
  return pair(first, max(first, end) - first);
}

@inline
export function keyOfTask(task: StreamTask): usize {
  return frame + task.keyOffset;
}

export function groupOfTask(task: StreamTask): Group {
  return groupAt(task.stream, task.group);
}

export function consumerNumber(task: StreamTask): u64 {
  return consumerAt(task.stream, task.consumer).number;
}
