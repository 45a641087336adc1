/**
 * Jobs that read one long string. They pin its blob instead of holding the key, so others can read, replace and delete
 * the key meanwhile. Only edits in place wait (type/string/edit.ts).
 */
import { dropBlob, shareBlob } from "../keyspace/blob";
import { stringBlob } from "../keyspace/string-bytes";
import { FRAME_HASH } from "../layout/batch";
import { state } from "../state";
import { JOB_STEPS, startSteps, SteppedJob } from "./job";
import { Suspended } from "./suspended";

@unmanaged
export class BlobJob extends SteppedJob {
  blob: usize;
}

/** Starts a job that has a reference to the blob of a long string until it ends. Returns null if out of memory. */
export function startBlobJob<T extends BlobJob>(item: usize, step: (job: T) => bool): T | null {
  const blob = stringBlob(item);
  if (blob == 0) return null;
  const job = startSteps<T>(step, changetype<(job: T) => void>(unpinBlob));
  if (job == null) return null;
  shareBlob(blob);
  job.blob = blob;
  job.pinsReads = true;
  return job;
}

function unpinBlob(job: BlobJob): void {
  dropBlob(job.blob);
}

/** Whether a job is reading `blob` as the value of the key with this hash. */
export function isBeingRead(blob: usize, hash: u64): bool {
  for (let address: usize = state().suspendedHead; address != 0; address = changetype<Suspended>(address).next) {
    const entry = changetype<Suspended>(address);
    const job = changetype<BlobJob>(entry.job);
    if (entry.job == 0 || job.kind != JOB_STEPS || job.releaseFunction != changetype<usize>(unpinBlob)) continue;
    if (job.blob == blob && load<u64>(entry.frame, FRAME_HASH) == hash) return true;
  }
  return false;
}
