/**
 * BITOP. The result is as long as the longest source; shorter ones are zero-padded. The sources are keys, or values
 * that the acceptor has fetched from other shards (the command `bitop|values`).
 */
import { firstOf, Pair, pair, secondOf } from "../../base/pair";
import { AND, NOT, OR, wordOf, XOR } from "../../base/words";
import { argc, argData, argLength, command, firstArg, hash, nextArg, root } from "../../command/context";
import { error, outOfMemory, syntaxError, wrongType } from "../../command/errors";
import { BITOP_VALUES } from "../../generated/commands";
import { BITOP_NOT } from "../../generated/texts";
import { Job, JOB_COMBINE_BITS, SLICE, startJob } from "../../job/job";
import { BLOB_HEADER, blobData, dropBlob, formatBlob } from "../../keyspace/blob";
import { INLINE_ITEM_MAX, overhead } from "../../keyspace/item";
import { find, lastSlot, noteChangeOf, removeItem } from "../../keyspace/keys";
import { SCRATCH_LIST } from "../../layout/memory";
import { NOTE_DEL, NOTE_SET } from "../../layout/note";
import { allocateRun } from "../../memory/heap";
import { failReply } from "../../wire/reply";
import { integer } from "../../wire/resp";
import { NOT_A_STRING, readOperand } from "../string/operand";
import { NO_EXPIRY, putBlob, putString } from "../string/value";
import { makeSpaceForString, makeSpaceWithBlob } from "../string/space";

let operation: u64 = 0;
/** The destination, and the first source. */
let destination: usize = 0;
let firstSource: usize = 0;
let sources: u32 = 0;

@unmanaged
export class BitopJob extends Job {
  /** Blob for the result. */
  result: u32;
  bytesDone: u32;
  length: u32;
  /** Fingerprint of the sources when the job started (see `measure`). */
  fingerprint: u32;
}

function readArguments(): void {
  operation = wordOf(firstArg);
  destination = nextArg(firstArg);
  firstSource = nextArg(destination);
  sources = argc - 2;
}

export function bitop(): void {
  readArguments();
  if (operation != AND && operation != OR && operation != XOR && operation != NOT) {
    syntaxError();
    return;
  }
  if (operation == NOT && sources != 1) {
    error(BITOP_NOT);
    return;
  }
  const measured = measure();
  if (measured == NOT_A_STRING) {
    wrongType();
    return;
  }
  const length = firstOf(measured);
  if (length == 0) removeDestination();
  else if (length < INLINE_ITEM_MAX / 2) combineShort(length);
  else combineLong(length);
}

/** Returns (length of the longest source, fingerprint of the sources' addresses and lengths), or NOT_A_STRING. */
function measure(): Pair {
  let longest: u32 = 0;
  let fingerprint: u32 = 0;
  let arg = firstSource;
  for (let i: u32 = 0; i < sources; i++) {
    const source = readOperand(arg, command == BITOP_VALUES);
    if (source == NOT_A_STRING) return NOT_A_STRING;
    const sourceLength = secondOf(source);
    if (sourceLength != 0) fingerprint = rotl<u32>(fingerprint, 5) ^ firstOf(source) ^ sourceLength;
    longest = max(longest, sourceLength);
    arg = nextArg(arg);
  }
  return pair(longest, fingerprint);
}

function findDestination(): usize {
  return find(root, argData(destination), argLength(destination), hash);
}

function removeDestination(): void {
  const item = findDestination();
  if (item != 0) {
    removeItem(root, lastSlot(), hash, item);
    noteChangeOf(NOTE_DEL, destination);
  }
  integer(0);
}

function combineShort(length: u32): void {
  combine(SCRATCH_LIST, 0, length);
  if (!makeSpaceForString(argLength(destination), length, false)) {
    outOfMemory();
    return;
  }
  const key = argData(destination);
  if (putString(findDestination(), key, argLength(destination), hash, SCRATCH_LIST, length, NO_EXPIRY) == 0) {
    failReply();
  }
  else finish(length);
}

function combineLong(length: u32): void {
  const hasSpace = makeSpaceWithBlob(overhead(argLength(destination), false), length);
  const blob = hasSpace ? allocateRun(length + BLOB_HEADER, 0) : 0;
  if (blob == 0) {
    outOfMemory();
    return;
  }
  formatBlob(blob, length);
  const fingerprint = secondOf(measure());
  if (<u64>length * sources <= SLICE) {
    combine(blobData(blob), 0, length);
    putResult(blob, length);
    return;
  }
  const job = startJob<BitopJob>(JOB_COMBINE_BITS);
  if (job == null) {
    dropBlob(blob);
    outOfMemory();
    return;
  }
  job.result = <u32>blob;
  job.length = length;
  job.fingerprint = fingerprint;
}

function putResult(blob: usize, length: u32): void {
  if (putBlob(findDestination(), argData(destination), argLength(destination), hash, blob, NO_EXPIRY) == 0) {
    dropBlob(blob);
    failReply();
  } else {
    finish(length);
  }
}

function finish(length: u32): void {
  noteChangeOf(NOTE_SET, destination);
  integer(length);
}

/** One step of the job; true when it was the last. */
export function stepBitop(job: BitopJob): bool {
  readArguments();
  if (measure() != pair(job.length, job.fingerprint)) {
    // A source expired or was evicted between steps: restart.
    dropBlob(job.result);
    bitop();
    return true;
  }
  const bytes = min<u32>(job.length - job.bytesDone, max<u32>(SLICE / sources, 64));
  combine(blobData(job.result) + job.bytesDone, job.bytesDone, bytes);
  job.bytesDone += bytes;
  if (job.bytesDone < job.length) return false;
  putResult(job.result, job.length);
  return true;
}

/** Writes the result's bytes from `offset` on. */
function combine(to: usize, offset: u32, bytes: u32): void {
  let arg = firstSource;
  for (let i: u32 = 0; i < sources; i++) {
    const source = readOperand(arg, command == BITOP_VALUES);
    const sourceLength: u32 = source == NOT_A_STRING ? 0 : secondOf(source);
    arg = nextArg(arg);
    const have = sourceLength > offset ? min<u32>(sourceLength - offset, bytes) : 0;
    const from = <usize>firstOf(source) + offset;
    if (operation == NOT) invert(to, from, bytes);
    else if (i == 0) {
      memory.copy(to, from, have);
      memory.fill(to + have, 0, bytes - have);
    } else {
      merge(to, from, have);
      if (operation == AND) memory.fill(to + have, 0, bytes - have);
    }
  }
}

function invert(to: usize, from: usize, bytes: u32): void {
  let i: u32 = 0;
  for (; i + 16 <= bytes; i += 16) v128.store(to + i, v128.not(v128.load(from + i)));
  for (; i < bytes; i++) store<u8>(to + i, ~load<u8>(from + i));
}

function merge(to: usize, from: usize, bytes: u32): void {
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
