/**
 * What one JSON command uses while it runs: buffers, a budget of work, and its first failure. After a failure the
 * buffers ignore what does not fit, so callers need to check only before they rely on a buffer's content.
 *
 * Work is *charged* to the budget, which is a stored format. It also uses up the *slice*, at whose end a job pauses and
 * an attempt at once gives up (mode.ts). *Effort* counts only for the slice, so it can be tuned freely.
 */
import { copyBytes, copyLong } from "../../base/bytes";
import { EMPTY_SPAN, span, Span, spanData, spanLength } from "../../base/span";
import { JSON_TOO_DEEP, JSON_TOO_LARGE, JSON_TOO_MUCH_WORK, OUT_OF_MEMORY } from "../../generated/texts";
import { BLOB_HEADER, blobCapacity, blobData, dropBlob, formatBlob, setBlobLength } from "../../keyspace/blob";
import { JSON_DEPTH_MAX, JSON_REPLY_MAX } from "../../layout/json";
import { JSON_WORK, JSON_WORK_SIZE, MIB } from "../../layout/memory";
import { allocateWork, extend } from "../../memory/heap";
import { pieceBytes, workMax } from "./budgets";
import { IS_STEPPED } from "./mode";
import { pause } from "./steps/stack";

/** Starts in the fixed area, and moves to a blob when it outgrows that. */
@unmanaged
export class Buffer {
  data: usize;
  length: u32;
  capacity: u32;
  blob: usize;
}

const BUFFERS: u32 = 12;
const FIXED_BYTES: u32 = IS_STEPPED ? 2048 : 8192;
export const SMALL_BUFFERS_BYTES: u32 = BUFFERS * FIXED_BYTES;
/** Takes the records that `push` has no memory for. */
const SINK: usize = JSON_WORK + 256;
/** The head of a record, or a key to search for (document/records.ts). */
export const WORK_HEAD: usize = JSON_WORK + 320;
/** A number or another short token that is being written. */
export const WORK_TOKEN: usize = JSON_WORK + 384;
/** A draft of the open document. */
export const WORK_DRAFT: usize = JSON_WORK + 512;
/** The state of a command with several keys (commands/tasks.ts, drafts.ts). It outlives `endWork`. */
export const WORK_OUTCOME: usize = JSON_WORK + 576;
export const WORK_DRAFTS: usize = JSON_WORK + 608;
/** All of the above, which a coroutine saves. */
export const WORK_STATE_BYTES: u32 = 640;
const FIXED_START: usize = JSON_WORK + 1024;

@inline
function bufferAt(index: u32): Buffer {
  return changetype<Buffer>(JSON_WORK + index * offsetof<Buffer>());
}

/** The normalized form of the last text parsed, and the names of its open objects. */
@inline export function parsed(): Buffer { return bufferAt(0); }
@inline export function names(): Buffer { return bufferAt(1); }
/** A compiled path, its names and constants, and its last regular expression. */
@inline export function steps(): Buffer { return bufferAt(2); }
@inline export function literals(): Buffer { return bufferAt(3); }
@inline export function program(): Buffer { return bufferAt(4); }
@inline export function matches(): Buffer { return bufferAt(5); }
/** The planned changes, the text that they insert, and the split containers that they remove. */
@inline export function edits(): Buffer { return bufferAt(6); }
@inline export function inserts(): Buffer { return bufferAt(7); }
@inline export function dropped(): Buffer { return bufferAt(8); }
/** The chunks that are being filled, as a stack. */
@inline export function packed(): Buffer { return bufferAt(9); }
/** A rendered value, or an edited chunk. */
@inline export function output(): Buffer { return bufferAt(10); }
/** For use within a function. */
@inline export function temporary(): Buffer { return bufferAt(11); }

export const NO_FAILURE: u32 = u32.MAX_VALUE;
/** The failure of an attempt at once whose slice has ended. */
export const TAKES_LONG: u32 = NO_FAILURE - 1;
export const NO_OFFSET: u32 = u32.MAX_VALUE;
export const UNSLICED: i64 = 1 << 60;

