/** Records of a snapshot (engine/layout/snapshot.ts), as the codec sees them. */
import { binOf } from "../../bins/table";
import { span, Span, spanData, spanLength } from "../../base/span";
import { NEVER } from "../../dict/entry";
import { clientFlagsOf, hasTagSet, storedCasOf } from "../../keyspace/extension";
import { TYPE_STRING } from "../../keyspace/item";
import {
  ELEMENT_EXPIRY, ELEMENT_HEADER, ELEMENT_NAME_BYTES, ELEMENT_VALUE_BYTES, SNAPSHOT_BLOB, SNAPSHOT_CAS,
  SNAPSHOT_CLIENT_FLAGS, SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_EXTENDED, SNAPSHOT_EXTENSION, SNAPSHOT_FLAGS,
  SNAPSHOT_HEADER, SNAPSHOT_KEY_BYTES, SNAPSHOT_MARKS, SNAPSHOT_NODES, SNAPSHOT_SIZE, SNAPSHOT_TAG_BYTES, SNAPSHOT_TAGS,
  SNAPSHOT_TYPE, SNAPSHOT_VALUE_BYTES, SNAPSHOT_VERSION,
} from "../../layout/snapshot";
import { encodeTagSet } from "../../tags/encoded";
import { tagsOf } from "../../tags/tag-set";
import { versionNodeBytes } from "../../value/any-version";
import { beginElementHash, endHash, mixBytes, mixWord } from "./digest";
import { BIN_KEYS, codec } from "./state";

/** Name of the AUX field for an item's extension: "memcached". */
export const EXTENSION_NAME: u64 = 0x65686361636d656d;
export const EXTENSION_NAME_LAST: u32 = 0x64;
export const EXTENSION_NAME_BYTES: u32 = 9;

@inline
export function isExtended(record: usize): bool {
  return hasFlag(record, SNAPSHOT_EXTENDED);
}

/** The length of the encoded tags at SNAPSHOT_TAGS. */
@inline
export function tagBytesOf(record: usize): u32 {
  return isExtended(record) ? load<u16>(record, SNAPSHOT_TAG_BYTES) : 0;
}

@inline
export function recordKey(record: usize): usize {
  return record + SNAPSHOT_HEADER + (isExtended(record) ? SNAPSHOT_EXTENSION + tagBytesOf(record) : 0);
}

/** Writes an item's extension and tags into a record with SNAPSHOT_EXTENDED. */
export function describeExtension(record: usize, item: usize, marks: u32): void {
  store<u64>(record, storedCasOf(item), SNAPSHOT_CAS);
  store<u32>(record, clientFlagsOf(item), SNAPSHOT_CLIENT_FLAGS);
  store<u32>(record, marks, SNAPSHOT_MARKS);
  const tags = record + SNAPSHOT_TAGS;
  if (hasTagSet(item)) store<u16>(record, encodeTagSet(tags, tagsOf(item)) - tags, SNAPSHOT_TAG_BYTES);
}

@inline
export function hasFlag(record: usize, flag: u32): bool {
  return (<u32>load<u8>(record, SNAPSHOT_FLAGS) & flag) != 0;
}

export function addFlag(record: usize, flag: u32): void {
  store<u8>(record, <u32>load<u8>(record, SNAPSHOT_FLAGS) | flag, SNAPSHOT_FLAGS);
}

@inline
export function recordType(record: usize): u32 {
  return load<u8>(record, SNAPSHOT_TYPE);
}

@inline
export function recordValue(record: usize): usize {
  return recordKey(record) + load<u32>(record, SNAPSHOT_KEY_BYTES);
}

/** The Dict or TreeValue in a record from a shard. */
export function recordVersion(record: usize): usize {
  return recordValue(record) + SNAPSHOT_VERSION;
}

/** Memory of the nodes that records have pinned. This loads the roots of trees, with overlapping cache misses. */
export function pinnedBytesOf(record: usize, end: usize): u64 {
  let bytes: u64 = 0;
  for (; record < end; record += load<u32>(record, SNAPSHOT_SIZE)) {
    if (hasFlag(record, SNAPSHOT_NODES)) bytes += versionNodeBytes(recordVersion(record));
  }
  return bytes;
}

/** End of a part's elements, which start at `recordValue`. */
export function partEnd(record: usize): usize {
  return recordValue(record) + load<u32>(record, SNAPSHOT_VALUE_BYTES);
}

@inline
export function elementName(element: usize): Span {
  return span(element + ELEMENT_HEADER, load<u32>(element, ELEMENT_NAME_BYTES));
}

@inline
export function elementValue(element: usize): Span {
  const data = element + ELEMENT_HEADER + load<u32>(element, ELEMENT_NAME_BYTES);
  return span(data, load<u32>(element, ELEMENT_VALUE_BYTES));
}

@inline
export function elementExpiry(element: usize): i64 {
  const expiry = load<i64>(element, ELEMENT_EXPIRY);
  return expiry == 0 ? NEVER : expiry;
}

/** The next element of a part, or `partEnd`. */
@inline
export function elementAfter(record: usize, element: usize): usize {
  const value = elementValue(element);
  return spanData(value) + (hasFlag(record, SNAPSHOT_BLOB) ? 0 : spanLength(value));
}

/** Hashes everything in a record except the value, for the digest. */
export function hashHead(record: usize): u64 {
  if (codec().countsBins) countInBin(record);
  const keyBytes = load<u32>(record, SNAPSHOT_KEY_BYTES);
  // The size of any other value depends on its form.
  const valueBytes = recordType(record) == TYPE_STRING ? load<u32>(record, SNAPSHOT_VALUE_BYTES) : 0;
  let hash = mixWord(keyBytes, <u64>valueBytes << 32);
  hash = mixWord(hash, <u64>load<u8>(record, SNAPSHOT_DATABASE) | (<u64>load<u8>(record, SNAPSHOT_TYPE) << 8));
  hash = mixWord(hash, load<u64>(record, SNAPSHOT_EXPIRY));
  if (isExtended(record)) {
    hash = mixWord(hash, load<u64>(record, SNAPSHOT_CAS));
    hash = mixWord(hash, load<u64>(record, SNAPSHOT_CLIENT_FLAGS));
    hash = mixBytes(hash, record + SNAPSHOT_TAGS, tagBytesOf(record));
  }
  return mixBytes(hash, recordKey(record), keyBytes);
}

/** The hash of a part's element whose value is at `value`. */
export function hashElement(element: usize, value: usize): u64 {
  const nameBytes = load<u32>(element, ELEMENT_NAME_BYTES);
  const valueBytes = load<u32>(element, ELEMENT_VALUE_BYTES);
  const head = beginElementHash(nameBytes, valueBytes, elementExpiry(element));
  return endHash(mixBytes(mixBytes(head, element + ELEMENT_HEADER, nameBytes), value, valueBytes));
}

/** Counts a key whose hash is complete. */
@inline
export function countRecord(hash: u64): void {
  const c = codec();
  c.keys++;
  c.digest += endHash(hash);
}

/** Counts a key whose elements have the digest `sum`. */
export function countValue(record: usize, sum: u64): void {
  countRecord(mixWord(hashHead(record), sum));
}

/** The encoder hashes the head of each key exactly once. */
function countInBin(record: usize): void {
  const bin = binOf(load<u8>(record, SNAPSHOT_DATABASE), recordKey(record), load<u32>(record, SNAPSHOT_KEY_BYTES));
  store<u32>(BIN_KEYS + (bin << 2), load<u32>(BIN_KEYS + (bin << 2)) + 1);
}
