/**
 * Building blocks for work that the acceptor does with values. It holds the keys, reads, writes and releases them;
 * other commands on those keys wait. All shards receive holds in the same order, so holds cannot deadlock.
 */
import { hashOf } from "../index/hash";
import { Job, JOB_HOLD, startJob } from "../job/job";
import { release, Suspended } from "../job/suspended";
import { dropBlob } from "../keyspace/blob";
import { BINARY_KEY, clientFlagsOf, hasExtension, marksOf, newCas, STALE } from "../keyspace/extension";
import { TYPE_STRING, typeOf } from "../keyspace/item";
import { find, findToRead, noteChange } from "../keyspace/keys";
import { expiryOrNone } from "../keyspace/link";
import { stringLength } from "../keyspace/string-bytes";
import { EDIT_TYPE_JSON } from "../layout/edits";
import { MODULE_JSON } from "../layout/modules";
import { NOTE_EXPIRE, NOTE_SET } from "../layout/note";
import { moduleFormat } from "../module/value";
import { noteKey } from "../notify";
import { state } from "../state";
import { makeSpaceToPut, putJoined } from "../type/memcached/value";
import { replyRange } from "../type/string/get";
import { putArgument } from "../type/string/put";
import { makeSpaceForArgument } from "../type/string/space";
import { hasFormat } from "../value/value";
import { array, integer, nil, ok } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { argc, argData, argLength, firstArg, hash, nextArg, root, suppressNotes } from "./context";
import { outOfMemory } from "./errors";
import { findKey } from "./key";

@unmanaged
class HoldJob extends Job {
  /** Identifies the hold to `_release`. */
  token: i64;
}

/**
 * `_hold token fetch key...`: holds the keys until `_release token`. Replies with an array of each key's type, or nil.
 * With `fetch` 1, an existing key yields [type, expiry in milliseconds or 0, value or nil if it is not a string].
 */
export function holdCommand(): void {
  if (!readInteger(firstArg)) return;
  const token = lastInteger();
  const fetchArg = nextArg(firstArg);
  if (!readInteger(fetchArg)) return;
  const fetch = lastInteger() != 0;
  const job = startJob<HoldJob>(JOB_HOLD);
  if (job == null) {
    outOfMemory();
    return;
  }
  job.token = token;
  suppressNotes();
  array(argc - 2);
  let key = nextArg(fetchArg);
  for (let i: u32 = 2; i < argc; i++) {
    describe(key, fetch);
    key = nextArg(key);
  }
}

function describe(key: usize, fetch: bool): void {
  const keyHash = hashOf(argData(key), argLength(key));
  if (!fetch) {
    const item = find(root, argData(key), argLength(key), keyHash);
    if (item == 0) nil();
    else integer(typeOf(item));
    return;
  }
  const item = findToRead(root, argData(key), argLength(key), keyHash);
  if (item == 0) {
    nil();
    return;
  }
  array(3);
  integer(hasFormat(item, moduleFormat(MODULE_JSON)) ? EDIT_TYPE_JSON : typeOf(item));
  integer(expiryOrNone(item));
  if (typeOf(item) != TYPE_STRING) nil();
  else replyRange(item, 0, stringLength(item));
}

/** `_release token`. */
export function releaseCommand(): void {
  if (!readInteger(firstArg)) return;
  let previous: u32 = 0;
  let address = state().suspendedHead;
  while (address != 0) {
    const entry = changetype<Suspended>(address);
    const job = changetype<HoldJob>(entry.job);
    if (entry.job != 0 && job.kind == JOB_HOLD && job.token == lastInteger()) {
      release(entry, previous);
      break;
    }
    previous = address;
    address = entry.next;
  }
  ok();
}

/**
 * `_put key expiry value [amend]`: sets the key unconditionally. The expiry is in Unix milliseconds, 0 for none. An
 * amended string keeps its tags, staleness and memcached flags.
 */
export function putCommand(): void {
  const expiryArg = nextArg(firstArg);
  if (!readInteger(expiryArg)) return;
  const expiry = lastInteger();
  const value = nextArg(expiryArg);
  const amends = argc == 4;
  const hasSpace = amends
    ? makeSpaceToPut(value, expiry != 0)
    : makeSpaceForArgument(argLength(firstArg), value, expiry != 0);
  if (!hasSpace) {
    outOfMemory();
    return;
  }
  const old = findKey();
  const oldExpiry = old == 0 ? 0 : expiryOrNone(old);
  const isStored = amends && old != 0 && hasExtension(old)
    ? amend(old, value, expiry)
    : putArgument(old, firstArg, hash, value, expiry);
  if (!isStored) return;
  noteChange(NOTE_SET);
  if (expiry != 0 && expiry != oldExpiry) noteKey(NOTE_EXPIRE);
  ok();
}

/** Returns false after an error reply. */
function amend(old: usize, value: usize, expiry: i64): bool {
  const marks = marksOf(old) & (STALE | BINARY_KEY);
  const item = putJoined(old, argData(value), argLength(value), 0, 0, expiry, clientFlagsOf(old), marks, newCas(), true);
  if (item == 0) outOfMemory();
  return item != 0;
}

/** `_unpin blob...`: releases blobs that replies referred to, once the host has read them. */
export function unpinCommand(): void {
  let arg = firstArg;
  for (let i: u32 = 0; i < argc; i++) {
    if (readInteger(arg)) dropBlob(<usize>lastInteger());
    arg = nextArg(arg);
  }
  ok();
}
