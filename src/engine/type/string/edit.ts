/**
 * Edits part of a string. The value grows in place if possible, or else moves to a block with spare capacity. Copying
 * or zeroing more than a slice runs as a job.
 */
import { noteWritten } from "../../compression/candidates";
import { storeExpanded } from "../../compression/form";
import { isCompressed } from "../../compression/value";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import { COMPRESS_MIN } from "../../layout/compression";
import { isLent } from "../../memory/lent";
import { journalEdit, mayEditBlob } from "../../unit/journal";
import { argData, argLength, command, frame, hash } from "../../command/context";
import { outOfMemory } from "../../command/errors";
import { findKey, keyBytes, keyData } from "../../command/key";
import { reweigh } from "../../eviction/queues";
import { makeSpace } from "../../eviction/reclaim";
import { APPEND } from "../../generated/commands";
import { isBeingRead } from "../../job/blob-job";
import { Job, JOB_EDIT, SLICE, startJob } from "../../job/job";
import { BLOB_HEADER, blobCapacity, blobData, dropBlob, formatBlob, setBlobLength } from "../../keyspace/blob";
import { renewCas } from "../../keyspace/extension";
import {
  blobOfItem, flagsOf, INLINE_ITEM_MAX, inlineLength, itemBytes, RAW, SEPARATE, setFlags, setInlineLength, valueField,
} from "../../keyspace/item";
import { lastSlot, noteChange } from "../../keyspace/keys";
import { moveItem } from "../../keyspace/move";
import { NOTE_APPEND, NOTE_SETRANGE } from "../../layout/note";
import { allocateRun, extend, sizeOf } from "../../memory/heap";
import { preserve } from "../../snapshot/copy-on-write";
import { state } from "../../state";
import { failReply } from "../../wire/reply";
import { integer } from "../../wire/resp";
import { makeSpaceForString, makeSpaceWithBlob } from "./space";
import { KEEP_EXPIRY, NO_EXPIRY, putBlob, putString } from "./value";

const LARGE: u32 = 4 * 1024 * 1024;

@unmanaged
export class EditJob extends Job {
  /** Blob for the new value; 0 if the job only waits for readers. */
  blob: u32;
  /** Bytes of `blob` copied or zeroed so far. */
  bytesDone: u32;
  /** Final length of the value. */
  length: u32;
  /** The blob or item that held the old value; 0 if the key did not exist. */
  oldHolder: u32;
  /** Offset in the frame of the argument to write; 0 if there is none. */
  argOffset: u32;
  argBytesDone: u32;
  /** Offset in the value at which the argument is written. */
  writeOffset: u32;
}

/** Spare capacity, so that a value that keeps growing is not copied every time. */
@inline
function slack(length: u32): u32 {
  return length <= LARGE ? length >> 2 : length >> 3;
}

/**
 * Zero-extends the current key's string, found as `item` (or 0), to `length` bytes. Returns the item, now writable, or
 * 0 if the command became a job or ran out of memory. The job reruns the command when it ends, so the caller must have
 * had no side effects yet.
 */
export function lengthen(item: usize, length: u32): usize {
  if (item != 0 && isCompressed(item)) {
    item = expandForEdit(item);
    if (item == 0) return 0;
  }
  const old: u32 = item == 0 ? 0 : stringLength(item);
  if (length <= old) length = old;
  if (item != 0) {
    preserve(item);
    renewCas(item);
  }
  if (takesLong(item, old, length)) return startEdit(item, length, 0, 0);
  if (item != 0 && canGrowInPlace(item, length)) return grown(item, old, length);
  const more = old == 0 ? 0 : slack(length);
  if (!makeSpaceToGrow(item, length, more)) {
    outOfMemory();
    return 0;
  }
  item = findKey();
  if (item == 0) return old == 0 ? createZeroed(length) : rerunAfterEviction();
  const size = grownItemSize(item, length, more);
  if (size == 0) return toNewBlob(item, old, length, more);
  item = moveItem(item, lastSlot(), size);
  if (item == 0) {
    outOfMemory();
    return 0;
  }
  return grown(item, old, length);
}

/** The block for the item with a value of `length` bytes and up to `more` to spare; 0 if the value needs a blob. */
function grownItemSize(item: usize, length: u32, more: u32): u32 {
  const size = itemBytes(item) - inlineLength(item) + length;
  return (flagsOf(item) & SEPARATE) != 0 || size > INLINE_ITEM_MAX ? 0 : min<u32>(size + more, INLINE_ITEM_MAX);
}

