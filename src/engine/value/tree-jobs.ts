/** Long commands on values made of trees. They read a pinned version, or change a draft, or both. */
import { Span } from "../base/span";
import { noTouch } from "../command/context";
import { wrongType } from "../command/errors";
import { readKey } from "../command/key";
import { cancelStartedJob, keepTime, startSteps } from "../job/job";
import { touch } from "../keyspace/keys";
import { expiryOrNone } from "../keyspace/link";
import { SCRATCH_EMPTY } from "../layout/memory";
import { hasTreeFailed, setTreeFailed } from "../tree/change";
import { isEmptyValue, TreeFormat, TreeValue } from "../tree/header";
import { formatTrees, freeTrees, newTrees, pinTrees } from "../tree/version";
import { failReply } from "../wire/reply";
import { ELEMENTS_AT_ONCE, WRITE_DONE, WRITE_EMPTIED, WRITE_FAILED } from "./edit";
import { beginStore, makeSpaceForElements, StoreJob, storeResult, storeTrees } from "./store";
import { hasFormat, treesOf } from "./value";

@unmanaged
export class TreeJob extends StoreJob {
  keyExpiry: i64;
  pinned: TreeValue | null;
  draft: TreeValue | null;
  existed: bool;
}

export function releaseTreeJob(job: TreeJob): void {
  freeTrees(job.pinned);
  freeTrees(job.draft);
}

/** The value of the frame's first key; an empty one if the key is missing. Null after a WRONGTYPE reply. */
export function readTrees(format: TreeFormat): TreeValue | null {
  const item = readKey();
  if (item == 0) return formatTrees(SCRATCH_EMPTY, format);
  if (hasFormat(item, format)) return treesOf(item);
  wrongType();
  return null;
}

/** Starts a job that has `value` as `pinned`, and holds only written keys. Null after an error reply. */
export function startTreeRead<T extends TreeJob>(value: TreeValue, step: (job: T) => bool): T | null {
  const job = startSteps<T>(step, (done: T): void => releaseTreeJob(done));
  if (job != null) {
    keepTime(job);
    job.pinsReads = true;
    job.pinned = pinTrees(value);
    if (job.pinned != null) return job;
  }
  cancelStartedJob();
  failReply();
  return null;
}

/**
 * Starts a job whose `draft` begins as the value of `item`, which may be 0. Each step that changes the draft begins with
 * `beginTreeStep`, and the last calls `endTreeWrite`. Null after an error reply.
 */
export function startTreeWrite<T extends TreeJob>(item: usize, format: TreeFormat, step: (job: T) => bool): T | null {
  if (item != 0 && !hasFormat(item, format)) {
    wrongType();
    return null;
  }
  const job = startSteps<T>(step, (done: T): void => releaseTreeJob(done));
  if (job != null && beginTreeDraft(job, item, format)) return job;
  cancelStartedJob();
  failReply();
  return null;
}

/** Gives a job that has just started its draft. Returns false if out of memory. */
export function beginTreeDraft(job: TreeJob, item: usize, format: TreeFormat): bool {
  keepTime(job);
  beginStore(job);
  job.draft = item == 0 ? newTrees(format) : pinTrees(treesOf(item));
  if (item != 0) {
    if (!noTouch) touch(item);
    job.existed = true;
    job.keyExpiry = expiryOrNone(item);
  }
  return job.draft != null;
}

/**
 * May evict or move items, and move the draft's nodes. If the draft `grows` and memory is full, sets `hasTreeFailed`.
 * A step that ends with that flag must be the last.
 */
export function beginTreeStep(grows: bool): void {
  setTreeFailed(!makeSpaceForElements(ELEMENTS_AT_ONCE) && grows);
}

/** Stores the draft under a key, unless this step has failed. Returns what `closeWrite` (edit.ts) would. */
export function endTreeWrite(job: TreeJob, key: Span, keyHash: u64): u32 {
  const draft = changetype<TreeValue>(job.draft);
  if (!hasTreeFailed && storeResult<TreeValue>(job, key, keyHash, draft, job.keyExpiry, storeTrees)) {
    return job.existed && isEmptyValue(draft) ? WRITE_EMPTIED : WRITE_DONE;
  }
  failReply();
  return WRITE_FAILED;
}
