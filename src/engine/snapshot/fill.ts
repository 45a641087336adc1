/**
 * `_load` turns snapshot records into items. It takes records with inline values, or one record and its value. It
 * replaces existing keys, replies with how many it replaced, and emits no notes.
 */
import { copyBytes } from "../base/bytes";
import { span } from "../base/span";
import { heatOf } from "../bins/heat";
import { lastInteger, readInteger } from "../command/arguments";
import {
  adoptBlob, argc, argData, argLength, argSpan, command, database, firstArg, isExternal, nextArg, root, stamp,
  selectDatabase, suppressNotes, toEngineTime,
} from "../command/context";
import { error, outOfMemory } from "../command/errors";
import { ADDED, EXISTED, NOT_ALLOCATED } from "../dict/header";
import { LOOKUPS_MAX } from "../dict/prefetch";
import { restoreHeat } from "../eviction/queues";
import { IMPORT } from "../generated/commands";
import { DUPLICATE_ELEMENT, INCONSISTENT_MODULE, INCONSISTENT_STREAM } from "../generated/texts";
import { hashOf } from "../index/hash";
import { reserve } from "../index/table";
import { BLOB_HEADER, blobData, dropBlob, formatBlob } from "../keyspace/blob";
import { physicalOf, rootOf } from "../keyspace/databases";
import { noteCas, setExtension } from "../keyspace/extension";
import {
  EXTENSION_FIELDS, formatItem, HAS_EXPIRY_FIELDS, HAS_EXTENSION, INLINE_ITEM_MAX, overhead, RAW, SEPARATE,
  setInlineLength, TYPE_MASK, TYPE_MODULE, TYPE_STREAM, TYPE_STRING, valueField,
} from "../keyspace/item";
import { findEvenIfExpired, lastSlot } from "../keyspace/keys";
import { linkItem } from "../keyspace/link";
import {
  SNAPSHOT_CAS, SNAPSHOT_CLIENT_FLAGS, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED, SNAPSHOT_FLAGS,
  SNAPSHOT_KEY_BYTES, SNAPSHOT_MARKS, SNAPSHOT_NOT_FIRST, SNAPSHOT_NOT_LAST, SNAPSHOT_RAW, SNAPSHOT_SIZE, SNAPSHOT_TAGS,
  SNAPSHOT_TYPE, SNAPSHOT_VALUE_BYTES,
} from "../layout/snapshot";
import { allocateItem, allocateRun } from "../memory/heap";
import { state } from "../state";
import { newTagSet } from "../tags/encoded";
import { attachTagSet } from "../tags/attach";
import { releaseTagSet } from "../tags/tag-set";
import { versionSize } from "../value/any-version";
import { countLoad } from "../watch/touch";
import { integer, ok } from "../wire/resp";
import { addToDraft, Builder, endBuild, freeBuilder, newBuilder, PARTLY_ADDED, storeBuilt } from "./build";
import { compressToShare, endOverdraft, makeLoadSpace } from "./overdraft";
import { prefetchElements } from "./prefetch";
import {
  elementAfter, elementExpiry, elementName, elementValue, hasFlag, partEnd, recordKey, recordType, recordValue,
  tagBytesOf,
} from "./rdb/record";

/** Keys that the current command has replaced. */
let replaced: u32 = 0;

/**
 * `_load records` or `_load record value`. With no records, it ends the load and discards an unfinished key. With no
 * records but a value, it is a step of `compressToShare`.
 */
export function loadCommand(): void {
  suppressNotes();
  countLoad();
  replaced = 0;
  const records = argData(firstArg);
  const end = records + argLength(firstArg);
  const value: usize = argc == 2 ? nextArg(firstArg) : 0;
  if (records == end) {
    if (value != 0) {
      integer(compressToShare() ? 1 : 0);
      return;
    }
    discardParts();
    endOverdraft();
  }
  for (let record = records; record < end; record += load<u32>(record, SNAPSHOT_SIZE)) {
    if (!(recordType(record) == TYPE_STRING ? loadString(record, value) : loadPart(record, value))) return;
    if (!hasFlag(record, SNAPSHOT_NOT_LAST)) loadHeat(record, recordKey(record), load<u32>(record, SNAPSHOT_KEY_BYTES));
  }
  integer(replaced);
}

/** Call once a record's key is stored in the current database. A load that overflows then evicts the least used keys. */
export function loadHeat(record: usize, key: usize, keyBytes: u32): void {
  const item = heatOf(record) == 0 ? 0 : findEvenIfExpired(root, key, keyBytes, hashOf(key, keyBytes));
  if (item != 0) restoreHeat(item, heatOf(record));
}

/** `value` is the argument with the separate value, or 0. Returns false after an error reply. */
function loadString(record: usize, value: usize): bool {
  const expiry = load<i64>(record, SNAPSHOT_EXPIRY);
  const isLoaded = value != 0 && isExternal(value)
    ? loadRecord(record, recordKey(record), expiry, 0, adoptBlob(value))
    : loadRecord(record, recordKey(record), expiry, value == 0 ? recordValue(record) : argData(value), 0);
  if (!isLoaded) outOfMemory();
  return isLoaded;
}

