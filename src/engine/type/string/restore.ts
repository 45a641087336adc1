/**
 * RESTORE: creates a key from a DUMP payload, ours or Redis's. A large payload's checksum is computed in steps.
 */
import { ABSTTL, FREQ, IDLETIME, REPLACE, wordOf } from "../../base/words";
import { lastInteger, readInteger } from "../../command/arguments";
import {
  argc, argData, argLength, clock, firstArg, hash, nextArg, now, root, toEngineTime,
} from "../../command/context";
import { error, outOfMemory, syntaxError } from "../../command/errors";
import { findKey, keyBytes, keyData } from "../../command/key";
import {
  BAD_PAYLOAD, BUSY_KEY, INVALID_FREQ, INVALID_IDLETIME, INVALID_TTL, NEWER_TYPE, NO_HASHES, NO_LISTS, NO_MODULES,
  NO_SETS, NO_SORTED_SETS, NO_STREAMS, WRONG_PAYLOAD,
} from "../../generated/texts";
import { Job, JOB_RESTORE, SLICE, startJob } from "../../job/job";
import { BLOB_HEADER, blobData, dropBlob, formatBlob } from "../../keyspace/blob";
import { COUNT_MASK, COUNT_ONE, flagsOf, INLINE_ITEM_MAX, setAccessClock, setFlags } from "../../keyspace/item";
import { lastSlot, noteChange, removeItem } from "../../keyspace/keys";
import { SCRATCH_LIST } from "../../layout/memory";
import { NOTE_DEL, NOTE_RESTORE } from "../../layout/note";
import { RDB_KEY_META, RDB_STRING } from "../../layout/rdb";
import { hasLevel, levelOfRdbType } from "../../level";
import { allocateRun } from "../../memory/heap";
import { crc64 } from "../../snapshot/rdb/crc64";
import { lastStringData, lastStringLength, openChunk, readBody, readByte, readHead } from "../../snapshot/rdb/read";
import { beginSkip, KEY_META_LAYOUT, skip } from "../../snapshot/rdb/skip";
import { ok } from "../../wire/resp";
import { FOOTER } from "./dump";
import { makeSpaceForString } from "./space";
import { NO_EXPIRY, putBlob, putString } from "./value";

/** The parsed options. */
let replaces: bool = false;
let isAbsolute: bool = false;
let idleSeconds: i64 = -1;
let frequency: i64 = -1;
/** When the key expires, in milliseconds since 1970; 0: never. */
let expiry: i64 = 0;

@unmanaged
export class RestoreJob extends Job {
  /** Checksum of the first `bytesChecked` bytes of the payload. */
  crc: u64;
  bytesChecked: u32;
}

@inline
function payload(): usize {
  return nextArg(nextArg(firstArg));
}

export function restore(): void {
  if (!readOptions()) return;
  if (!replaces && findKey() != 0) {
    error(BUSY_KEY);
    return;
  }
  if (!readExpiry()) return;
  const bytes = argLength(payload());
  if (bytes <= SLICE) {
    check(bytes < FOOTER ? 0 : crc64(0, argData(payload()), bytes - 8));
  } else if (startJob<RestoreJob>(JOB_RESTORE) == null) {
    outOfMemory();
  }
}

/** One step of the job; true when it was the last. */
export function stepRestore(job: RestoreJob): bool {
  const left = argLength(payload()) - 8 - job.bytesChecked;
  const count = min(left, SLICE);
  job.crc = crc64(job.crc, argData(payload()) + job.bytesChecked, count);
  job.bytesChecked += count;
  if (count < left) return false;
  readOptions();
  readExpiry();
  check(job.crc);
  return true;
}

