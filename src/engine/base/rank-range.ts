/** Index ranges as in LRANGE and ZRANGE: both ends are included, and a negative index counts from the end. */
import { Pair, pair } from "./pair";

/** The first rank and the number of ranks that the range has among `size` elements; (0, 0) if it has none. */
export function clampRanks(start: i64, stop: i64, size: u32): Pair {
  const first = start < 0 ? max<i64>(start + size, 0) : start;
  const last = stop < 0 ? stop + size : min<i64>(stop, <i64>size - 1);
  return first > last ? 0 : pair(<u32>first, <u32>(last - first + 1));
}
