/** The state of reading one value (value-reader.ts). */
import { parsedInteger, readSigned } from "../../base/decimal";
import { Container, readEntry } from "./container";
import { expectValid, isStopped } from "./read";
import { STORED_STRING_SIZE, StoredString } from "./stored-string";

/** Results of `readNext`. READ_OTHER: nothing for the caller, such as a count or part of a deleted entry. */
export const READ_OTHER: u32 = 0;
/** The element is in `storedName`, `storedValue` and `expiry`. */
export const READ_ELEMENT: u32 = 1;
/** The caller must pass the plain bytes of `storedBody` to `openContainer`, and keep them until the next READ_BODY. */
export const READ_BODY: u32 = 2;
export const READ_END: u32 = 3;

@unmanaged
export class ValueReader extends Container {
  rdbType: u32;
  /** Containers left, or elements if the value has none. */
  left: u64;
  /** The time to which RDB_HASH_EXPIRING relates its expiries. */
  earliest: u64;
  /** The expiry of the element last read, or NEVER. */
  expiry: i64;
  /** The item's type. */
  type: u32;
  /** The end of the value in a DUMP payload; 0 in a file. */
  payloadEnd: usize;
  isValkey: bool;
  isInContainer: bool;
}

/** The fields, with those of a subclass, are followed by four strings. */
export const READER_FIELDS_SIZE: u32 = 320;
export const VALUE_READER_SIZE: u32 = READER_FIELDS_SIZE + 4 * STORED_STRING_SIZE;

@inline
function stringAt(reader: ValueReader, i: u32): StoredString {
  return changetype<StoredString>(changetype<usize>(reader) + READER_FIELDS_SIZE + i * STORED_STRING_SIZE);
}

/** The string that holds the container. */
@inline
export function storedBody(reader: ValueReader): StoredString {
  return stringAt(reader, 0);
}

/** The name and value of the element last read (layout/snapshot.ts). */
@inline
export function storedName(reader: ValueReader): StoredString {
  return stringAt(reader, 1);
}

@inline
export function storedValue(reader: ValueReader): StoredString {
  return stringAt(reader, 2);
}

/** For strings that the caller does not get. */
@inline
export function storedSpare(reader: ValueReader): StoredString {
  return stringAt(reader, 3);
}

/** Reads an entry of the container that must be an integer. */
export function readIntegerEntry(reader: ValueReader): i64 {
  const entry = storedSpare(reader);
  readEntry(reader, entry);
  expectValid(!isStopped() && readSigned(entry.data, entry.length));
  return parsedInteger();
}
