/**
 * Moves any number of elements of any size. They are copied from a pinned source to a draft of the destination. One
 * step then changes both keys, and the reply is read from the draft.
 */
import { equalSpans, span, Span, spanData, spanLength } from "../../base/span";
import { argSpan, firstArg, hash, nextArg } from "../../command/context";
import { error, outOfMemory, wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { MOVE_TOO_LARGE } from "../../generated/texts";
import { isAtOnce, tryAtOnce } from "../../job/at-once";
import { cancelStartedJob, COPY_SLICE, startSteps } from "../../job/job";
import { TYPE_LIST } from "../../keyspace/item";
import { NO_EXPIRY } from "../../keyspace/link";
import { MIB } from "../../layout/memory";
import { onShard, ownerOf, thisShard } from "../../cross-shard/remote";
import { state } from "../../state";
import { hasTreeFailed, setTreeFailed } from "../../tree/change";
import { bytesOfTrees, TreeValue } from "../../tree/header";
import { RECORD_OVERHEAD } from "../../tree/leaf";
import { tailAt } from "../../tree/record";
import { pinTrees } from "../../tree/version";
import { WRITE_DONE } from "../../value/edit";
import { isOtherType, locate } from "../../value/located";
import { hashOfKey } from "../../value/multi-pop";
import { FETCH_DONE, FETCH_FAILED } from "../../value/remote-text";
import {
  fetchRecord, freeTreeReader, newTreeReader, pinRemoteTrees, seekRecord, TreeReader,
} from "../../value/remote-tree";
import { storeResult } from "../../value/store";
import { closeTrees, openTrees, replaceTrees } from "../../value/tree-edit";
import { beginTreeDraft, beginTreeStep, endTreeWrite, releaseTreeJob } from "../../value/tree-jobs";
import { failed, failReply } from "../../wire/reply";
import { array } from "../../wire/resp";
import { dropFromEnd, elementsOf, listFormat, pushElement } from "./list";
import { notePop, notePush } from "./notes";
import { RangeJob, replyAtOnce, replyStep } from "./reply";

/** Bits of `how`. */
export const FROM_RIGHT: u32 = 1;
export const TO_RIGHT: u32 = 2;
/** The elements keep their order, rather than being pushed as they are popped. */
export const IN_BULK: u32 = 4;
export const AS_ARRAY: u32 = 8;

/** An element's cost beside its bytes, in the unit of COPY_SLICE. */
const ELEMENT_COST: u32 = 128;
/** For several elements. With a log, a full shard halts its node, so a move must fit the headroom. */
const MOVED_BYTES_MAX: u32 = 512 * MIB;
const SHARED_BYTES_MAX: u64 = 64 * MIB;

@unmanaged
class MoveJob extends RangeJob {
  how: u32;
  moved: u32;
  uncopied: u32;
  copiedBytes: u32;
  /** The pinned source, in its shard's memory. */
  source: usize;
  reader: TreeReader | null;
  isCommitted: bool;
}

/** The source is a list of `length` elements. */
export function startMove(how: u32, moved: u32, length: u32): void {
  const destination = locate(nextArg(firstArg), false);
  if (isOtherType(destination, TYPE_LIST)) {
    wrongType();
    return;
  }
  const job = startSteps<MoveJob>(stepMove, releaseMove);
  if (job == null || !beginTreeDraft(job, destination.item, listFormat()) || !pinSource(job)
    || (isOneList() && !dropFromEnd(elementsOf(job.draft), (how & FROM_RIGHT) != 0, moved))) {
    cancelStartedJob();
    outOfMemory();
    return;
  }
  job.how = how;
  job.moved = moved;
  job.uncopied = moved;
  job.rank = (how & TO_RIGHT) != 0 ? elementsOf(job.draft).count : 0;
  job.left = moved;
  job.direction = 1;
  const first = (how & FROM_RIGHT) != 0 ? length - moved : 0;
  seekRecord(changetype<TreeReader>(job.reader), readsBackwards(how) ? first + moved - 1 : first);
  tryAtOnce(job);
}

function isOneList(): bool {
  return equalSpans(argSpan(firstArg), argSpan(nextArg(firstArg)));
}

function readsBackwards(how: u32): bool {
  return (how & IN_BULK) != 0 ? (how & TO_RIGHT) == 0 : (how & FROM_RIGHT) != 0;
}

function pinSource(job: MoveJob): bool {
  const source = locate(firstArg, false);
  const isHere = source.shard == thisShard();
  if (isHere) job.pinned = pinTrees(changetype<TreeValue>(source.data));
  job.source = isHere ? changetype<usize>(job.pinned) : pinRemoteTrees(source.shard, source.data);
  job.reader = newTreeReader(source.shard, job.source, 0);
  return job.source != 0 && job.reader != null;
}

function releaseMove(job: MoveJob): void {
  freeTreeReader(job.reader);
  releaseTreeJob(job);
}

function stepMove(job: MoveJob): bool {
  if (!job.isCommitted) {
    beginTreeStep(job.uncopied != 0);
    copySome(job, changetype<TreeReader>(job.reader));
    if (hasTreeFailed) failReply();
    if (job.moved > 1 && job.copiedBytes > MOVED_BYTES_MAX) {
      error(MOVE_TOO_LARGE);
      return true;
    }
    if (failed || job.uncopied != 0) return failed;
    if ((job.how & AS_ARRAY) != 0) array(job.moved);
    // Suspending the batch can fail, so nothing may change before that.
    if (isAtOnce(job) && (!replyAtOnce(elementsOf(job.draft), job.rank, job.moved, 1) || failed)) return false;
    commit(job);
    if (failed || isAtOnce(job)) return true;
  }
  return replyStep(job, elementsOf(job.draft));
}

function copySome(job: MoveJob, reader: TreeReader): void {
  for (let spent: u32 = 0; job.uncopied != 0 && spent < COPY_SLICE && !hasTreeFailed; job.uncopied--) {
    const fetched = fetchRecord(reader);
    setTreeFailed(fetched == FETCH_FAILED);
    if (fetched != FETCH_DONE) return;
    const element = tailAt(reader.place, 0);
    const bytes = mayShare(job) ? element : span(spanData(element), spanLength(element));
    pushElement(elementsOf(job.draft), (job.how & TO_RIGHT) != 0, bytes);
    job.copiedBytes += RECORD_OVERHEAD + spanLength(element);
    spent += ELEMENT_COST + spanLength(element);
    seekRecord(reader, readsBackwards(job.how) ? reader.rank - 1 : reader.rank + 1);
  }
}

/** A blob can be in a list many times. From some size on it is copied, so that the memory limit sees the list grow. */
function mayShare(job: MoveJob): bool {
  return <u64>bytesOfTrees(changetype<TreeValue>(job.draft)) < max<u64>(SHARED_BYTES_MAX, state().usedBytes);
}

/** The source changes last, because that cannot fail once its new version is ready. */
function commit(job: MoveJob): void {
  const shard = ownerOf(firstArg);
  const destination = nextArg(firstArg);
  const fromRight = job.how & FROM_RIGHT;
  job.isCommitted = true;
  setTreeFailed(!isOneList() && onShard(shard, shortenSource, job.source, fromRight, job.moved) == 0);
  const outcome = endTreeWrite(job, argSpan(destination), hashOfKey(destination));
  if (!notePush(outcome, destination, (job.how & TO_RIGHT) != 0, 0)) return;
  if (isOneList()) {
    notePop(WRITE_DONE, firstArg, fromRight != 0, job.moved);
  } else {
    storeResult<MoveJob>(job, argSpan(firstArg), hash, job, NO_EXPIRY, storeSource);
  }
}

/** For `storeResult`, which takes care of a flush or a swap. On locked shards those wait for the command. */
function storeSource(_old: usize, _key: Span, _keyHash: u64, job: MoveJob, _expiry: i64): bool {
  return onShard(ownerOf(firstArg), replaceSource, job.source, job.how & FROM_RIGHT, job.moved) != 0;
}

function shortenSource(source: usize, isRight: usize, moved: usize): i64 {
  return <i64>dropFromEnd(elementsOf(changetype<TreeValue>(source)), isRight != 0, <u32>moved);
}

/** The key may have expired or been evicted meanwhile. */
function replaceSource(source: usize, isRight: usize, moved: usize): i64 {
  if (findKey() == 0) return 0;
  replaceTrees(changetype<TreeValue>(openTrees(firstArg, hash, listFormat(), 0, 0)), changetype<TreeValue>(source));
  return <i64>notePop(closeTrees(), firstArg, isRight != 0, <u32>moved);
}
