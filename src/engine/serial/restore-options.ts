/** The arguments of RESTORE key ttl payload [REPLACE] [ABSTTL] [IDLETIME seconds | FREQ count] [MCFLAGS flags]. */
import { ABSTTL, FREQ, IDLETIME, MCFLAGS, REPLACE, wordOf } from "../base/words";
import { lastInteger, readInteger } from "../command/arguments";
import { argc, clock, firstArg, nextArg, now, toEngineTime } from "../command/context";
import { error, syntaxError } from "../command/errors";
import { INVALID_FREQ, INVALID_IDLETIME, INVALID_TTL } from "../generated/texts";
import { COUNT_MASK, COUNT_ONE, flagsOf, setFlags } from "../keyspace/item";
import { setLastUse } from "../keyspace/last-use";
import { NO_EXPIRY } from "../keyspace/link";
import { hasLevel, LEVEL_8 } from "../level";

/** The parsed options. */
export let mayReplace: bool = false;
/** The memcached flags of a string. */
export let restoredFlags: u32 = 0;
let isAbsolute: bool = false;
let idleSeconds: i64 = -1;
let frequency: i64 = -1;

@inline
export function payloadArg(): usize {
  return nextArg(nextArg(firstArg));
}

/** Returns false after an error reply. */
export function readRestoreOptions(): bool {
  mayReplace = false;
  restoredFlags = 0;
  isAbsolute = false;
  idleSeconds = -1;
  frequency = -1;
  let arg = nextArg(payloadArg());
  for (let left = argc - 3; left != 0; left--) {
    const word = wordOf(arg);
    if (word == REPLACE) {
      mayReplace = true;
    } else if (word == ABSTTL) {
      isAbsolute = true;
    } else if (left > 1 && ((word == IDLETIME && frequency < 0) || (word == FREQ && idleSeconds < 0))) {
      arg = nextArg(arg);
      left--;
      if (!readUse(word, arg)) return false;
    } else if (left > 1 && word == MCFLAGS && hasLevel(LEVEL_8)) {
      arg = nextArg(arg);
      left--;
      if (!readFlags(arg)) return false;
    } else {
      syntaxError();
      return false;
    }
    arg = nextArg(arg);
  }
  return true;
}

/** Parses the value of MCFLAGS into `restoredFlags`. Returns false after an error reply. */
export function readFlags(arg: usize): bool {
  if (!readInteger(arg)) return false;
  restoredFlags = <u32>lastInteger();
  if (<i64>restoredFlags == lastInteger()) return true;
  syntaxError();
  return false;
}

/** Parses the value of IDLETIME or FREQ. */
function readUse(word: u64, arg: usize): bool {
  if (!readInteger(arg)) return false;
  if (word == IDLETIME) {
    idleSeconds = lastInteger();
    if (idleSeconds < 0) error(INVALID_IDLETIME);
    return idleSeconds >= 0;
  }
  frequency = lastInteger();
  if (<u64>frequency > 255) error(INVALID_FREQ);
  return <u64>frequency <= 255;
}

/** Returns the key's expiry or NO_EXPIRY; a negative number after an error reply. */
export function readRestoreExpiry(): i64 {
  if (!readInteger(nextArg(firstArg))) return -1;
  const ttl = lastInteger();
  if (ttl < 0 || (!isAbsolute && ttl > i64.MAX_VALUE - now)) {
    error(INVALID_TTL);
    return -1;
  }
  return ttl == 0 ? NO_EXPIRY : isAbsolute ? toEngineTime(ttl) : ttl + now;
}

/** Applies IDLETIME and FREQ, clamped to what an item can store: about 190 days and 3 accesses. */
export function restoreUse(item: usize): void {
  if (idleSeconds >= 0) setLastUse(item, clock - <u32>min<i64>(idleSeconds, clock));
  if (frequency >= 0) setFlags(item, (flagsOf(item) & ~COUNT_MASK) | (<u32>min<i64>(frequency, 3) * COUNT_ONE));
}
