/**
 * Commands that apply one operation to each key: MGET, MSET, DEL, UNLINK, EXISTS, TOUCH. With many keys they run as a
 * job (job/many-keys.ts), yet stay atomic and block no other client. The command logically takes effect when the job
 * begins. If a later command needs one of its keys, the job first processes that key out of order (settle.ts).
 */
import { copyBytes } from "../base/bytes";
import { admitKey, notOwned } from "../bins/guard";
import { isCompressed } from "../compression/value";
import { DEL, EXISTS, MGET, MSET, TOUCH, UNLINK } from "../generated/commands";
import { hashOf } from "../index/hash";
import { flagBusyKeys, isKeyBusy } from "../job/busy-keys";
import { JOB_EACH_KEY, startJob } from "../job/job";
import {
  addKey, entryAt, hasFlag, INDEXED_PER_STEP, isPending, KeyTable, newKeyTable, offsetOf, SETTLED, unlinkPending,
  WAS_BUSY,
} from "../job/key-table";
import {
  BEGUN, BLOCKED, CANCELLED, dequeueJob, EachKeyJob, enqueueJob, FAILED, INDEXING, KEYS_AT_ONCE, READY, STARTED,
  UNINDEXED, YIELDING,
} from "../job/many-keys";
import { mustYield } from "../job/precedence";
import { entryOfBatch } from "../job/suspended";
import { BLOB_HEADER, blobData, blobLength, dropBlob, formatBlob, shareBlob } from "../keyspace/blob";
import { find, findToPeek, findToRead, lastSlot, noteChangeOf, removeItem, touch } from "../keyspace/keys";
import { isBlobString, stringBlob, stringData, stringLength } from "../keyspace/string-bytes";
import { BATCH_FLAGS, BATCH_FORCE, BATCH_TOGETHER } from "../layout/batch";
import { NOTE_DEL, NOTE_READ } from "../layout/note";
import { allocateWork } from "../memory/heap";
import { noteArgument } from "../notify";
import { state } from "../state";
import { mgetOne } from "../type/string/get";
import { msetOne } from "../type/string/put";
import { isString } from "../type/string/value";
import { failed, failReply, out, references, rewind } from "../wire/reply";
import { array, bulkOfBlob, integer, nil, ok } from "../wire/resp";
import {
  argc, argData, argLength, command, enterFrame, firstArg, frame, hash, isTracked, nextArg, root,
} from "./context";
import { enterHeader } from "./enter";
import { outOfMemory } from "./errors";

/** A step ends after this many keys or value bytes. */
const KEYS_PER_STEP: u32 = 128;
const BYTES_PER_STEP: u32 = 128 * 1024;
const ADMITTED_PER_STEP: u32 = 4096;

/** Result of `applyToKey`. */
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
    const result = applyToKey(key, keyHash);
    if (result == NO_MEMORY) return;
    sum += result;
    key = nextKey(key);
  }
  finish(sum);
}

/** One step of the job; true when it was the last. */
export function stepEachKey(job: EachKeyJob): bool {
  if (job.phase == STARTED && state().isPartitioned && job.keysLeft > KEYS_AT_ONCE) {
    if (!admitSomeKeys(job)) return true;
    if (job.checkedKeys < job.keysLeft) return false;
  }
  if (job.phase == STARTED && !start(job)) {
    failReply();
    return true;
  }
  if (job.phase == UNINDEXED) return stepUnindexed(job);
  if (job.phase == INDEXING) {
    indexSomeKeys(job);
    return false;
  }
  if (job.phase == YIELDING) {
    begin(job);
    return false;
  }
  if (job.phase == READY) return false;
  if (job.phase == CANCELLED) ok();
  else if (job.phase == FAILED) failReply();
  else if (!stepBegun(job)) return false;
  dequeueJob(job, frame);
  return true;
}

/** One step of what bins/guard.ts does for fewer keys. Returns false after an error reply. */
function admitSomeKeys(job: EachKeyJob): bool {
  let key = firstArg + job.checkedBytes;
  for (const end = min(job.keysLeft, job.checkedKeys + ADMITTED_PER_STEP); job.checkedKeys < end; job.checkedKeys++) {
    if (!admitKey(key)) {
      notOwned();
      return false;
    }
    key = nextKey(key);
  }
  job.checkedBytes = <u32>(key - firstArg);
  return true;
}

/** Chooses the job's first phase. Returns false if out of memory. */
function start(job: EachKeyJob): bool {
  job.batch = state().currentBatch;
  if (batchHas(BATCH_FORCE)) {
    job.phase = UNINDEXED;
    return true;
  }
  job.keyTable = <u32>newKeyTable(job.keysLeft);
  if (job.keyTable != 0) job.phase = INDEXING;
  else if (command == MSET) return false;
  // With memory full, reads and deletes still run, but not atomically.
  else job.phase = batchHas(BATCH_TOGETHER) ? READY : UNINDEXED;
  return true;
}

