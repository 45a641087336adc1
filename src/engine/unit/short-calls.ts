/** The fast path of a unit: commands whose keys are all on this shard, and whose arguments are all in their frames. */
import { argData, argLength, connection } from "../command/context";
import { closeRecord, framesLeft, openRecord, runAlone, runFrames, stopFrame } from "../command/execute";
import { shardAmong } from "../index/placement";
import { KEYS_AT_ONCE } from "../job/many-keys";
import {
  BATCH_FLAGS, BATCH_FORCE, FRAME_ARGC, FRAME_COMMAND, FRAME_EXTERNALS, FRAME_HEADER, FRAME_JOIN, FRAME_SIZE,
} from "../layout/batch";
import { COMMAND_ANYWHERE, COMMAND_FLAGS, COMMAND_KEYS, COMMAND_LOCAL, KEYS_ONE } from "../layout/command";
import { DIRECT_IN, DIRECT_OUT, DIRECT_OUT_SIZE } from "../layout/memory";
import { REPLY_HEADER } from "../layout/reply";
import { STAT_COMMANDS, STAT_JOBS } from "../layout/stats";
import {
  CALLS_COMPLEX, CALLS_DONE, CALLS_FULL, CALLS_HELD, CALLS_JOB, CONTEXT_SAME_FIRST, CONTEXT_UNCOUNTED,
} from "../layout/unit";
import { thisShard } from "../cross-shard/remote";
import { state } from "../state";
import { count } from "../stats";
import { commandEntry } from "../wire/commands";
import { hasPatterns } from "../wire/key-patterns";
import { firstKeyBy, keyArgument, KeyCursor, keysLeft, nextKey } from "../wire/keys";
import { payloadBytes, references } from "../wire/reply";
import { beginCall, countUnitCalls } from "./open-call";
import { isJournalFull } from "./records";
import { claimKeys, hashOfFirstKey, hasHolds, setCallContext, stampFrame, unitBatch } from "./unit";

/** The hash of the first argument of the last `runCall`, or 0 if unknown. Scripts often use one key several times. */
let firstHash: u64 = 0;

/**
 * Runs the frames from `first` on, at most up to `end`, and writes one reply record at DIRECT_OUT. Returns CALLS_... or
 * the shard of the next frame. `isRouted`: the first key of the first frame is known to be here.
 */
export function runCalls(first: usize, end: usize, context: u32, sequence: u32, isRouted: bool): u32 {
  const s = state();
  const batch = unitBatch();
  s.currentBatch = <u32>batch;
  setCallContext(context, sequence);
  let result = CALLS_DONE;
  let frames: u32 = 0;
  for (let at = first; at < end; at += load<u32>(at, FRAME_SIZE)) {
    result = admitFrame(at, sequence + frames, isRouted && at == first, false);
    // FRAME_INDEX has 16 bits. The batch header has the rest of the sequence number.
    if (result != CALLS_DONE || <u16>(sequence + ++frames) == 0) break;
  }
  openRecord(batch, DIRECT_OUT, DIRECT_OUT + DIRECT_OUT_SIZE);
  const stop = runFrames(first, frames, <u32>load<u8>(batch, BATCH_FLAGS) | BATCH_FORCE);
  if (framesLeft(stop) != 0) result = s.startedJob == 0 ? s.shard : adoptJob(stopFrame(stop));
  if ((context & CONTEXT_UNCOUNTED) != 0 && frames != 0) countUnitCalls(load<u16>(first, FRAME_COMMAND), -1);
  closeRecord(batch, DIRECT_OUT, frames - framesLeft(stop), 0);
  s.currentBatch = 0;
  return result == CALLS_DONE && isJournalFull() ? CALLS_FULL : result;
}

/**
 * Like `runCalls`, for one command whose `count` arguments are in the frame at DIRECT_IN, up to `end`. Its first key is
 * here. Returns the end of the reply if the command is done and its record has no references, or else CALLS_...
 */
export function runCall(id: u32, count: u32, end: usize, context: u32, sequence: u32): u32 {
  const s = state();
  const batch = unitBatch();
  store<u32>(DIRECT_IN, (<u32>(end - DIRECT_IN) + 7) & ~7, FRAME_SIZE);
  store<u32>(DIRECT_IN, id, FRAME_COMMAND);
  store<u64>(DIRECT_IN, count, FRAME_ARGC);
  s.currentBatch = <u32>batch;
  setCallContext(context, sequence);
  if ((context & CONTEXT_SAME_FIRST) == 0) firstHash = 0;
  let result = admitFrame(DIRECT_IN, sequence, true, true);
  if (result == CALLS_DONE) {
    openRecord(batch, DIRECT_OUT, DIRECT_OUT + DIRECT_OUT_SIZE);
    if (!runAlone(DIRECT_IN, load<u8>(batch, BATCH_FLAGS))) result = adoptJob(DIRECT_IN);
    else if (isJournalFull()) result = CALLS_FULL;
    if (result == CALLS_DONE && references == 0) result = DIRECT_OUT + REPLY_HEADER + payloadBytes();
    else closeRecord(batch, DIRECT_OUT, <u32>(result != CALLS_JOB), 0);
  }
  s.currentBatch = 0;
  return result;
}

/** Returns CALLS_DONE if the frame is ready to run here. `isAlone`: for `runCall`. */
@inline
function admitFrame(at: usize, sequence: u32, isRouted: bool, isAlone: bool): u32 {
  const entry = commandEntry(load<u16>(at, FRAME_COMMAND));
  const flags: u32 = load<u16>(entry, COMMAND_FLAGS);
  if (((flags & COMMAND_LOCAL) | (load<u32>(at, FRAME_JOIN) & FRAME_EXTERNALS)) != 0) return CALLS_COMPLEX;
  const key = firstKeyBy(entry, at);
  if (key == 0) {
    if ((flags & COMMAND_ANYWHERE) == 0) return CALLS_COMPLEX;
  } else {
    if (keysLeft(key) > KEYS_AT_ONCE) return CALLS_COMPLEX;
    const shard = isRouted ? thisShard() : shardOfCursorKey(key);
    if (shard != thisShard()) return shard;
    if (<u32>load<u8>(entry, COMMAND_KEYS) != KEYS_ONE && hasOtherShards(at, key)) return CALLS_COMPLEX;
    if (state().shards != 1 && hasPatterns(at)) return CALLS_COMPLEX;
  }
  const isRemembered = isAlone && keyArgument(key) == at + FRAME_HEADER;
  if (isRemembered && firstHash == 0) firstHash = hashOfFirstKey(key);
  stampFrame(at, isRemembered ? firstHash : hashOfFirstKey(key), sequence);
  return hasHolds() && !claimKeys(at) ? CALLS_HELD : CALLS_DONE;
}

function shardOfCursorKey(key: KeyCursor): u32 {
  return shardAmong(argData(keyArgument(key)), argLength(keyArgument(key)), state().shards);
}

function hasOtherShards(at: usize, first: KeyCursor): bool {
  if (state().shards == 1) return false;
  for (let key = nextKey(at, first); key != 0; key = nextKey(at, key)) {
    if (shardOfCursorKey(key) != thisShard()) return true;
  }
  return false;
}

/** The command goes on as an open call (open-call.ts). */
function adoptJob(at: usize): u32 {
  const s = state();
  beginCall(at).job = s.startedJob;
  s.startedJob = 0;
  count(STAT_JOBS);
  if (connection != 0) count(STAT_COMMANDS);
  return CALLS_JOB;
}
