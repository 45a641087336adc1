/** Calls the step function for a job's kind. */
import { isFrozen } from "../command/context";
import { dispatch } from "../command/dispatch";
import { stepEachKey } from "../command/each-key";
import { KeysJob, stepKeys } from "../command/scan";
import { keepForWrites, restoreLimit } from "../memory/reads";
import { EDIT_RERUN, EDIT_UNFINISHED, EditJob, stepEdit } from "../type/string/edit";
import { Job, JOB_EACH_KEY, JOB_EDIT, JOB_KEYS, JOB_STEPS, runStep, SteppedJob } from "./job";
import { EachKeyJob, READY } from "./many-keys";

/** The step was the job's last. */
export const STEP_DONE: u32 = 1;
/** The job has no reply yet, but is ready to begin (BATCH_TOGETHER). */
export const STEP_READY: u32 = 2;
/** The step wrote part of an array whose length is known only at the end; see `partItems`. */
export const STEP_PART: u32 = 4;
const ITEMS_SHIFT: u32 = 3;

/** Array elements written by a step that returned STEP_PART. */
@inline
export function partItems(result: u32): u32 {
  return result >> ITEMS_SHIFT;
}

/** Runs one step of a job. Returns STEP_... flags. */
export function stepJob(job: Job): u32 {
  switch (job.kind) {
    case JOB_EACH_KEY: {
      const eachKey = changetype<EachKeyJob>(job);
      const done = stepEachKey(eachKey);
      return doneIf(done) | (eachKey.phase == READY ? STEP_READY : 0);
    }
    case JOB_EDIT: {
      const outcome = stepEdit(changetype<EditJob>(job));
      if (outcome == EDIT_RERUN) dispatch();
      return doneIf(outcome != EDIT_UNFINISHED);
    }
    case JOB_STEPS: {
      const kept = keepForWrites(isFrozen);
      const done = runStep(changetype<SteppedJob>(job));
      restoreLimit(kept);
      return doneIf(done);
    }
    case JOB_KEYS: {
      const keys = changetype<KeysJob>(job);
      const done = stepKeys(keys);
      return doneIf(done) | STEP_PART | (keys.keysWritten << ITEMS_SHIFT);
    }
  }
  return unreachable();
}

@inline
function doneIf(done: bool): u32 {
  return done ? STEP_DONE : 0;
}
