/**
 * Frames a burst (layout/burst.ts). It takes only transactions or scripts that have arrived whole and that nothing could
 * refuse, and leaves all other input to resp-framer.ts.
 *
 * Next: transactions/multi/exec-burst.ts or transactions/eval/quick.ts.
 */
import { copyBytes, equalBytes, moveBytes } from "../base/bytes";
import { firstOf, secondOf } from "../base/pair";
import { argData, nextArg } from "../command/context";
import * as C from "../generated/commands";
import {
  FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER, FRAME_INDEX, FRAME_JOIN, FRAME_SIZE, FRAME_SPELLING_SHIFT,
} from "../layout/batch";
import {
  BURST_COMMANDS_MAX, BURST_FRAMES, BURST_FRAMES_END, BURST_INPUT_END, BURST_LENGTHS,
  BURST_NEEDS_MEMORY, BURST_RANKS, BURST_SHARDS, BURST_TRANSACTIONS, SCRIPT_INPUT_END, SCRIPT_IS_REPEATED,
  SCRIPT_NO_KEY, SCRIPT_SHARD,
} from "../layout/burst";
import {
  COMMAND_ARITY, COMMAND_DENY_OOM, COMMAND_FEEDS, COMMAND_FLAGS, COMMAND_ID, COMMAND_LOCAL,
} from "../layout/command";
import {
  CONN_ARGS_LEFT, CONN_AUTHENTICATED, CONN_CARRY, CONN_COMMAND, CONN_DATABASE, CONN_FLAGS, CONN_FRAME, CONN_PROTOCOL,
  CONN_SPELLING,
} from "../layout/connection";
import { SCRATCH_LIST } from "../layout/memory";
import { SHARDS_MAX } from "../layout/placement";
import { PLACE_AWAY, PLACE_CROSS } from "../layout/routes";
import { allocateWork } from "../memory/heap";
import { concernsWaiters } from "../wait/route";
import { commandEntry, findCommand, spellingOf } from "./commands";
import { recordOf } from "./connections";
import { pausedFor } from "./gate";
import { isSort } from "./key-patterns";
import { hasCompleteGroups } from "./key-run";
import { firstKeyBy, keyArgument, keysLeft } from "./keys";
import { mayReachLeaderless } from "./leaderless";
import { readLine } from "./line";
import { locateFrame } from "./owners";
import { hashOfArgument, shardOfArgument } from "./sharding";
import { framer } from "./staging";

/** For each shard: u32 frames | u32 their bytes. Then the burst, with its frames unsorted. */
const TOTALS: usize = SCRATCH_LIST;
const DRAFT: usize = TOTALS + SHARDS_MAX * 8;
const DRAFT_END: usize = DRAFT + 32768;
/** The most words of a request, and bytes of a word. */
const COUNT_MAX: u32 = 4096;
const UNUSABLE: u32 = u32.MAX_VALUE;

/** The next byte of input, and of the draft. */
let input: usize = 0;
let output: usize = 0;
/** The flags of the current transaction's commands. */
let allFlags: u32 = 0;

/** Returns a burst, which the host must free, or 0. `multi` and `exec` are the ids of those commands. */
export function frameBurst(id: u32, start: usize, end: usize, multi: u32, exec: u32): usize {
  const connection = recordOf(id);
  if (!mayBeginBurst(connection)) return 0;
  let transactions: u32 = 0;
  let commands: u32 = 0;
  input = start;
  output = DRAFT + BURST_FRAMES;
  while (isCommand(readRequest(end), multi)) {
    const length = readTransaction(id, end, exec);
    const needsMemory = <u8>(allFlags & COMMAND_DENY_OOM);
    if (length == 0 || commands + length > BURST_COMMANDS_MAX) break;
    if (transactions != 0 && needsMemory != load<u8>(DRAFT, BURST_NEEDS_MEMORY)) break;
    commands += length;
    store<u8>(DRAFT, needsMemory, BURST_NEEDS_MEMORY);
    store<u8>(DRAFT + transactions++, length, BURST_LENGTHS);
    store<u32>(DRAFT, <u32>input, BURST_INPUT_END);
    store<u32>(DRAFT, <u32>output, BURST_FRAMES_END);
  }
  const burst = transactions == 0 ? 0 : allocateWork(load<u32>(DRAFT, BURST_FRAMES_END) - <u32>DRAFT);
  if (burst == 0) return 0;
  moveBytes(burst, DRAFT, BURST_LENGTHS + transactions);
  store<u8>(burst, transactions, BURST_TRANSACTIONS);
  sortFrames(burst, commands);
  store<u16>(connection, exec, CONN_COMMAND);
  return burst;
}

