/** Replies of memcached's text protocol. */
import { copyBytes } from "../../base/bytes";
import { writeUnsigned } from "../../base/decimal";
import { keyLength, keyOf } from "../../keyspace/item";
import { stringData, stringLength } from "../../keyspace/string-bytes";
import { TEXTS } from "../../layout/memory";
import { COPY_MAX, ensureSpace, moveOut, out } from "../reply";
import { referToRange } from "../string-range";

const CRLF: u16 = 0x0a0d;
/** Maximum length of the first line, excluding the key. */
const LINE_MAX: u32 = 128;

/** A constant text. */
export function line(id: u32): void {
  const entry = TEXTS + (id << 2);
  const length: u32 = load<u16>(entry, 2);
  if (!ensureSpace(length)) return;
  copyBytes(out, TEXTS + load<u16>(entry), length);
  moveOut(out + length);
}

export function numberLine(n: u64): void {
  if (!ensureSpace(32)) return;
  const at = writeUnsigned(out, n);
  store<u16>(at, CRLF);
  moveOut(at + 2);
}

/** `VALUE key flags bytes [cas]`, and the value. */
export function writeValue(item: usize, flags: u32, withCas: bool, cas: u64): void {
  const keyBytes = keyLength(item);
  const length = stringLength(item);
  const copies = length <= COPY_MAX;
  if (!ensureSpace(keyBytes + LINE_MAX + (copies ? length : 0))) return;
  let at = out;
  store<u64>(at, 0x2045554c4156); // VALUE and a space
  at += 6;
  copyBytes(at, keyOf(item), keyBytes);
  at += keyBytes;
  store<u8>(at, 0x20);
  if (flags == 0) {
    store<u8>(at + 1, 0x30);
    at += 2;
  } else {
    at = writeUnsigned(at + 1, flags);
  }
  store<u8>(at, 0x20);
  at = writeUnsigned(at + 1, length);
  if (withCas) {
    store<u8>(at, 0x20);
    at = writeUnsigned(at + 1, cas);
  }
  store<u16>(at, CRLF);
  moveOut(at + 2);
  writeData(item, length);
}

/** Writes a value and CR LF. The caller has reserved space if the value is short enough to be copied. */
export function writeData(item: usize, length: u32): void {
  if (length <= COPY_MAX) {
    copyBytes(out, stringData(item), length);
    moveOut(out + length);
  } else {
    referToRange(item, 0, length);
    if (!ensureSpace(2)) return;
  }
  store<u16>(out, CRLF);
  moveOut(out + 2);
}
