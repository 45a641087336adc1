/** Percent-encoding, as memcached's dumps use it for keys. */

/** Letters, digits and `-._~`. */
@inline
function isUnreserved(c: u32): bool {
  return (c | 0x20) - 0x61 < 26 || c - 0x30 < 10 || c == 0x2d || c == 0x2e || c == 0x5f || c == 0x7e;
}

@inline
function hexDigit(n: u32): u32 {
  return n < 10 ? n + 0x30 : n + 0x37;
}

/** Encodes `length` bytes to `to`, which needs up to three times as many. Returns the end of the output. */
export function encodePercent(to: usize, from: usize, length: u32): usize {
  for (let i: u32 = 0; i < length; i++) {
    const c: u32 = load<u8>(from + i);
    if (isUnreserved(c)) {
      store<u8>(to++, c);
      continue;
    }
    store<u8>(to, 0x25);
    store<u8>(to, hexDigit(c >> 4), 1);
    store<u8>(to, hexDigit(c & 15), 2);
    to += 3;
  }
  return to;
}
