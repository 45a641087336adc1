/** Counts the expired elements of a dict, for replies that begin with the number of live ones. */
import { firstOf, pair, secondOf } from "../base/pair";
import { now } from "../command/context";
import { countExpired } from "../dict/expiry";
import { Dict } from "../dict/header";
import { PinJob, startPinJob } from "./pin-job";

export const ENTRIES_PER_STEP: i32 = 4096;

/** The rest of the command. It may start a job. */
type Proceed = (dict: Dict, expired: u32) => void;

@unmanaged
class CountJob extends PinJob {
  proceed: usize;
  rank: u32;
  expired: u32;
}

/** Calls `proceed` at once or, if many elements have expired, as the last step of a job. */
export function withExpiredCount(dict: Dict, proceed: Proceed): void {
  const counted = dict.expiring == 0 ? pair(0, dict.count) : countExpired(dict, 0, now, ENTRIES_PER_STEP);
  if (secondOf(counted) == dict.count) {
    proceed(dict, firstOf(counted));
    return;
  }
  const job = startPinJob<CountJob>(dict, stepCount);
  if (job == null) return;
  job.proceed = changetype<usize>(proceed);
  job.expired = firstOf(counted);
  job.rank = secondOf(counted);
}

function stepCount(job: CountJob): bool {
  const counted = countExpired(job.dict, job.rank, now, ENTRIES_PER_STEP);
  job.expired += firstOf(counted);
  job.rank = secondOf(counted);
  if (job.rank != job.dict.count) return false;
  changetype<Proceed>(job.proceed)(job.dict, job.expired);
  return true;
}
