/**
 * LZF, the format of liblzf. Redis compresses the strings in its files with it, and a full cache its values:
 *
 *   000LLLLL                        L + 1 bytes follow as they are
 *   LLLooooo oooooooo               L + 2 bytes again from o + 1 bytes back      L is 1 to 6
 *   111ooooo LLLLLLLL oooooooo      L + 9 bytes again from o + 1 bytes back
 */
import { copyBytes } from "../../base/bytes";
import { firstOf, pair, Pair, secondOf } from "../../base/pair";
import { RDB_SEEN } from "../../layout/memory";

const SEEN_BITS: u32 = 13;
const DISTANCE_BITS: u32 = 13;
const MATCH_MAX: u32 = 264;
const LITERALS_MAX: u32 = 32;
/** The most that `decompressInside` reads and writes for one token. */
const TOKEN_INPUT_MAX: u32 = 1 + LITERALS_MAX;
const TOKEN_OUTPUT_MAX: u32 = MATCH_MAX + 16;
/** The search stride grows by one for every 2^STRIDE_SHIFT bytes without a match. */
const STRIDE_SHIFT: u32 = 6;
/** A trial gives up if this much input has not shrunk by 1/TRIAL_SHARE. Hexadecimal digits cost a lot and gain less. */
export const TRIAL_BYTES: u32 = 2048;
const TRIAL_SHARE: u32 = 16;

/**
 * The hash table slot for the last position of these four bytes. The table is never cleared: a stale entry fails the
 * range check or the comparison. The format allows matches of three bytes, but they gain nothing on text, and base64 is
 * full of them by chance.
 */
@inline
function seen(four: u32): usize {
  return RDB_SEEN + (((four * 0x9e3779b1) >> (32 - SEEN_BITS)) << 2);
}

/** Writes literal runs. Returns the end of the output, or 0 if it would exceed `limit`. */
@inline
function putLiterals(to: usize, limit: usize, from: usize, end: usize): usize {
  const count = <u32>(end - from);
  if (count > 16 || to + 17 > limit) return putManyLiterals(to, limit, from, end);
  // A copy of fixed length has no jump to mispredict. Later output overwrites the excess.
  store<u8>(to, count - 1);
  v128.store(to, v128.load(from), 1);
  return to + count + <u32>(count != 0);
}

function putManyLiterals(to: usize, limit: usize, from: usize, end: usize): usize {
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
  let length: u32 = 4;
  while (length < most) {
    const difference = load<u64>(a + length) ^ load<u64>(b + length);
    if (difference != 0) return min(most, length + (<u32>ctz(difference) >> 3));
    length += 8;
  }
  return most;
}

@inline
function extendsBack(at: usize, literals: usize, before: usize, first: usize): bool {
  return (<u32>(at == literals) | <u32>(before == first) | (<u32>load<u8>(at - 1) ^ <u32>load<u8>(before - 1))) == 0;
}

/** Returns the compressed size, or 0 if it exceeds `capacity`. Reads up to 16 bytes past the input. */
@inline
export function compress(from: usize, length: u32, to: usize, capacity: u32): u32 {
  return compressPart(from, from, length, to, capacity, false);
}

/**
 * The same for a part of the string that begins at `first`. Its output continues that of the parts before it. With
 * `isTrial`, it also returns 0 if the beginning hardly shrinks.
 */
