/** Storing a value: set, add, replace, append, prepend and cas, whichever protocol asks for it. */
import { argData, argLength, firstArg, now } from "../../command/context";
import { deleteKey, endLease, findKey } from "../../command/key";
import { casOf } from "../../keyspace/cas";
import { BINARY_KEY, clientFlagsOf, STALE, TOKEN_SENT } from "../../keyspace/extension";
import { TYPE_STRING } from "../../keyspace/item";
import { noteChange, touch } from "../../keyspace/keys";
import { expiryOrNone } from "../../keyspace/link";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import {
  MC_BASE64, MC_INVALIDATE, MODE_ADD, MODE_APPEND, MODE_CAS, MODE_PREPEND, MODE_SET,
} from "../../layout/memcached";
import { NOTE_APPEND, NOTE_SET } from "../../layout/note";
import {
  STAT_MC_CAS_BADVAL, STAT_MC_CAS_HITS, STAT_MC_CAS_MISSES, STAT_MC_NO_MEMORY, STAT_MC_SETS,
} from "../../layout/stats";
import { noteOverwrite, replacedType } from "../../notify";
import { count } from "../../stats";
import { marksNow } from "../cache/lease";
import { isString, KEEP_EXPIRY, NO_EXPIRY } from "../string/value";
import { expiryOfTime } from "./exptime";
import { casToAssign, clientFlags, expectedCas, has, mode as modeGiven, time } from "./options";
import { EXISTS, NO_MEMORY, NOT_FOUND, NOT_STORED, STORED, WRONG_TYPE } from "./outcome";
import { makeSpaceForValue, makeSpaceToPut, putJoined, putValue } from "./value";

/** Result of `storeValue`, valid if it returns STORED. */
@unmanaged
export class StoreResult {
  cas: u64;
}

/** Stores the argument `value` according to the frame's options. Returns an outcome (outcome.ts). */
export function storeValue(result: StoreResult, value: usize): u32 {
  count(STAT_MC_SETS);
  const mode = modeGiven();
  const joins = mode == MODE_APPEND || mode == MODE_PREPEND;
  const expiry = expiryOfTime(time());
  if (!joins && !makeSpaceToPut(value, expiry != NO_EXPIRY || has(MC_INVALIDATE))) return noMemory(mode);
  const item = findKey();
  if (item != 0 && mode != MODE_SET && !isString(item)) return WRONG_TYPE;
  if (joins) return item == 0 ? nothingToChange() : joinValue(result, item, value, mode);
  let marks: u32 = has(MC_BASE64) ? BINARY_KEY : 0;
  if (item == 0) {
    if (mode == MODE_CAS) {
      count(STAT_MC_CAS_MISSES);
      return NOT_FOUND;
    }
    if (mode != MODE_SET && mode != MODE_ADD) return nothingToChange();
    return put(result, 0, value, expiry, marks);
  }
  if (mode == MODE_ADD) {
    touch(item);
    return NOT_STORED;
  }
  if (mode != MODE_CAS) return put(result, item, value, expiry, marks);
  const expected = expectedCas();
  if (expected != 0 && expected == casOf(item)) {
    count(STAT_MC_CAS_HITS);
    return put(result, item, value, expiry, marks);
  }
  if (has(MC_INVALIDATE) && expected != 0 && expected < casOf(item)) {
    // A late recache with an old CAS id: store the value, but leave it stale.
    count(STAT_MC_CAS_HITS);
    marks |= STALE | (marksNow(item) & TOKEN_SENT);
    return put(result, item, value, KEEP_EXPIRY, marks);
  }
  count(STAT_MC_CAS_BADVAL);
  return EXISTS;
}

function nothingToChange(): u32 {
  endLease();
  return NOT_STORED;
}

function put(result: StoreResult, item: usize, value: usize, expiry: i64, marks: u32): u32 {
  result.cas = casToAssign();
  if (expiry > NO_EXPIRY && expiry <= now) {
    deleteKey();
    return STORED;
  }
  const oldType = replacedType(item);
  if (putValue(item, value, expiry, clientFlags(), marks, result.cas) == 0) {
    return noMemory(MODE_ADD);
  }
  noteOverwrite(oldType, TYPE_STRING, firstArg);
  noteChange(NOTE_SET);
  return STORED;
}

/** A failed `set` deletes the old value, so that outdated data is not served. */
function noMemory(mode: u32): u32 {
  count(STAT_MC_NO_MEMORY);
  if (mode == MODE_SET) deleteKey();
  return NO_MEMORY;
}

function joinValue(result: StoreResult, found: usize, value: usize, mode: u32): u32 {
  let item = found;
  const expected = expectedCas();
  if (expected != 0 && expected != casOf(item)) return EXISTS;
  if (!makeSpaceForValue(stringLength(item) + argLength(value), expiryOrNone(item) != NO_EXPIRY)) return NO_MEMORY;
  // Making space may have evicted this very key.
  item = findKey();
  if (item == 0) return NOT_STORED;
  const old = stringData(item);
  const oldBytes = stringLength(item);
  const more = argData(value);
  const moreBytes = argLength(value);
  const expiry = expiryOrNone(item);
  const flags = clientFlagsOf(item);
  result.cas = casToAssign();
  const fresh = mode == MODE_APPEND
    ? putJoined(item, old, oldBytes, more, moreBytes, expiry, flags, 0, result.cas, true)
    : putJoined(item, more, moreBytes, old, oldBytes, expiry, flags, 0, result.cas, true);
  if (fresh == 0) return NO_MEMORY;
  noteChange(NOTE_APPEND);
  return STORED;
}
