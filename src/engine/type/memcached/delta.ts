/** incr and decr: unsigned 64-bit numbers in decimal, which wrap upwards and stop at 0 downwards. */
import { parsedUnsigned, readCUnsigned } from "../../base/c-number";
import { writeUnsigned } from "../../base/decimal";
import { endLease, findKey } from "../../command/key";
import { storeExpanded } from "../../compression/form";
import { isCompressed } from "../../compression/value";
import { casOf } from "../../keyspace/cas";
import { clientFlagsOf, hasExtension, marksOf, setCas } from "../../keyspace/extension";
import { flagsOf, RAW, setFlags, storedData } from "../../keyspace/item";
import { noteChange, touch } from "../../keyspace/keys";
import { expiryOrNone } from "../../keyspace/link";
import { isBlobString, stringData, stringLength } from "../../keyspace/string-bytes";
import { MC_DOWN } from "../../layout/memcached";
import { SCRATCH_TEXT } from "../../layout/memory";
import { NOTE_INCRBY, NOTE_SET } from "../../layout/note";
import { STAT_MC_DECR_HITS, STAT_MC_DECR_MISSES, STAT_MC_INCR_HITS, STAT_MC_INCR_MISSES } from "../../layout/stats";
import { preserve } from "../../snapshot/copy-on-write";
import { count } from "../../stats";
import { isString, NO_EXPIRY } from "../string/value";
import { casToAssign, delta, expectedCas, has } from "./options";
import { EXISTS, NO_MEMORY, NOT_FOUND, NOT_NUMERIC, STORED, WRONG_TYPE } from "./outcome";
import { makeSpaceForValue, putJoined } from "./value";

const DIGITS_MAX: u32 = 20;

/** Result of `changeNumber` and `makeNumber`, valid if they return STORED. */
@unmanaged
export class Counter {
  value: u64;
  item: usize;
}

/** Increments or decrements the current key. Returns an outcome (outcome.ts). */
export function changeNumber(counter: Counter): u32 {
  const down = has(MC_DOWN);
  let item = findKey();
  if (item == 0) {
    count(down ? STAT_MC_DECR_MISSES : STAT_MC_INCR_MISSES);
    endLease();
    return NOT_FOUND;
  }
  if (!isString(item)) return WRONG_TYPE;
  const oldBytes = stringLength(item);
  if (oldBytes == 0 || isBlobString(item)) return NOT_NUMERIC;
  const expected = expectedCas();
  if (expected != 0 && expected != casOf(item)) return EXISTS;
  if (!readCUnsigned(stringData(item), oldBytes)) return NOT_NUMERIC;
  count(down ? STAT_MC_DECR_HITS : STAT_MC_INCR_HITS);
  const by = delta();
  counter.value = !down ? parsedUnsigned() + by : by > parsedUnsigned() ? 0 : parsedUnsigned() - by;
  const bytes = <u32>(writeUnsigned(SCRATCH_TEXT, counter.value) - SCRATCH_TEXT);
  if (bytes <= oldBytes) {
    if (isCompressed(item)) item = storeExpanded(item);
    if (item == 0) return NO_MEMORY;
    // The value never shrinks: a shorter number is padded with spaces.
    preserve(item);
    const at = storedData(item);
    memory.copy(at, SCRATCH_TEXT, bytes);
    memory.fill(at + bytes, 0x20, oldBytes - bytes);
    if (hasExtension(item)) setCas(item, casToAssign());
    setFlags(item, flagsOf(item) & ~RAW);
    touch(item);
    counter.item = item;
    noteChange(NOTE_INCRBY);
    return STORED;
  }
  if (!makeSpaceForValue(DIGITS_MAX, expiryOrNone(item) != NO_EXPIRY)) return NO_MEMORY;
  item = findKey();
  return item == 0
    ? NOT_FOUND
    : putNumber(counter, item, bytes, expiryOrNone(item), clientFlagsOf(item), marksOf(item));
}

/** Creates the current key, which must be missing, with the value `initial`. */
export function makeNumber(counter: Counter, initial: u64, expiry: i64): u32 {
  counter.value = initial;
  if (!makeSpaceForValue(DIGITS_MAX, expiry != NO_EXPIRY)) return NO_MEMORY;
  const bytes = <u32>(writeUnsigned(SCRATCH_TEXT, initial) - SCRATCH_TEXT);
  findKey();
  return putNumber(counter, 0, bytes, expiry, 0, 0);
}

function putNumber(counter: Counter, item: usize, bytes: u32, expiry: i64, flags: u32, marks: u32): u32 {
  counter.item = putJoined(item, SCRATCH_TEXT, bytes, 0, 0, expiry, flags, marks, casToAssign(), true);
  if (counter.item == 0) return NO_MEMORY;
  noteChange(item == 0 ? NOTE_SET : NOTE_INCRBY);
  return STORED;
}
