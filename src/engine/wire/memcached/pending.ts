/** States of a partly read memcached request, and how the text, meta and binary framers await or refuse a value. */
import { MC_REFUSED } from "../../generated/commands";
import { CONN_ARGS_LEFT, CONN_BYTES_LEFT } from "../../layout/connection";
import { MC_BITS, MC_MODE, MC_STORE_OPTIONS } from "../../layout/memcached";
import { framer } from "../staging";
import { addOptions, beginKeyed, routeMemcached } from "./frame";

/** States, stored in CONN_ARGS_LEFT. DATA: reading a value. */
export const DATA: u32 = 1;
/** A `get` has more keys to frame. */
export const KEYS: u32 = 2;
/** Discarding the body of a refused request. */
export const SWALLOW: u32 = 3;
/** Closing the connection after an error. */
export const CLOSING: u32 = 4;
/** long-line.ts: collecting a line; collecting its remaining keys; complete, but waiting for staging space. */
export const LONG_LINE: u32 = 5;
export const LONG_KEYS: u32 = 6;
export const LONG_WHOLE: u32 = 7;

/** Flag in a framer's result: the frame still needs its value. The other 31 bits are the value's length. */
export const FRAMED_VALUE: u32 = 0x80000000;

/** Bytes that memcached counts per item besides key and value. */
const ITEM_OVERHEAD: u32 = 48 + 8 + 1 + 2;

export function isTooLarge(keyBytes: u32, flags: u32, length: u32): bool {
  return <u64>length + keyBytes + ITEM_OVERHEAD + (flags != 0 ? 4 : 0) > <u64>framer().memcachedItemMax;
}

/** Refuses an oversized value and discards its `bytes`. With MODE_SET, the shard deletes the key's old value. */
export function refuse(connection: usize, key: usize, keyBytes: u32, mode: u32, bits: u32, bytes: u32): u32 {
  beginKeyed(connection, MC_REFUSED, key, keyBytes);
  const options = addOptions(connection, MC_STORE_OPTIONS);
  store<u32>(options, bits, MC_BITS);
  store<u32>(options, mode, MC_MODE);
  swallow(connection, bytes);
  return routeMemcached(connection);
}

export function swallow(connection: usize, bytes: u32): void {
  if (bytes == 0) return;
  store<u32>(connection, SWALLOW, CONN_ARGS_LEFT);
  store<u32>(connection, bytes, CONN_BYTES_LEFT);
}
