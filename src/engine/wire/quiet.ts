/**
 * `GROUP QUIET milliseconds key...` is another node's share of an MGET (transactions/split/quiet-read.ts). It becomes an
 * MGET here if no holder has had its slots to write for that long. Otherwise the acceptor refuses it.
 */
import { moveBytes } from "../base/bytes";
import { parsedInteger, readSigned } from "../base/decimal";
import { wordOf } from "../base/words";
import { argData, argLength, nextArg } from "../command/context";
import { MGET } from "../generated/commands";
import { FRAME_HEADER } from "../layout/batch";
import { ROUTE_HERE } from "../layout/bins";
import { CONN_ARGC, CONN_COMMAND } from "../layout/connection";
import { BIN_SLOTS } from "../layout/placement";
import { LOCK_EXCLUSIVE, ROUTES_BINS, ROUTES_LOCKS, ROUTES_NOW, ROUTES_WRITTEN_AT } from "../layout/routes";
import { frameAt, isInHeap, isWhole, moveWrite, writeAt } from "./request";
import { slotOfArgument } from "./sharding";
import { FRAME_MAX } from "./staging";

const QUIET: u64 = 0x7465697571;

/** Turns the current request, a GROUP, into an MGET. Returns false if it has changed nothing. */
export function enterQuietRead(routes: usize, connection: usize): bool {
  const argc = load<u32>(connection, CONN_ARGC);
  const word = frameAt + FRAME_HEADER;
  // A longer MGET would go through the acceptor, and might wait there.
  if (argc < 4 || isInHeap() || !isWhole(connection) || <u32>(writeAt - frameAt) > FRAME_MAX) return false;
  const time = nextArg(word);
  if (wordOf(word) != QUIET || !readSigned(argData(time), argLength(time))) return false;
  const keys = nextArg(time);
  for (let key = keys, left = argc - 3; left != 0; key = nextArg(key), left--) {
    const slot = slotOfArgument(key);
    if (<u32>load<u8>(routes + slot / BIN_SLOTS, ROUTES_BINS) != ROUTE_HERE) return false;
    if (<u32>load<u8>(routes + slot, ROUTES_LOCKS) == LOCK_EXCLUSIVE) return false;
    if (<i64>(load<u32>(routes, ROUTES_NOW) - load<u32>(routes + 4 * slot, ROUTES_WRITTEN_AT)) <= parsedInteger()) return false;
  }
  moveBytes(word, keys, <u32>(writeAt - keys));
  moveWrite(writeAt - (keys - word));
  store<u16>(connection, MGET, CONN_COMMAND);
  store<u32>(connection, argc - 2, CONN_ARGC);
  return true;
}
