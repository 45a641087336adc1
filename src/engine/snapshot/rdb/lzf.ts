/**
 * LZF, the compression that Redis uses for strings (liblzf; the format is its own documentation):
 *
 *   000LLLLL                        L + 1 bytes follow as they are
 *   LLLooooo oooooooo               L + 2 bytes again from o + 1 bytes back      L is 1 to 6
 *   111ooooo LLLLLLLL oooooooo      L + 9 bytes again from o + 1 bytes back
 */
import { copyBytes } from "../../base/bytes";
import { pair, Pair } from "../../base/pair";
import { RDB_SEEN } from "../../layout/memory";

const SEEN_BITS: u32 = 13;
const DISTANCE_MAX: u32 = 1 << 13;
const MATCH_MAX: u32 = 264;
const LITERALS_MAX: u32 = 32;
/** The search stride grows by one for every 2^STRIDE_SHIFT bytes without a match. */
const STRIDE_SHIFT: u32 = 7;

/**
 * The hash table slot for the last position of these three bytes. The table is never cleared: a stale entry fails the
 * range check or the comparison.
 */
@inline
function seen(three: u32): usize {
  return RDB_SEEN + (((three * 0x9e3779b1) >> (32 - SEEN_BITS)) << 2);
}

@inline
function threeAt(at: usize): u32 {
  return load<u32>(at) << 8;
}

/** Writes literal runs. Returns the end of the output, or 0 if it would exceed `limit`. */
function putLiterals(to: usize, limit: usize, from: usize, end: usize): usize {
  if (to + (end - from) + (end - from + LITERALS_MAX - 1) / LITERALS_MAX > limit) return 0;
  while (from < end) {
    const count = min<u32>(<u32>(end - from), LITERALS_MAX);
    store<u8>(to, count - 1);
    copyBytes(to + 1, from, count);
    to += 1 + count;
    from += count;
  }
  return to;
}

@inline
function matchLength(a: usize, b: usize, most: u32): u32 {
  let length: u32 = 3;
  while (length < most) {
    const difference = load<u64>(a + length) ^ load<u64>(b + length);
    if (difference != 0) return min(most, length + (<u32>ctz(difference) >> 3));
    length += 8;
  }
  return most;
}

/** Returns the compressed size, or 0 if it exceeds `capacity`. Reads up to 8 bytes past the input. */
export function compress(from: usize, length: u32, to: usize, capacity: u32): u32 {
  if (length < 4) return 0;
  const start = to;
  const limit = to + capacity;
  const end = from + length;
  let literals = from;
  let at = from;
  while (at + 2 < end) {
    const three = threeAt(at);
    const slot = seen(three);
    const before: usize = load<u32>(slot);
    store<u32>(slot, <u32>at);
    const distance = <u32>(at - before) - 1;
    if (distance >= DISTANCE_MAX || before < from || threeAt(before) != three) {
      at += 1 + ((at - literals) >> STRIDE_SHIFT);
      continue;
    }
    const matched = matchLength(before, at, min<u32>(<u32>(end - at), MATCH_MAX));
    to = putLiterals(to, limit, literals, at);
    if (to == 0 || to + 3 > limit) return 0;
    const stored = matched - 2;
    if (stored < 7) {
      store<u8>(to++, (stored << 5) | (distance >> 8));
    } else {
      store<u8>(to++, (7 << 5) | (distance >> 8));
      store<u8>(to++, stored - 7);
    }
    store<u8>(to++, distance);
    at += matched;
    literals = at;
    // Index the match's last byte, where a later match may start.
    if (at + 1 < end) store<u32>(seen(threeAt(at - 1)), <u32>at - 1);
  }
  to = putLiterals(to, limit, literals, end);
  return to == 0 ? 0 : <u32>(to - start);
}

/** Whether the bytes decompress to exactly `length` bytes; if so, they are at `to`. */
export function decompress(from: usize, bytes: u32, to: usize, length: u32): bool {
  const end = to + length;
  return decompressUntil(from, from + bytes, to, to, end, end) == pair(<u32>from + bytes, <u32>end);
}

/**
 * Continues the output between `start` and `end` at `to`, until it has reached `stop` or the input ends. Returns the
 * new (from, to), or 0 if the input is corrupt.
 */
export function decompressUntil(from: usize, fromEnd: usize, start: usize, to: usize, stop: usize, end: usize): Pair {
  while (from < fromEnd && to < stop) {
    const control: u32 = load<u8>(from++);
    if (control < LITERALS_MAX) {
      const count = control + 1;
      if (from + count > fromEnd || to + count > end) return 0;
      // A copy of fixed length has no jump to mispredict. Later output overwrites the excess.
      if (from + LITERALS_MAX > fromEnd || to + LITERALS_MAX > end) {
        copyBytes(to, from, count);
      } else {
        v128.store(to, v128.load(from));
        v128.store(to, v128.load(from, 16), 16);
      }
      from += count;
      to += count;
      continue;
    }
    let count = control >> 5;
    if (from + 1 + <u32>(count == 7) > fromEnd) return 0;
    if (count == 7) count += load<u8>(from++);
    count += 2;
    const distance = (((control & 31) << 8) | load<u8>(from++)) + 1;
    if (distance > <u32>(to - start) || to + count > end) return 0;
    if (count <= min<u32>(distance, 16) && to + 16 <= end) v128.store(to, v128.load(to - distance));
    else repeat(to, distance, count);
    to += count;
  }
  return pair(<u32>from, <u32>to);
}

/** Copies a back-reference, which may overlap its destination. */
@inline
function repeat(to: usize, distance: u32, count: u32): void {
  if (distance >= count) {
    copyBytes(to, to - distance, count);
    return;
  }
  for (const end = to + count; to < end; to++) store<u8>(to, load<u8>(to - distance));
}
