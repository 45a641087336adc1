/**
 * Compares and copies bytes in linear memory. These loops beat `memory.copy`, which leaves Wasm and, on shared memory,
 * moves unaligned bytes one at a time.
 */

/** From this size on, the host's memcpy is faster than the loops, despite the call. */
const HOST_COPY_MIN: u32 = 8 * 1024;

@external("env", "copyWithin")
declare function hostCopy(to: usize, from: usize, bytes: u32): void;

@inline
export function equalBytes(a: usize, b: usize, length: u32): bool {
  if (length >= 8) return equalLong(a, b, length);
  return equalShort(a, b, length);
}

/** Eight at a time; the last step overlaps the one before. */
@inline
function equalLong(a: usize, b: usize, length: u32): bool {
  const last = length - 8;
  let i: u32 = 0;
  while (i < last) {
    if (load<u64>(a + i) != load<u64>(b + i)) return false;
    i += 8;
  }
  return load<u64>(a + last) == load<u64>(b + last);
}

@inline
function equalShort(a: usize, b: usize, length: u32): bool {
  if (length >= 4) {
    return load<u32>(a) == load<u32>(b) && load<u32>(a + length - 4) == load<u32>(b + length - 4);
  }
  for (let i: u32 = 0; i < length; i++) {
    if (load<u8>(a + i) != load<u8>(b + i)) return false;
  }
  return true;
}

/** Copies between regions that don't overlap. */
@inline
export function copyBytes(to: usize, from: usize, length: u32): void {
  if (length >= 16) {
    const last = length - 16;
    let i: u32 = 0;
    while (i < last) {
      v128.store(to + i, v128.load(from + i));
      i += 16;
    }
    v128.store(to + last, v128.load(from + last));
  } else {
    copyShort(to, from, length);
  }
}

/** Like `copyBytes`, for what may be many kilobytes. */
export function copyLong(to: usize, from: usize, length: u32): void {
  if (length < HOST_COPY_MIN) copyBytes(to, from, length);
  else hostCopy(to, from, length);
}

@inline
function copyShort(to: usize, from: usize, length: u32): void {
  if (length >= 8) {
    const tail = load<u64>(from + length - 8);
    store<u64>(to, load<u64>(from));
    store<u64>(to + length - 8, tail);
  } else if (length >= 4) {
    const tail = load<u32>(from + length - 4);
    store<u32>(to, load<u32>(from));
    store<u32>(to + length - 4, tail);
  } else {
    for (let i: u32 = 0; i < length; i++) store<u8>(to + i, load<u8>(from + i));
  }
}

/** Copies between regions that may overlap. */
export function moveBytes(to: usize, from: usize, length: u32): void {
  if (length < 16) {
    if (length >= 4 || to <= from) copyShort(to, from, length);
    else while (length-- != 0) store<u8>(to + length, load<u8>(from + length));
    return;
  }
  const last = length - 16;
  const head = v128.load(from);
  const tail = v128.load(from + last);
  if (to <= from) for (let i: u32 = 0; i < last; i += 16) v128.store(to + i, v128.load(from + i));
  else for (let i = <i32>last; i > 0; i -= 16) v128.store(to + i, v128.load(from + i));
  v128.store(to, head);
  v128.store(to + last, tail);
}

/** Like C's memcmp. May read up to 15 bytes beyond the regions. */
export function compareBytes(a: usize, b: usize, length: u32): i32 {
  for (let i: u32 = 0; i < length; i += 16) {
    const different = i8x16.bitmask(i8x16.ne(v128.load(a + i), v128.load(b + i)));
    if (different == 0) continue;
    const at = i + <u32>ctz(different);
    return at < length ? <i32>load<u8>(a + at) - <i32>load<u8>(b + at) : 0;
  }
  return 0;
}
