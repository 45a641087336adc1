/** The patterns of SORT's BY and GET name keys that no key spec can find, on any shard. */
import { EMPTY_SPAN, span, Span } from "../base/span";
import { argData, argLength, isExternal, nextArg } from "../command/context";
import { SORT, SORT_RO } from "../generated/commands";
import { FRAME_ARGC, FRAME_COMMAND, FRAME_HEADER, FRAME_SIZE } from "../layout/batch";

/** A larger frame is not searched, but assumed to name every key. */
const SEARCHED_MAX: u32 = 4096;
const STAR: u8 = 0x2a;

@inline
export function isSort(id: u32): bool {
  return id == SORT || id == SORT_RO;
}

/** Whether the frame may have a pattern. Any argument after the key that contains `*` counts as one. */
@inline
export function hasPatterns(frame: usize): bool {
  return isSort(load<u16>(frame, FRAME_COMMAND)) && eachPrefix(frame, (_: Span): void => {});
}

/** Visits the bytes before the `*` of each pattern. Returns whether there was one. */
export function eachPrefix(frame: usize, visit: (prefix: Span) => void): bool {
  let hasAny = false;
  let arg = frame + FRAME_HEADER;
  for (let left = load<u32>(frame, FRAME_ARGC); left > 1; left--) {
    arg = nextArg(arg);
    if (isExternal(arg) || load<u32>(frame, FRAME_SIZE) > SEARCHED_MAX) {
      visit(EMPTY_SPAN);
      return true;
    }
    const star = starIn(arg);
    if (star >= 0) visit(span(argData(arg), star));
    hasAny = hasAny || star >= 0;
  }
  return hasAny;
}

/** The position of an argument's first `*`, or -1. */
export function starIn(arg: usize): i32 {
  const data = argData(arg);
  for (let i: u32 = 0, length = argLength(arg); i < length; i++) if (load<u8>(data + i) == STAR) return i;
  return -1;
}
