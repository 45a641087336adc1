/** Appends the parts of a long string (TRANSFER_PARTIAL) to its key, for import.ts. */
import { Span, spanData, spanLength } from "../base/span";
import { findKey, keyData } from "../command/key";
import { noteWritten } from "../compression/candidates";
import { makeSpace } from "../eviction/reclaim";
import { BLOB_HEADER, blobCapacity, blobData, formatBlob, isShared, setBlobLength } from "../keyspace/blob";
import { blobOfItem, COMPRESSED, flagsOf, SEPARATE } from "../keyspace/item";
import { stringData, stringLength } from "../keyspace/string-bytes";
import { TOTAL_BYTES, TRANSFER_ADDS } from "../layout/transfer";
import { allocateRun } from "../memory/heap";
import { RESTORE_CORRUPT, RESTORE_DONE, RESTORE_NO_MEMORY } from "../serial/unpack";
import { preserve } from "../snapshot/copy-on-write";
import { loadRecord } from "../snapshot/fill";
import { hasFlag } from "../snapshot/rdb/record";
import { isString } from "../type/string/value";

/** Returns RESTORE_... */
export function importStringPart(head: usize, expiry: i64, value: Span): u32 {
  const total = load<u32>(spanData(value));
  const part = spanData(value) + TOTAL_BYTES;
  const bytes = spanLength(value) - TOTAL_BYTES;
  if (!hasFlag(head, TRANSFER_ADDS)) return storeInNewBlob(head, expiry, total, 0, part, bytes);
  const item = findKey();
  // The earlier parts have been evicted, and so this one is too.
  if (item == 0) return RESTORE_DONE;
  if (!isString(item) || stringLength(item) + bytes > total) return RESTORE_CORRUPT;
  const length = stringLength(item);
  preserve(item);
  const blob: usize = (flagsOf(item) & (SEPARATE | COMPRESSED)) == SEPARATE ? blobOfItem(item) : 0;
  if (blob == 0 || isShared(blob) || blobCapacity(blob) < length + bytes) {
    // A snapshot has the blob, or it was loaded from one. Only the first part's total has passed admission.
    return storeInNewBlob(head, expiry, min(total, 2 * (length + bytes)), length, part, bytes);
  }
  memory.copy(blobData(blob) + length, part, bytes);
  setBlobLength(blob, length + bytes);
  if (length + bytes == total) noteWritten(item);
  return RESTORE_DONE;
}

/** The blob gets the first `kept` bytes of the key's string, and then the part. */
function storeInNewBlob(head: usize, expiry: i64, capacity: u32, kept: u32, part: usize, bytes: u32): u32 {
  const blob = makeSpace(BLOB_HEADER + capacity) ? allocateRun(BLOB_HEADER + capacity, 0) : 0;
  if (blob == 0) return RESTORE_NO_MEMORY;
  formatBlob(blob, kept + bytes);
  if (kept != 0) memory.copy(blobData(blob), stringData(findKey()), kept);
  memory.copy(blobData(blob) + kept, part, bytes);
  return loadRecord(head, keyData(), expiry, 0, blob) ? RESTORE_DONE : RESTORE_NO_MEMORY;
}
