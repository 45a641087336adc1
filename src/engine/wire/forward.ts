/**
 * Collects the requests of one read that other groups must answer (layout/routes.ts). Each keeps its index in the
 * exchange, so its reply is gathered with those of the shards.
 *
 * Next: partition/routing/forwarder.ts.
 */
import { copyBytes, moveBytes } from "../base/bytes";
import { writeUnsigned } from "../base/decimal";
import { argLength, nextArg } from "../command/context";
import { FRAME_ARGC, FRAME_HEADER, FRAME_SIZE } from "../layout/batch";
import { COMMAND_NAME, COMMAND_NAME_LENGTH, COMMAND_WRITE } from "../layout/command";
import { CONN_FLAGS, CONN_MEMCACHED } from "../layout/connection";
import {
  BUNDLE_COUNT, BUNDLE_ENTRIES, BUNDLE_ENTRY, BUNDLE_ROUTE, MARK_WRITES, RECORDS_SIZE, ROUTES_BUNDLE, ROUTES_RECORDS,
  ROUTES_USED, ROUTES_FORWARD_LIMIT,
} from "../layout/routes";
import { dropFrame, frameAt, isInHeap } from "./request";
import { FRAME_MAX, framer, INDEX_MAX } from "./staging";

const RECORD_MARK: usize = 2;
const RECORD_BYTES: usize = 4;
const RECORD_HEADER: usize = 8;
/** A request takes at most twice its frame as RESP. */
const RECORD_MAX: u32 = 2 * FRAME_MAX + 128;
const LINE_END: u16 = 0x0a0d;
const UNDERSCORE: u8 = 0x5f;

/** Records the current request, which fits a batch: as RESP, or as a frame if it is memcached's. */
export function forward(connection: usize, entry: usize, route: u32, flags: u32): void {
  const f = framer();
  const routes: usize = f.routes;
  const record = routes + ROUTES_RECORDS + (f.forwarded == 0 ? 0 : load<u32>(routes, ROUTES_USED));
  const start = record + RECORD_HEADER;
  let bytes = load<u32>(frameAt, FRAME_SIZE);
  if ((load<u8>(connection, CONN_FLAGS) & CONN_MEMCACHED) != 0) moveBytes(start, frameAt, bytes);
  else bytes = <u32>(writeRequest(start, entry) - start);
  store<u8>(record, route);
  store<u16>(record, f.index++ | ((flags & COMMAND_WRITE) != 0 ? MARK_WRITES : 0), RECORD_MARK);
  store<u32>(record, bytes, RECORD_BYTES);
  const used = <u32>(nextRecord(record) - routes) - ROUTES_RECORDS;
  store<u32>(routes, used, ROUTES_USED);
  const isAtLimit = ++f.forwarded >= load<u32>(routes, ROUTES_FORWARD_LIMIT);
  if (isAtLimit || used + RECORD_MAX > RECORDS_SIZE || f.index > INDEX_MAX) {
    f.full = 1;
  }
  if (isInHeap()) dropFrame(connection);
}

function writeRequest(to: usize, entry: usize): usize {
  let left = load<u32>(frameAt, FRAME_ARGC);
  const length: u32 = load<u8>(entry, COMMAND_NAME_LENGTH);
  to = writeBulk(writeLine(to, 0x2a, left + 1), entry + COMMAND_NAME, length);
  // The table has every byte of a name or-ed with 0x20.
  for (let at = to - 2 - length; at < to - 2; at++) if (load<u8>(at) == (UNDERSCORE | 0x20)) store<u8>(at, UNDERSCORE);
  for (let arg = frameAt + FRAME_HEADER; left != 0; left--, arg = nextArg(arg)) to = writeBulk(to, arg + 4, argLength(arg));
  return to;
}

function writeBulk(to: usize, from: usize, length: u32): usize {
  to = writeLine(to, 0x24, length);
  copyBytes(to, from, length);
  store<u16>(to + length, LINE_END);
  return to + length + 2;
}

function writeLine(to: usize, prefix: u8, number: u32): usize {
  store<u8>(to, prefix);
  to = writeUnsigned(to + 1, number);
  store<u16>(to, LINE_END);
  return to + 2;
}

@inline
function nextRecord(record: usize): usize {
  return record + RECORD_HEADER + ((load<u32>(record, RECORD_BYTES) + 3) & ~3);
}

/** Moves one route's requests from the framer's last call to ROUTES_BUNDLE. Returns its size, or 0 if none is left. */
export function takeForwarded(): u32 {
  const f = framer();
  if (f.forwarded == 0) return 0;
  const routes: usize = f.routes;
  const end = routes + ROUTES_RECORDS + load<u32>(routes, ROUTES_USED);
  let first = routes + ROUTES_RECORDS;
  while (load<u8>(first) == 0) first = nextRecord(first);
  const route = load<u8>(first);
  let count: u32 = 0;
  for (let record = first; record < end; record = nextRecord(record)) count += <u32>(load<u8>(record) == route);
  const bundle = routes + ROUTES_BUNDLE;
  let entry = bundle + BUNDLE_ENTRIES;
  let to = entry + count * BUNDLE_ENTRY;
  for (let record = first; record < end; record = nextRecord(record)) {
    if (load<u8>(record) != route) continue;
    store<u8>(record, 0);
    copyBytes(to, record + RECORD_HEADER, load<u32>(record, RECORD_BYTES));
    to += load<u32>(record, RECORD_BYTES);
    store<u32>(entry, load<u16>(record, RECORD_MARK));
    store<u32>(entry, <u32>(to - bundle), 4);
    entry += BUNDLE_ENTRY;
  }
  store<u32>(bundle, route, BUNDLE_ROUTE);
  store<u32>(bundle, count, BUNDLE_COUNT);
  f.forwarded -= count;
  return <u32>(to - bundle);
}
