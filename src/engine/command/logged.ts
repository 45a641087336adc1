/**
 * The rules by which execute.ts runs batches from the log. Every replica must reach the same data. So a batch runs at
 * its entry's time, and the version of a write is derived from its position in the log.
 *
 *   version   36 bits index of the entry | 12 bits position of the batch in it | 16 bits index of the frame's reply
 *
 * On a replicated shard all other batches are read-only: they treat an expired key as missing but do not remove it.
 */
import {
  BATCH_AHEAD, BATCH_DATABASE, BATCH_FLAGS, BATCH_FRAMES, BATCH_LOGGED, BATCH_PLACE, BATCH_TIME, BATCH_VERSION,
  FRAME_COMMAND, MARK_STRING_MAX,
} from "../layout/batch";
import { COMMAND_FLAGS, COMMAND_WRITE } from "../layout/command";
import { state } from "../state";
import { commandEntry } from "../wire/commands";
import { frameVersion } from "./context";

const PLACE_SHIFT: u64 = 16;
const INDEX_SHIFT: u64 = 28;

/** Fills in a batch's time and version. Returns true for a mark, which only sets them for the batches after it. */
export function enterLogged(batch: usize): bool {
  const s = state();
  if (load<u16>(batch, BATCH_FRAMES) == 0) {
    s.logMs = load<i64>(batch, BATCH_TIME);
    s.logAhead = load<f32>(batch, BATCH_AHEAD);
    s.logVersion = load<u64>(batch, BATCH_VERSION);
    s.logDatabases = load<u8>(batch, BATCH_DATABASE);
    s.logStringMax = load<u32>(batch, MARK_STRING_MAX);
    if (s.logFailures == 0) s.logIndex = s.logVersion >> INDEX_SHIFT;
    return true;
  }
  store<i64>(batch, s.logMs, BATCH_TIME);
  store<f32>(batch, s.logAhead, BATCH_AHEAD);
  store<u64>(batch, s.logVersion | (<u64>load<u16>(batch, BATCH_PLACE) << PLACE_SHIFT), BATCH_VERSION);
  return false;
}

/** A mark for an entry that runs on locked shards. */
export function setMark(index: f64, timeMs: f64, aheadMs: f32, databases: u8, stringMax: u32): void {
  const s = state();
  s.logMs = <i64>timeMs;
  s.logAhead = aheadMs;
  s.logVersion = <u64>index << INDEX_SHIFT;
  s.logDatabases = databases;
  s.logStringMax = stringMax;
  if (s.logFailures == 0) s.logIndex = <u64>index;
}

@inline
export function isLogged(batch: usize): bool {
  return (<u32>load<u8>(batch, BATCH_FLAGS) & BATCH_LOGGED) != 0;
}

/** Whether a frame changes data. Other frames of a log batch run only on the sender's replica. */
@inline
export function isWrite(frame: usize): bool {
  return isWriteCommand(load<u16>(frame, FRAME_COMMAND));
}

@inline
export function isWriteCommand(id: u32): bool {
  return (<u32>load<u16>(commandEntry(id), COMMAND_FLAGS) & COMMAND_WRITE) != 0;
}

/**
 * How many databases a write may name. In the log it is the writer's number, so that a command which failed there fails
 * on every node and in every replay.
 */
export function databaseLimit(): u32 {
  return frameVersion() != 0 ? state().logDatabases : state().databases;
}

/** The longest string that a command may create: likewise the writer's `proto-max-bulk-len`, if its entry has that. */
export function stringLimit(): u32 {
  const s = state();
  return frameVersion() != 0 && s.logStringMax != 0 ? s.logStringMax : s.protoMaxBulk;
}

/** While on, only batches from the log may change data. */
export function setReplicated(on: u32): void {
  state().replicated = on;
  state().isFollower = on != 0;
  state().livePeakPages = state().usedPages;
}

/** Number of suspended log batches. No further log batch starts until it is 0. */
export function suspendedLogged(): u32 {
  return state().suspendedLogged;
}

/** Number of log commands that ran out of memory. If it is not 0, this replica has diverged. */
export function logFailures(): u32 {
  return state().logFailures;
}

/** Index of the last entry started, or of the first one that has failed. */
export function logIndex(): f64 {
  return <f64>state().logIndex;
}

/** Time of the last entry started, in Unix milliseconds. */
export function logMs(): f64 {
  return <f64>state().logMs;
}
