/**
 * MSETNX and MSETEX. They check all keys for NX or XX, then set them. If memory runs out under NX, they remove the keys
 * again, which is enough because none existed. The framer has checked that every key of MSETNX has a value.
 */
import { firstOf, pair, secondOf } from "../../base/pair";
import { NX, XX } from "../../base/words";
import { notOwned } from "../../bins/guard";
import { binOf, ownsBin } from "../../bins/table";
import { isInteger, lastInteger } from "../../command/arguments";
import { argc, argData, argLength, firstArg, frame, logicalDatabase, nextArg, root } from "../../command/context";
import { error, outOfMemory, syntaxError } from "../../command/errors";
import { MSETEX_NUMKEYS, MSETEX_PAIRS } from "../../generated/texts";
import { hashOf } from "../../index/hash";
import { COPY_SLICE, startSteps, SteppedJob } from "../../job/job";
import { find, lastSlot, noteChangeOf, removeItem } from "../../keyspace/keys";
import { FRAME_SIZE } from "../../layout/batch";
import { TRAILING_MAX, UNDIVIDED_MAX } from "../../layout/cross-shard";
import { NOTE_DEL } from "../../layout/note";
import { Part } from "../../cross-shard/part";
import { copyFrom, currentPart, onShard, ownerOf, thisShard } from "../../cross-shard/remote";
import { outStructure, state } from "../../state";
import { skipArguments } from "../../wire/key-run";
import { firstKey, frameKeyCount, keyArgument, nextKey } from "../../wire/keys";
import { failReply, out, references, rewind } from "../../wire/reply";
import { boolean } from "../../wire/resp";
import { msetOne } from "./put";
import { readSetOptions } from "./set-options";
import { NO_EXPIRY } from "./value";

/**
 * Does a phase's work for the key at `offset` in its shard's frame. Returns 0 to end the phase. The expiry comes in
 * halves, because a call to another shard has 32-bit parameters.
 */
type Visitor = (offset: usize, expiryLow: usize, expiryHigh: usize) => i64;

/** A job goes through these in order, and skips those that it does not need. A new job is zeroed. */
// biome-ignore lint/suspicious/noConstEnum: no bundler reads this, and AssemblyScript inlines only a const enum.
const enum Phase {
  SeekOptions = 0,
  /** Only in a partitioned cluster. */
  CheckOwner,
  /** Only with NX or XX. */
  CheckExistence,
  SetKeys,
  /** Only with NX, after memory has run out. */
  RemoveKeys,
}

const KEYS_PER_STEP: u32 = 128;
const SKIPPED_PER_STEP: u32 = 2048;

/** A job passes over the shards in turn, because a large request is divided: each has a frame with its own keys. */
@unmanaged
class PutManyJob extends SteppedJob {
  existence: u64;
  expiry: i64;
  phase: Phase;
  shard: u32;
  /** The number of keys done in that shard's frame, and the bytes of their arguments. */
  done: u32;
  offset: u32;
}

// Results of `visitSome`, other than its progress.
const SHARD_DONE: i64 = 0;
const PHASE_ENDED: i64 = -1;

export function msetnx(): void {
  if (!isLarge()) {
    putAtOnce(NX, NO_EXPIRY);
    return;
  }
  const job = startPutMany();
  if (job != null) beginPhases(job, NX, NO_EXPIRY);
}

export function msetex(): void {
  const keys = frameKeyCount(frame);
  if (keys == 0) {
    const isCount = isInteger(firstArg) && lastInteger() > 0 && lastInteger() <= i32.MAX_VALUE;
    error(isCount ? MSETEX_PAIRS : MSETEX_NUMKEYS);
  } else if (optionCount() > TRAILING_MAX) {
    syntaxError();
  } else if (isLarge()) {
    startPutMany();
  } else {
    const options = readSetOptions(skipArguments(nextArg(firstArg), 2 * keys), optionCount());
    if (options != null) putAtOnce(options.existence, options.expiry);
  }
}

function optionCount(): u32 {
  return argc - 1 - 2 * frameKeyCount(frame);
}

function isLarge(): bool {
  return currentPart != 0 ? changetype<Part>(currentPart).isDivided : load<u32>(frame, FRAME_SIZE) > UNDIVIDED_MAX;
}

function putAtOnce(existence: u64, expiry: i64): void {
  if (existence != 0 && !visitAll(existence == NX ? isMissing : isPresent, expiry)) {
    boolean(false);
  } else if (visitAll(setKey, expiry)) {
    boolean(true);
  } else {
    if (existence == NX) visitAll(removeKey, expiry);
    failReply();
  }
}

function visitAll(visit: Visitor, expiry: i64): bool {
  for (let cursor = firstKey(frame); cursor != 0; cursor = nextKey(frame, cursor)) {
    const key = keyArgument(cursor);
    if (onShard(ownerOf(key), visit, key - frame, <usize>expiry, <usize>(expiry >> 32)) == 0) return false;
  }
  return true;
}

function isMissing(offset: usize, _low: usize, _high: usize): i64 {
  const key = frame + offset;
  return <i64>(find(root, argData(key), argLength(key), hashOf(argData(key), argLength(key))) == 0);
}