function makeSpaceToGrow(item: usize, length: u32, more: u32): bool {
  if (item == 0) return makeSpaceForString(keyBytes(), length, false);
  const size = grownItemSize(item, length, more);
  return size != 0 ? makeSpace(size) : makeSpaceWithBlob(<u32>(valueField(item) - item), length + more);
}

/** Returns the item in plain form, or 0 if the command became a job or ran out of memory. */
function expandForEdit(item: usize): usize {
  const hasSpace = makeSpaceForString(keyBytes(), stringLength(item), true);
  item = findKey();
  if (item == 0) return rerunAfterEviction();
  item = hasSpace ? storeExpanded(item) : 0;
  if (item == 0) outOfMemory();
  return item;
}

/** Whether the copying or zeroing needs a job. */
function takesLong(item: usize, old: u32, length: u32): bool {
  return length > SLICE && !(item != 0 && canGrowInPlace(item, length) && length - old <= SLICE);
}

function canGrowInPlace(item: usize, length: u32): bool {
  if ((flagsOf(item) & SEPARATE) != 0) {
    const blob = blobOfItem(item);
    if (!mayEditBlob(blob)) return false;
    const before = blobCapacity(blob);
    if (length <= before) return true;
    if (isLent(blob) || !extend(blob, BLOB_HEADER + length)) return false;
    reweigh(item, before, blobCapacity(blob));
    return true;
  }
  return itemBytes(item) - inlineLength(item) + length <= min<u32>(sizeOf(item), INLINE_ITEM_MAX);
}

function grown(item: usize, old: u32, length: u32): usize {
  if (length > old) memory.fill(stringData(item) + old, 0, length - old);
  setStringLength(item, length);
  if (old < COMPRESS_MIN && length >= COMPRESS_MIN) noteWritten(item);
  setFlags(item, flagsOf(item) | RAW);
  return item;
}

function setStringLength(item: usize, length: u32): void {
  if ((flagsOf(item) & SEPARATE) != 0) setBlobLength(blobOfItem(item), length);
  else setInlineLength(item, length);
}

function createZeroed(length: u32): usize {
  const item = putString(0, keyData(), keyBytes(), hash, 0, length, NO_EXPIRY);
  if (item == 0) outOfMemory();
  return item;
}

function toNewBlob(item: usize, old: u32, length: u32, more: u32): usize {
  const blob = allocateRun(BLOB_HEADER + length + more, 0);
  if (blob == 0) {
    outOfMemory();
    return 0;
  }
  formatBlob(blob, old);
  memory.copy(blobData(blob), stringData(item), old);
  item = install(item, blob);
  return item == 0 ? 0 : grown(item, old, length);
}

/** Makes a blob the value of the key. */
function install(item: usize, blob: usize): usize {
  if (item != 0 && (flagsOf(item) & SEPARATE) != 0) {
    preserve(item);
    const before = blobCapacity(blobOfItem(item));
    dropBlob(blobOfItem(item));
    store<u32>(valueField(item), <u32>blob);
    reweigh(item, before, blobCapacity(blob));
    noteWritten(item);
  } else {
    item = putBlob(item, keyData(), keyBytes(), hash, blob, KEEP_EXPIRY);
    if (item == 0) {
      dropBlob(blob);
      failReply();
      return 0;
    }
  }
  setFlags(item, flagsOf(item) | RAW);
  return item;
}

/** Writes an argument into the string at `offset`, lengthening it if need be, and replies with its length. */
export function writeAt(item: usize, offset: u32, arg: usize): void {
  if (item != 0 && isCompressed(item)) {
    item = expandForEdit(item);
    if (item == 0) return;
  }
  const bytes = argLength(arg);
  const old: u32 = item == 0 ? 0 : stringLength(item);
  // Preserve first: if the snapshot shares the blob, it cannot grow in place.
  if (item != 0) preserve(item);
  // The job also writes the argument, because rerunning APPEND would append to the lengthened string.
  if (bytes > SLICE || takesLong(item, old, max(old, offset + bytes))) {
    startEdit(item, offset + bytes, arg, offset);
    return;
  }
  item = lengthen(item, offset + bytes);
  if (item == 0) return;
  if (offset < old) journalEdit(item, offset, bytes);
  memory.copy(stringData(item) + offset, argData(arg), bytes);
  noteChange(command == APPEND ? NOTE_APPEND : NOTE_SETRANGE);
  integer(stringLength(item));
}

function holder(item: usize): u32 {
  if (item == 0) return 0;
  return <u32>((flagsOf(item) & SEPARATE) != 0 ? blobOfItem(item) : item);
}

