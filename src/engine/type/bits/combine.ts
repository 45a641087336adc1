/** BITOP. The result is as long as the longest source; shorter ones are zero-padded. Sources may be on any shard. */
import { AND, NOT, OR, wordOf, XOR } from "../../base/words";
import { argc, argData, argLength, database, firstArg, frame, hash, nextArg, root } from "../../command/context";
import { error, outOfMemory, syntaxError, wrongType } from "../../command/errors";
import { BITOP_NOT } from "../../generated/texts";
import { tryAtOnce } from "../../job/at-once";
import { COPY_SLICE, startSteps, SteppedJob } from "../../job/job";
import { BLOB_HEADER, blobData, dropBlob, formatBlob } from "../../keyspace/blob";
import { INLINE_ITEM_MAX, overhead, TYPE_STRING } from "../../keyspace/item";
import { find, lastSlot, noteChangeOf, removeItem } from "../../keyspace/keys";
import { SCRATCH_LIST } from "../../layout/memory";
import { NOTE_DEL, NOTE_SET } from "../../layout/note";
import { copyFrom, thisShard } from "../../lend/remote";
import { allocateRun, allocateWork } from "../../memory/heap";
import { isOtherType, locate, Located } from "../../value/located";
import { integer } from "../../wire/resp";
import { makeSpaceForString, makeSpaceWithBlob } from "../string/space";
import { NO_EXPIRY, putBlob, putString } from "../string/value";

/** What looking up a source costs, in bytes of a slice. */
const LOOKUP_COST: i32 = 1024;
/** Bytes of another shard that are merged at a time, in SCRATCH_LIST. */
const WINDOW: u32 = 32 * 1024;

/** Two passes over the sources: the first measures them, the second merges each into the result. */
@unmanaged
class BitopJob extends SteppedJob {
  /** Total length of the sources that were measured and not yet merged. */
  unmerged: i64;
  /** Blob for the result; 0 during the first pass. */
  result: usize;
  length: u32;
  /** The current source: its number, its offset in the frame, its length, and the result's bytes done. */
  source: u32;
  argOffset: u32;
  sourceLength: u32;
  bytesDone: u32;
  /** The physical database, and its `flushes` at the start. */
  database: u32;
  flushes: u32;
}

@inline
function destination(): usize {
  return nextArg(firstArg);
}

export function bitop(): void {
  const operation = wordOf(firstArg);
  if (operation != AND && operation != OR && operation != XOR && operation != NOT) {
    syntaxError();
    return;
  }
  if (operation == NOT && argc != 3) {
    error(BITOP_NOT);
    return;
  }
  const job = startSteps<BitopJob>(stepBitop, releaseResult);
  if (job == null) {
    outOfMemory();
    return;
  }
  restart(job);
  tryAtOnce(job);
}

function releaseResult(job: BitopJob): void {
  if (job.result != 0) dropBlob(job.result);
  job.result = 0;
}

/** The keys are held, but a source may expire, be evicted or be flushed between steps. */
function restart(job: BitopJob): void {
  releaseResult(job);
  job.unmerged = 0;
  job.length = 0;
  job.database = database;
  job.flushes = root.flushes;
  beginPass(job);
}

function beginPass(job: BitopJob): void {
  job.source = 0;
  job.argOffset = <u32>(nextArg(destination()) - frame);
  job.bytesDone = 0;
}

function nextSource(job: BitopJob): void {
  job.source++;
  job.argOffset = <u32>(nextArg(frame + job.argOffset) - frame);
  job.bytesDone = 0;
}

function stepBitop(job: BitopJob): bool {
  if (job.database != database || job.flushes != root.flushes) restart(job);
  for (let budget = <i32>(2 * COPY_SLICE); budget > 0; budget -= LOOKUP_COST) {
    if (job.source == argc - 2) {
      if (endPass(job)) return true;
      continue;
    }
    const source = locate(frame + job.argOffset, job.result == 0);
    if (isOtherType(source, TYPE_STRING)) {
      wrongType();
      return true;
    }
    if (job.result != 0) {
      budget -= mergeSome(job, source);
      continue;
    }
    job.length = max(job.length, source.length);
    job.unmerged += source.length;
    nextSource(job);
  }
  return false;
}

