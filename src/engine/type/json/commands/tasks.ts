/**
 * Each key of JSON.MGET and JSON.MSET is served by a task on its own shard (cross-shard/remote.ts). A command's tasks
 * share one budget of work, so its outcome does not depend on where the keys are. A call to another shard cannot pause.
 * So in a job each shard has a coroutine, and the home repeats its call until the task has ended.
 */
import { isFrozen } from "../../../command/context";
import { keepUntilEnd, Part } from "../../../cross-shard/part";
import { copyFrom, currentPart, onShard, Task } from "../../../cross-shard/remote";
import { OUT_OF_MEMORY } from "../../../generated/texts";
import { keepForWrites, restoreLimit } from "../../../memory/reads";
import { workAtOnce, workPerStep } from "../budgets";
import { IS_STEPPED } from "../mode";
import { Coroutine, freeCoroutine, newCoroutine, stepCoroutine } from "../steps/coroutine";
import { Body, pause } from "../steps/stack";
import {
  beginSlice, fail, failure, failureOffset, forgetFailure, NO_FAILURE, output, setWorkDone, sliceLeft, spend,
  WORK_OUTCOME, workDone,
} from "../work";

/** Each shard has one. The home copies that of another shard to its own. */
@unmanaged
class Outcome {
  workDone: u64;
  /** The part of its slice that the task has used. */
  spent: i64;
  failure: u32;
  failureOffset: u32;
  /** `output()`, which stays until the shard's next task. */
  text: usize;
  length: u32;
}

// Results of a task.
const NO_MEMORY: i64 = 0;
const PAUSED: i64 = 1;
const FAILED: i64 = 2;
const SUCCEEDED: i64 = 3;

/** A call has three arguments, so one has both the kind of the task and the work so far, which is below 2^29. */
const KIND_BITS: u32 = 3;

@inline
export function kindIn(order: usize): u32 {
  return <u32>order & ((1 << KIND_BITS) - 1);
}

@inline
export function workIn(order: usize): usize {
  return order >> KIND_BITS;
}

@inline
export function outcome(): Outcome {
  return changetype<Outcome>(WORK_OUTCOME);
}

/**
 * Runs a task, which must call `serve`, on another shard. Its failure becomes the command's. With `works`, its work is
 * charged here too, and `outcome()` has its result.
 */
export function runOnOther(shard: u32, task: Task, kind: u32, a: usize, b: usize, works: bool): void {
  let result = PAUSED;
  while (result == PAUSED) {
    result = onShard(shard, task, a, b, (<usize>workDone << KIND_BITS) | kind);
    if (IS_STEPPED) if (result == PAUSED) pause();
  }
  if (result == NO_MEMORY) return fail(OUT_OF_MEMORY);
  if (result == SUCCEEDED && !works) return;
  copyFrom(WORK_OUTCOME, shard, WORK_OUTCOME, <u32>offsetof<Outcome>());
  setWorkDone(outcome().workDone);
  spend(outcome().spent);
  if (result == FAILED) fail(outcome().failure, outcome().failureOffset);
}

/** Calls `body` on a shard other than the home. */
@inline
export function serve(body: Body, a: usize, b: usize, order: usize): i64 {
  if (IS_STEPPED) return stepTask(body, a, b, order);
  forgetFailure();
  beginSlice(workAtOnce());
  body(a, b, order);
  return report(workAtOnce());
}

function stepTask(body: Body, a: usize, b: usize, order: usize): i64 {
  const part = changetype<Part>(currentPart);
  if (part.coroutine == 0) {
    const block = changetype<usize>(newCoroutine());
    if (block == 0 || !keepUntilEnd(block, freeCoroutine)) return NO_MEMORY;
    part.coroutine = block;
  }
  const kept = keepForWrites(isFrozen);
  const hasEnded = stepCoroutine(changetype<Coroutine>(part.coroutine), body, a, b, order);
  restoreLimit(kept);
  return hasEnded ? report(workPerStep()) : PAUSED;
}

function report(slice: i64): i64 {
  outcome().workDone = workDone;
  outcome().spent = slice - sliceLeft();
  outcome().failure = failure;
  outcome().failureOffset = failureOffset;
  outcome().text = output().data;
  outcome().length = output().length;
  return failure == NO_FAILURE ? SUCCEEDED : FAILED;
}
