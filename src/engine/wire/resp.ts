/** Writes RESP2 and RESP3 replies into the reply area (reply.ts). Next: acceptor/turn/reply-delivery.ts. */
import { copyBytes, copyLong } from "../base/bytes";
import { digitCount, EIGHT_DIGITS, writeShortUnsigned, writeSigned, writeUnsigned } from "../base/decimal";
import { DOUBLE_TEXT_MAX, writeDouble } from "../base/print-double";
import { protocol } from "../command/context";
import { blobData } from "../keyspace/blob";
import { PROTOCOL_RESP3 } from "../layout/batch";
import { SCRATCH_DIGITS, TEXTS } from "../layout/memory";
import { COPY_MAX, ensureSpace, moveOut, out, refer } from "./reply";

const CRLF: u16 = 0x0a0d;

@inline
function crlf(at: usize): usize {
  store<u16>(at, CRLF);
  return at + 2;
}

export function ok(): void {
  if (!ensureSpace(8)) return;
  store<u64>(out, 0x0a0d4b4f2b); // +OK\r\n
  moveOut(out + 5);
}

/** Null bulk string in RESP2, null in RESP3. */
export function nil(): void {
  if (!ensureSpace(8)) return;
  if (protocol == PROTOCOL_RESP3) {
    store<u32>(out, 0x0a0d5f); // _\r\n
    moveOut(out + 3);
  } else {
    store<u64>(out, 0x0a0d312d24); // $-1\r\n
    moveOut(out + 5);
  }
}

/** Null array in RESP2, null in RESP3. */
export function nilArray(): void {
  if (protocol == PROTOCOL_RESP3) {
    nil();
    return;
  }
  if (!ensureSpace(8)) return;
  store<u64>(out, 0x0a0d312d2a); // *-1\r\n
  moveOut(out + 5);
}

export function integer(n: i64): void {
  if (!ensureSpace(32)) return;
  if (<u64>n < 10) {
    store<u32>(out, 0x0a0d303a + (<u32>n << 8)); // :0\r\n
    moveOut(out + 4);
    return;
  }
  store<u8>(out, 0x3a);
  moveOut(crlf(<u64>n < EIGHT_DIGITS ? writeShortUnsigned(out + 1, <u32>n) : writeSigned(out + 1, n)));
}

@inline
export function boolean(yes: bool): void {
  integer(<i64>yes);
}

export function array(length: u32): void {
  header(0x2a, length);
}

/** A map of `pairs` in RESP3, in RESP2 an array of twice as many. */
export function map(pairs: u32): void {
  if (protocol == PROTOCOL_RESP3) header(0x25, pairs);
  else header(0x2a, pairs * 2);
}

/** A set in RESP3, an array in RESP2. */
export function setHeader(members: u32): void {
  header(protocol == PROTOCOL_RESP3 ? 0x7e : 0x2a, members);
}

function header(mark: u8, n: u32): void {
  if (!ensureSpace(16)) return;
  store<u8>(out, mark);
  moveOut(crlf(writeUnsigned(out + 1, n)));
}

/** A string that is copied. */
export function bulk(data: usize, length: u32): void {
  if (!ensureSpace(length + 24)) return;
  let at = out;
  if (length < 10) {
    store<u32>(at, 0x0a0d3024 + (length << 8)); // $0\r\n
    at += 4;
  } else if (length < 100) {
    const tens = length / 10;
    store<u64>(at, 0x0a0d303024 + (<u64>tens << 8) + (<u64>(length - tens * 10) << 16));
    at += 5;
  } else {
    store<u8>(at, 0x24);
    at = crlf(writeUnsigned(at + 1, length));
    copyLong(at, data, length);
    moveOut(crlf(at + length));
    return;
  }
  copyBytes(at, data, length);
  moveOut(crlf(at + length));
}

/** Begins a bulk string whose bytes and CRLF the caller writes. */
export function bulkHeader(length: u32): void {
  header(0x24, length);
}

export function bulkEnd(): void {
  if (ensureSpace(2)) moveOut(crlf(out));
}

/** The first bytes of a blob, by reference when they are many. */
export function bulkOfBlob(blob: usize, length: u32, kind: u32 = 0): void {
  if (length <= COPY_MAX) {
    bulk(blobData(blob), length);
    return;
  }
  bulkHeader(length);
  refer(blobData(blob), length, blob, kind);
  bulkEnd();
}

export function bulkInteger(n: i64): void {
  if (!ensureSpace(48)) return;
  const length = n < 0 ? digitCount(<u64>0 - <u64>n) + 1 : digitCount(n);
  store<u8>(out, 0x24);
  moveOut(crlf(writeSigned(crlf(writeUnsigned(out + 1, length)), n)));
}

/** A double in RESP3, a bulk string in RESP2. */
export function double(x: f64): void {
  if (protocol != PROTOCOL_RESP3) {
    bulkDouble(x);
  } else if (ensureSpace(DOUBLE_TEXT_MAX + 3)) {
    store<u8>(out, 0x2c);
    moveOut(crlf(writeDouble(out + 1, x)));
  }
}

export function bulkDouble(x: f64): void {
  bulk(SCRATCH_DIGITS, <u32>(writeDouble(SCRATCH_DIGITS, x) - SCRATCH_DIGITS));
}

/** Writes a constant reply, such as an error, from the host's table (commands/texts.ts). It includes the type byte. */
export function text(id: u32): void {
  const entry = TEXTS + (id << 2);
  const length: u32 = load<u16>(entry, 2);
  if (!ensureSpace(length)) return;
  copyBytes(out, TEXTS + load<u16>(entry), length);
  moveOut(out + length);
}

/** Longest part of an argument that an error shows. */
export const NAMED_MAX: u32 = 1024;

/** Writes an unterminated constant text, an argument and CR LF. CR and LF in the argument become spaces. */
export function textNaming(id: u32, data: usize, length: u32): void {
  const entry = TEXTS + (id << 2);
  const bytes: u32 = load<u16>(entry, 2);
  if (!ensureSpace(bytes + NAMED_MAX + 2)) return;
  copyBytes(out, TEXTS + load<u16>(entry), bytes);
  moveOut(crlf(writeNamed(out + bytes, data, length)));
}

/** Returns the end. */
export function writeNamed(to: usize, data: usize, length: u32): usize {
  length = min(length, NAMED_MAX);
  for (let i: u32 = 0; i < length; i++) {
    const c = load<u8>(data + i);
    store<u8>(to + i, c == 0x0d || c == 0x0a ? 0x20 : c);
  }
  return to + length;
}

/** The size of the header of an array or a bulk string. */
export function headerBytes(length: u32): u32 {
  let bytes: u32 = 4;
  for (; length >= 10; length /= 10) bytes++;
  return bytes;
}

@inline
export function bulkBytes(length: u32): u32 {
  return headerBytes(length) + length + 2;
}
