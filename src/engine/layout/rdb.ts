/**
 * Opcodes and encodings of Redis's RDB file format (its rdb.h).
 *
 * Compiled by `tsc` and by `asc`.
 */

/** The latest fully known version, that of Redis 7.2 and Valkey 8. Later versions only add types. */
export const RDB_VERSION_KNOWN: u32 = 11;
/** The version written unless a value needs a later one. Redis 5 and later can all read it. */
export const RDB_VERSION_WRITTEN: u32 = 9;
/** The first version with function libraries, that of Redis 7.0. */
export const RDB_VERSION_FUNCTIONS: u32 = 10;
/** Valkey numbers its own versions from here. */
export const RDB_VERSION_VALKEY: u32 = 80;

/** Redis 8.10 and later: the fields that several hashes have in common. */
export const RDB_HASH_TEMPLATE: u32 = 242;
/** The same number means one thing in files of Redis, and another in those of Valkey. */
export const RDB_KEY_META: u32 = 243;
export const RDB_SLOT_IMPORT: u32 = 243;
export const RDB_SLOT_INFO: u32 = 244;
export const RDB_FUNCTION2: u32 = 245;
export const RDB_MODULE_AUX: u32 = 247;
export const RDB_IDLE: u32 = 248;
export const RDB_FREQ: u32 = 249;
export const RDB_AUX: u32 = 250;
export const RDB_RESIZEDB: u32 = 251;
export const RDB_EXPIRETIME_MS: u32 = 252;
export const RDB_EXPIRETIME: u32 = 253;
export const RDB_SELECTDB: u32 = 254;
export const RDB_EOF: u32 = 255;

/** Redis Enterprise: the next key's last access, and the slot of the following keys. */
export const RDB_ENTERPRISE_LRU: u32 = 107;
export const RDB_ENTERPRISE_SLOT: u32 = 121;

export const RDB_STRING: u32 = 0;
export const RDB_SET: u32 = 2;
export const RDB_HASH: u32 = 4;
export const RDB_MODULE: u32 = 7;
export const RDB_HASH_ZIPMAP: u32 = 9;
export const RDB_SET_INTSET: u32 = 11;
export const RDB_HASH_ZIPLIST: u32 = 13;
export const RDB_HASH_LISTPACK: u32 = 16;
export const RDB_SET_LISTPACK: u32 = 20;
/** Hashes whose fields expire. RC: from the release candidates of Redis 7.4. */
export const RDB_HASH_EXPIRING_RC: u32 = 22;
export const RDB_HASH_LISTPACK_EXPIRING_RC: u32 = 23;
export const RDB_HASH_EXPIRING: u32 = 24;
export const RDB_HASH_LISTPACK_EXPIRING: u32 = 25;
export const RDB_HASH_EXPIRING_VALKEY: u32 = 22;
export const RDB_LIST: u32 = 1;
export const RDB_LIST_ZIPLIST: u32 = 10;
/** A list of ziplists; of listpacks and single elements. */
export const RDB_QUICKLIST: u32 = 14;
export const RDB_QUICKLIST_2: u32 = 18;
/** Sorted sets with scores as text; as doubles. */
export const RDB_ZSET_TEXT: u32 = 3;
export const RDB_ZSET: u32 = 5;
export const RDB_ZSET_ZIPLIST: u32 = 12;
export const RDB_ZSET_LISTPACK: u32 = 17;
/**
 * Streams. Each type adds to the one before: the counts of entries added and read (Redis 7.0), consumers' active times
 * (7.2), idempotent producers (8.6), and pending entries released by XNACK (8.8).
 */
export const RDB_STREAM: u32 = 15;
export const RDB_STREAM_COUNTERS: u32 = 19;
export const RDB_STREAM_ACTIVITY: u32 = 21;
export const RDB_STREAM_PRODUCERS: u32 = 26;
export const RDB_STREAM_NACKS: u32 = 27;

/** First byte of a length. Its top two bits select the width, or a specially encoded string. */
export const RDB_LENGTH_14: u32 = 0x40;
export const RDB_LENGTH_32: u32 = 0x80;
export const RDB_LENGTH_64: u32 = 0x81;
export const RDB_INT8: u32 = 0xc0;
export const RDB_INT16: u32 = 0xc1;
export const RDB_INT32: u32 = 0xc2;
export const RDB_LZF: u32 = 0xc3;

/** Largest head of a string: its kind, its length when compressed, its length. */
export const RDB_STRING_HEAD: u32 = 19;
/** Bytes of version and checksum at the end of a DUMP payload. */
export const RDB_FOOTER: u32 = 10;
