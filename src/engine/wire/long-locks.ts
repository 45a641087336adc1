/**
 * The framer's side of acceptor/turn/long-locks.ts. A request for a long-locked shard is parked: its frame stays with
 * the connection, unrouted, so no part of it runs before all its shards are free.
 */
import { PING } from "../generated/commands";
import { KEYS_AT_ONCE } from "../job/many-keys";
import { COMMAND_ANYWHERE, COMMAND_FLAGS } from "../layout/command";
import {
  BROKEN_TOO_LARGE, CONN_FLAGS, CONN_MEMCACHED, FRAMED_ALL, FRAMED_BROKEN, FRAMED_LOCAL, FRAMED_PARKED,
} from "../layout/connection";
import { commandEntry } from "./commands";
import { hasPatterns } from "./key-patterns";
import { firstKeyBy, keyArgument, keysLeft, nextKey, takesKeys } from "./keys";
import { frameAt, keepRequest, moveWrite, sealFrame, writeAt } from "./request";
import { shardOfArgument } from "./sharding";
import { framer } from "./staging";

/** The masks come in halves. `hasBusy`: some script is overdue, perhaps without any shard. */
export function setLongLocks(low: u32, high: u32, busyLow: u32, busyHigh: u32, hasBusy: bool): void {
  const f = framer();
  f.longLocked = <u64>high << 32 | low;
  f.busy = <u64>busyHigh << 32 | busyLow;
  f.hasBusy = hasBusy;
  f.checksLongLocks = hasBusy || f.longLocked != 0;
  const free = <u32>ctz<u64>(~f.longLocked);
  if (free < f.shards) f.lastShard = free;
}

/** Returns FRAMED_ALL if the current request may be routed, FRAMED_LOCAL if it gets BUSY, or else parks it. */
export function checkLongLocks(connection: usize, id: u32, args: u32): u32 {
  const f = framer();
  const end = writeAt;
  sealFrame(id, args);
  // Padding would be taken for an argument if the connection closes.
  moveWrite(end);
  const needed = neededShards(commandEntry(id));
  // memcached's keyless frames are constant replies, which have no error form.
  const isRefusable = (load<u16>(connection, CONN_FLAGS) & CONN_MEMCACHED) == 0 || takesKeys(commandEntry(id));
  if (isRefusable && ((needed & f.busy) != 0 || (f.hasBusy && id == PING))) return FRAMED_LOCAL;
  if ((needed & f.longLocked) == 0) return FRAMED_ALL;
  f.stoppedReason = <u32>ctz<u64>(needed & f.longLocked);
  if (keepRequest(connection)) return FRAMED_PARKED;
  f.brokenReason = BROKEN_TOO_LARGE;
  return FRAMED_BROKEN;
}

function neededShards(entry: usize): u64 {
  const f = framer();
  const first = firstKeyBy(entry, frameAt);
  if (first == 0 && (load<u16>(entry, COMMAND_FLAGS) & COMMAND_ANYWHERE) != 0) return <u64>1 << f.lastShard;
  if (first == 0 || keysLeft(first) > KEYS_AT_ONCE || hasPatterns(frameAt)) return u64.MAX_VALUE;
  let shards: u64 = 0;
  for (let key = first; key != 0; key = nextKey(frameAt, key)) shards |= <u64>1 << shardOfArgument(f, keyArgument(key));
  return shards;
}
