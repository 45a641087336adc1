/** Jobs that read a dict as it was when their command began. */
import { Dict } from "../dict/header";
import { freeDict, pinDict } from "../dict/version";
import { cancelStartedJob, keepTime, startSteps, SteppedJob } from "../job/job";
import { failReply } from "../wire/reply";

@unmanaged
export class PinJob extends SteppedJob {
  dict: Dict;
}

/** Returns null if out of memory; the reply is then an error. */
export function startPinJob<T extends PinJob>(dict: Dict, step: (job: T) => bool): T | null {
  const pinned = pinDict(dict);
  const job = startSteps<T>(step, (done: T): void => freeDict(done.dict));
  if (job == null || pinned == null) {
    cancelStartedJob();
    freeDict(pinned);
    failReply();
    return null;
  }
  keepTime(job);
  job.pinsReads = true;
  job.dict = changetype<Dict>(pinned);
  return job;
}
