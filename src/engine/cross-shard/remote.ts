/**
 * How a handler reaches keys on other shards. It runs on one shard, its home, while the acceptor has locked the
 * shards of all its keys (acceptor/internal/lending). An instance sees only one memory, so the host passes calls and
 * bytes between them. On a single shard, each function here is a plain call or copy.
 */
import { argData, argLength, frame } from "../command/context";
import { shardAmong } from "../index/placement";
import { state } from "../state";

/** Calls `serveCall` (run.ts) on another shard. The result is an f64, because an i64 would cost the host a BigInt. */
@external("env", "callShard")
declare function hostCall(shard: u32, task: usize, a: usize, b: usize, c: usize): f64;

@external("env", "copyFrom")
declare function hostCopy(to: usize, shard: u32, from: usize, bytes: u32): void;

/**
 * A top-level function to run on some shard, in the command's context. It shares no globals with its caller, writes no
 * reply and calls no third shard. Its result must fit 53 bits.
 */
export type Task = (a: usize, b: usize, c: usize) => i64;

/** This shard's part (part.ts) of the running command; 0 if the command has only one shard. */
export let currentPart: usize = 0;

export function setCurrentPart(part: usize): void {
  currentPart = part;
}

@inline
export function thisShard(): u32 {
  return state().shard;
}

/** The shard of one of the command's keys. */
@inline
export function ownerOf(key: usize): u32 {
  return currentPart == 0 ? thisShard() : shardAmong(argData(key), argLength(key), state().shards);
}

@inline
export function onShard(shard: u32, task: Task, a: usize, b: usize = 0, c: usize = 0): i64 {
  return shard == thisShard() ? task(a, b, c) : <i64>hostCall(shard, changetype<usize>(task), a, b, c);
}

/** Runs `task` on the shard of the argument `key`, and passes it that shard's copy of the argument. */
export function onShardOf(key: usize, task: (key: usize) => i64): i64 {
  const shard = ownerOf(key);
  return shard == thisShard() ? task(key) : onShard(shard, withArgument, changetype<usize>(task), key - frame);
}

function withArgument(task: usize, offset: usize, _: usize): i64 {
  return changetype<(key: usize) => i64>(task)(frame + offset);
}

/** Copies bytes from a shard's memory to this one. */
@inline
export function copyFrom(to: usize, shard: u32, from: usize, bytes: u32): void {
  if (shard == thisShard()) memory.copy(to, from, bytes);
  else hostCopy(to, shard, from, bytes);
}
