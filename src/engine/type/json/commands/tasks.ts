/**
 * Each key of JSON.MGET and JSON.MSET is served by a task on its own shard (cross-shard/remote.ts). A command's tasks
 * share one budget of work, so its outcome does not depend on where the keys are. A call to another shard cannot pause.
 * So in a job each shard has a coroutine, and the home repeats its call until the task has ended.
 */
import { isFrozen } from "../../../command/context";
import { keepUntilEnd, Part } from "../../../cross-shard/part";
import { copyFrom, currentPart, onShard, Task, thisShard } from "../../../cross-shard/remote";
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

/** As the work so far: the task runs on the home, which has it already. No budget is as large. */
const AT_HOME: usize = usize.MAX_VALUE;

@inline
export function outcome(): Outcome {
  return changetype<Outcome>(WORK_OUTCOME);
}

/** Runs a task that calls `serve`, and takes over its failure. If it `works`, also its work and its `outcome()`. */
export function runTask(shard: u32, task: Task, a: usize, b: usize, works: bool): void {
  const isHome = shard == thisShard();
  let result = PAUSED;
  while (result == PAUSED) {
    result = onShard(shard, task, a, b, isHome ? AT_HOME : <usize>min<u64>(workDone, AT_HOME - 1));
    if (IS_STEPPED) if (result == PAUSED) pause();
  }
  if (result == NO_MEMORY) return fail(OUT_OF_MEMORY);
  if (isHome || (result == SUCCEEDED && !works)) return;
  copyFrom(WORK_OUTCOME, shard, WORK_OUTCOME, <u32>offsetof<Outcome>());
  setWorkDone(outcome().workDone);
  spend(outcome().spent);
  if (result == FAILED) fail(outcome().failure, outcome().failureOffset);
}

/** Calls `body` with the arguments of `runTask` and the work so far. */
@inline
export function serve(body: Body, a: usize, b: usize, work: usize): i64 {
  if (IS_STEPPED) if (work != AT_HOME) return stepTask(body, a, b, work);
  if (work != AT_HOME) {
    forgetFailure();
    beginSlice(workAtOnce());
  }
  body(a, b, work == AT_HOME ? <usize>workDone : work);
  return report(workAtOnce());
}

function stepTask(body: Body, a: usize, b: usize, work: usize): i64 {
  const part = changetype<Part>(currentPart);
  if (part.coroutine == 0) {
    const block = changetype<usize>(newCoroutine());
    if (block == 0 || !keepUntilEnd(block, freeCoroutine)) return NO_MEMORY;
    part.coroutine = block;
  }
  const kept = keepForWrites(isFrozen);
  const hasEnded = stepCoroutine(changetype<Coroutine>(part.coroutine), body, a, b, work);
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
