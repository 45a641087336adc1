/**
 * Decodes a key's elements into parts (layout/snapshot.ts). A part ends when its buffer is full or the chunk ends. The
 * host moves the input only after a short read, so a container, or an element that did not fit, can stay in place.
 */
import { moveBytes } from "../../base/bytes";
import { NEVER } from "../../dict/entry";
import { shardAmong } from "../../index/placement";
import { CODEC_KEY, CODEC_VALUE, DECODE_DAMAGED, DECODE_FULL, DECODE_MORE } from "../../layout/codec";
import {
  ELEMENT_EXPIRY, ELEMENT_HEADER, ELEMENT_NAME_BYTES, ELEMENT_VALUE_BYTES, SNAPSHOT_HEADER, SNAPSHOT_NOT_FIRST,
  SNAPSHOT_NOT_LAST,
} from "../../layout/snapshot";
import { codecArea } from "./areas";
import { openContainer } from "./container";
import { addElementHash } from "./digest";
import { inputIsCorrupt, isStopped, plainData, readPosition, unpack } from "./read";
import { READ_BODY, READ_ELEMENT, READ_END, storedBody, storedName, storedValue, ValueReader } from "./reader";
import { addFlag, countValue, hashElement } from "./record";
import { beginRecord, forgetAttributes, handOver, LONG_VALUE, recordBuffer } from "./record-buffer";
import { codec, VALUE_READER } from "./state";
import { StoredString } from "./stored-string";
import { openValue, readNext } from "./value-reader";

/** Each element takes this many extra bytes of its buffer, which bounds the time that a shard needs for one buffer. */
const ELEMENT_COST: u32 = 64;

@inline
function valueReader(): ValueReader {
  return changetype<ValueReader>(VALUE_READER);
}

/** Call after reading the key. Has no effect if the input is short. */
export function beginElements(rdbType: u32, key: usize, keyBytes: u32): void {
  const c = codec();
  if (!openValue(valueReader(), rdbType, c.isValkey != 0)) return;
  moveBytes(codecArea(CODEC_KEY, keyBytes, 0), key, keyBytes);
  c.keyBytes = keyBytes;
  c.shard = shardAmong(key, keyBytes, c.shards);
  c.isExtended = 0;
  c.isInValue = true;
  c.hasParts = false;
  c.hasExpired = false;
  c.hash = 0;
}

/** Writes at most one part. Returns DECODE_..., where DECODE_MORE means continue. */
export function decodeElements(): u32 {
  const c = codec();
  const buffer = recordBuffer(c.shard);
  const first = buffer.at + SNAPSHOT_HEADER + c.keyBytes;
  const value = storedValue(valueReader());
  let to = first;
  while (peekElement()) {
    const isLong = value.length >= LONG_VALUE;
    const size = ELEMENT_HEADER + storedName(valueReader()).length + (isLong ? 0 : value.length);
    // A separate value must not overtake earlier parts, so it waits for an empty buffer.
    if (aligned(to + size) > buffer.end || (isLong && (to != first || buffer.at != buffer.start))) {
      if (to != first) buffer.at = closePart(to, SNAPSHOT_NOT_LAST);
      return askForBuffer(size);
    }
    if (isLong) {
      const data = plainValue(value);
      takeElement(to, data);
      closePart(to + size, SNAPSHOT_NOT_LAST);
      return handOver(buffer.at, data, value.length);
    }
    unpack(value, to + size - value.length);
    takeElement(to, to + size - value.length);
    if (inputIsCorrupt()) return DECODE_DAMAGED;
    to += size;
    buffer.end -= ELEMENT_COST;
  }
  if (!isStopped()) return endElements(to, to == first);
  if (to != first) buffer.at = closePart(to, SNAPSHOT_NOT_LAST);
  return DECODE_MORE;
}

/** An element of an open container is never compressed, so the area that has the container stays. */
function plainValue(stored: StoredString): usize {
  return plainData(stored, stored.compressed == 0 ? 0 : codecArea(CODEC_VALUE, stored.length, 0));
}

/** Makes the reader hold the next element that has not expired. */
function peekElement(): bool {
  const c = codec();
  const reader = valueReader();
  while (!c.hasElement && !isStopped()) {
    const result = readNext(reader);
    if (result == READ_END || isStopped()) break;
    c.consumed = <u32>readPosition();
    const body = storedBody(reader);
    if (result == READ_BODY) openContainer(reader, plainValue(body), body.length);
    else if (reader.expiry <= c.now) c.hasExpired = true;
    else c.hasElement = result == READ_ELEMENT;
  }
  return c.hasElement;
}

/** Writes the reader's element, except for its value, which is at `value`. */
function takeElement(element: usize, value: usize): void {
  const reader = valueReader();
  store<u32>(element, storedName(reader).length, ELEMENT_NAME_BYTES);
  store<u32>(element, storedValue(reader).length, ELEMENT_VALUE_BYTES);
  store<i64>(element, reader.expiry == NEVER ? 0 : reader.expiry, ELEMENT_EXPIRY);
  unpack(storedName(reader), element + ELEMENT_HEADER);
  codec().hash = addElementHash(reader.type, codec().hash, hashElement(element, value));
  codec().hasElement = false;
}

/** Writes the last part, whose elements end at `end`. A key without elements is dropped, as Redis does. */
function endElements(end: usize, isEmpty: bool): u32 {
  const c = codec();
  const buffer = recordBuffer(c.shard);
  if (isEmpty && !c.hasParts) {
    if (c.hasExpired) c.expired++;
  } else {
    if (isEmpty && aligned(end) > buffer.end) return askForBuffer(0);
    const record = buffer.at;
    buffer.at = closePart(end, 0);
    countValue(record, c.hash);
  }
  forgetAttributes();
  c.isInValue = false;
  return DECODE_MORE;
}

/** Completes the record at the write position, whose elements end at `end`. Returns the record's end. */
function closePart(end: usize, flags: u32): usize {
  const c = codec();
  const record = recordBuffer(c.shard).at;
  const valueBytes = <u32>(end - record) - SNAPSHOT_HEADER - c.keyBytes;
  const key = codecArea(CODEC_KEY, 0, 0);
  beginRecord(record, valueReader().type, <u32>(aligned(end) - record), key, c.keyBytes, valueBytes);
  addFlag(record, flags | (c.hasParts ? SNAPSHOT_NOT_FIRST : 0));
  c.hasParts = true;
  return aligned(end);
}

/** Every part repeats the key, so even a very long key gets space for many elements. */
function askForBuffer(elementBytes: u32): u32 {
  codec().firstBytes = <u32>aligned(SNAPSHOT_HEADER + codec().keyBytes + max(elementBytes, LONG_VALUE));
  return DECODE_FULL;
}

@inline
function aligned(offset: usize): usize {
  return (offset + 7) & ~7;
}
