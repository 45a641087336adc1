/**
 * Reads the containers in which Redis packs a small value into one string. Each is a sequence of strings and integers.
 * Invalid bytes set `inputIsCorrupt`; nothing outside the container is returned.
 *
 *   listpack   u32 bytes | u16 count | (entry, its size) ... | 255
 *   ziplist    u32 bytes | u32 offset of the last entry | u16 count | (size of the previous entry, entry) ... | 255
 *   zipmap     u8 pairs | (length, field, length, u8 unused bytes, value, unused bytes) ... | 255
 *   intset     u32 width | u32 count | integers
 */
import { expectValid, flagCorrupt } from "./read";
import { setStored, setStoredInteger, StoredString } from "./stored-string";

export const NO_CONTAINER: u32 = 0;
export const IN_LISTPACK: u32 = 1;
export const IN_ZIPLIST: u32 = 2;
export const IN_ZIPMAP: u32 = 3;
export const IN_INTSET: u32 = 4;

const TERMINATOR: u32 = 255;
/** In ziplists and zipmaps: the length is in the next four bytes. */
const LONG_LENGTH: u32 = 254;
/** The count did not fit into the header. */
const UNCOUNTED: i64 = -1;

@unmanaged
export class Container {
  /** The number of entries that the header states, or UNCOUNTED. */
  stated: i64;
  entries: u32;
  kind: u32;
  /** The unread entries. */
  at: usize;
  end: usize;
  /** Size of the previous entry; in an intset, of every entry. */
  entryBytes: u32;
}

/** Reads the header. `kind` must be set. */
export function openContainer(c: Container, data: usize, length: u32): void {
  c.at = data;
  c.end = data + length;
  c.entries = 0;
  c.entryBytes = 0;
  if (c.kind == IN_INTSET) {
    c.entryBytes = takeWord(c);
    c.stated = takeWord(c);
    expectValid(c.entryBytes == 2 || c.entryBytes == 4 || c.entryBytes == 8);
    return;
  }
  expectValid(length != 0 && <u32>load<u8>(--c.end) == TERMINATOR);
  if (c.kind == IN_ZIPMAP) {
    const pairs = takeByte(c);
    c.stated = pairs < LONG_LENGTH ? <i64>pairs * 2 : UNCOUNTED;
    return;
  }
  expectValid(takeWord(c) == length);
  if (c.kind == IN_ZIPLIST) expectValid(takeWord(c) < length);
  const stated = load<u16>(take(c, 2));
  c.stated = stated == u16.MAX_VALUE ? UNCOUNTED : <i64>stated;
}

/** Whether an entry follows. At the end, checks that there were as many as stated. */
export function hasEntry(c: Container): bool {
  if (c.at < c.end) return true;
  expectValid(c.stated == UNCOUNTED || c.stated == <i64>c.entries);
  return false;
}

export function readEntry(c: Container, entry: StoredString): void {
  if (c.kind == IN_LISTPACK) readListpackEntry(c, entry);
  else if (c.kind == IN_ZIPLIST) readZiplistEntry(c, entry);
  else if (c.kind == IN_ZIPMAP) readZipmapEntry(c, entry);
  else takeInteger(c, entry, c.entryBytes);
  c.entries++;
}

/** Reads an entry of a listpack that has been read before. Returns the address of the next. */
export function readEntryAgain(c: Container, from: usize, entry: StoredString): usize {
  const unread = c.at;
  c.at = from;
  readListpackEntry(c, entry);
  const next = c.at;
  c.at = unread;
  return next;
}

function readListpackEntry(c: Container, entry: StoredString): void {
  const start = c.at;
  const code = takeByte(c);
  if (code < 0x80) setStoredInteger(entry, code);
  else if (code < 0xc0) takeString(c, entry, code & 0x3f);
  else if (code < 0xe0) setStoredInteger(entry, signExtended((code << 8) | takeByte(c), 13));
  else if (code < 0xf0) takeString(c, entry, ((code & 0x0f) << 8) | takeByte(c));
  else if (code == 0xf0) takeString(c, entry, takeWord(c));
  else if (code <= 0xf3) takeInteger(c, entry, code - 0xf1 + 2);
  else if (code == 0xf4) takeInteger(c, entry, 8);
  else flagCorrupt();
  // The size follows in 7-bit groups, highest first. Some sizes have a leading zero group.
  const size = <u32>(c.at - start);
  let stated = takeByte(c);
  for (let groups = 1; groups < 5 && stated < size; groups++) stated = (stated << 7) | (takeByte(c) & 0x7f);
  expectValid(stated == size);
}

function readZiplistEntry(c: Container, entry: StoredString): void {
  const start = c.at;
  expectValid(takeLength(c) == c.entryBytes);
  const code = takeByte(c);
  if (code < 0x40) takeString(c, entry, code);
  else if (code < 0x80) takeString(c, entry, ((code & 0x3f) << 8) | takeByte(c));
  else if (code < 0xc0) takeString(c, entry, bswap<u32>(takeWord(c)));
  else if (code == 0xc0) takeInteger(c, entry, 2);
  else if (code == 0xd0) takeInteger(c, entry, 4);
  else if (code == 0xe0) takeInteger(c, entry, 8);
  else if (code == 0xf0) takeInteger(c, entry, 3);
  else if (code == 0xfe) takeInteger(c, entry, 1);
  else if (code > 0xf0 && code < 0xfe) setStoredInteger(entry, code - 0xf1);
  else flagCorrupt();
  c.entryBytes = <u32>(c.at - start);
}

function readZipmapEntry(c: Container, entry: StoredString): void {
  const length = takeLength(c);
  const unused = c.entries % 2 == 0 ? 0 : takeByte(c);
  takeString(c, entry, length);
  take(c, unused);
}

/** Consumes bytes and returns their address. If there are too few, a word can still be loaded from it. */
function take(c: Container, bytes: u32): usize {
  const from = c.at;
  if (bytes <= <u32>(c.end - from)) c.at += bytes;
  else flagCorrupt();
  return from;
}

function takeByte(c: Container): u32 {
  return load<u8>(take(c, 1));
}

function takeWord(c: Container): u32 {
  return load<u32>(take(c, 4));
}

function takeLength(c: Container): u32 {
  const first = takeByte(c);
  expectValid(first != TERMINATOR);
  return first == LONG_LENGTH ? takeWord(c) : first;
}

function takeString(c: Container, entry: StoredString, length: u32): void {
  const data = take(c, length);
  setStored(entry, data, <u32>(c.at - data));
}

function takeInteger(c: Container, entry: StoredString, bytes: u32): void {
  setStoredInteger(entry, signExtended(load<i64>(take(c, bytes)), bytes * 8));
}

function signExtended(word: i64, bits: i64): i64 {
  return (word << (64 - bits)) >> (64 - bits);
}
