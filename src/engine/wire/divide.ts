/**
 * Divides a request with many keys among the shards: each gets a frame of the same command with its own keys, and what goes
 * with them, in their order. This takes two rounds over the keys, a step at a time: the first finds where each belongs and
 * how long the frames will be, the second fills them.
 *
 *   division   the fields below, then a share for each shard
 *   turns      for each key a byte: its shard
 */
import { nextArg } from "../command/context";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HASH, FRAME_HEADER, FRAME_SIZE } from "../layout/batch";
import { COMMAND_STEP } from "../layout/command";
import { give, takeWork } from "../memory/heap";
import { commandEntry } from "./commands";
import { hashOfArgument, shardOf } from "./sharding";
import { framer } from "./staging";

/** What a step may take: bytes of arguments, and so many for each key beside them. */
const STEP: i32 = 64 * 1024;
const KEY_COST: i32 = 64;

@unmanaged
class Division {
  frame: u32;
  /** The next argument, and the keys left with it. */
  next: u32;
  left: u32;
  /** Arguments that go with a key, the key included. */
  step: u32;
  turns: u32;
  turn: u32;
}

@unmanaged
class Share {
  /** Of the frame, with its header. */
  bytes: u32;
  keys: u32;
  hash: u64;
  /** 0: it has no keys. */
  frame: u32;
  next: u32;
}

@inline
function shareOf(division: usize, shard: u32): Share {
  return changetype<Share>(division + offsetof<Division>() + shard * offsetof<Share>());
}

function rewind(d: Division): void {
  d.next = d.frame + FRAME_HEADER;
  d.left = load<u32>(d.frame, FRAME_ARGC) / d.step;
  d.turn = d.turns;
}

/** Begins with the request in a frame that has nothing but keys and what goes with them; 0: there is no memory for it. */
export function beginDivision(frame: usize): usize {
  const size = offsetof<Division>() + framer().shards * offsetof<Share>();
  const division = takeWork(size);
  if (division == 0) return 0;
  memory.fill(division, 0, size);
  const d = changetype<Division>(division);
  d.frame = <u32>frame;
  d.step = load<u8>(commandEntry(load<u16>(frame, FRAME_COMMAND)), COMMAND_STEP);
  d.turns = <u32>takeWork(load<u32>(frame, FRAME_ARGC) / d.step);
  if (d.turns == 0) {
    give(division);
    return 0;
  }
  rewind(d);
  return division;
}

/** Finds out where the next keys belong; true when all have been looked at. */
export function locateKeys(division: usize): bool {
  const d = changetype<Division>(division);
  const f = framer();
  let key: usize = d.next;
  for (let left = STEP; left > 0 && d.left != 0; d.left--) {
    const hash = hashOfArgument(key);
    const shard = shardOf(f, hash);
    const from = key;
    for (let i: u32 = 0; i < d.step; i++) key = nextArg(key);
    const share = shareOf(division, shard);
    if (share.keys++ == 0) share.hash = hash;
    share.bytes += <u32>(key - from);
    store<u8>(d.turn++, shard);
    left -= <i32>(key - from) + KEY_COST;
  }
  d.next = <u32>key;
  return d.left == 0;
}

/** Makes the frames, still without arguments; false when there is no memory for them: then there is none. */
export function makeShares(division: usize): bool {
  const d = changetype<Division>(division);
  for (let shard: u32 = 0; shard < framer().shards; shard++) {
    const share = shareOf(division, shard);
    if (share.keys == 0) continue;
    const size = (FRAME_HEADER + share.bytes + 7) & ~7;
    const frame = takeWork(size);
    if (frame == 0) {
      for (let i: u32 = 0; i < shard; i++) if (shareOf(division, i).frame != 0) give(shareOf(division, i).frame);
      return false;
    }
    memory.fill(frame, 0, FRAME_HEADER);
    store<u32>(frame, size, FRAME_SIZE);
    store<u16>(frame, load<u16>(d.frame, FRAME_COMMAND), FRAME_COMMAND);
    store<u32>(frame, share.keys * d.step, FRAME_ARGC);
    store<u64>(frame, share.hash, FRAME_HASH);
    share.frame = <u32>frame;
    share.next = <u32>frame + FRAME_HEADER;
  }
  rewind(d);
  return true;
}

/** Puts the next keys into the frames of their shards; true when all are there. Long arguments stay where they are. */
export function fillShares(division: usize): bool {
  const d = changetype<Division>(division);
  let key: usize = d.next;
  for (let left = STEP; left > 0 && d.left != 0; d.left--) {
    const share = shareOf(division, load<u8>(d.turn++));
    const from = key;
    for (let i: u32 = 0; i < d.step; i++) key = nextArg(key);
    const bytes = <u32>(key - from);
    memory.copy(share.next, from, bytes);
    share.next += bytes;
    left -= <i32>bytes + KEY_COST;
  }
  d.next = <u32>key;
  return d.left == 0;
}

/** The frame for a shard, 0 if it has none. It is the caller's. */
export function shareFrame(division: usize, shard: u32): u32 {
  return shareOf(division, shard).frame;
}

/** Where the shards of the keys are listed when it is done, until it ends. */
export function turnsOf(division: usize): u32 {
  return changetype<Division>(division).turns;
}

export function turnsEnd(division: usize): u32 {
  return changetype<Division>(division).turn;
}

export function endDivision(division: usize): void {
  give(changetype<Division>(division).turns);
  give(division);
}
