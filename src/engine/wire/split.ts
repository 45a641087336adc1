/**
 * Splits a request with keys on several shards into one frame per key. The acceptor is the only source of requests and
 * rings preserve order, so all shards see the parts of any two requests in the same order. Each request is therefore as
 * atomic as on one shard.
 */
import { moveBytes } from "../base/bytes";
import { writeUnsigned } from "../base/decimal";
import { addPartSlot, appendPartBins, clearPartBins } from "../bins/parts";
import { nextArg } from "../command/context";
import { HEADER_OF_ARRAY } from "../generated/commands";
import {
  FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER, FRAME_INDEX, FRAME_JOIN, FRAME_SIZE, JOIN_NONE, JOIN_OK,
  JOIN_SUM,
} from "../layout/batch";
import { COMMAND_PART, COMMAND_SPLIT_ARRAY, COMMAND_SPLIT_SUM, COMMAND_WRITE } from "../layout/command";
import { STAT_CALLS, STAT_CALLS_ENTRY, STAT_COMMANDS } from "../layout/stats";
import { state } from "../state";
import { countMany } from "../stats";
import { argumentsPerKey, skipArguments } from "./key-run";
import { hashOfArgument, shardOfArgument, slotOfArgument } from "./sharding";
import { FRAME_MAX, Framer, stage } from "./staging";

/** Stages the parts of a request for command `id`, whose first key is the argument `key`. */
export function splitRequest(f: Framer, id: u32, entry: usize, flags: u32, key: usize, keys: u32): void {
  const step = argumentsPerKey(entry);
  const part: u32 = load<u16>(entry, COMMAND_PART);
  const asArray = (flags & COMMAND_SPLIT_ARRAY) != 0;
  const join: u32 = asArray ? JOIN_NONE : (flags & COMMAND_SPLIT_SUM) != 0 ? JOIN_SUM : JOIN_OK;
  // The request itself occupies the first half of the build buffer.
  const frame: usize = f.build + FRAME_MAX;
  f.splitFlags |= flags;
  if (asArray) stageHeader(f, frame, keys);
  if (hasPartBins(flags)) {
    clearPartBins();
    for (let i: u32 = 0, at = key; i < keys; i++, at = skipArguments(at, step)) addPartSlot(slotOfArgument(at));
  }
  for (let i: u32 = 0; i < keys; i++) {
    const hash = hashOfArgument(key);
    const shard = shardOfArgument(f, key);
    let at = frame + FRAME_HEADER;
    for (let j: u32 = 0; j < step; j++) {
      const next = nextArg(key);
      moveBytes(at, key, next - key);
      at += next - key;
      key = next;
    }
    stagePart(f, frame, at, part, step, hash, join, shard, flags);
    if (asArray) f.index++;
  }
  if (!asArray) f.index++;
  // Shards count each part as a call; compensate for that.
  countMany(STAT_CALLS + id * STAT_CALLS_ENTRY, 1 - <u64>keys);
  countMany(STAT_COMMANDS, 1 - <u64>keys - <u64>asArray);
}

@inline
function hasPartBins(flags: u32): bool {
  return state().isPartitioned && (flags & COMMAND_WRITE) != 0;
}

function stageHeader(f: Framer, frame: usize, keys: u32): void {
  const text = frame + FRAME_HEADER + 4;
  const length = <u32>(writeUnsigned(text, keys) - text);
  store<u32>(text - 4, length);
  stagePart(f, frame, text + ((length + 3) & ~3), HEADER_OF_ARRAY, 1, 0, JOIN_NONE, f.lastShard, 0);
  f.index++;
}

function stagePart(
  f: Framer, frame: usize, end: usize, command: u32, args: u32, hash: u64, join: u32, shard: u32, flags: u32,
): void {
  const size = (<u32>(end - frame) + 7) & ~7;
  store<u32>(frame, size, FRAME_SIZE);
  store<u16>(frame, command, FRAME_COMMAND);
  store<u16>(frame, f.index, FRAME_INDEX);
  store<u32>(frame, args, FRAME_ARGC);
  store<u32>(frame, join, FRAME_JOIN);
  store<u64>(frame, hash, FRAME_HASH);
  if (hasPartBins(flags)) appendPartBins(frame);
  stage(shard, frame, load<u32>(frame, FRAME_SIZE), flags);
}
