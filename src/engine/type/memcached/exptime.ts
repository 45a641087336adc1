/** memcached expiry times, in seconds: relative up to 30 days, else Unix time. 0 is never; negative is immediately. */
import { now, toEngineTime } from "../../command/context";
import { NO_EXPIRY } from "../string/value";

const RELATIVE_MAX: i64 = 30 * 24 * 3600;

/** Milliseconds since 1970, NO_EXPIRY for never. */
export function expiryOfTime(time: i32): i64 {
  if (time == 0) return NO_EXPIRY;
  if (time < 0) return 1;
  const ms = <i64>time * 1000;
  return time > RELATIVE_MAX ? toEngineTime(ms) : now + ms;
}

/** Seconds left, rounded up. */
export function secondsLeft(expiry: i64): i64 {
  return (expiry - now + 999) / 1000;
}
