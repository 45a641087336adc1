/** Lets a command that is written as a job end at once if it is short, without suspending its batch. */
import { state } from "../state";
import { hasSlack } from "../wire/reply";
import { freeJob, runStep, SteppedJob } from "./job";

/**
 * Runs a step of the job that `startSteps` has just returned, and frees the job if that was its last. Otherwise what
 * the step wrote is discarded, and the job must begin its reply again.
 */
export function tryAtOnce(job: SteppedJob): void {
  state().startedJob = 0;
  if (runStep(job)) freeJob(changetype<usize>(job));
  else state().startedJob = <u32>changetype<usize>(job);
}

/** Whether this step is that of `tryAtOnce`. */
@inline
export function isAtOnce(job: SteppedJob): bool {
  return job.steps == 0;
}

/** Whether a step may write another element. Once part of a reply is sent, the rest must need no further memory. */
@inline
export function mayReply(job: SteppedJob): bool {
  return isAtOnce(job) || hasSlack();
}
