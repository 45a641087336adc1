/** Prefetches the keys of a burst's scripts, whose calls run one at a time and could not overlap their cache misses. */
import { AHEAD, prefetchFrames } from "../index/prefetch";
import { physicalOf, rootOf } from "../keyspace/databases";
import { FRAME_ARGC, FRAME_HASH, FRAME_HEADER, FRAME_SIZE } from "../layout/batch";
import { DIRECT_IN } from "../layout/memory";

/** The keys' hashes are at DIRECT_IN. Each becomes a frame without a command. */
export function prefetchKeys(database: u32, count: u32): void {
  const frames: usize = DIRECT_IN + count * 8;
  for (let i: u32 = 0, frame = frames; i < count; i++, frame += FRAME_HEADER) {
    store<u64>(frame, FRAME_HEADER, FRAME_SIZE);
    store<u64>(frame, 0, FRAME_ARGC);
    store<u64>(frame, load<u64>(DIRECT_IN + i * 8), FRAME_HASH);
  }
  for (let i: u32 = 0; i < count; i += AHEAD) {
    prefetchFrames(rootOf(physicalOf(database)), frames + i * FRAME_HEADER, count - i);
  }
}