/** Returns true if the command has been answered. */
function endPass(job: BitopJob): bool {
  if (job.length == 0) {
    removeDestination();
  } else if (job.result == 0) {
    job.result = newResult(job.length);
    beginPass(job);
    if (job.result != 0) return false;
    outOfMemory();
  } else if (job.unmerged != 0) {
    restart(job);
    return false;
  } else if (storeResult(job)) {
    noteChangeOf(NOTE_SET, destination());
    integer(job.length);
  } else {
    outOfMemory();
  }
  return true;
}

/** A short result is copied into its item; a long one keeps its blob. */
@inline
function isShort(length: u32): bool {
  return length < INLINE_ITEM_MAX / 2;
}

function newResult(length: u32): usize {
  let blob: usize = 0;
  if (isShort(length)) blob = allocateWork(BLOB_HEADER + length);
  else if (makeSpaceWithBlob(overhead(argLength(destination()), false), length)) {
    blob = allocateRun(BLOB_HEADER + length, 0);
  }
  if (blob != 0) formatBlob(blob, length);
  return blob;
}

function storeResult(job: BitopJob): bool {
  const key = argData(destination());
  const length = argLength(destination());
  if (!makeSpaceForString(length, isShort(job.length) ? job.length : 4, false)) return false;
  const old = find(root, key, length, hash);
  if (isShort(job.length)) return putString(old, key, length, hash, blobData(job.result), job.length, NO_EXPIRY) != 0;
  if (putBlob(old, key, length, hash, job.result, NO_EXPIRY) == 0) return false;
  job.result = 0;
  return true;
}

function removeDestination(): void {
  const item = find(root, argData(destination()), argLength(destination()), hash);
  if (item != 0) {
    removeItem(root, lastSlot(), hash, item);
    noteChangeOf(NOTE_DEL, destination());
  }
  integer(0);
}

/** Merges the next window of the current source. Returns its size. */
function mergeSome(job: BitopJob, source: Located): u32 {
  const offset = job.bytesDone;
  if (offset == 0) job.sourceLength = source.length;
  if (source.length != job.sourceLength || source.length > job.length) {
    restart(job);
    return 0;
  }
  const operation = wordOf(firstArg);
  // Padding changes nothing in OR and XOR.
  const end = job.source == 0 || operation == AND ? job.length : source.length;
  const bytes = min(end - offset, WINDOW);
  const have = source.length > offset ? min(source.length - offset, bytes) : 0;
  const to = blobData(job.result) + offset;
  const from = have == 0 ? 0 : source.data + offset;
  if (job.source == 0) {
    copyFrom(to, source.shard, from, have);
    if (operation == NOT) invert(to, to, have);
  } else if (source.shard == thisShard()) {
    merge(operation, to, from, have);
  } else {
    copyFrom(SCRATCH_LIST, source.shard, from, have);
    merge(operation, to, SCRATCH_LIST, have);
  }
  memory.fill(to + have, 0, bytes - have);
  job.unmerged -= have;
  job.bytesDone += bytes;
  if (job.bytesDone == end) nextSource(job);
  return bytes;
}

function invert(to: usize, from: usize, bytes: u32): void {
  let i: u32 = 0;
  for (; i + 16 <= bytes; i += 16) v128.store(to + i, v128.not(v128.load(from + i)));
  for (; i < bytes; i++) store<u8>(to + i, ~load<u8>(from + i));
}

function merge(operation: u64, to: usize, from: usize, bytes: u32): void {
  let i: u32 = 0;
  for (; i + 16 <= bytes; i += 16) {
    const a = v128.load(to + i);
    const b = v128.load(from + i);
    v128.store(to + i, operation == AND ? v128.and(a, b) : operation == OR ? v128.or(a, b) : v128.xor(a, b));
  }
  for (; i < bytes; i++) {
    const a: u32 = load<u8>(to + i);
    const b: u32 = load<u8>(from + i);
    store<u8>(to + i, operation == AND ? a & b : operation == OR ? a | b : a ^ b);
  }
}
