/**
 * Moves a victim's value to the file, and leaves a stub (stub.ts). Like compression, that is no change of the key: the
 * stub has the item's header, with its expiry, CAS id, tags and the snapshot's mark, and nobody is told.
 */
import { moveBytes } from "../base/bytes";
import { hash } from "../command/context";
import { detachCopy } from "../compression/copies";
import { expandedLength, isCompressed } from "../compression/value";
import { asTrie } from "../dict/header";
import { noteEviction, noteLeaving } from "../eviction/queues";
import { hashOf } from "../index/hash";
import { slotOf } from "../index/table";
import { isKeyHeld } from "../job/filter";
import { blobData, dropBlob, hasOtherReaders, newLentBlob } from "../keyspace/blob";
import { databaseRoot, USE_LIVE } from "../keyspace/databases";
import {
  blobOfItem, COMPRESSED, flagsOf, HAS_EXTENSION, keyLength, keyOf, MAIN, QUEUE_BITS, SEPARATE, setFlags, setInlineLength,
  storedData, storedLength, TYPE_HASH, TYPE_MASK, TYPE_STRING, typeOf, valueField,
} from "../keyspace/item";
import { replaceItem } from "../keyspace/move";
import { DISK_SPILLS, RECORD_MAX } from "../layout/disk";
import { allocateItem, free } from "../memory/heap";
import { beginOverdraft, lendRun } from "../memory/lent";
import { isIndexed } from "../search/follow";
import { countUnowned, raiseLimits } from "../snapshot/allowance";
import { state } from "../state";
import { dictOf, dropValue, expandedWeight, isHashTrie, outsideBytes, weightOfItem } from "../value/value";
import { addDiskCount } from "./counts";
import { writeHashRecord } from "./hash-record";
import { diskAppend, diskIsBehind, diskPlaceOf } from "./host";
import {
  checksumOf, EXCESS_PAGES_MAX, fingerprintOf, FORM_COMPRESSED, FORM_PACKED, FORM_PLAIN, FORM_TRIE, isCold,
  isTooSmallForFile, Stub, stubOf, stubSizeFor, typeOfValue,
} from "./stub";

/** A hash is taken apart and built again in one step, of under a millisecond. */
const FIELDS_MAX: u32 = 4096;
/** With this, a stub is no page run. */
const KEY_MAX: u32 = 4096;

/** Returns false, and changes nothing, if the victim is not for the file, or the disk cache takes no more. */
export function spill(item: usize): bool {
  if (!isWorthSpilling(item)) return false;
  const keyHash = hashOf(keyOf(item), keyLength(item));
  // The running command or a job may have found the value, and go on with it.
  const s = state();
  if ((s.currentBatch != 0 && keyHash == hash) || (s.hasValueJobs && isKeyHeld(keyHash))) return false;
  // A shard evicts most when it is beyond its limit.
  const overdraft = beginOverdraft(0);
  const fresh = allocateItem(stubSizeFor(item));
  raiseLimits(-overdraft);
  if (fresh == 0) return false;
  moveBytes(fresh, item, <u32>(valueField(item) - item));
  setFlags(fresh, (flagsOf(item) & ~(TYPE_MASK | SEPARATE | QUEUE_BITS)) | TYPE_STRING | COMPRESSED);
  setInlineLength(fresh, <u32>offsetof<Stub>());
  if (!writeRecord(item, stubOf(fresh))) {
    free(fresh);
    return false;
  }
  assert(isCold(fresh) && typeOfValue(fresh) == typeOf(item));
  noteEviction(item, keyHash);
  noteLeaving(item);
  if (typeOf(item) != TYPE_STRING) countUnowned(outsideBytes(item));
  if ((flagsOf(item) & SEPARATE) != 0) lendToReplies(blobOfItem(item));
  dropValue(item);
  replaceItem(item, slotOf(databaseRoot(item), item, keyHash), fresh);
  addDiskCount(DISK_SPILLS);
  s.isDiskBehind = diskIsBehind();
  return true;
}

/**
 * A client can ask for more than the memory holds. If the values that wait in its replies counted, the later ones would
 * push out all else, and then the stubs.
 */
function lendToReplies(blob: usize): void {
  if (hasOtherReaders(blob)) lendRun(blob, EXCESS_PAGES_MAX);
}

function isWorthSpilling(item: usize): bool {
  if (isCold(item) || keyLength(item) > KEY_MAX || databaseRoot(item).use != USE_LIVE) return false;
  if (isTooSmallForFile(item, weightOfItem(item)) && !state().spillsAll) return false;
  // An empty string may stand for a lease (keyspace/valueless.ts).
  if (typeOf(item) == TYPE_STRING) return storedLength(item) != 0;
  if (typeOf(item) != TYPE_HASH || (flagsOf(item) & HAS_EXTENSION) != 0) return false;
  // Timers and search indexes read a hash without a command.
  return dictOf(item).count <= FIELDS_MAX && dictOf(item).expiring == 0 && !isIndexed(item);
}

/** Appends the item's value, and describes the record in `stub`. */
function writeRecord(item: usize, stub: Stub): bool {
  memory.fill(changetype<usize>(stub), 0, offsetof<Stub>());
  if (isHashTrie(item)) return writeTrie(item, stub);
  if (typeOf(item) == TYPE_HASH) stub.form = FORM_PACKED;
  else stub.form = isCompressed(item) ? FORM_COMPRESSED : FORM_PLAIN;
  if (isCompressed(item)) detachCopy(storedData(item));
  stub.length = isCompressed(item) ? expandedLength(item) : storedLength(item);
  return storedLength(item) <= RECORD_MAX && append(item, stub, storedData(item), storedLength(item));
}

function writeTrie(item: usize, stub: Stub): bool {
  const bytes = writeHashRecord(asTrie(dictOf(item)), 0);
  const blob: usize = bytes <= RECORD_MAX ? newLentBlob(<u32>bytes) : 0;
  if (blob == 0) return false;
  stub.form = FORM_TRIE;
  stub.length = expandedWeight(item);
  const written = writeHashRecord(asTrie(dictOf(item)), blobData(blob));
  assert(written == bytes);
  const isWritten = append(item, stub, blobData(blob), <u32>bytes);
  dropBlob(blob);
  return isWritten;
}

/** A value that has come back, and has not changed since, may still have its record. */
function append(item: usize, stub: Stub, record: usize, bytes: u32): bool {
  // An empty record would share its position with the next.
  assert(bytes != 0 && bytes <= RECORD_MAX);
  const checksum = checksumOf(record, bytes);
  const fingerprint = fingerprintOf(item, checksum);
  stub.position = diskPlaceOf(<u32>fingerprint, <u32>(fingerprint >> 32));
  // Only a use brings a key into the main queue.
  if (stub.position < 0) stub.position = diskAppend(record, bytes, (flagsOf(item) & MAIN) != 0);
  stub.bytes = bytes;
  stub.checksum = <u32>checksum;
  return stub.position >= 0;
}
