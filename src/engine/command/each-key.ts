/**
 * Commands that do the same to each of their keys: MGET, MSET, DEL, UNLINK, EXISTS, TOUCH. With many keys they go on as a
 * job, a few at a time, and yet others see all of it or nothing, and wait for none of it: from one moment on the command counts
 * as done, and whoever wants one of its keys after that has it dealt with first (settle.ts).
 */
import { copyBytes } from "../base/bytes";
import { DEL, EXISTS, MGET, MSET, TOUCH, UNLINK } from "../generated/commands";
import { hashOf } from "../index/hash";
import { isAtWork, markAtWork } from "../job/busy-keys";
import { JOB_EACH_KEY, startJob } from "../job/job";
import {
  ALONE, beginLong, BEGUN, EachKeyJob, endLong, ENTERING, FAILED, GIVEN_UP, HELD_UP, KEYS_AT_ONCE, READY, STARTED,
} from "../job/long";
import {
  DEALT_WITH, enter, entryAt, hasMark, isAwaited, newRoll, offsetOf, Roll, takeOut, WAS_HELD,
} from "../job/roll";
import { entryOfBatch } from "../job/suspended";
import { BLOB_HEADER, blobData, blobLength, dropBlob, formatBlob, shareBlob } from "../keyspace/blob";
import { blobOfItem, flagsOf, SEPARATE } from "../keyspace/item";
import { find, findToPeek, findToRead, lastPlace, noteChangeOf, removeItem, touch } from "../keyspace/keys";
import { BATCH_FLAGS, BATCH_FORCE, BATCH_TOGETHER } from "../layout/batch";
import { NOTE_DEL, NOTE_READ } from "../layout/note";
import { takeWork } from "../memory/heap";
import { noteArgument } from "../notify";
import { state } from "../state";
import { mgetOne } from "../type/string/get";
import { msetOne } from "../type/string/put";
import { isString, stringData, stringLength } from "../type/string/value";
import { abandon, failed, out, references, rewind } from "../wire/reply";
import { array, bulkOfBlob, integer, nil, ok } from "../wire/resp";
import {
  argc, argData, argLength, command, enterFrame, firstArg, frame, hash, isTracked, nextArg, root,
} from "./context";
import { enterHeader } from "./enter";
import { outOfMemory } from "./errors";

/** A step is over after so many keys, or bytes of values. */
const KEYS_PER_STEP: u32 = 256;
const BYTES_PER_STEP: u32 = 128 * 1024;
/** Keys that are entered in a step. */
const ENTERED_PER_STEP: u32 = 1024;

/** Result of `one`. */
const NO_MEMORY: i32 = -1;

@inline
function batchHas(flag: u32): bool {
  return (<u32>load<u8>(state().currentBatch, BATCH_FLAGS) & flag) != 0;
}

export function eachKey(): void {
  const keys = command == MSET ? argc >> 1 : argc;
  if (keys > KEYS_AT_ONCE || batchHas(BATCH_TOGETHER)) {
    const job = startJob<EachKeyJob>(JOB_EACH_KEY);
    if (job == null) {
      outOfMemory();
      return;
    }
    job.keyOffset = <u32>(firstArg - frame);
    job.keysLeft = keys;
    return;
  }
  let sum: i64 = 0;
  if (command == MGET) array(keys);
  let key = firstArg;
  for (let i: u32 = 0; i < keys; i++) {
    const keyHash = i == 0 ? hash : hashOf(argData(key), argLength(key));
    const result = one(key, keyHash);
    if (result == NO_MEMORY) return;
    sum += result;
    key = nextKey(key);
  }
  finish(sum);
}

/** One step of the job; true when it was the last. */
export function stepEachKey(job: EachKeyJob): bool {
  if (job.phase == STARTED && !start(job)) {
    abandon();
    return true;
  }
  if (job.phase == ALONE) return stepAlone(job);
  if (job.phase == ENTERING) {
    enterSome(job);
    return false;
  }
  if (job.phase == READY) return false;
  if (job.phase == GIVEN_UP) ok();
  else if (job.phase == FAILED) abandon();
  else if (!stepBegun(job)) return false;
  endLong(job, frame);
  return true;
}

/** False: there is no memory for it. */
function start(job: EachKeyJob): bool {
  job.batch = state().currentBatch;
  if (batchHas(BATCH_FORCE)) {
    job.phase = ALONE;
    return true;
  }
  job.roll = <u32>newRoll(job.keysLeft);
  if (job.roll != 0) job.phase = ENTERING;
  else if (command == MSET) return false;
  // Where memory is full, keys can be deleted and read all the same; others come between.
  else job.phase = batchHas(BATCH_TOGETHER) ? READY : ALONE;
  return true;
}

function stepAlone(job: EachKeyJob): bool {
  let sum = job.sum;
  let key: usize = frame + job.keyOffset;
  if (command == MGET && key == firstArg) array(job.keysLeft);
  for (let i: u32 = 0; i < KEYS_PER_STEP && job.keysLeft != 0; i++) {
    const result = one(key, hashOf(argData(key), argLength(key)));
    if (result == NO_MEMORY) return true;
    sum += result;
    key = nextKey(key);
    job.keysLeft--;
  }
  job.keyOffset = <u32>(key - frame);
  job.sum = sum;
  if (job.keysLeft != 0) return false;
  finish(sum);
  return true;
}