/** The end of the list of scripts, and how many more it may get. */
let listEnd: usize = 0;
let scriptsLeft: u32 = 0;
/** The frame that the next may repeat, or 0, and the database and protocol of its connection. */
let lastScript: usize = 0;
let lastContext: u32 = 0;

/** Begins a list of up to `most` frames at SCRATCH_LIST, for a burst of scripts. */
export function beginScripts(most: u32): void {
  lastScript = 0;
  listEnd = SCRATCH_LIST;
  scriptsLeft = most;
}

export function scriptsEnd(): usize {
  return listEnd;
}

/** Lists the whole requests of `command` at the start of the input, without consuming it. True if nothing follows them. */
export function peekScripts(id: u32, start: usize, end: usize, command: u32): bool {
  const connection = recordOf(id);
  if (!mayBeginBurst(connection) || (load<u16>(commandEntry(command), COMMAND_FLAGS) & framer().paused) != 0) return false;
  const context = <u32>load<u8>(connection, CONN_DATABASE) | (<u32>load<u8>(connection, CONN_PROTOCOL) << 8);
  if (context != lastContext) lastScript = 0;
  lastContext = context;
  for (input = start; input != end; scriptsLeft--) {
    output = listEnd;
    if (scriptsLeft == 0 || !isCommand(readRequest(end), command)) return false;
    if ((locateFrame(output, load<u8>(connection, CONN_DATABASE)) & (PLACE_CROSS | PLACE_AWAY)) != 0) return false;
    store<u16>(connection, load<u32>(output, FRAME_JOIN) >>> FRAME_SPELLING_SHIFT, CONN_SPELLING);
    store<u32>(output, <u32>input, SCRIPT_INPUT_END);
    store<bool>(output, lastScript != 0 && hasSameScript(lastScript, output), SCRIPT_IS_REPEATED);
    locateFirstKey(output);
    store<u16>(connection, command, CONN_COMMAND);
    lastScript = output;
    listEnd += load<u32>(output, FRAME_SIZE);
  }
  return true;
}

function locateFirstKey(frame: usize): void {
  const count = nextArg(frame + FRAME_HEADER);
  store<u8>(frame, SCRIPT_NO_KEY, SCRIPT_SHARD);
  if (load<u32>(frame, FRAME_ARGC) < 3 || load<u8>(argData(count)) == 0x30) return;
  store<u64>(frame, hashOfArgument(nextArg(count)), FRAME_HASH);
  store<u8>(frame, shardOfArgument(framer(), nextArg(count)), SCRIPT_SHARD);
}

function hasSameScript(frame: usize, other: usize): bool {
  return equalBytes(frame + FRAME_HEADER, other + FRAME_HEADER, 4 + load<u32>(frame, FRAME_HEADER));
}

function mayBeginBurst(connection: usize): bool {
  const f = framer();
  if (f.checksLongLocks || f.mayBeFull || <u32>load<u16>(connection, CONN_FLAGS) != CONN_AUTHENTICATED) return false;
  const partial = load<u32>(connection, CONN_ARGS_LEFT) | load<u32>(connection, CONN_CARRY);
  return (partial | load<u32>(connection, CONN_FRAME)) == 0;
}

@inline
function isCommand(entry: usize, id: u32): bool {
  return entry != 0 && <u32>load<u16>(entry, COMMAND_ID) == id;
}

/** Reads up to EXEC. Returns the number of commands, or 0 if the transaction does not qualify. */
function readTransaction(id: u32, end: usize, exec: u32): u32 {
  const f = framer();
  const stopping = COMMAND_LOCAL | pausedFor(f, recordOf(id));
  allFlags = 0;
  for (let length: u32 = 0; length <= BURST_COMMANDS_MAX; length++) {
    const entry = readRequest(end);
    if (entry == 0) break;
    if (isCommand(entry, exec)) return length;
    const flags: u32 = load<u16>(entry, COMMAND_FLAGS);
    if ((flags & stopping) != 0 || needsOwnUnit(load<u16>(entry, COMMAND_ID))) break;
    if (mayReachLeaderless(f, load<u16>(entry, COMMAND_ID))) break;
    const keys = firstKeyBy(entry, output);
    if (keysLeft(keys) != 1) break;
    if ((flags & COMMAND_FEEDS) != 0) {
      // Waiters must be served between two transactions.
      store<u64>(output, hashOfArgument(keyArgument(keys)), FRAME_HASH);
      if (concernsWaiters(output, flags, id)) break;
    }
    store<u16>(output, f.shards == 1 ? 1 : shardOfArgument(f, keyArgument(keys)) + 1, FRAME_INDEX);
    output += load<u32>(output, FRAME_SIZE);
    allFlags |= flags;
  }
  return 0;
}

