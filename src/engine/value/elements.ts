/**
 * Writes that name any number of elements of their first key, such as HSET and SREM. With many elements they run as a
 * job that holds the key and changes a draft, so they take effect at one moment or not at all.
 */
import { argSpan, firstArg, frame, hash, nextArg } from "../command/context";
import { outOfMemory, wrongType } from "../command/errors";
import { findKey } from "../command/key";
import { Dict } from "../dict/header";
import { freeDict } from "../dict/version";
import { cancelStartedJob, startSteps } from "../job/job";
import { typeOf } from "../keyspace/item";
import { expiryOrNone, NO_EXPIRY } from "../keyspace/link";
import { FRAME_SIZE } from "../layout/batch";
import { NOTE_DEL } from "../layout/note";
import { noteKey } from "../notify";
import { failReply } from "../wire/reply";
import {
  BYTES_AT_ONCE, closeWrite, editDraft, edited, ELEMENTS_AT_ONCE, hasEditFailed, openForWrite, WRITE_EMPTIED,
  WRITE_FAILED,
} from "./edit";
import { beginDraft, DraftJob, makeSpaceForElements, storeDraft } from "./store";
import { dictOf } from "./value";

/** Changes `edited` for the element in an argument. Returns its contribution to the command's result. */
type Apply = (arg: usize) => u32;
/** Emits the command's note and writes its reply. */
type Finish = (sum: u32) => void;

@unmanaged
class ElementsJob extends DraftJob {
  apply: usize;
  finish: usize;
  /** Offset of the next element in the frame, the elements from there on, and the arguments of each. */
  argOffset: u32;
  left: u32;
  stride: u32;
  sum: u32;
  grows: bool;
  existed: bool;
  keyExpiry: i64;
}

/** Applies `apply` to `elements` elements of `stride` arguments each, from `arg` on. See `openForWrite` for `grows`. */
export function writeElements(
  type: u32, grows: bool, arg: usize, elements: u32, stride: u32, apply: Apply, finish: Finish,
): void {
  if (elements <= ELEMENTS_AT_ONCE && load<u32>(frame, FRAME_SIZE) <= BYTES_AT_ONCE) {
    if (!openForWrite(firstArg, hash, type, elements, grows)) return;
    let sum: u32 = 0;
    for (; elements != 0 && !hasEditFailed; elements--, arg = nextElement(arg, stride)) sum += apply(arg);
    const outcome = closeWrite();
    if (outcome != WRITE_FAILED) finish(sum);
    if (outcome == WRITE_EMPTIED) noteKey(NOTE_DEL);
    return;
  }
  const item = findKey();
  if (item != 0 && typeOf(item) != type) {
    wrongType();
    return;
  }
  const job = startSteps<ElementsJob>(stepElements, (done: ElementsJob): void => freeDict(done.draft));
  if (job == null || !beginDraft(job, type, item == 0 ? null : dictOf(item))) {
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
  job.existed = item != 0;
  job.keyExpiry = item == 0 ? NO_EXPIRY : expiryOrNone(item);
}

@inline
function nextElement(arg: usize, stride: u32): usize {
  return stride == 1 ? nextArg(arg) : nextArg(nextArg(arg));
}

function stepElements(job: ElementsJob): bool {
  if (!applySome(job) || (job.left == 0 && !storeDraft(job, argSpan(firstArg), hash, job.keyExpiry))) {
    failReply();
    return true;
  }
  if (job.left != 0) return false;
  changetype<Finish>(job.finish)(job.sum);
  if (job.existed && edited.count == 0) noteKey(NOTE_DEL);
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