export function compressPart(first: usize, from: usize, length: u32, to: usize, capacity: u32, isTrial: bool): u32 {
  const start = to;
  const limit = to + capacity;
  const end = from + length;
  let trialEnd = isTrial ? from + TRIAL_BYTES : end;
  let literals = from;
  let at = from;
  while (at + 3 < end) {
    const four = load<u32>(at);
    const slot = seen(four);
    let before: usize = load<u32>(slot);
    store<u32>(slot, <u32>at);
    const distance = <u32>(at - before) - 1;
    // One jump for all three tests, since none of them is predictable.
    if (((distance >> DISTANCE_BITS) | <u32>(before < first) | (load<u32>(before) ^ four)) != 0) {
      at += 1 + ((at - literals) >> STRIDE_SHIFT);
      continue;
    }
    for (; extendsBack(at, literals, before, first); before--) at--;
    const matched = matchLength(before, at, min<u32>(<u32>(end - at), MATCH_MAX));
    to = putLiterals(to, limit, literals, at);
    if (to == 0 || to + 3 > limit) return 0;
    const stored = matched - 2;
    const isLong = <u32>(stored >= 7);
    store<u8>(to, (((stored | -isLong) & 7) << 5) | (distance >> 8));
    store<u8>(to, stored - 7, 1);
    store<u8>(to + isLong, distance, 1);
    to += 2 + isLong;
    at += matched;
    literals = at;
    // Index the match's end, where a later match may start.
    store<u32>(seen(load<u32>(at - 2)), <u32>at - 2);
    // Long matches are cheap, and may yet make up for a beginning without any.
    if (at > trialEnd && matched < LITERALS_MAX) {
      if (to - start > (at - from) - (at - from) / TRIAL_SHARE) return 0;
      trialEnd = end;
    }
  }
  to = putManyLiterals(to, limit, literals, end);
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
  if (fromEnd - from > TOKEN_INPUT_MAX && end - to > TOKEN_OUTPUT_MAX) {
    const reached = decompressInside(from, fromEnd - TOKEN_INPUT_MAX, start, to, min(stop, end - TOKEN_OUTPUT_MAX));
    from = firstOf(reached);
    to = secondOf(reached);
  }
  while (from < fromEnd && to < stop) {
    const control: u32 = load<u8>(from++);
    if (control < LITERALS_MAX) {
      const count = control + 1;
      if (from + count > fromEnd || to + count > end) return 0;
      copyBytes(to, from, count);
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
    if (distance >= count) copyBytes(to, to - distance, count);
    else repeat(to, distance, count);
    to += count;
  }
  return pair(<u32>from, <u32>to);
}

/**
 * The same, nearly twice as fast, as long as no token can reach the end of either buffer. It copies in fixed lengths,
 * which need no jump, and later output overwrites the excess. It stops before a corrupt token.
 */
function decompressInside(from: usize, fromStop: usize, start: usize, to: usize, stop: usize): Pair {
  while (from < fromStop && to < stop) {
    const control: u32 = load<u8>(from);
    if (control < LITERALS_MAX) {
      v128.store(to, v128.load(from, 1));
      v128.store(to, v128.load(from, 17), 16);
      from += control + 2;
      to += control + 1;
      continue;
    }
    const isLong = <u32>(control >= 7 << 5);
    const count = (control >> 5) + 2 + (<u32>load<u8>(from, 1) & -isLong);
    const distance = (((control & 31) << 8) | load<u8>(from + isLong, 1)) + 1;
    if (distance > <u32>(to - start)) break;
    from += 2 + isLong;
    if (distance >= 16) {
      v128.store(to, v128.load(to - distance));
      v128.store(to, v128.load(to - distance, 16), 16);
      for (let i: u32 = 32; i < count; i += 16) v128.store(to + i, v128.load(to + i - distance));
    } else {
      // Of each store, the first `distance` bytes count.
      const step = distance == 1 ? <u32>16 : distance;
      const stored = distance == 1 ? v128.load8_splat(to - 1) : v128.load(to - distance);
      for (let i: u32 = 0; i < count; i += step) v128.store(to + i, stored);
    }
    to += count;
  }
  return pair(<u32>from, <u32>to);
}

/** Copies a back-reference that overlaps its destination. */
@inline
function repeat(to: usize, distance: u32, count: u32): void {
  for (const end = to + count; to < end; to++) store<u8>(to, load<u8>(to - distance));
}