function isPresent(offset: usize, _low: usize, _high: usize): i64 {
  return 1 - isMissing(offset, 0, 0);
}

function setKey(offset: usize, expiryLow: usize, expiryHigh: usize): i64 {
  const key = frame + offset;
  const isSet = msetOne(key, hashOf(argData(key), argLength(key)), (<i64>expiryHigh << 32) | <i64>expiryLow);
  // Cancels `failReply`: the error must wait until the keys are removed.
  if (!isSet) rewind(out, references);
  return <i64>isSet;
}

function removeKey(offset: usize, _low: usize, _high: usize): i64 {
  const key = frame + offset;
  const nameHash = hashOf(argData(key), argLength(key));
  const item = find(root, argData(key), argLength(key), nameHash);
  if (item == 0) return 1;
  removeItem(root, lastSlot(), nameHash, item);
  noteChangeOf(NOTE_DEL, key);
  return 1;
}

function startPutMany(): PutManyJob | null {
  const job = startSteps<PutManyJob>(stepPutMany, (_: PutManyJob): void => {});
  if (job == null) outOfMemory();
  else job.putsMany = true;
  return job;
}

/** Skips some of MSETEX's pairs, and parses the options after the last. Returns true after an error reply. */
function seekOptions(job: PutManyJob): bool {
  const pairs = min(frameKeyCount(frame) - job.done, SKIPPED_PER_STEP);
  const arg = skipArguments(nextArg(firstArg) + job.offset, 2 * pairs);
  job.offset = <u32>(arg - nextArg(firstArg));
  job.done += pairs;
  if (job.done < frameKeyCount(frame)) return false;
  const options = readSetOptions(arg, optionCount());
  if (options != null) beginPhases(job, options.existence, options.expiry);
  return options == null;
}

function beginPhases(job: PutManyJob, existence: u64, expiry: i64): void {
  job.existence = existence;
  job.expiry = expiry;
  beginPhase(job, state().isPartitioned ? Phase.CheckOwner : firstPhaseOf(existence));
}

function firstPhaseOf(existence: u64): Phase {
  return existence == NX || existence == XX ? Phase.CheckExistence : Phase.SetKeys;
}

function visitorOf(job: PutManyJob): Visitor {
  if (job.phase == Phase.CheckOwner) return isOwned;
  if (job.phase == Phase.CheckExistence) return job.existence == NX ? isMissing : isPresent;
  return job.phase == Phase.SetKeys ? setKey : removeKey;
}

/** bins/guard.ts has seen only the keys in the home's frame. */
function isOwned(offset: usize, _low: usize, _high: usize): i64 {
  return <i64>ownsBin(binOf(logicalDatabase, argData(frame + offset), argLength(frame + offset)));
}

function beginPhase(job: PutManyJob, phase: Phase): void {
  job.phase = phase;
  job.shard = currentPart == 0 ? thisShard() : 0;
  job.done = 0;
  job.offset = 0;
}

function stepPutMany(job: PutManyJob): bool {
  if (job.phase == Phase.SeekOptions) return seekOptions(job);
  const result = onShard(job.shard, visitSome, thisShard(), changetype<usize>(job));
  const isComplete = result != PHASE_ENDED;
  if (isComplete) {
    job.done = result == SHARD_DONE ? 0 : job.done + secondOf(result);
    job.offset = firstOf(result);
    if (result != SHARD_DONE || (currentPart != 0 && ++job.shard < state().shards)) return false;
  }
  const phase = job.phase;
  if (phase == Phase.CheckOwner) {
    if (isComplete) beginPhase(job, firstPhaseOf(job.existence));
    else notOwned();
    return !isComplete;
  }
  const hasPassedCheck = isComplete && phase == Phase.CheckExistence;
  const isOutOfMemory = !isComplete && phase == Phase.SetKeys;
  if (hasPassedCheck || (isOutOfMemory && job.existence == NX)) {
    beginPhase(job, hasPassedCheck ? Phase.SetKeys : Phase.RemoveKeys);
    return false;
  }
  if (isOutOfMemory || phase == Phase.RemoveKeys) failReply();
  else boolean(isComplete);
  return true;
}

/** Continues the job at `address` on `home`. Returns (next offset, keys visited), SHARD_DONE or PHASE_ENDED. */
function visitSome(home: usize, address: usize, _: usize): i64 {
  const job = outStructure<PutManyJob>();
  copyFrom(changetype<usize>(job), <u32>home, address, <u32>offsetof<PutManyJob>());
  const visit = visitorOf(job);
  const expiry = job.expiry;
  const left = frameKeyCount(frame) - job.done;
  const first = keyArgument(firstKey(frame));
  let key = first + job.offset;
  const end = key + COPY_SLICE;
  let visited: u32 = 0;
  for (; visited < min(left, KEYS_PER_STEP) && key < end; visited++, key = nextArg(nextArg(key))) {
    if (visit(key - frame, <usize>expiry, <usize>(expiry >> 32)) == 0) return PHASE_ENDED;
  }
  return visited == left ? SHARD_DONE : <i64>pair(<u32>(key - first), visited);
}
