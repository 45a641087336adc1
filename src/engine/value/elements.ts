/**
 * Writes that name any number of elements of their first key, such as HSET and SREM. With many elements they run as a
 * job that holds the key and changes a draft, so they take effect at one moment or not at all.
 */
import { argSpan, firstArg, frame, hash, nextArg, noTouch } from "../command/context";
import { outOfMemory, wrongType } from "../command/errors";
import { findKey } from "../command/key";
import { Dict } from "../dict/header";
import { LOOKUPS_MAX, prefetchNames } from "../dict/prefetch";
import { freeDict } from "../dict/version";
import { purgeOnAccess } from "../expiry/fields";
import { cancelStartedJob, keepTime, startSteps } from "../job/job";
import { typeOf } from "../keyspace/item";
import { touch } from "../keyspace/keys";
import { expiryOrNone } from "../keyspace/link";
import { FRAME_SIZE } from "../layout/batch";
import { NOTE_DEL } from "../layout/note";
import { noteKey } from "../notify";
import { failReply } from "../wire/reply";
import {
  BYTES_AT_ONCE, clearIfExpired, closeWrite, editDraft, edited, ELEMENTS_AT_ONCE, hasEditFailed, openForWrite,
  WRITE_DONE, WRITE_EMPTIED, WRITE_FAILED,
} from "./edit";
import { beginDraft, DraftJob, makeSpaceForElements, storeDraft } from "./store";
import { dictOf } from "./value";

/** Changes `edited` for the element in an argument. Returns its contribution to the command's result. */
type Apply = (arg: usize) => u32;
/** Emits the command's note and writes its reply. */
type Finish = (sum: u32) => void;

/** A job whose draft begins as the dict of the frame's first key, and replaces it. */
@unmanaged
export class RewriteJob extends DraftJob {
  keyExpiry: i64;
  existed: bool;
}

/** `item` is the key's item, or 0. Returns false if out of memory. */
export function beginRewrite(job: RewriteJob, type: u32, item: usize): bool {
  keepTime(job);
  if (item == 0) return beginDraft(job, type, null);
  if (!noTouch) touch(item);
  purgeOnAccess(item);
  job.existed = true;
  job.keyExpiry = expiryOrNone(item);
  return beginDraft(job, type, dictOf(item));
}

/** Stores the draft, which must be `edited`. Returns what `closeWrite` would. */
export function endRewrite(job: RewriteJob): u32 {
  clearIfExpired();
  if (storeDraft(job, argSpan(firstArg), hash, job.keyExpiry)) {
    return job.existed && edited.count == 0 ? WRITE_EMPTIED : WRITE_DONE;
  }
  failReply();
  return WRITE_FAILED;
}

@unmanaged
class ElementsJob extends RewriteJob {
  apply: usize;
  finish: usize;
  /** Offset of the next element in the frame, the elements from there on, and the arguments of each. */
  argOffset: u32;
  left: u32;
  stride: u32;
  sum: u32;
  grows: bool;
}

/** Applies `apply` to `elements` elements of `stride` arguments each, from `arg` on. See `openForWrite` for `grows`. */
export function writeElements(
  type: u32, grows: bool, arg: usize, elements: u32, stride: u32, apply: Apply, finish: Finish,
): void {
  if (elements <= ELEMENTS_AT_ONCE && load<u32>(frame, FRAME_SIZE) <= BYTES_AT_ONCE) {
    if (!openForWrite(firstArg, hash, type, elements, grows)) return;
    let sum: u32 = 0;
    for (let i: u32 = 0; i < elements && !hasEditFailed; i++, arg = nextElement(arg, stride)) {
      if (i % LOOKUPS_MAX == 0) prefetchNames(edited, arg, elements - i, stride);
      sum += apply(arg);
    }
    conclude(closeWrite(), finish, sum);
    return;
  }
  const item = findKey();
  if (item != 0 && typeOf(item) != type) {
    wrongType();
    return;
  }
  const job = startSteps<ElementsJob>(stepElements, (done: ElementsJob): void => freeDict(done.draft));
  if (job == null || !beginRewrite(job, type, item)) {
    cancelStartedJob();
    outOfMemory();
    return;
  }
  job.apply = changetype<usize>(apply);
  job.finish = changetype<usize>(finish);
  job.argOffset = <u32>(arg - frame);
  job.left = elements;
  job.stride = stride;
  job.grows = grows;
}

@inline
function conclude(outcome: u32, finish: Finish, sum: u32): void {
  if (outcome != WRITE_FAILED) finish(sum);
  if (outcome == WRITE_EMPTIED) noteKey(NOTE_DEL);
}

@inline
function nextElement(arg: usize, stride: u32): usize {
  return stride == 1 ? nextArg(arg) : nextArg(nextArg(arg));
}

function stepElements(job: ElementsJob): bool {
  if (!applySome(job)) {
    failReply();
    return true;
  }
  if (job.left != 0) return false;
  conclude(endRewrite(job), changetype<Finish>(job.finish), job.sum);
  return true;
}

/** Returns false if out of memory. */
function applySome(job: ElementsJob): bool {
  if (!makeSpaceForElements(ELEMENTS_AT_ONCE) && job.grows) return false;
  editDraft(changetype<Dict>(job.draft));
  let arg = frame + job.argOffset;
  const end = arg + BYTES_AT_ONCE;
  for (let i = min(job.left, ELEMENTS_AT_ONCE / 2); i != 0 && arg < end && !hasEditFailed; i--) {
    job.sum += changetype<Apply>(job.apply)(arg);
    job.left--;
    arg = nextElement(arg, job.stride);
  }
  job.argOffset = <u32>(arg - frame);
  return !hasEditFailed;
}
