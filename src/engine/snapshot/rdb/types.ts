/** What the RDB type numbers mean. */
import { TYPE_HASH, TYPE_LIST, TYPE_MODULE, TYPE_SET, TYPE_STREAM, TYPE_ZSET } from "../../keyspace/item";
import {
  RDB_HASH, RDB_HASH_EXPIRING, RDB_HASH_EXPIRING_RC, RDB_HASH_EXPIRING_VALKEY, RDB_HASH_LISTPACK,
  RDB_HASH_LISTPACK_EXPIRING, RDB_HASH_LISTPACK_EXPIRING_RC, RDB_HASH_ZIPLIST, RDB_HASH_ZIPMAP, RDB_LIST,
  RDB_LIST_ZIPLIST, RDB_MODULE, RDB_QUICKLIST, RDB_QUICKLIST_2, RDB_SET, RDB_SET_INTSET, RDB_SET_LISTPACK, RDB_STREAM,
  RDB_STREAM_ACTIVITY, RDB_STREAM_COUNTERS, RDB_STREAM_NACKS, RDB_STREAM_PRODUCERS, RDB_VERSION_WRITTEN, RDB_ZSET,
  RDB_ZSET_LISTPACK, RDB_ZSET_TEXT, RDB_ZSET_ZIPLIST,
} from "../../layout/rdb";
import { IN_INTSET, IN_LISTPACK, IN_ZIPLIST, IN_ZIPMAP, NO_CONTAINER } from "./container";
import { LAST_COMMON } from "./skip";

/** The item type for an RDB type that has elements; 0 if it is not supported. */
export function typeOfRdbType(rdbType: u32, isValkey: bool): u32 {
  if (isValkey && rdbType > LAST_COMMON) return rdbType == RDB_HASH_EXPIRING_VALKEY ? TYPE_HASH : 0;
  switch (rdbType) {
    case RDB_LIST: case RDB_LIST_ZIPLIST: case RDB_QUICKLIST: case RDB_QUICKLIST_2:
      return TYPE_LIST;
    case RDB_SET: case RDB_SET_INTSET: case RDB_SET_LISTPACK:
      return TYPE_SET;
    case RDB_ZSET_TEXT: case RDB_ZSET: case RDB_ZSET_ZIPLIST: case RDB_ZSET_LISTPACK:
      return TYPE_ZSET;
    case RDB_HASH: case RDB_HASH_ZIPMAP: case RDB_HASH_ZIPLIST: case RDB_HASH_LISTPACK: case RDB_HASH_EXPIRING_RC:
    case RDB_HASH_LISTPACK_EXPIRING_RC: case RDB_HASH_EXPIRING: case RDB_HASH_LISTPACK_EXPIRING:
      return TYPE_HASH;
    case RDB_STREAM: case RDB_STREAM_COUNTERS: case RDB_STREAM_ACTIVITY: case RDB_STREAM_PRODUCERS:
    case RDB_STREAM_NACKS:
      return TYPE_STREAM;
    case RDB_MODULE:
      return TYPE_MODULE;
    default:
      return 0;
  }
}

/** The kind of container that holds the elements. */
export function containerOf(rdbType: u32): u32 {
  switch (rdbType) {
    case RDB_LIST: case RDB_SET: case RDB_ZSET_TEXT: case RDB_ZSET: case RDB_HASH: case RDB_HASH_EXPIRING_RC:
    case RDB_HASH_EXPIRING:
      return NO_CONTAINER;
    case RDB_HASH_ZIPMAP: return IN_ZIPMAP;
    case RDB_SET_INTSET: return IN_INTSET;
    case RDB_LIST_ZIPLIST: case RDB_QUICKLIST: case RDB_ZSET_ZIPLIST: case RDB_HASH_ZIPLIST: return IN_ZIPLIST;
    default: return IN_LISTPACK;
  }
}

/** The lowest RDB version, from RDB_VERSION_WRITTEN on, that has a type. Each version added the next numbers. */
export function versionOfRdbType(rdbType: u32): u32 {
  if (rdbType <= RDB_STREAM) return RDB_VERSION_WRITTEN;
  if (rdbType <= RDB_STREAM_COUNTERS) return 10;
  if (rdbType <= RDB_STREAM_ACTIVITY) return 11;
  if (rdbType <= RDB_HASH_LISTPACK_EXPIRING) return 12;
  return rdbType == RDB_STREAM_PRODUCERS ? 13 : 14;
}
