/** What writes record for WATCH (layout/watch.ts). */
import { hashOf } from "../index/hash";
import { WATCHES } from "../layout/memory";
import { NOTE_CLASS_SHIFT, NOTE_XGROUP_SETID, NOTE_XSETID } from "../layout/note";
import {
  TOUCHED_HASH, WATCH_FILTER, WATCH_FILTER_BITS, WATCH_LOADS, WATCH_SWAPS, WATCHED_CLASSES,
} from "../layout/watch";

@inline
export function watchedClasses(): u32 {
  return load<u32>(WATCHES + WATCHED_CLASSES);
}

/** Whether the event may fail a transaction. If so, the key's hash is at TOUCHED_HASH. */
export function touchesWatched(event: u32, key: usize, keyBytes: u32): bool {
  if ((watchedClasses() & (event >> NOTE_CLASS_SHIFT)) == 0) return false;
  // As in Redis, only a stream's entries are watched.
  if (event >= NOTE_XSETID && event <= NOTE_XGROUP_SETID) return false;
  const hash = hashOf(key, keyBytes);
  const bit = <u32>hash & ((1 << WATCH_FILTER_BITS) - 1);
  store<u64>(WATCHES + TOUCHED_HASH, hash);
  return ((<u32>load<u8>(WATCHES + WATCH_FILTER + (bit >> 3)) >> (bit & 7)) & 1) != 0;
}

export function countSwap(a: u32, b: u32): void {
  if (a == b) return;
  increment(WATCHES + WATCH_SWAPS + (a << 2));
  increment(WATCHES + WATCH_SWAPS + (b << 2));
}

export function countLoad(): void {
  increment(WATCHES + WATCH_LOADS);
}

function increment(at: usize): void {
  store<u32>(at, load<u32>(at) + 1);
}
