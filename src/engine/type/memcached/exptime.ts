/** memcached expiry times, in seconds: relative up to 30 days, else Unix time. 0 is never; negative is immediately. */
import { now, toEngineTime } from "../../command/context";
import { MC_RELATIVE_MAX } from "../../layout/memcached";
import { NO_EXPIRY } from "../string/value";

/** Milliseconds since 1970, NO_EXPIRY for never. */
export function expiryOfTime(time: i32): i64 {
  if (time == 0) return NO_EXPIRY;
  if (time < 0) return 1;
  const ms = <i64>time * 1000;
  return time > <i32>MC_RELATIVE_MAX ? toEngineTime(ms) : now + ms;
}

/** Seconds left, rounded up. */
export function secondsLeft(expiry: i64): i64 {
  return (expiry - now + 999) / 1000;
}
