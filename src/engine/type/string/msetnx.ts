/**
 * MSETNX: sets all pairs or none. It checks all keys, then sets them. If memory runs out, it removes them again, which
 * is enough because none existed. The framer has checked that every key has a value.
 */
import { firstOf, pair, secondOf } from "../../base/pair";
import { argc, argData, argLength, firstArg, frame, nextArg, root } from "../../command/context";
import { outOfMemory } from "../../command/errors";
import { hashOf } from "../../index/hash";
import { COPY_SLICE, startSteps, SteppedJob } from "../../job/job";
import { find, lastSlot, noteChangeOf, removeItem } from "../../keyspace/keys";
import { FRAME_SIZE } from "../../layout/batch";
import { UNDIVIDED_MAX } from "../../layout/lending";
import { NOTE_DEL } from "../../layout/note";
import { Part } from "../../lend/part";
import { currentPart, onShard, onShardOf, thisShard } from "../../lend/remote";
import { state } from "../../state";
import { failReply, out, references, rewind } from "../../wire/reply";
import { boolean } from "../../wire/resp";
import { msetOne } from "./put";

/** Does a phase's work for one key, on its shard. Returns 0 to end the phase. */
type Phase = (key: usize) => i64;

const KEYS_PER_STEP: u32 = 128;

/** A job passes over the shards in turn, because a large request is divided: each has a frame with its own keys. */
@unmanaged
class MsetnxJob extends SteppedJob {
  phase: usize;
  shard: u32;
  /** The number of keys done in that shard's frame, and the bytes of their arguments. */
  done: u32;
  offset: u32;
}

// Results of `visitSome`, other than its progress.
const SHARD_DONE: i64 = 0;
const PHASE_ENDED: i64 = -1;

export function msetnx(): void {
  const isLent = currentPart != 0;
  if (isLent ? changetype<Part>(currentPart).isDivided : load<u32>(frame, FRAME_SIZE) > UNDIVIDED_MAX) {
    const job = startSteps<MsetnxJob>(stepMsetnx, (_: MsetnxJob): void => {});
    if (job == null) {
      outOfMemory();
      return;
    }
    job.holdsShard = true;
    beginPhase(job, isMissing);
  } else if (!visitAll(isMissing)) {
    boolean(false);
  } else if (visitAll(setKey)) {
    boolean(true);
  } else {
    visitAll(removeKey);
    failReply();
  }
}

function visitAll(phase: Phase): bool {
  let key = firstArg;
  for (let i: u32 = 0; i < argc; i += 2, key = nextArg(nextArg(key))) if (onShardOf(key, phase) == 0) return false;
  return true;
}

function isMissing(key: usize): i64 {
  return <i64>(find(root, argData(key), argLength(key), hashOf(argData(key), argLength(key))) == 0);
}

function setKey(key: usize): i64 {
  const isSet = msetOne(key, hashOf(argData(key), argLength(key)));
  // Cancels `failReply`: the error must wait until the keys are removed.
  if (!isSet) rewind(out, references);
  return <i64>isSet;
}

function removeKey(key: usize): i64 {
  const nameHash = hashOf(argData(key), argLength(key));
  const item = find(root, argData(key), argLength(key), nameHash);
  if (item == 0) return 1;
  removeItem(root, lastSlot(), nameHash, item);
  noteChangeOf(NOTE_DEL, key);
  return 1;
}

function beginPhase(job: MsetnxJob, phase: Phase): void {
  job.phase = changetype<usize>(phase);
  job.shard = currentPart == 0 ? thisShard() : 0;
  job.done = 0;
  job.offset = 0;
}

function stepMsetnx(job: MsetnxJob): bool {
  const result = onShard(job.shard, visitSome, job.phase, job.done, job.offset);
  const isComplete = result != PHASE_ENDED;
  if (isComplete) {
    job.done = result == SHARD_DONE ? 0 : job.done + secondOf(result);
    job.offset = firstOf(result);
    if (result != SHARD_DONE || (currentPart != 0 && ++job.shard < state().shards)) return false;
  }
  const phase = changetype<Phase>(job.phase);
  if (phase == removeKey) {
    failReply();
  } else if (phase == isMissing ? isComplete : !isComplete) {
    beginPhase(job, isComplete ? setKey : removeKey);
    return false;
  } else {
    boolean(isComplete);
  }
  return true;
}

/** Returns (the next offset, keys visited), SHARD_DONE or PHASE_ENDED. */
function visitSome(phase: usize, done: usize, offset: usize): i64 {
  const left = argc / 2 - <u32>done;
  let key = firstArg + offset;
  const end = key + COPY_SLICE;
  let visited: u32 = 0;
  for (; visited < min(left, KEYS_PER_STEP) && key < end; visited++, key = nextArg(nextArg(key))) {
    if (changetype<Phase>(phase)(key) == 0) return PHASE_ENDED;
  }
  return visited == left ? SHARD_DONE : <i64>pair(<u32>(key - firstArg), visited);
}
