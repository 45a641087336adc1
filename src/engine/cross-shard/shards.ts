/** In the acceptor: finds the shards that a command needs, from its key specs. */
import { KEYS_AT_ONCE } from "../job/many-keys";
import { FRAME_HASH } from "../layout/batch";
import { SCRATCH_LIST } from "../layout/memory";
import { hasPatterns } from "../wire/key-patterns";
import { firstKey, isKeyWritten, keyArgument, keysLeft, nextKey, writtenKeys } from "../wire/keys";
import { hashOfArgument, shardOfArgument } from "../wire/sharding";
import { framer } from "../wire/staging";

/**
 * Lists the shards as bytes at SCRATCH_LIST and returns their number. The first is the home: the shard of the last
 * written key, where results are built, or else that of the first key. Also fills in the frame's hash.
 */
export function listShards(frame: usize): u32 {
  const f = framer();
  const first = firstKey(frame);
  if (first != 0) store<u64>(frame, hashOfArgument(keyArgument(first)), FRAME_HASH);
  // Locating very many keys would take too long, and they are likely to be everywhere.
  const needsAll = keysLeft(first) > KEYS_AT_ONCE;
  let shards: u64 = needsAll || hasPatterns(frame) ? u64.MAX_VALUE : 0;
  let home: u32 = 0;
  for (let key = needsAll ? writtenKeys(frame) : first; key != 0; key = nextKey(frame, key)) {
    const shard = shardOfArgument(f, keyArgument(key));
    shards |= <u64>1 << shard;
    if (key == first || isKeyWritten(frame, key)) home = shard;
    if (needsAll) break;
  }
  store<u8>(SCRATCH_LIST, home);
  let listed: u32 = 1;
  for (let shard: u32 = 0; shard < f.shards; shard++) {
    if (shard != home && ((shards >> shard) & 1) != 0) store<u8>(SCRATCH_LIST + listed++, shard);
  }
  return listed;
}