function readOptions(): bool {
  replaces = false;
  isAbsolute = false;
  idleSeconds = -1;
  frequency = -1;
  let arg = nextArg(payload());
  for (let left = argc - 3; left != 0; left--) {
    const word = wordOf(arg);
    if (word == REPLACE) {
      replaces = true;
    } else if (word == ABSTTL) {
      isAbsolute = true;
    } else if (left > 1 && ((word == IDLETIME && frequency < 0) || (word == FREQ && idleSeconds < 0))) {
      arg = nextArg(arg);
      left--;
      if (!readUse(word, arg)) return false;
    } else {
      syntaxError();
      return false;
    }
    arg = nextArg(arg);
  }
  return true;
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

function readExpiry(): bool {
  if (!readInteger(nextArg(firstArg))) return false;
  expiry = lastInteger();
  if (expiry < 0 || (!isAbsolute && expiry > i64.MAX_VALUE - now)) {
    error(INVALID_TTL);
    return false;
  }
  if (expiry != 0) expiry = isAbsolute ? toEngineTime(expiry) : expiry + now;
  return true;
}

/** Verifies the payload against `crc` and restores it. Redis stores 0 if checksums are disabled. */
function check(crc: u64): void {
  const from = argData(payload());
  const bytes = argLength(payload());
  const stored = bytes < FOOTER ? 0 : load<u64>(from + bytes - 8);
  if (bytes < FOOTER || (stored != 0 && stored != crc)) {
    error(WRONG_PAYLOAD);
    return;
  }
  const type: u32 = bytes == FOOTER ? u32.MAX_VALUE : readType(from, from + bytes - FOOTER);
  // The gate refuses these too, but a RESTORE that failed under an earlier release must fail again when it is replayed.
  if (!hasLevel(levelOfRdbType(type))) {
    error(NEWER_TYPE);
    return;
  }
  if (type != RDB_STRING) {
    error(problemOf(type));
    return;
  }
  if (!readHead()) {
    error(BAD_PAYLOAD);
    return;
  }
  put();
}

/** Reads the type byte, skipping any Redis module metadata before it. */
function readType(from: usize, end: usize): u32 {
  openChunk(from, end);
  const type = readByte();
  if (type != RDB_KEY_META) return type;
  beginSkip(KEY_META_LAYOUT);
  return skip(end) ? readByte() : type;
}

/** The error for an unsupported type, numbered as in rdb.h. */
function problemOf(type: u32): u32 {
  switch (type) {
    case 1: case 10: case 14: case 18: return NO_LISTS;
    case 2: case 11: case 20: case 34: case 35: return NO_SETS;
    case 3: case 5: case 12: case 17: return NO_SORTED_SETS;
    case 4: case 9: case 13: case 16: case 22: case 23: case 24: case 25: case 29: case 31: return NO_HASHES;
    case 15: case 19: case 21: case 26: case 27: return NO_STREAMS;
    case 6: case 7: return NO_MODULES;
    default: return BAD_PAYLOAD;
  }
}

/** Sets the key to the string whose head has been read. */
function put(): void {
  const isShort = lastStringLength() <= INLINE_ITEM_MAX;
  if (!makeSpaceForString(keyBytes(), lastStringLength(), expiry != 0)) {
    outOfMemory();
    return;
  }
  const blob = isShort ? 0 : allocateRun(BLOB_HEADER + lastStringLength(), 0);
  if (!isShort && blob == 0) {
    outOfMemory();
    return;
  }
  if (blob != 0) formatBlob(blob, lastStringLength());
  if (!readBody(isShort ? SCRATCH_LIST : blobData(blob))) {
    if (blob != 0) dropBlob(blob);
    error(BAD_PAYLOAD);
    return;
  }
  const old = findKey();
  if (expiry != 0 && expiry <= now) {
    if (blob != 0) dropBlob(blob);
    if (old != 0) {
      removeItem(root, lastSlot(), hash, old);
      noteChange(NOTE_DEL);
    }
    ok();
    return;
  }
  const item = blob == 0
    ? putString(old, keyData(), keyBytes(), hash, lastStringData(), lastStringLength(),
      expiry == 0 ? NO_EXPIRY : expiry)
    : putLong(old, blob);
  if (item == 0) {
    outOfMemory();
    return;
  }
  noteUse(item);
  noteChange(NOTE_RESTORE);
  ok();
}

function putLong(old: usize, blob: usize): usize {
  // An uncompressed string is still in the payload.
  if (lastStringData() != blobData(blob)) memory.copy(blobData(blob), lastStringData(), lastStringLength());
  const item = putBlob(old, keyData(), keyBytes(), hash, blob, expiry);
  if (item == 0) dropBlob(blob);
  return item;
}

/** Applies IDLETIME and FREQ, clamped to what an item can store: about 36 hours and 3 accesses. */
function noteUse(item: usize): void {
  if (idleSeconds >= 0) setAccessClock(item, clock - <u32>min<i64>(idleSeconds, 0x1ffff));
  if (frequency >= 0) setFlags(item, (flagsOf(item) & ~COUNT_MASK) | (<u32>min<i64>(frequency, 3) * COUNT_ONE));
}
