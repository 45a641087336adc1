/**
 * The hashes that the prefetcher has computed for upcoming frames, so that their commands need not hash again. A name
 * is recognised by its address, so call `forgetNames` before the frames' memory can be reused.
 */
import { Span, spanData } from "../base/span";
import { frame } from "../command/context";
import { SCRATCH_NAMES } from "../layout/memory";
import { hashOfName } from "./header";

@unmanaged
class HashedName {
  name: Span;
  hash: u32;
}

const ENTRY_SIZE: usize = 16;

/** Offsets from SCRATCH_NAMES. The names are in the order of their frames; those before `first` have been passed. */
let first: usize = 0;
let end: usize = 0;

@inline
function nameAt(offset: usize): HashedName {
  return changetype<HashedName>(SCRATCH_NAMES + offset);
}

@inline
export function forgetNames(): void {
  first = 0;
  end = 0;
}

/** Returns its `hashOfName`. At most LOOKUPS_MAX names fit. */
@inline
export function rememberName(name: Span): u32 {
  const nameHash = hashOfName(name);
  nameAt(end).name = name;
  nameAt(end).hash = nameHash;
  end += ENTRY_SIZE;
  return nameHash;
}

/** `hashOfName`, for a name that may be an argument of the current frame. */
export function recallHash(name: Span): u32 {
  let at = first;
  while (at < end && spanData(nameAt(at).name) < frame) at += ENTRY_SIZE;
  first = at;
  return at < end && nameAt(at).name == name ? nameAt(at).hash : hashOfName(name);
}
