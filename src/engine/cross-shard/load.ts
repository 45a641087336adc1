/** Creates a part, and copies its frame and long arguments from the acceptor's memory, in steps. */
import { argLength, isExternal, nextArg } from "../command/context";
import { enterLogged, isLogged } from "../command/logged";
import { allocateWorkEvicting } from "../eviction/reclaim";
import { hasManyDocuments } from "../job/held-tables";
import { COPY_SLICE, JOB_WAITING_PART } from "../job/job";
import { allocateArgument } from "../job/load";
import { batchOf, indexFirstFrame, SUSPENDED_HEADER } from "../job/suspended";
import { blobData, dropBlob, formatBlob } from "../keyspace/blob";
import {
  BATCH_CONNECTION, BATCH_DATABASE, BATCH_FLAGS, BATCH_FRAMES, BATCH_HEADER, BATCH_LOGGED, BATCH_PROTOCOL, BATCH_SIZE,
  FRAME_ARGC, FRAME_EXTERNALS, FRAME_HEADER, FRAME_JOIN,
} from "../layout/batch";
import { CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from "../layout/chunk";
import { ACCEPTOR, PART_LOADED, PART_LOADING, PART_NO_MEMORY, UNDIVIDED_MAX } from "../layout/cross-shard";
import { SCRATCH_LIST } from "../layout/memory";
import { noteLostWrite } from "../lost-write";
import { state } from "../state";
import { entryOfPart, Part, PART_SIZE } from "./part";
import { copyFrom } from "./remote";

const ARGUMENTS_PER_STEP: u32 = 8192;

/** Returns 0 if out of memory. */
export function openPart(
  source: usize, bytes: u32, isDivided: bool, sender: u32, flags: u32, logical: u32, replyProtocol: u32,
): usize {
  const headers = PART_SIZE + SUSPENDED_HEADER + BATCH_HEADER;
  const block = allocateWorkEvicting(headers + bytes);
  if (block == 0) {
    noteNoMemory(flags);
    return 0;
  }
  memory.fill(block, 0, headers);
  const part = changetype<Part>(block);
  part.kind = JOB_WAITING_PART;
  part.source = source;
  part.bytes = bytes;
  part.isDivided = isDivided;
  part.putsMany = isDivided;
  const entry = entryOfPart(part);
  entry.job = <u32>block;
  entry.frame = <u32>block + headers;
  entry.frames = 1;
  const batch = batchOf(entry);
  store<u32>(batch, BATCH_HEADER + bytes, BATCH_SIZE);
  store<u32>(batch, sender, BATCH_CONNECTION);
  store<u16>(batch, 1, BATCH_FRAMES);
  store<u8>(batch, flags, BATCH_FLAGS);
  store<u8>(batch, logical, BATCH_DATABASE);
  store<u16>(batch, replyProtocol, BATCH_PROTOCOL);
  if (isLogged(batch)) enterLogged(batch);
  return block;
}

function noteNoMemory(flags: u32): void {
  if ((flags & BATCH_LOGGED) != 0) noteLostWrite();
}

/** One step. Returns PART_... */
export function loadPart(part: Part, nowMs: f64): u32 {
  const own: usize = entryOfPart(part).frame;
  state().nowMs = <i64>nowMs;
  if (part.copied < part.bytes) {
    const bytes = min(part.bytes - part.copied, COPY_SLICE);
    copyFrom(own + part.copied, ACCEPTOR, part.source + part.copied, bytes);
    part.copied += bytes;
    if (part.bytes > UNDIVIDED_MAX) return PART_LOADING;
  }
  // A divided frame does not say whether it has external arguments.
  if (part.arg == 0 && (part.isDivided || (load<u32>(own, FRAME_JOIN) & FRAME_EXTERNALS) != 0)) {
    part.arg = own + FRAME_HEADER;
    part.argsLeft = load<u32>(own, FRAME_ARGC);
  }
  if (part.chunk != 0) {
    copyChunk(part);
    return PART_LOADING;
  }
  for (let i = min(part.argsLeft, ARGUMENTS_PER_STEP); i != 0 && part.chunk == 0; i--) {
    if (isExternal(part.arg) && !beginArgument(part)) {
      noteNoMemory(load<u8>(batchOf(entryOfPart(part)), BATCH_FLAGS));
      return PART_NO_MEMORY;
    }
    part.arg = nextArg(part.arg);
    part.argsLeft--;
  }
  if (part.argsLeft != 0 || part.chunk != 0) return PART_LOADING;
  if (hasManyDocuments(own)) part.putsMany = true;
  return !part.putsMany || indexFirstFrame(entryOfPart(part)) ? PART_LOADED : PART_LOADING;
}

/** Replaces the address of an argument's chunks by that of a new blob. */
function beginArgument(part: Part): bool {
  const blob = allocateArgument(entryOfPart(part).frame, part.arg);
  if (blob == 0) return false;
  formatBlob(blob, argLength(part.arg));
  part.chunk = load<u32>(part.arg, 4);
  part.chunkTo = blobData(blob);
  store<u32>(part.arg, <u32>blob, 4);
  return true;
}

function copyChunk(part: Part): void {
  copyFrom(SCRATCH_LIST, ACCEPTOR, part.chunk, CHUNK_HEADER);
  const used = load<u32>(SCRATCH_LIST, CHUNK_USED);
  copyFrom(part.chunkTo, ACCEPTOR, part.chunk + CHUNK_HEADER, used);
  part.chunkTo += used;
  part.chunk = load<u32>(SCRATCH_LIST, CHUNK_NEXT);
}

/** Frees the arguments that were loaded and not adopted as values. */
export function dropLoaded(part: Part): void {
  if (part.chunkTo == 0) return;
  for (let arg: usize = entryOfPart(part).frame + FRAME_HEADER; arg < part.arg; arg = nextArg(arg)) {
    if (isExternal(arg) && load<u32>(arg, 4) != 0) dropBlob(load<u32>(arg, 4));
  }
}
