/** Sets the limits of the compact encodings of collections. */
import {
  HASH_LISTPACK_ENTRIES, HASH_LISTPACK_VALUE, HLL_SPARSE_BYTES, LIST_LISTPACK_SIZE, SET_INTSET_ENTRIES,
  SET_LISTPACK_ENTRIES, SET_LISTPACK_VALUE, STREAM_NODE_ENTRIES, ZSET_LISTPACK_ENTRIES, ZSET_LISTPACK_VALUE,
} from "../layout/encoding";
import { state } from "../state";
import { ok } from "../wire/resp";
import { lastInteger, readInteger } from "./arguments";
import { firstArg, nextArg } from "./context";

export function setEncodings(
  hashEntries: u32, hashValue: u32, intsetEntries: u32, setEntries: u32, setValue: u32,
  zsetEntries: u32, zsetValue: u32, listSize: i32, hllBytes: u32, streamEntries: u32,
): void {
  const s = state();
  s.hashListpackEntries = hashEntries;
  s.hashListpackValue = hashValue;
  s.setIntsetEntries = intsetEntries;
  s.setListpackEntries = setEntries;
  s.setListpackValue = setValue;
  s.zsetListpackEntries = zsetEntries;
  s.zsetListpackValue = zsetValue;
  s.listListpackSize = listSize;
  s.hllSparseBytes = hllBytes;
  s.streamNodeEntries = streamEntries;
}

export function initEncodings(): void {
  setEncodings(
    HASH_LISTPACK_ENTRIES, HASH_LISTPACK_VALUE, SET_INTSET_ENTRIES, SET_LISTPACK_ENTRIES, SET_LISTPACK_VALUE,
    ZSET_LISTPACK_ENTRIES, ZSET_LISTPACK_VALUE, LIST_LISTPACK_SIZE, HLL_SPARSE_BYTES, STREAM_NODE_ENTRIES,
  );
}

/** `_encodings`, with the arguments of `setEncodings`. */
export function encodingsCommand(): void {
  setEncodings(
    limitAt(0), limitAt(1), limitAt(2), limitAt(3), limitAt(4), limitAt(5), limitAt(6), limitAt(7), limitAt(8),
    limitAt(9),
  );
  ok();
}

function limitAt(index: u32): u32 {
  let argument = firstArg;
  for (; index != 0; index--) argument = nextArg(argument);
  readInteger(argument);
  return <u32>lastInteger();
}
