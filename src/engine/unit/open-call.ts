/**
 * A unit's command that takes several calls of the engine: it has long arguments, a job, or other shards. The host
 * opens it, writes its frame, prepares and runs it as a part (cross-shard/run.ts) and closes it. The part owns all its memory.
 */
import { command, connection, frame, isTracked, nextArg } from "../command/context";
import { isLogged } from "../command/logged";
import { KeysJob } from "../command/scan";
import { noteReads } from "../command/track";
import { OUT_OF_MEMORY } from "../generated/texts";
import { sampleFrames } from "../hot/sample";
import { JOB_EDIT, JOB_KEYS } from "../job/job";
import { BLOB_HEADER, blobData, dropBlob, formatBlob } from "../keyspace/blob";
import { ARG_EXTERNAL, ARG_LENGTH, BATCH_CONNECTION, FRAME_BOUND } from "../layout/batch";
import { DIRECT_IN, DIRECT_SIZE, HEAP } from "../layout/memory";
import { STAT_CALLS, STAT_CALLS_ENTRY, STAT_COMMANDS } from "../layout/stats";
import { CONTEXT_DIVIDED, CONTEXT_CROSS_SHARD, CONTEXT_UNCOUNTED } from "../layout/unit";
import { entryOfPart, Part, PART_SIZE } from "../cross-shard/part";
import { enterPart, leavePart, releasePart } from "../cross-shard/run";
import { noteLostWrite } from "../lost-write";
import { allocateRun, allocateWork, free } from "../memory/heap";
import { state } from "../state";
import { countError, countMany, countRefusal } from "../stats";
import { abandonEdit, EditJob } from "../type/string/edit";
import { hasPatterns } from "../wire/key-patterns";
import { firstKey } from "../wire/keys";
import { journalCallCounters } from "./records";
import { claimKeys, hashOfFirstKey, hasHolds, setCallContext, stampFrame, unitBatch, unitPart } from "./unit";

export function beginCall(own: usize): Part {
  const part = unitPart();
  assert(!state().hasCall);
  for (let i: u32 = 0; i < PART_SIZE; i += 8) store<u64>(changetype<usize>(part) + i, 0);
  part.isAlone = true;
  entryOfPart(part).frame = <u32>own;
  state().hasCall = true;
  return part;
}

/** Returns the address for a frame of this size, or 0 if out of memory. */
export function openCall(bytes: u32): usize {
  state().changing = 1;
  const own = bytes <= DIRECT_SIZE ? <usize>DIRECT_IN : allocateWork(bytes);
  if (own != 0) beginCall(own);
  state().changing = 0;
  return own;
}

/** Writes an external argument at `arg`. Returns the address for its bytes, or 0 if out of memory. */
export function addExternal(arg: usize, length: u32): usize {
  state().changing = 1;
  const blob = length <= ARG_LENGTH ? allocateRun(BLOB_HEADER + length, 0) : 0;
  state().changing = 0;
  if (blob == 0) return 0;
  formatBlob(blob, length);
  store<u32>(arg, length | ARG_EXTERNAL);
  store<u32>(arg, <u32>blob, 4);
  unitPart().arg = nextArg(arg);
  unitPart().chunkTo = blobData(blob);
  return blobData(blob);
}

export function boundCall(bound: u32): void {
  store<u8>(entryOfPart(unitPart()).frame, bound, FRAME_BOUND);
}

export function callHasPatterns(): bool {
  return hasPatterns(entryOfPart(unitPart()).frame);
}

/** Call when the frame is complete. Returns false if one of its keys is held. */
export function prepareCall(context: u32, sequence: u32): bool {
  const part = unitPart();
  const own: usize = entryOfPart(part).frame;
  part.isAlone = (context & CONTEXT_CROSS_SHARD) == 0;
  part.isDivided = (context & CONTEXT_DIVIDED) != 0;
  state().currentBatch = <u32>unitBatch();
  setCallContext(context, sequence);
  stampFrame(own, hashOfFirstKey(firstKey(own)), sequence);
  const isFree = !hasHolds() || claimKeys(own);
  state().currentBatch = 0;
  return isFree;
}

/** Accounts for a command that is about to run: statistics, tracking and hot keys. */
export function countOpenCall(context: u32, isHome: bool): void {
  const s = state();
  enterPart(unitPart(), s.nowMs);
  if (isHome && (context & CONTEXT_UNCOUNTED) == 0) countUnitCalls(command, 1);
  if (isHome && isTracked) noteReads();
  if (s.hotNext > 1) s.hotNext--;
  else if (connection != 0) sampleFrames(frame, 1);
  leavePart();
}

export function countUnitCalls(id: u32, calls: i64): void {
  countMany(STAT_CALLS + id * STAT_CALLS_ENTRY, calls);
  if (load<u32>(unitBatch(), BATCH_CONNECTION) != 0) countMany(STAT_COMMANDS, calls);
}

/** Accounts for a command that the host refuses for lack of memory. */
export function refuseCall(id: u32): void {
  if (isLogged(unitBatch())) noteLostWrite();
  state().changing = 1;
  journalCallCounters(id);
  countUnitCalls(id, 1);
  countRefusal(id);
  countError(id, OUT_OF_MEMORY);
  state().changing = 0;
}

/** KEYS writes no array header: the number of elements in its last step. */
export function callElements(): u32 {
  const job = changetype<KeysJob>(unitPart().job);
  return unitPart().job != 0 && job.kind == JOB_KEYS ? job.keysWritten : 0;
}

/** Frees the open call, if there is one. `isInterrupted`: its job has steps left. */
export function closeCall(isInterrupted: bool): void {
  const s = state();
  if (!s.hasCall) return;
  const part = unitPart();
  enterPart(part, s.nowMs);
  const job = changetype<EditJob>(part.job);
  if (isInterrupted && part.job != 0 && job.kind == JOB_EDIT) abandonEdit(job);
  releasePart(part);
  if (frame >= HEAP) free(frame);
  s.hasCall = false;
  leavePart();
}

/** Releases a blob that a reply referred to. */
export function unpinReply(blob: usize): void {
  state().changing = 1;
  dropBlob(blob);
  state().changing = 0;
}
