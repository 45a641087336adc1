/** The ID of a stream entry: milliseconds and a sequence number, both unsigned, in one register. */

export type Id = v128;

@inline
export function makeId(ms: u64, seq: u64): Id {
  return i64x2.replace_lane(i64x2.splat(ms), 1, seq);
}

@inline
export function msOf(id: Id): u64 {
  return <u64>i64x2.extract_lane(id, 0);
}

@inline
export function seqOf(id: Id): u64 {
  return <u64>i64x2.extract_lane(id, 1);
}

@inline
export function zeroId(): Id {
  return i64x2.splat(0);
}

@inline
export function maxId(): Id {
  return i64x2.splat(-1);
}

@inline
export function isSameId(a: Id, b: Id): bool {
  return !v128.any_true(v128.xor(a, b));
}

export function isOlder(a: Id, b: Id): bool {
  return msOf(a) == msOf(b) ? seqOf(a) < seqOf(b) : msOf(a) < msOf(b);
}

/** Wraps around, as does `idBefore`. */
export function idAfter(id: Id): Id {
  return makeId(msOf(id) + <u64>(seqOf(id) == u64.MAX_VALUE), seqOf(id) + 1);
}

export function idBefore(id: Id): Id {
  return makeId(msOf(id) - <u64>(seqOf(id) == 0), seqOf(id) - 1);
}
