/** SET, SETNX, SETEX, PSETEX, GETSET and one pair of MSET. value.ts stores the value; wire/resp.ts writes the reply. */
import { NX, wordOf, XX } from "../../base/words";
import {
  adoptBlob, argc, argData, argLength, firstArg, hash, isExternal, nextArg, now, root,
} from "../../command/context";
import { outOfMemory } from "../../command/errors";
import { INVALID_TIME, readExpiry, SECONDS } from "../../command/expiry-option";
import { deleteKey, endLease, findKey, keyBytes, readKey } from "../../command/key";
import { INVALID_EXPIRE_PSETEX, INVALID_EXPIRE_SETEX } from "../../generated/texts";
import { dropBlob } from "../../keyspace/blob";
import { expire, NO_MEMORY } from "../../keyspace/expire";
import { hasTagSet } from "../../keyspace/extension";
import { TYPE_STRING } from "../../keyspace/item";
import { clearExpiry, find, lastSlot, noteChange, noteChangeOf } from "../../keyspace/keys";
import { expiryOrNone } from "../../keyspace/link";
import { NOTE_EXPIRE, NOTE_SET } from "../../layout/note";
import { hasLevel, LEVEL_8 } from "../../level";
import { noteArgument, noteKey, noteOverwrite, replacedType } from "../../notify";
import { failReply } from "../../wire/reply";
import { boolean, nil, ok } from "../../wire/resp";
import { CONDITION_MET, isNegatedCondition, testCondition, UNDECIDED } from "./condition";
import { replyStringOrNil } from "./get";
import { readSetOptions } from "./set-options";
import { makeSpaceForArgument, makeSpaceForString } from "./space";
import { KEEP_EXPIRY, NO_EXPIRY, putBlob, putString } from "./value";

/** Makes space for a key and value. Returns false after an out-of-memory reply. */
function makeSpaceFor(key: usize, value: usize, expires: bool): bool {
  if (makeSpaceForArgument(argLength(key), value, expires)) return true;
  outOfMemory();
  return false;
}

/** Sets a key, found as `item`, to an argument. Without memory the command's reply becomes an error. */
export function putArgument(item: usize, key: usize, keyHash: u64, value: usize, expiry: i64): bool {
  const oldType = replacedType(item);
  let fresh: usize;
  if (isExternal(value)) {
    const blob = adoptBlob(value);
    fresh = putBlob(item, argData(key), argLength(key), keyHash, blob, expiry);
    if (fresh == 0) dropBlob(blob);
  } else {
    fresh = putString(item, argData(key), argLength(key), keyHash, argData(value), argLength(value), expiry);
  }
  if (fresh == 0) failReply();
  else noteOverwrite(oldType, TYPE_STRING, key);
  return fresh != 0;
}

/**
 * Makes space and sets the frame's first key, the argument `key`, to a computed string, which keeps the tags. That may
 * evict the key first, so `expiry` cannot be KEEP_EXPIRY. Returns the item, or 0 after an out-of-memory reply.
 */
export function replaceString(key: usize, data: usize, length: u32, expiry: i64): usize {
  let item: usize = 0;
  if (makeSpaceForString(argLength(key), length, expiry != NO_EXPIRY)) {
    const old = find(root, argData(key), argLength(key), hash);
    const isSameExpiry = old != 0 && expiryOrNone(old) == expiry;
    const keeps = isSameExpiry || (old != 0 && hasTagSet(old));
    item = putString(old, argData(key), argLength(key), hash, data, length, keeps ? KEEP_EXPIRY : expiry);
    if (item != 0 && keeps && !isSameExpiry) item = changeExpiry(item, expiry);
  }
  if (item == 0) outOfMemory();
  return item;
}

/** For the item last stored, and a time in the future or NO_EXPIRY. Returns the item, or 0 if out of memory. */
function changeExpiry(item: usize, expiry: i64): usize {
  if (expiry == NO_EXPIRY) clearExpiry(root, item);
  else if (expire(item, lastSlot(), hash, expiry) == NO_MEMORY) return 0;
  return findKey();
}