/** SORT may read other keys. The others may use up the memory that the next transaction was admitted for. */
function needsOwnUnit(id: u32): bool {
  return isSort(id) || id == C.SETRANGE || id == C.SETBIT || id == C.BITFIELD || id == C.APPEND || id == C.RESTORE;
}

/** Writes a valid request's frame at `output` and returns its command's entry, or else returns 0. */
function readRequest(end: usize): usize {
  const words = readPrefixed(0x2a, end);
  if (words == 0 || words == UNUSABLE || words > framer().maxArguments) return 0;
  let entry: usize = 0;
  let to = output + FRAME_HEADER;
  for (let left = words; left != 0; left--) {
    const length = readPrefixed(0x24, end);
    if (length == UNUSABLE || input + length + 2 > end || to + length > DRAFT_END) return 0;
    if (entry == 0) {
      entry = findCommand(input, length);
      if (entry == 0) return 0;
      store<u32>(output, spellingOf(input, length) << FRAME_SPELLING_SHIFT, FRAME_JOIN);
    } else {
      store<u32>(to, length);
      copyBytes(to + 4, input, length);
      to += (length + 7) & ~3;
    }
    input += length + 2;
  }
  store<u32>(output, (<u32>(to - output) + 7) & ~7, FRAME_SIZE);
  store<u32>(output, load<u16>(entry, COMMAND_ID), FRAME_COMMAND);
  store<u32>(output, words - 1, FRAME_ARGC);
  const arity: i32 = load<i16>(entry, COMMAND_ARITY);
  return (arity >= 0 ? words == <u32>arity : words >= <u32>-arity) && hasCompleteGroups(entry, words) ? entry : 0;
}

/** Reads `*count` or `$length`. */
@inline
function readPrefixed(prefix: u8, end: usize): u32 {
  if (input == end || load<u8>(input) != prefix) return UNUSABLE;
  const line = readLine(input, end);
  input = firstOf(line);
  return input == 0 || secondOf(line) > COUNT_MAX ? UNUSABLE : secondOf(line);
}

@inline
function totalsOf(frame: usize): usize {
  return TOTALS + (<usize>(load<u16>(frame, FRAME_INDEX) - 1) << 3);
}

/** A stable counting sort. */
function sortFrames(burst: usize, commands: u32): void {
  const shards = framer().shards;
  for (let shard: u32 = 0; shard < shards; shard++) store<u64>(TOTALS + (shard << 3), 0);
  for (let i: u32 = 0, at = DRAFT + BURST_FRAMES; i < commands; i++, at += load<u32>(at, FRAME_SIZE)) addFrame(at);
  let used: u64 = 0;
  let before = <u64>(burst + BURST_FRAMES) << 32;
  for (let shard: u32 = 0; shard < shards; shard++) {
    const own = load<u64>(TOTALS + (shard << 3));
    store<u64>(TOTALS + (shard << 3), before);
    before += own;
    used |= <u64>(own != 0) << shard;
  }
  store<u64>(burst, used, BURST_SHARDS);
  store<u32>(burst, <u32>(before >> 32), BURST_FRAMES_END);
  for (let i: u32 = 0, at = DRAFT + BURST_FRAMES; i < commands; i++, at += load<u32>(at, FRAME_SIZE)) {
    store<u8>(burst + i, load<u32>(totalsOf(at)), BURST_RANKS);
    moveBytes(load<u32>(totalsOf(at), 4), at, load<u32>(at, FRAME_SIZE));
    addFrame(at);
  }
}

@inline
function addFrame(frame: usize): void {
  store<u64>(totalsOf(frame), load<u64>(totalsOf(frame)) + (<u64>load<u32>(frame, FRAME_SIZE) << 32) + 1);
}
