/** Which shard owns a key. */
import { hashOf } from "./hash";

@inline
export function shardAmong(key: usize, length: u32, shards: u32): u32 {
  return shards == 1 ? 0 : <u32>(((hashOf(key, length) >> 32) * shards) >> 32);
}