export function set(): void {
  const value = nextArg(firstArg);
  if (argc == 2) {
    if (!makeSpaceFor(firstArg, value, false)) return;
    if (putArgument(findKey(), firstArg, hash, value, NO_EXPIRY)) {
      noteChange(NOTE_SET);
      ok();
    }
    return;
  }
  setWithOptions(UNDECIDED);
}

/** `verdict` is that of the value condition, if a job has tested it. */
function setWithOptions(verdict: u32): void {
  const value = nextArg(firstArg);
  const options = readSetOptions(nextArg(value), argc - 2);
  if (options == null) return;
  const existence = options.existence;
  const condition = options.condition;
  const wantsOld = options.wantsOld;
  const expiry = options.expiry;
  if (!makeSpaceFor(firstArg, value, expiry != NO_EXPIRY)) return;

  const item = wantsOld && verdict == UNDECIDED ? readKey() : findKey();
  let isAllowed = existence != (item == 0 ? XX : NX);
  if (isAllowed && condition != 0) {
    if (item != 0 && verdict == UNDECIDED) {
      verdict = testCondition(item, condition, setWithOptions);
      if (verdict == UNDECIDED) return;
    }
    isAllowed = item == 0 ? isNegatedCondition(wordOf(condition)) : verdict == CONDITION_MET;
  }
  if (wantsOld && !replyStringOrNil(item)) return;
  if (!isAllowed) {
    if (item == 0 && condition == 0) endLease();
    if (!wantsOld) nil();
    return;
  }
  // Earlier levels store the expired key, which a watch of a missing key notices.
  if (expiry > NO_EXPIRY && expiry <= now && hasLevel(LEVEL_8)) {
    deleteKey();
  } else {
    if (!putArgument(item, firstArg, hash, value, expiry)) return;
    noteChange(NOTE_SET);
    if (expiry > NO_EXPIRY) noteKey(NOTE_EXPIRE);
  }
  if (!wantsOld) ok();
}

export function setnx(): void {
  const value = nextArg(firstArg);
  if (!makeSpaceFor(firstArg, value, false)) return;
  const item = findKey();
  if (item == 0) {
    if (!putArgument(0, firstArg, hash, value, NO_EXPIRY)) return;
    noteChange(NOTE_SET);
  }
  boolean(item == 0);
}

export function setex(): void {
  setWithTime(SECONDS, INVALID_EXPIRE_SETEX);
}

export function psetex(): void {
  setWithTime(0, INVALID_EXPIRE_PSETEX);
}

function setWithTime(unit: u32, invalid: u32): void {
  const time = nextArg(firstArg);
  const value = nextArg(time);
  const expiryTime = readExpiry(time, unit, invalid);
  if (expiryTime == INVALID_TIME) return;
  if (!makeSpaceFor(firstArg, value, true)) return;
  if (!putArgument(findKey(), firstArg, hash, value, expiryTime)) return;
  noteChange(NOTE_SET);
  noteKey(NOTE_EXPIRE);
  ok();
}

/** One pair of MSET, MSETNX or MSETEX. Returns false if out of memory; the reply then becomes an error. */
export function msetOne(key: usize, keyHash: u64, expiry: i64 = NO_EXPIRY): bool {
  const value = nextArg(key);
  if (!makeSpaceForArgument(argLength(key), value, expiry != NO_EXPIRY)) {
    failReply();
    return false;
  }
  const item = find(root, argData(key), argLength(key), keyHash);
  if (!putArgument(item, key, keyHash, value, expiry)) return false;
  if (expiry > NO_EXPIRY) noteArgument(NOTE_EXPIRE, key);
  noteChangeOf(NOTE_SET, key);
  return true;
}

export function getset(): void {
  const value = nextArg(firstArg);
  if (!makeSpaceForArgument(keyBytes(), value, false)) {
    outOfMemory();
    return;
  }
  const item = readKey();
  if (!replyStringOrNil(item)) return;
  if (putArgument(item, firstArg, hash, value, NO_EXPIRY)) noteChange(NOTE_SET);
}
