/**
 * What a command handler sees. These are module variables, hence private to the thread that runs the engine, and they
 * mean something only while a command is being executed: nothing that must survive a call is kept here (engine/state.ts).
 */
import { Root } from "../index/table";
import { blobData } from "../keyspace/blob";
import { physicalOf, rootOf } from "../keyspace/databases";
import {
  ARG_EXTERNAL, ARG_LENGTH, FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER, FRAME_INDEX,
} from "../layout/batch";

/** The frame being executed. */
export let frame: usize = 0;
export let command: u32 = 0;
export let argc: u32 = 0;
/** The first argument after the command's name; mostly the key. */
export let firstArg: usize = 0;

/** Hash of the frame's first key. */
export let hash: u64 = 0;

/** Logical and physical number and index root of the batch's database. */
export let logicalDatabase: u32 = 0;
export let database: u32 = 0;
export let root: Root = changetype<Root>(0);

/** Clocks of the batch: milliseconds since 1970, and seconds for access times. */
export let now: i64 = 0;
export let clock: u32 = 0;
/**
 * How far they are ahead of the system's time, in milliseconds: they never go back. Clients' absolute times are the
 * system's; those in memory are `now`'s.
 */
export let ahead: i64 = 0;

/** What a change gives to a value, in a batch from the log (command/logged.ts); 0 in any other. */
let logVersion: u64 = 0;
/**
 * There is a log, and the command is not a change from it: nothing may be changed, not even a key that has expired, and
 * no CAS id be given.
 */
export let isFrozen: bool = false;

/** Whose batch it is; 0: the acceptor's own. */
export let connection: u32 = 0;
/** What it changes is the business of the acceptor, which tells of it itself. */
export let isQuiet: bool = false;
/** The client keeps copies of what it reads. */
export let isTracked: bool = false;

export let protocol: u32 = 0;
export let noTouch: bool = false;

export function enterBatch(batchDatabase: u32, batchProtocol: u32, batchNoTouch: bool, nowMs: i64, aheadMs: i64): void {
  selectDatabase(batchDatabase);
  protocol = batchProtocol;
  noTouch = batchNoTouch;
  now = nowMs;
  clock = <u32>(nowMs / 1000);
  ahead = aheadMs;
}

/** What a client's absolute time is in memory. */
export function toOwnTime(ms: i64): i64 {
  return ms > i64.MAX_VALUE - ahead ? ms : ms + ahead;
}

/** `version` 0: the batch is not from the log. */
export function enterLog(version: u64, frozen: bool): void {
  logVersion = version;
  isFrozen = frozen;
}

/** Whether the frames that come next may change nothing. */
@inline
export function freeze(on: bool): void {
  isFrozen = on;
}

/** The version that the current frame's changes have, 0 when there is no log. */
@inline
export function frameVersion(): u64 {
  return logVersion == 0 ? 0 : logVersion | <u64>load<u16>(frame, FRAME_INDEX);
}

export function enterSender(sender: u32, quiet: bool, tracked: bool): void {
  connection = sender;
  isQuiet = quiet;
  isTracked = tracked;
}

/** The rest of the batch is not told of. */
export function beQuiet(): void {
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

/** The frame counts as one for this command from now on. */
export function standFor(id: u32): void {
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
export function nextArg(arg: usize): usize {
  return isExternal(arg) ? arg + 8 : arg + 4 + ((argLength(arg) + 3) & ~3);
}

/** Takes the blob of an external argument over: the frame no longer owns it. */
@inline
export function adoptBlob(arg: usize): usize {
  const blob = load<u32>(arg, 4);
  store<u32>(arg, 0, 4);
  return blob;
}
