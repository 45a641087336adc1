/** The shard (index/placement.ts) and the hash of a key in the acceptor's memory, where long keys are in chunks. */
import { argLength, isExternal } from "../command/context";
import { hashOf } from "../index/hash";
import { hashSlotOf, shardAmong } from "../index/placement";
import { CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from "../layout/chunk";
import { BIN_SLOTS } from "../layout/placement";
import { allocateWork, free } from "../memory/heap";
import { Framer, framer } from "./staging";

/** The shard that the key of `length` bytes at `key` belongs to. */
export function shardOfKey(key: usize, length: u32): u32 {
  return shardAmong(key, length, framer().shards);
}

/** Shard of a key argument, which may be external. */
@inline
export function shardOfArgument(f: Framer, key: usize): u32 {
  return isExternal(key) ? shardOfExternal(key) : shardAmong(key + 4, argLength(key), f.shards);
}

function shardOfExternal(key: usize): u32 {
  return (slotOfArgument(key) / BIN_SLOTS) % framer().shards;
}

/** Hash slot of a key argument, which may be external. */
export function slotOfArgument(key: usize): u32 {
  if (!isExternal(key)) return hashSlotOf(key + 4, argLength(key));
  const whole = joinChunks(key);
  if (whole == 0) return 0;
  const slot = hashSlotOf(whole, argLength(key));
  free(whole);
  return slot;
}

/** Hash of a key argument, which may be external. */
export function hashOfArgument(key: usize): u64 {
  if (!isExternal(key)) return hashOf(key + 4, argLength(key));
  const whole = joinChunks(key);
  if (whole == 0) return 0;
  const hash = hashOf(whole, argLength(key));
  free(whole);
  return hash;
}

/**
 * Copies an external argument to one block, which the caller frees. Returns 0 if out of memory. Any shard and hash will
 * then do, as no shard has memory for the key either.
 */
function joinChunks(key: usize): usize {
  const whole = allocateWork(argLength(key));
  if (whole == 0) return 0;
  let to = whole;
  for (let chunk: usize = load<u32>(key, 4); chunk != 0; chunk = load<u32>(chunk, CHUNK_NEXT)) {
    const used = load<u32>(chunk, CHUNK_USED);
    memory.copy(to, chunk + CHUNK_HEADER, used);
    to += used;
  }
  return whole;
}