/** The text of the error reply, and the offset that it ends with. */
export let failure: u32 = NO_FAILURE;
export let failureOffset: u32 = NO_OFFSET;
/** It depends only on the request, the records and the feature level, so replicas agree on it (layout/json.ts). */
export let workDone: u64 = 0;
/** The value of `workDone` at which the slice ends. Effort lowers it. */
let sliceEnd: i64 = 0;
let hasBlobs: bool = false;
/** A coroutine's replacement for the fixed area. */
let smallBuffers: usize = 0;
/** The blob that `copyToBlob` is filling, which must not leak if the job is abandoned. */
let unfinishedBlob: usize = 0;
/** The size that a buffer will have after this pause. */
export let wantedBytes: u32 = 0;

export function useSmallBuffers(start: usize): void {
  smallBuffers = start;
}

export function beginWork(): void {
  if (FIXED_START + BUFFERS * FIXED_BYTES > JSON_WORK + JSON_WORK_SIZE) ERROR("The buffers exceed JSON_WORK_SIZE.");
  for (let i: u32 = 0, fields = fixedFields(0); i < BUFFERS; i++) {
    v128.store(changetype<usize>(bufferAt(i)), fields);
    fields = i32x4.add(fields, i32x4(FIXED_BYTES, 0, 0, 0));
  }
  failure = NO_FAILURE;
  setWorkDone(0);
  hasBlobs = false;
}

/** Frees the buffers. The failure stays. */
@inline
export function endWork(): void {
  if (hasBlobs) for (let i: u32 = 0; i < BUFFERS; i++) release(bufferAt(i));
  if (IS_STEPPED && unfinishedBlob != 0) dropBlob(unfinishedBlob);
}

/** The four fields of a buffer that is empty and in the fixed area. */
@inline
function fixedFields(index: u32): v128 {
  return i32x4(<u32>(IS_STEPPED ? smallBuffers : FIXED_START) + index * FIXED_BYTES, 0, FIXED_BYTES, 0);
}

/** Empties a buffer, and gives up its blob. */
export function release(buffer: Buffer): void {
  if (buffer.blob != 0) dropBlob(buffer.blob);
  const address = changetype<usize>(buffer);
  v128.store(address, fixedFields(<u32>((address - JSON_WORK) / offsetof<Buffer>())));
}

/** Only the first failure counts. */
export function fail(text: u32, offset: u32 = NO_OFFSET): void {
  if (hasFailed()) return;
  failure = text;
  failureOffset = offset;
}

export function forgetFailure(): void {
  failure = NO_FAILURE;
}

@inline
export function hasFailed(): bool {
  return failure != NO_FAILURE;
}

@inline
export function charge(units: u64): void {
  workDone += units;
}

/** Leaves the rest of the slice as it is. */
@inline
export function setWorkDone(units: u64): void {
  sliceEnd += units - workDone;
  workDone = units;
}

/** Charges for a step of a loop. Returns false if the loop must end, because the budget is spent or anything failed. */
@inline
export function mayContinue(units: u32): bool {
  charge(units);
  if (<i32>(workDone > <u64>workMax()) | <i32>(<i64>workDone > sliceEnd)) endBudgetOrSlice();
  return !hasFailed();
}

function endBudgetOrSlice(): void {
  if (workDone > <u64>workMax()) fail(JSON_TOO_MUCH_WORK);
  else endSlice();
}

@inline
function endSlice(): void {
  if (IS_STEPPED) pause();
  else fail(TAKES_LONG);
}

@inline
export function beginSlice(units: i64): void {
  sliceEnd = workDone + units;
}

@inline
export function sliceLeft(): i64 {
  return sliceEnd - <i64>workDone;
}

@inline
export function spend(effort: i64): void {
  sliceEnd -= effort;
}

