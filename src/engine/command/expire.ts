/** EXPIRE, PEXPIRE, EXPIREAT, PEXPIREAT; TTL, PTTL, EXPIRETIME, PEXPIRETIME; PERSIST. */
import { GT, LT, NX, wordOf, XX } from "../base/words";
import { makeSpace } from "../eviction/reclaim";
import { EXPIRE, EXPIREAT, PEXPIRE, PEXPIREAT, PEXPIRETIME, PTTL, TTL } from "../generated/commands";
import {
  EXPIRE_GT_AND_LT, EXPIRE_NX_AND_OTHERS, INVALID_EXPIRE_EXPIRE, INVALID_EXPIRE_EXPIREAT, INVALID_EXPIRE_PEXPIRE,
  INVALID_EXPIRE_PEXPIREAT, UNSUPPORTED_OPTION,
} from "../generated/texts";
import { expire, EXPIRED_NOW, NO_MEMORY } from "../keyspace/expire";
import { EXPIRY_FIELDS, expiryOf, flagsOf, itemBytes, VOLATILE } from "../keyspace/item";
import { clearExpiry, lastSlot, noteChange } from "../keyspace/keys";
import { NOTE_DEL, NOTE_EXPIRE, NOTE_PERSIST } from "../layout/note";
import { boolean, integer } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { ahead, argc, command, firstArg, hash, nextArg, now, root } from "./context";
import { error, errorNaming, outOfMemory } from "./errors";
import { ABSOLUTE, INVALID_TIME, SECONDS, toMilliseconds } from "./expiry-option";
import { endLease, findKey, peekKey } from "./key";

// The options NX, XX, GT and LT, as flags.
const IF_PERSISTENT: i32 = 1;
const IF_VOLATILE: i32 = 2;
const IF_LATER: i32 = 4;
const IF_EARLIER: i32 = 8;

export function expireKey(): void {
  const timeArg = nextArg(firstArg);
  const conditions = readConditions(nextArg(timeArg));
  if (conditions < 0) return;
  if (!readInteger(timeArg)) return;
  const unit = (command == EXPIRE || command == EXPIREAT ? SECONDS : 0)
    | (command == EXPIREAT || command == PEXPIREAT ? ABSOLUTE : 0);
  const expiryTime = toMilliseconds(lastInteger(), unit);
  if (expiryTime == INVALID_TIME) {
    error(invalidTime());
    return;
  }
  let item = findKey();
  // The item may need a larger block, and making space may evict this very key.
  if (item != 0 && expiryTime > now && makeSpace(itemBytes(item) + EXPIRY_FIELDS)) item = findKey();
  if (item == 0 && expiryTime <= now) endLease();
  if (item == 0 || !conditionsHold(conditions, item, expiryTime)) {
    integer(0);
    return;
  }
  const outcome = expire(item, lastSlot(), hash, expiryTime);
  if (outcome == NO_MEMORY) {
    outOfMemory();
    return;
  }
  noteChange(outcome == EXPIRED_NOW ? NOTE_DEL : NOTE_EXPIRE);
  integer(1);
}

function invalidTime(): u32 {
  if (command == EXPIRE) return INVALID_EXPIRE_EXPIRE;
  if (command == PEXPIRE) return INVALID_EXPIRE_PEXPIRE;
  return command == EXPIREAT ? INVALID_EXPIRE_EXPIREAT : INVALID_EXPIRE_PEXPIREAT;
}

/** Returns IF_... flags, or -1 after an error reply. */
function readConditions(arg: usize): i32 {
  let conditions = 0;
  for (let i: u32 = 2; i < argc; i++) {
    const word = wordOf(arg);
    if (word == NX) conditions |= IF_PERSISTENT;
    else if (word == XX) conditions |= IF_VOLATILE;
    else if (word == GT) conditions |= IF_LATER;
    else if (word == LT) conditions |= IF_EARLIER;
    else {
      errorNaming(UNSUPPORTED_OPTION, arg);
      return -1;
    }
    arg = nextArg(arg);
  }
  if ((conditions & IF_PERSISTENT) != 0 && conditions != IF_PERSISTENT) {
    error(EXPIRE_NX_AND_OTHERS);
    return -1;
  }
  if ((conditions & IF_LATER) != 0 && (conditions & IF_EARLIER) != 0) {
    error(EXPIRE_GT_AND_LT);
    return -1;
  }
  return conditions;
}

/** A key without an expiry counts as expiring later than any time. */
function conditionsHold(conditions: i32, item: usize, expiryTime: i64): bool {
  const isVolatile = (flagsOf(item) & VOLATILE) != 0;
  if ((conditions & IF_PERSISTENT) != 0 && isVolatile) return false;
  if ((conditions & IF_VOLATILE) != 0 && !isVolatile) return false;
  if ((conditions & IF_LATER) != 0 && (!isVolatile || expiryTime <= expiryOf(item))) return false;
  if ((conditions & IF_EARLIER) != 0 && isVolatile && expiryTime >= expiryOf(item)) return false;
  return true;
}

export function timeToLive(): void {
  const item = peekKey();
  if (item == 0) {
    integer(-2);
    return;
  }
  if ((flagsOf(item) & VOLATILE) == 0) {
    integer(-1);
    return;
  }
  const at = expiryOf(item);
  if (command == PTTL) integer(max<i64>(at - now, 0));
  else if (command == TTL) integer((max<i64>(at - now, 0) + 500) / 1000);
  else if (command == PEXPIRETIME) integer(at - ahead);
  else integer((at - ahead + 500) / 1000);
}

export function persist(): void {
  const item = findKey();
  const changed = item != 0 && clearExpiry(root, item);
  if (changed) noteChange(NOTE_PERSIST);
  boolean(changed);
}