/** Like `loadString`. The parts collect in a draft, so that half a key is never evicted or expired. */
function loadPart(record: usize, value: usize): bool {
  const s = state();
  if (!hasFlag(record, SNAPSHOT_NOT_FIRST)) {
    discardParts();
    s.loadedBuilder = changetype<usize>(newBuilder(recordType(record)));
  }
  const builder = changetype<Builder>(s.loadedBuilder);
  let result = s.loadedBuilder == 0 ? NOT_ALLOCATED : ADDED;
  const end = partEnd(record);
  let added: u32 = 0;
  for (let element = recordValue(record); element < end && result == ADDED; element = elementAfter(record, element)) {
    if (value == 0 && added++ % LOOKUPS_MAX == 0) prefetchElements(builder.draft, record, element);
    const bytes = value == 0 ? elementValue(element) : argSpan(value);
    do result = addToDraft(builder, elementName(element), bytes, elementExpiry(element), makeLoadSpace);
    while (result == PARTLY_ADDED);
  }
  if (result == ADDED && hasFlag(record, SNAPSHOT_NOT_LAST)) return true;
  if (result == ADDED && !endBuild(builder, false)) result = EXISTED;
  const isStored = result == ADDED && storeParts(record, builder.draft);
  discardParts();
  if (result == EXISTED) error(contradictionOf(recordType(record)));
  else if (!isStored) outOfMemory();
  return isStored;
}

function contradictionOf(type: u32): u32 {
  return type == TYPE_STREAM ? INCONSISTENT_STREAM : type == TYPE_MODULE ? INCONSISTENT_MODULE : DUPLICATE_ELEMENT;
}

function storeParts(record: usize, draft: usize): bool {
  const key = recordKey(record);
  const keyBytes = load<u32>(record, SNAPSHOT_KEY_BYTES);
  const hash = hashOf(key, keyBytes);
  const expiry = load<i64>(record, SNAPSHOT_EXPIRY);
  selectDatabase(load<u8>(record, SNAPSHOT_DATABASE));
  if (!makeLoadSpace(overhead(keyBytes, expiry != 0) + versionSize(draft))) return false;
  const old = findEvenIfExpired(root, key, keyBytes, hash);
  if (old != 0) replaced++;
  return storeBuilt(old, span(key, keyBytes), hash, draft, expiry);
}

function discardParts(): void {
  freeBuilder(changetype<Builder | null>(state().loadedBuilder));
  state().loadedBuilder = 0;
}

/** `_reserve database keys`: presizes a database's index. */
export function reserveCommand(): void {
  if (!readInteger(firstArg)) return;
  const database = <u32>lastInteger();
  if (!readInteger(nextArg(firstArg))) return;
  reserve(rootOf(physicalOf(database)), <u32>lastInteger());
  ok();
}

/**
 * Creates an item from a string's record, of which it reads only what precedes the key. The value is `blob` (whose
 * reference is consumed), else at `value`. Returns false if out of memory.
 */
export function loadRecord(record: usize, key: usize, expiry: i64, value: usize, blob: usize): bool {
  selectDatabase(load<u8>(record, SNAPSHOT_DATABASE));
  if (tagBytesOf(record) == 0) return loadItem(record, key, expiry, value, blob);
  const set = newTagSet(database, record + SNAPSHOT_TAGS, record + SNAPSHOT_TAGS + tagBytesOf(record));
  if (set == null) return failLoad(blob);
  // Times from another group are those of the wall clock.
  if (command == IMPORT && set.leaseEnd != 0) set.leaseEnd = toEngineTime(set.leaseEnd);
  const isLoaded = loadItem(record, key, expiry, value, blob);
  if (isLoaded) attachTagSet(load<u32>(lastSlot()), set);
  else releaseTagSet(set);
  return isLoaded;
}

function loadItem(record: usize, key: usize, expiry: i64, value: usize, blob: usize): bool {
  const flags: u32 = load<u8>(record, SNAPSHOT_FLAGS);
  const isExtended = (flags & SNAPSHOT_EXTENDED) != 0;
  const keyBytes = load<u32>(record, SNAPSHOT_KEY_BYTES);
  const length = load<u32>(record, SNAPSHOT_VALUE_BYTES);
  const base = overhead(keyBytes, expiry != 0) + (isExtended ? EXTENSION_FIELDS : 0);
  const isInline = blob == 0 && base + length <= INLINE_ITEM_MAX;
  if (!isInline && blob == 0) {
    blob = newBlob(value, length);
    if (blob == 0) return false;
  }
  const size = base + (isInline ? length : 4);
  const item = makeLoadSpace(size) ? allocateItem(size) : 0;
  if (item == 0) return failLoad(blob);
  const itemFlags = (load<u8>(record, SNAPSHOT_TYPE) & TYPE_MASK) | ((flags & SNAPSHOT_RAW) != 0 ? RAW : 0)
    | (isExtended ? HAS_EXTENSION : 0) | (expiry != 0 ? HAS_EXPIRY_FIELDS : 0) | (isInline ? 0 : SEPARATE);
  formatItem(item, itemFlags, database, key, keyBytes, stamp);
  if (isExtended) {
    const cas = load<u64>(record, SNAPSHOT_CAS);
    setExtension(item, cas, load<u32>(record, SNAPSHOT_CLIENT_FLAGS), load<u32>(record, SNAPSHOT_MARKS));
    noteCas(cas);
  }
  if (isInline) {
    setInlineLength(item, length);
    copyBytes(valueField(item), value, length);
  } else {
    store<u32>(valueField(item), <u32>blob);
  }
  const hash = hashOf(key, keyBytes);
  const old = findEvenIfExpired(root, key, keyBytes, hash);
  if (old != 0) replaced++;
  return linkItem(root, old, item, hash, expiry) || failLoad(blob);
}

function failLoad(blob: usize): bool {
  if (blob != 0) dropBlob(blob);
  return false;
}

function newBlob(value: usize, length: u32): usize {
  const blob = makeLoadSpace(BLOB_HEADER + length) ? allocateRun(BLOB_HEADER + length, 0) : 0;
  if (blob == 0) return 0;
  formatBlob(blob, length);
  memory.copy(blobData(blob), value, length);
  return blob;
}
