/** Converts snapshot records to RESP requests (SET key value [PX milliseconds]), for import into a running server. */
import { copyBytes } from "../../base/bytes";
import { digitCount, writeUnsigned } from "../../base/decimal";
import {
  SNAPSHOT_DATABASE, SNAPSHOT_EXPIRY, SNAPSHOT_KEY_BYTES, SNAPSHOT_SIZE, SNAPSHOT_VALUE_BYTES,
} from "../../layout/snapshot";
import { recordKey } from "./record";
import { codec } from "./state";

const CRLF: u16 = 0x0a0d;

@inline
function writeCrlf(to: usize): usize {
  store<u16>(to, CRLF);
  return to + 2;
}

function writeBulk(to: usize, data: usize, length: u32): usize {
  store<u8>(to, 0x24);
  to = writeCrlf(writeUnsigned(to + 1, length));
  copyBytes(to, data, length);
  return writeCrlf(to + length);
}

function writeNumber(to: usize, n: u64): usize {
  store<u8>(to, 0x24);
  return writeCrlf(writeUnsigned(writeCrlf(writeUnsigned(to + 1, digitCount(n))), n));
}

/** Writes the line `*count`. */
function writeBegin(to: usize, count: u32): usize {
  store<u8>(to, 0x2a);
  return writeCrlf(writeUnsigned(to + 1, count));
}

function writeSelect(to: usize, database: u32): usize {
  to = writeBegin(to, 2);
  store<u64>(to, 0x454c45530a0d3624); // $6\r\nSELE
  store<u32>(to, 0x0a0d5443, 8); // CT\r\n
  return writeNumber(to + 12, database);
}

/**
 * Writes requests for the records up to `end`, omitting those expired at `now`, with a SELECT at each change of
 * database. `requestCount` includes the SELECTs. `value` is the separate value of a single record, else 0. Returns the
 * end of the output.
 */
export function writeRequests(from: usize, end: usize, to: usize, now: f64, value: usize): usize {
  const c = codec();
  c.requests = 0;
  c.keysSet = 0;
  for (; from < end; from += load<u32>(from, SNAPSHOT_SIZE)) {
    const expiry = load<i64>(from, SNAPSHOT_EXPIRY);
    if (expiry != 0 && expiry <= <i64>now) continue;
    const database: u32 = load<u8>(from, SNAPSHOT_DATABASE);
    if (c.selected != database + 1) {
      to = writeSelect(to, database);
      c.selected = database + 1;
      c.requests++;
    }
    const keyBytes = load<u32>(from, SNAPSHOT_KEY_BYTES);
    to = writeBegin(to, expiry == 0 ? 3 : 5);
    store<u64>(to, 0x5445530a0d3324); // $3\r\nSET
    to = writeBulk(writeCrlf(to + 7), recordKey(from), keyBytes);
    to = writeBulk(to, value == 0 ? recordKey(from) + keyBytes : value, load<u32>(from, SNAPSHOT_VALUE_BYTES));
    if (expiry != 0) {
      store<u64>(to, 0x0a0d58500a0d3224); // $2\r\nPX\r\n
      to = writeNumber(to + 8, expiry - <i64>now);
    }
    c.requests++;
    c.keysSet++;
  }
  return to;
}

export function requestCount(): u32 {
  return codec().requests;
}

export function keysSet(): u32 {
  return codec().keysSet;
}