function stepUnindexed(job: EachKeyJob): bool {
  let sum = job.sum;
  let key: usize = frame + job.keyOffset;
  if (command == MGET && key == firstArg) array(job.keysLeft);
  for (let i: u32 = 0; i < KEYS_PER_STEP && job.keysLeft != 0; i++) {
    const result = applyToKey(key, hashOf(argData(key), argLength(key)));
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

function indexSomeKeys(job: EachKeyJob): void {
  let key: usize = frame + job.keyOffset;
  for (let i: u32 = 0; i < INDEXED_PER_STEP && job.keysLeft != 0; i++) {
    addKey(job.keyTable, hashOf(argData(key), argLength(key)), <u32>(key - frame));
    key = nextKey(key);
    job.keysLeft--;
  }
  job.keyOffset = <u32>(key - frame);
  if (job.keysLeft != 0) return;
  if (batchHas(BATCH_TOGETHER)) job.phase = READY;
  else begin(job);
}

/** Makes the command logically take effect. Keys that other jobs are working on are processed after those jobs end. */
export function begin(job: EachKeyJob): void {
  if (job.keyTable == 0) {
    job.phase = UNINDEXED;
  } else if (mustYield(job)) {
    job.phase = YIELDING;
  } else {
    flagBusyKeys(job.keyTable, entryOfBatch(job.batch).frame);
    enqueueJob(job);
  }
}

function stepBegun(job: EachKeyJob): bool {
  const keyTable: usize = job.keyTable;
  const r = changetype<KeyTable>(keyTable);
  if (command == MGET && !job.hasArrayHeader) {
    array(r.entered);
    job.hasArrayHeader = true;
  }
  job.phase = BEGUN;
  let sum = job.sum;
  const end = min(r.entered, r.done + KEYS_PER_STEP);
  for (let bytes: u32 = 0; r.done < end && bytes < BYTES_PER_STEP; ) {
    const entry = entryAt(keyTable, r.done + 1);
    if (hasFlag(entry, SETTLED)) {
      if (command == MGET) replyKept(load<u32>(entry));
      r.done++;
      continue;
    }
    const key = frame + offsetOf(entry);
    const keyHash = hashOf(argData(key), argLength(key));
    if (hasFlag(entry, WAS_BUSY) && isKeyBusy(key, keyHash)) {
      job.phase = BLOCKED;
      break;
    }
    r.done++;
    noteRead(key);
    const result = applyToKey(key, keyHash);
    if (result == NO_MEMORY) return true;
    sum += result;
    if (command == MSET) bytes += argLength(nextArg(key));
  }
  job.sum = sum;
  if (r.done < r.entered) return false;
  finish(sum);
  return true;
}

/** Reports a read for CLIENT TRACKING. track.ts does this for commands that run without such a job. */
@inline
function noteRead(key: usize): void {
  if (isTracked && (command == MGET || command == EXISTS || command == TOUCH)) noteArgument(NOTE_READ, key);
}

@inline
function nextKey(key: usize): usize {
  return command == MSET ? nextArg(nextArg(key)) : nextArg(key);
}

/** Applies the command to one key. Returns the key's contribution to the reply (0 or 1), or NO_MEMORY. */
function applyToKey(key: usize, keyHash: u64): i32 {
  if (command == MGET) {
    mgetOne(key, keyHash);
  } else if (command == MSET) {
    return msetOne(key, keyHash) ? 0 : NO_MEMORY;
  } else if (command == DEL || command == UNLINK) {
    const item = find(root, argData(key), argLength(key), keyHash);
    if (item != 0) {
      removeItem(root, lastSlot(), keyHash, item);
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
 * Makes a job that has begun process one key out of order. Returns false if there is no memory to save the value read.
 * Changes the command context, which the caller must restore.
 */
export function settleKey(job: EachKeyJob, key: usize, length: u32, keyHash: u64): bool {
  const keyTable: usize = job.keyTable;
  const own: usize = entryOfBatch(job.batch).frame;
  if (!isPending(keyTable, own, key, length, keyHash)) return true;
  enterHeader(job.batch);
  enterFrame(own);
  if (command == MGET) return keepValue(keyTable, key, length, keyHash);
  const number = unlinkPending(keyTable, own, key, length, keyHash);
  const argument = own + offsetOf(entryAt(keyTable, number));
  noteRead(argument);
  const result = max(applyToKey(argument, keyHash), 0);
  job.sum += result;
  if (command == EXISTS || command == TOUCH) {
    // The command may name a key more than once.
    for (let more = load<u32>(entryAt(keyTable, number)); more != 0; more = load<u32>(entryAt(keyTable, more))) {
      job.sum += result;
    }
  }
  if (failed) {
    rewind(out, references);
    job.phase = FAILED;
  }
  return true;
}

/** Saves a key's value for MGET's reply, as a blob in the `next` field of the key's entries (0 for nil). */
function keepValue(keyTable: usize, key: usize, length: u32, keyHash: u64): bool {
  const item = findToRead(root, key, length, keyHash);
  let blob: usize = 0;
  if (item != 0 && isString(item)) {
    if (isCompressed(item) || isBlobString(item)) {
      blob = stringBlob(item);
      if (blob == 0) return false;
      shareBlob(blob);
    } else {
      blob = allocateWork(BLOB_HEADER + stringLength(item));
      if (blob == 0) return false;
      formatBlob(blob, stringLength(item));
      copyBytes(blobData(blob), stringData(item), stringLength(item));
    }
  }
  let number = unlinkPending(keyTable, frame, key, length, keyHash);
  noteRead(frame + offsetOf(entryAt(keyTable, number)));
  while (number != 0) {
    const entry = entryAt(keyTable, number);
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
  bulkOfBlob(blob, blobLength(blob));
  dropBlob(blob);
}