/** `mayContinue` for effort. An attempt at once may fail here, so it must not have changed its key. */
@inline
export function pace(effort: u32): bool {
  spend(effort);
  if (sliceLeft() < 0) endSlice();
  return !hasFailed();
}

/** `pace` for work of which an attempt at once cannot have much. */
@inline
export function paceJob(effort: u32): void {
  if (IS_STEPPED) pace(effort);
}

/** Lets an attempt at once give up before something that would outlast its slice. */
@inline
export function fitsSlice(effort: u64): bool {
  if (IS_STEPPED || <i64>effort <= sliceLeft()) return true;
  fail(TAKES_LONG);
  return false;
}

/** How many of these bytes a loop processes before it calls `paceJob`. */
@inline
export function pieceOf(bytes: u32): u32 {
  return IS_STEPPED ? min(bytes, pieceBytes()) : bytes;
}

/** The effort is mostly that of faulting new pages in. */
export function copyInPieces(to: usize, from: usize, bytes: u32): void {
  for (let done: u32 = 0; done < bytes; ) {
    const piece = pieceOf(bytes - done);
    copyLong(to + done, from + done, piece);
    done += piece;
    paceJob(piece / 2);
  }
}

/** It rounds `bytes` up to a multiple of 16. */
export function clearBytes(start: usize, bytes: u32): void {
  for (let at = start, end = start + bytes; at < end; ) {
    const piece = pieceOf(<u32>(end - at));
    for (const stop = at + piece; at < stop; at += 16) v128.store(at, i64x2.splat(0));
    paceJob(piece / 2);
  }
}

/** A new blob of that length, which begins with `bytes` and `more`. 0 after a failure. */
export function copyToBlob(bytes: Span, length: u32, more: Span = EMPTY_SPAN): usize {
  if (!fitsSlice(spanLength(bytes))) return 0;
  const blob = allocateWork(BLOB_HEADER + length);
  if (blob == 0) {
    fail(OUT_OF_MEMORY);
    return 0;
  }
  formatBlob(blob, length);
  unfinishedBlob = blob;
  copyInPieces(blobData(blob), spanData(bytes), spanLength(bytes));
  copyInPieces(blobData(blob) + spanLength(bytes), spanData(more), spanLength(more));
  unfinishedBlob = 0;
  return blob;
}

/** Guards every recursion over a document: a forged payload can have any depth, and cycles. */
@inline
export function isWithinDepth(depth: u32): bool {
  if (depth > JSON_DEPTH_MAX) fail(JSON_TOO_DEEP);
  return !hasFailed();
}

/** Ensures space for `bytes` more bytes, which may move the buffer. Returns false after a failure. */
@inline
export function reserve(buffer: Buffer, bytes: u32): bool {
  return bytes <= buffer.capacity - buffer.length || grow(buffer, <u64>buffer.length + bytes);
}

function grow(buffer: Buffer, needed: u64): bool {
  if (needed > JSON_REPLY_MAX) fail(JSON_TOO_LARGE);
  if (hasFailed() || !fitsSlice(needed - buffer.length)) return false;
  const capacity = min(max(<u32>needed, buffer.capacity * 2), JSON_REPLY_MAX);
  spend(buffer.length / 2);
  if (IS_STEPPED) if (capacity >= MIB) announceGrowth(capacity);
  if (buffer.blob != 0 && extend(buffer.blob, BLOB_HEADER + capacity)) {
    setBlobLength(buffer.blob, capacity);
    buffer.capacity = min(blobCapacity(buffer.blob), JSON_REPLY_MAX);
    return true;
  }
  const blob = copyToBlob(contentOf(buffer), capacity);
  if (blob == 0) return false;
  if (buffer.blob != 0) dropBlob(buffer.blob);
  buffer.blob = blob;
  buffer.data = blobData(blob);
  buffer.capacity = min(blobCapacity(blob), JSON_REPLY_MAX);
  hasBlobs = true;
  return true;
}

