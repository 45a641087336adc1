/**
 * Divides a request with many keys among the shards. Each shard gets one frame of the same command with its own keys
 * and their values, in request order. It takes two incremental passes: the first finds each key's shard and sizes the
 * frames, the second fills them. If the request has `numkeys`, each frame gets its own, and a copy of the options.
 *
 *   division   the fields below, then a share for each shard
 *   keyShards  for each key a byte: its shard
 */
import { moveBytes } from "../base/bytes";
import { digitCount, writeUnsigned } from "../base/decimal";
import { nextArg } from "../command/context";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER, FRAME_SIZE } from "../layout/batch";
import { TRAILING_MAX } from "../layout/cross-shard";
import { allocateWork, free } from "../memory/heap";
import { commandEntry } from "./commands";
import { argumentsPerKey, skipArguments } from "./key-run";
import { firstKey, frameKeyCount, keyArgument } from "./keys";
import { hashOfArgument, shardOfArgument } from "./sharding";
import { framer } from "./staging";

/** Budget of a step, in argument bytes. Each key costs KEY_COST on top of its bytes. */
const STEP: i32 = 64 * 1024;
const KEY_COST: i32 = 64;

@unmanaged
class Division {
  frame: u32;
  /** The next key, and the number of keys from there on. */
  next: u32;
  left: u32;
  /** Arguments per key, including the key. */
  step: u32;
  keyShards: u32;
  nextKeyShard: u32;
}

@unmanaged
class Share {
  /** Bytes of the frame's arguments. */
  bytes: u32;
  keys: u32;
  hash: u64;
  /** 0 if the shard has no keys. */
  frame: u32;
  next: u32;
}

@inline
function shareOf(division: usize, shard: u32): Share {
  return changetype<Share>(division + offsetof<Division>() + shard * offsetof<Share>());
}

function rewind(d: Division): void {
  d.next = <u32>keyArgument(firstKey(d.frame));
  d.left = frameKeyCount(d.frame);
  d.nextKeyShard = d.keyShards;
}

/** Starts dividing a frame that has at least one key. Returns 0 if out of memory. */
export function beginDivision(frame: usize): usize {
  const size = offsetof<Division>() + framer().shards * offsetof<Share>();
  const division = allocateWork(size);
  if (division == 0) return 0;
  memory.fill(division, 0, size);
  const d = changetype<Division>(division);
  d.frame = <u32>frame;
  d.step = argumentsPerKey(commandEntry(load<u16>(frame, FRAME_COMMAND)));
  d.keyShards = <u32>allocateWork(frameKeyCount(frame));
  if (d.keyShards == 0) {
    free(division);
    return 0;
  }
  rewind(d);
  return division;
}

/** One step of the first pass. Returns true when the pass is complete. */
export function locateKeys(division: usize): bool {
  const d = changetype<Division>(division);
  const f = framer();
  let key: usize = d.next;
  for (let left = STEP; left > 0 && d.left != 0; d.left--) {
    const shard = shardOfArgument(f, key);
    const from = key;
    for (let i: u32 = 0; i < d.step; i++) key = nextArg(key);
    const share = shareOf(division, shard);
    if (share.keys++ == 0) share.hash = hashOfArgument(from);
    share.bytes += <u32>(key - from);
    store<u8>(d.nextKeyShard++, shard);
    left -= <i32>(key - from) + KEY_COST;
  }
  d.next = <u32>key;
  return d.left == 0;
}

/** Allocates the frames, still without keys. If out of memory, frees them all and returns false. */
export function makeShares(division: usize): bool {
  const d = changetype<Division>(division);
  const isCounted = keyArgument(firstKey(d.frame)) != d.frame + FRAME_HEADER;
  const trailing = load<u32>(d.frame, FRAME_ARGC) - <u32>isCounted - frameKeyCount(d.frame) * d.step;
  // One option too many is enough for the handler to refuse the request.
  const options = min(trailing, TRAILING_MAX + 1);
  const optionBytes = <u32>skipArguments(d.next, options) - d.next;
  for (let shard: u32 = 0; shard < framer().shards; shard++) {
    const share = shareOf(division, shard);
    if (share.keys == 0) continue;
    const keysOffset = FRAME_HEADER + (isCounted ? 4 + ((digitCount(share.keys) + 3) & ~3) : 0);
    const size = (keysOffset + share.bytes + optionBytes + 7) & ~7;
    const frame = allocateWork(size);
    if (frame == 0) {
      for (let i: u32 = 0; i < shard; i++) if (shareOf(division, i).frame != 0) free(shareOf(division, i).frame);
      return false;
    }
    memory.fill(frame, 0, FRAME_HEADER);
    store<u32>(frame, size, FRAME_SIZE);
    store<u16>(frame, load<u16>(d.frame, FRAME_COMMAND), FRAME_COMMAND);
    store<u32>(frame, <u32>isCounted + share.keys * d.step + options, FRAME_ARGC);
    store<u64>(frame, share.hash, FRAME_HASH);
    share.frame = <u32>frame;
    share.next = <u32>frame + keysOffset;
    if (!isCounted) continue;
    store<u32>(frame, digitCount(share.keys), FRAME_HEADER);
    writeUnsigned(frame + FRAME_HEADER + 4, share.keys);
    memory.copy(share.next + share.bytes, d.next, optionBytes);
  }
  rewind(d);
  return true;
}

/** One step of the second pass. Returns true when the pass is complete. External arguments are not copied. */
export function fillShares(division: usize): bool {
  const d = changetype<Division>(division);
  let key: usize = d.next;
  for (let left = STEP; left > 0 && d.left != 0; d.left--) {
    const share = shareOf(division, load<u8>(d.nextKeyShard++));
    const from = key;
    for (let i: u32 = 0; i < d.step; i++) key = nextArg(key);
    const bytes = <u32>(key - from);
    moveBytes(share.next, from, bytes);
    share.next += bytes;
    left -= <i32>bytes + KEY_COST;
  }
  d.next = <u32>key;
  return d.left == 0;
}

/** The frame for a shard, or 0. The caller owns it. */
export function shareFrame(division: usize, shard: u32): u32 {
  return shareOf(division, shard).frame;
}

/** Address of the list of each key's shard. Valid until `endDivision`. */
export function turnsOf(division: usize): u32 {
  return changetype<Division>(division).keyShards;
}

export function turnsEnd(division: usize): u32 {
  return changetype<Division>(division).nextKeyShard;
}

export function endDivision(division: usize): void {
  free(changetype<Division>(division).keyShards);
  free(division);
}