function enterSome(job: EachKeyJob): void {
  let key: usize = frame + job.keyOffset;
  for (let i: u32 = 0; i < ENTERED_PER_STEP && job.keysLeft != 0; i++) {
    enter(job.roll, hashOf(argData(key), argLength(key)), <u32>(key - frame));
    key = nextKey(key);
    job.keysLeft--;
  }
  job.keyOffset = <u32>(key - frame);
  if (job.keysLeft != 0) return;
  if (batchHas(BATCH_TOGETHER)) job.phase = READY;
  else begin(job);
}

/** From now on it counts as done. What others are at work on, it leaves to them until they are done. */
export function begin(job: EachKeyJob): void {
  if (job.roll == 0) {
    job.phase = ALONE;
    return;
  }
  markAtWork(job.roll, entryOfBatch(job.batch).frame);
  beginLong(job);
}

function stepBegun(job: EachKeyJob): bool {
  const roll: usize = job.roll;
  const r = changetype<Roll>(roll);
  if (command == MGET && !job.hasArrayHeader) {
    array(r.entered);
    job.hasArrayHeader = true;
  }
  job.phase = BEGUN;
  let sum = job.sum;
  const end = min(r.entered, r.done + KEYS_PER_STEP);
  for (let bytes: u32 = 0; r.done < end && bytes < BYTES_PER_STEP; ) {
    const entry = entryAt(roll, r.done + 1);
    if (hasMark(entry, DEALT_WITH)) {
      if (command == MGET) replyKept(load<u32>(entry));
      r.done++;
      continue;
    }
    const key = frame + offsetOf(entry);
    const keyHash = hashOf(argData(key), argLength(key));
    if (hasMark(entry, WAS_HELD) && isAtWork(key, keyHash)) {
      job.phase = HELD_UP;
      break;
    }
    r.done++;
    noteRead(key);
    const result = one(key, keyHash);
    if (result == NO_MEMORY) return true;
    sum += result;
    if (command == MSET) bytes += argLength(nextArg(key));
  }
  job.sum = sum;
  if (r.done < r.entered) return false;
  finish(sum);
  return true;
}

/** Tells of a key that a client reads that keeps copies: of commands that are no jobs, track.ts tells. */
@inline
function noteRead(key: usize): void {
  if (isTracked && (command == MGET || command == EXISTS || command == TOUCH)) noteArgument(NOTE_READ, key);
}

@inline
function nextKey(key: usize): usize {
  return command == MSET ? nextArg(nextArg(key)) : nextArg(key);
}

/** Does it to the key at `key`; false when the command is to be given up. */
function one(key: usize, keyHash: u64): i32 {
  if (command == MGET) {
    mgetOne(key, keyHash);
  } else if (command == MSET) {
    return msetOne(key, keyHash) ? 0 : NO_MEMORY;
  } else if (command == DEL || command == UNLINK) {
    const item = find(root, argData(key), argLength(key), keyHash);
    if (item != 0) {
      removeItem(root, lastPlace(), keyHash, item);
      noteChangeOf(NOTE_DEL, key);
      return 1;
    }
  } else if (command == TOUCH) {
    const item = findToRead(root, argData(key), argLength(key), keyHash);
    if (item != 0) {
      touch(item);
      return 1;
    }
  } else {
    return <i32>(findToPeek(root, argData(key), argLength(key), keyHash) != 0);
  }
  return 0;
}

function finish(sum: i64): void {
  if (command == MGET) return;
  if (command == MSET) ok();
  else integer(sum);
}

/**
 * Has a job that counts as done deal with a key out of its turn. False: there is no memory to keep what it has read. The caller
 * enters its own batch again.
 */
export function dealWith(job: EachKeyJob, key: usize, length: u32, keyHash: u64): bool {
  const roll: usize = job.roll;
  const own: usize = entryOfBatch(job.batch).frame;
  if (!isAwaited(roll, own, key, length, keyHash)) return true;
  enterHeader(job.batch);
  enterFrame(own);
  if (command == MGET) return keepValue(roll, key, length, keyHash);
  const number = takeOut(roll, own, key, length, keyHash);
  const argument = own + offsetOf(entryAt(roll, number));
  noteRead(argument);
  const result = max(one(argument, keyHash), 0);
  job.sum += result;
  if (command == EXISTS || command == TOUCH) {
    // It may name a key more than once.
    for (let more = load<u32>(entryAt(roll, number)); more != 0; more = load<u32>(entryAt(roll, more))) job.sum += result;
  }
  if (failed) {
    rewind(out, references);
    job.phase = FAILED;
  }
  return true;
}

/** Keeps the value of a key for the reply, in the place of the `next` of its entries; 0: it has none. */
function keepValue(roll: usize, key: usize, length: u32, keyHash: u64): bool {
  const item = findToRead(root, key, length, keyHash);
  let blob: usize = 0;
  if (item != 0 && isString(item)) {
    if ((flagsOf(item) & SEPARATE) != 0) {
      blob = blobOfItem(item);
      shareBlob(blob);
    } else {
      blob = takeWork(BLOB_HEADER + stringLength(item));
      if (blob == 0) return false;
      formatBlob(blob, stringLength(item));
      copyBytes(blobData(blob), stringData(item), stringLength(item));
    }
  }
  let number = takeOut(roll, frame, key, length, keyHash);
  noteRead(frame + offsetOf(entryAt(roll, number)));
  while (number != 0) {
    const entry = entryAt(roll, number);
    number = load<u32>(entry);
    store<u32>(entry, <u32>blob);
    if (number != 0 && blob != 0) shareBlob(blob);
  }
  return true;
}

function replyKept(blob: usize): void {
  if (blob == 0) {
    nil();
    return;
  }
  bulkOfBlob(blob, 0, blobLength(blob));
  dropBlob(blob);
}