/** The job may have to wait for its turn to borrow so much (steps/coroutine.ts). */
function announceGrowth(bytes: u32): void {
  wantedBytes = bytes;
  pause();
  wantedBytes = 0;
}

@inline
export function endOf(buffer: Buffer): usize {
  return buffer.data + buffer.length;
}

/** The bytes from `offset` on. Valid until the buffer grows. */
@inline
export function contentOf(buffer: Buffer, offset: u32 = 0): Span {
  return span(buffer.data + offset, buffer.length - offset);
}

/** The bytes must not be in the buffer. */
export function append(buffer: Buffer, from: usize, to: usize): void {
  const bytes = <u32>(to - from);
  if (!reserve(buffer, bytes)) return;
  if (bytes <= 64) copyBytes(endOf(buffer), from, bytes);
  else if (IS_STEPPED) copyInPieces(endOf(buffer), from, bytes);
  else copyLong(endOf(buffer), from, bytes);
  buffer.length += bytes;
}

@inline
export function appendSpan(buffer: Buffer, bytes: Span): void {
  append(buffer, spanData(bytes), spanData(bytes) + spanLength(bytes));
}

export function appendByte(buffer: Buffer, byte: u32): void {
  if (reserve(buffer, 1)) store<u8>(buffer.data + buffer.length++, byte);
}

/** Adds a record to a buffer that is an array of them. */
@inline
export function push<T>(buffer: Buffer): T {
  if (!reserve(buffer, <u32>offsetof<T>())) return changetype<T>(SINK);
  buffer.length += <u32>offsetof<T>();
  return changetype<T>(endOf(buffer) - offsetof<T>());
}

@inline
export function countOf<T>(buffer: Buffer): u32 {
  return buffer.length / <u32>offsetof<T>();
}

@inline
export function setCount<T>(buffer: Buffer, count: u32): void {
  buffer.length = count * <u32>offsetof<T>();
}

@inline
export function recordAt<T>(buffer: Buffer, index: u32): T {
  return changetype<T>(buffer.data + index * offsetof<T>());
}

const SIFT_EFFORT: u32 = 100;

/** Heapsort by the u64 with which each record begins. The size of a record is a multiple of 8. */
export function sortRecords<T>(buffer: Buffer): void {
  const count = countOf<T>(buffer);
  let sorted: u32 = 1;
  while (sorted < count && keyAt<T>(buffer, sorted - 1) <= keyAt<T>(buffer, sorted)) {
    sorted++;
    paceJob(1);
  }
  if (sorted >= count) return;
  for (let i = count / 2; i-- != 0; paceJob(SIFT_EFFORT)) siftDown<T>(buffer, i, count);
  for (let end = count; --end != 0; paceJob(SIFT_EFFORT)) {
    swap<T>(buffer, 0, end);
    siftDown<T>(buffer, 0, end);
  }
}

@inline
function keyAt<T>(buffer: Buffer, index: u32): u64 {
  return load<u64>(buffer.data + index * offsetof<T>());
}

function siftDown<T>(buffer: Buffer, parent: u32, end: u32): void {
  for (let child = parent * 2 + 1; child < end; parent = child, child = child * 2 + 1) {
    if (child + 1 < end && keyAt<T>(buffer, child + 1) > keyAt<T>(buffer, child)) child++;
    if (keyAt<T>(buffer, parent) >= keyAt<T>(buffer, child)) return;
    swap<T>(buffer, parent, child);
  }
}

@inline
function swap<T>(buffer: Buffer, i: u32, j: u32): void {
  const a = buffer.data + i * offsetof<T>();
  const b = buffer.data + j * offsetof<T>();
  for (let at: usize = 0; at < offsetof<T>(); at += 8) {
    const word = load<u64>(a + at);
    store<u64>(a + at, load<u64>(b + at));
    store<u64>(b + at, word);
  }
}
