/** Parses expiry times (EX, PX, EXAT, PXAT and plain arguments) into absolute milliseconds on the engine's clock. */
import { EX, EXAT, PX, PXAT } from "../base/words";
import { NOT_AN_INTEGER } from "../generated/texts";
import { isInteger, lastInteger } from "./arguments";
import { now, toEngineTime } from "./context";
import { error } from "./errors";

export const INVALID_TIME: i64 = i64.MIN_VALUE;

export const SECONDS: u32 = 1;
export const ABSOLUTE: u32 = 2;

/** The unit of an expiry option, as SECONDS and ABSOLUTE flags; -1 if `word` is not such an option. */
export function expiryUnit(word: u64): i32 {
  if (word == EX) return SECONDS;
  if (word == PX) return 0;
  if (word == EXAT) return SECONDS | ABSOLUTE;
  if (word == PXAT) return ABSOLUTE;
  return -1;
}

/**
 * Parses a positive time. Returns INVALID_TIME after an error reply; `invalid` is the error for a time out of range.
 */
export function readExpiry(arg: usize, unit: u32, invalid: u32): i64 {
  if (!isInteger(arg)) {
    error(NOT_AN_INTEGER);
    return INVALID_TIME;
  }
  const time = lastInteger() <= 0 ? INVALID_TIME : toMilliseconds(lastInteger(), unit);
  if (time == INVALID_TIME) error(invalid);
  return time;
}

/** Returns the absolute time, or INVALID_TIME on overflow. Accepts negative times. */
export function toMilliseconds(time: i64, unit: u32): i64 {
  if ((unit & SECONDS) != 0) {
    if (time > i64.MAX_VALUE / 1000 || time < i64.MIN_VALUE / 1000) return INVALID_TIME;
    time *= 1000;
  }
  if ((unit & ABSOLUTE) == 0) {
    if (time > i64.MAX_VALUE - now) return INVALID_TIME;
    time += now;
  } else {
    time = toEngineTime(time);
  }
  // The lowest integer is a valid time in the past, and must not be mistaken for INVALID_TIME.
  return max(time, INVALID_TIME + 1);
}