/**
 * Reruns the command when no job reads the value any more. Copying it would take longer than they do, and might not
 * fit. The key is held meanwhile, so no new readers start.
 */
function waitForReaders(item: usize): usize {
  const job = startJob<EditJob>(JOB_EDIT);
  if (job == null) outOfMemory();
  else job.oldHolder = holder(item);
  return 0;
}

/** Making space has evicted the key itself, so the length and the offset that followed from its value are void. */
function rerunAfterEviction(): usize {
  return waitForReaders(0);
}

function startEdit(item: usize, length: u32, arg: usize, offset: u32): usize {
  // No reader advances during a unit.
  if (state().unitPages == 0 && isBeingRead(holder(item), hash)) return waitForReaders(item);
  const old: u32 = item == 0 ? 0 : stringLength(item);
  if (length < old) length = old;
  let blob: usize = 0;
  let done: u32 = 0;
  // A snapshot must see the old value until the job ends, so only writes past its end may happen in place.
  const grows = arg == 0 || offset >= old;
  if (item != 0) preserve(item);
  if (item != 0 && (flagsOf(item) & SEPARATE) != 0 && grows && canGrowInPlace(item, length)) {
    blob = blobOfItem(item);
    done = old;
  } else {
    const size = BLOB_HEADER + length + (old == 0 ? 0 : slack(length));
    if (makeSpace(size)) blob = allocateRun(size, 0);
    item = findKey();
    if (blob != 0) formatBlob(blob, 0);
    if (item == 0 && old != 0) {
      if (blob != 0) dropBlob(blob);
      return rerunAfterEviction();
    }
  }
  const job = startEditJob(blob);
  if (job == null) {
    if (blob != 0 && holder(item) != <u32>blob) dropBlob(blob);
    outOfMemory();
    return 0;
  }
  job.blob = <u32>blob;
  job.bytesDone = done;
  job.length = length;
  job.oldHolder = holder(item);
  job.argOffset = arg == 0 ? 0 : <u32>(arg - frame);
  job.writeOffset = offset;
  return 0;
}

function startEditJob(blob: usize): EditJob | null {
  if (blob == 0) return null;
  return startJob<EditJob>(JOB_EDIT);
}

/** Frees the new value of a job that will not finish. */
export function abandonEdit(job: EditJob): void {
  if (job.blob != job.oldHolder) dropBlob(job.blob);
}

export const EDIT_UNFINISHED: u32 = 0;
export const EDIT_DONE: u32 = 1;
/** The job is over, and the caller must run the command again. */
export const EDIT_RERUN: u32 = 2;

/** Runs one step of the job. Returns EDIT_... */
export function stepEdit(job: EditJob): u32 {
  if (job.blob == 0) return isBeingRead(job.oldHolder, hash) ? EDIT_UNFINISHED : EDIT_RERUN;
  const item = findKey();
  if (holder(item) != job.oldHolder) {
    // The key expired or was evicted between steps: restart.
    abandonEdit(job);
    return EDIT_RERUN;
  }
  const old: u32 = item == 0 ? 0 : stringLength(item);
  if (job.bytesDone < old) {
    const bytes = min<u32>(old - job.bytesDone, SLICE);
    memory.copy(blobData(job.blob) + job.bytesDone, stringData(item) + job.bytesDone, bytes);
    job.bytesDone += bytes;
    return EDIT_UNFINISHED;
  }
  const clearTo = job.argOffset == 0 ? job.length : job.writeOffset;
  if (job.bytesDone < clearTo) {
    const bytes = min<u32>(clearTo - job.bytesDone, SLICE);
    memory.fill(blobData(job.blob) + job.bytesDone, 0, bytes);
    job.bytesDone += bytes;
    return EDIT_UNFINISHED;
  }
  if (job.argOffset != 0) {
    const arg: usize = frame + job.argOffset;
    const bytes = min<u32>(argLength(arg) - job.argBytesDone, SLICE);
    memory.copy(blobData(job.blob) + job.writeOffset + job.argBytesDone, argData(arg) + job.argBytesDone, bytes);
    job.argBytesDone += bytes;
    if (job.argBytesDone < argLength(arg)) return EDIT_UNFINISHED;
  }
  if (item != 0) {
    preserve(item);
    renewCas(item);
  }
  setBlobLength(job.blob, job.length);
  if (job.blob != job.oldHolder && install(item, job.blob) == 0) return EDIT_DONE;
  if (job.argOffset == 0) return EDIT_RERUN;
  noteChange(command == APPEND ? NOTE_APPEND : NOTE_SETRANGE);
  integer(job.length);
  return EDIT_DONE;
}
