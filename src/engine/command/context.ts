/**
 * The context of the running command. It is kept in globals because nearly every handler reads it. Globals are private
 * to a thread and valid only while a command runs: state that must outlive a call belongs in engine/state.ts.
 */
import { blobSpan, Span, span } from "../base/span";
import { Root } from "../index/table";
import { stampForUse } from "../keyspace/aging";
import { blobData } from "../keyspace/blob";
import { physicalOf, rootOf } from "../keyspace/databases";
import {
  ARG_EXTERNAL, ARG_LENGTH, FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER, FRAME_INDEX,
} from "../layout/batch";
import { state } from "../state";

/** The frame being executed. */
export let frame: usize = 0;
export let command: u32 = 0;
export let argc: u32 = 0;
/** The first argument after the command name, usually the key. */
export let firstArg: usize = 0;

/** Hash of the frame's first key. */
export let hash: u64 = 0;

/** Logical and physical number and index root of the batch's database. */
export let logicalDatabase: u32 = 0;
export let database: u32 = 0;
export let root: Root = changetype<Root>(0);

/** The batch's time: Unix milliseconds, and seconds for access times. */
export let now: i64 = 0;
export let clock: u32 = 0;
/** The use stamp (keyspace/last-use.ts) of `clock`. */
export let stamp: u32 = 0;
/**
 * Milliseconds by which `now`, which never goes back, is ahead of the wall clock. Clients give absolute times by the
 * wall clock; stored times are relative to `now`'s clock.
 */
export let ahead: i64 = 0;

/** The version that writes give to values in a batch from the log (logged.ts); 0 in other batches. */
let logVersion: u64 = 0;
/**
 * The shard is replicated and this command is not a write from the log. It must not change anything, not even remove an
 * expired key or assign a CAS id.
 */
export let isFrozen: bool = false;
/** See expiry/undecided.ts. */
export let safeTimeApplies: bool = false;

/** The connection that sent the batch; 0 for the acceptor's own batches. */
export let connection: u32 = 0;
/** See `suppressNotes`. */
export let isQuiet: bool = false;
/** The client uses CLIENT TRACKING. */
export let isTracked: bool = false;

export let protocol: u32 = 0;
export let noTouch: bool = false;

export function enterBatch(batchDatabase: u32, batchProtocol: u32, batchNoTouch: bool, nowMs: i64, aheadMs: i64): void {
  selectDatabase(batchDatabase);
  protocol = batchProtocol;
  noTouch = batchNoTouch;
  now = nowMs;
  clock = <u32>(nowMs / 1000);
  stamp = stampForUse(clock);
  ahead = aheadMs;
  state().usesLongArea = false;
}

export function setNow(time: i64): void {
  now = time;
}

/** Converts a client's wall-clock time to the engine's clock. */
export function toEngineTime(ms: i64): i64 {
  return ms > i64.MAX_VALUE - ahead ? ms : ms + ahead;
}

/** `version` 0: the batch is not from the log. */
export function enterLog(version: u64, frozen: bool): void {
  logVersion = version;
  isFrozen = frozen;
}

@inline
export function setSafeTimeApplies(on: bool): void {
  safeTimeApplies = on;
}

/** Sets whether the following frames are read-only. */
@inline
export function freeze(on: bool): void {
  isFrozen = on;
}

/** The version that the current frame's changes have, 0 when there is no log. */
@inline
export function frameVersion(): u64 {
  return versionOfFrame(frame);
}

/** `frameVersion` for any frame of the current batch. */
@inline
export function versionOfFrame(request: usize): u64 {
  return logVersion == 0 ? 0 : logVersion | <u64>load<u16>(request, FRAME_INDEX);
}

export function enterSender(sender: u32, tracked: bool): void {
  connection = sender;
  isQuiet = false;
  isTracked = tracked;
}

/** Suppresses notes for the rest of the batch. */
export function suppressNotes(): void {
  isQuiet = true;
}

export function selectDatabase(logical: u32): void {
  logicalDatabase = logical;
  database = physicalOf(logical);
  root = rootOf(database);
}

@inline
export function enterFrame(at: usize): void {
  frame = at;
  command = load<u16>(at, FRAME_COMMAND);
  argc = load<u32>(at, FRAME_ARGC);
  hash = load<u64>(at, FRAME_HASH);
  firstArg = at + FRAME_HEADER;
}

/** Attributes the current frame to another command, for statistics. */
export function attributeTo(id: u32): void {
  command = id;
}

@inline
export function argLength(arg: usize): u32 {
  return load<u32>(arg) & ARG_LENGTH;
}

@inline
export function isExternal(arg: usize): bool {
  return (load<u32>(arg) & ARG_EXTERNAL) != 0;
}

/** Where the bytes of an argument are. */
@inline
export function argData(arg: usize): usize {
  return isExternal(arg) ? blobData(load<u32>(arg, 4)) : arg + 4;
}

@inline
export function argSpan(arg: usize): Span {
  return isExternal(arg) ? blobSpan(argData(arg), argLength(arg)) : span(arg + 4, argLength(arg));
}

@inline
export function nextArg(arg: usize): usize {
  return isExternal(arg) ? arg + 8 : arg + 4 + ((argLength(arg) + 3) & ~3);
}

/** Transfers ownership of an external argument's blob from the frame to the caller. */
@inline
export function adoptBlob(arg: usize): usize {
  const blob = load<u32>(arg, 4);
  store<u32>(arg, 0, 4);
  return blob;
}
