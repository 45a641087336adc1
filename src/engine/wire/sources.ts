/**
 * The keys whose values a write stores again. `sourcesSize` in src/config/commands/growth.ts has the same rules.
 */
import { BITOP, SINTERSTORE, SUNIONSTORE, ZINTERSTORE, ZUNIONSTORE } from "../generated/commands";
import { FRAME_COMMAND } from "../layout/batch";
import { firstKey, isKeyWritten, keyArgument, nextKey } from "./keys";

/** The size that the result cannot exceed, given that of each source. The frame must have a key. */
export function sourcesSize(frame: usize, sizeOf: (key: usize) => f64): f64 {
  const id: u32 = load<u16>(frame, FRAME_COMMAND);
  let size: f64 = -1;
  for (let key = firstKey(frame); key != 0; key = nextKey(frame, key)) {
    if (isKeyWritten(frame, key)) continue;
    const name = keyArgument(key);
    if (size < 0) size = sizeOf(name);
    else if (id == SUNIONSTORE || id == ZUNIONSTORE) size += sizeOf(name);
    else if (id == SINTERSTORE || id == ZINTERSTORE) size = min(size, sizeOf(name));
    else if (id == BITOP) size = max(size, sizeOf(name));
    else break;
  }
  // A move writes its source too.
  return size < 0 ? sizeOf(keyArgument(firstKey(frame))) : size;
}
