/** Maps keys to shards. Each shard owns an equal range of the hash's high word. */
import { argLength, isExternal } from "../command/context";
import { hashOf } from "../index/hash";
import { CHUNK_HEADER, CHUNK_NEXT, CHUNK_USED } from "../layout/chunk";
import { allocateWork, free } from "../memory/heap";
import { Framer, framer } from "./staging";

@inline
export function shardOf(f: Framer, hash: u64): u32 {
  return <u32>(((hash >> 32) * <u64>f.shards) >> 32);
}

/** The shard that the key of `length` bytes at `key` belongs to. */
export function shardOfKey(key: usize, length: u32): u32 {
  return shardOf(framer(), hashOf(key, length));
}

/** Hash of a key argument, which may be external. */
export function hashOfArgument(key: usize): u64 {
  if (!isExternal(key)) return hashOf(key + 4, argLength(key));
  const length = argLength(key);
  const whole = allocateWork(length);
  // Out of memory: any shard will do, as it will have no memory for the key either.
  if (whole == 0) return 0;
  copyChunks(whole, load<u32>(key, 4));
  const hash = hashOf(whole, length);
  free(whole);
  return hash;
}

function copyChunks(to: usize, chunk: usize): void {
  while (chunk != 0) {
    const used = load<u32>(chunk, CHUNK_USED);
    memory.copy(to, chunk + CHUNK_HEADER, used);
    to += used;
    chunk = load<u32>(chunk, CHUNK_NEXT);
  }
}
