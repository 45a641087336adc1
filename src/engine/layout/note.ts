/**
 * Key events that the engine reports (engine/notify.ts). The upper bits of an event are its class, as in
 * `notify-keyspace-events`; the low byte identifies it within the class.
 *
 * Compiled by `tsc` and by `asc`.
 */
export const NOTE_CLASS_SHIFT: u32 = 8;

/** g */
export const CLASS_GENERIC: u32 = 1;
/** $ */
export const CLASS_STRING: u32 = 2;
/** x */
export const CLASS_EXPIRED: u32 = 4;
/** e */
export const CLASS_EVICTED: u32 = 8;
/** n: a key was created. */
export const CLASS_NEW: u32 = 16;
/** m: a read missed. */
export const CLASS_MISS: u32 = 32;
/** Events that only CLIENT TRACKING needs. */
export const CLASS_TRACKING: u32 = 64;
/** h */
export const CLASS_HASH: u32 = 128;
/** s */
export const CLASS_SET: u32 = 256;
/** l */
export const CLASS_LIST: u32 = 512;
/** z */
export const CLASS_ZSET: u32 = 1024;
/** t */
export const CLASS_STREAM: u32 = 2048;
/** o and c: a key got a whole new value; one of another type. */
export const CLASS_OVERWRITTEN: u32 = 4096;
export const CLASS_TYPE_CHANGED: u32 = 8192;
/**
 * The fields that a hash event concerns. The low byte is that event's. In place of the key, the note has strings, each
 * a u32 length and its bytes: the key, and then the fields.
 */
export const CLASS_FIELDS: u32 = 16384;
/** d */
export const CLASS_MODULE: u32 = 65536;
export const CLASS_TYPES: u32 =
  CLASS_STRING + CLASS_HASH + CLASS_SET + CLASS_LIST + CLASS_ZSET + CLASS_STREAM + CLASS_MODULE;
/** A: every class of event that changes a key. */
export const CLASS_CHANGES: u32 = CLASS_GENERIC + CLASS_TYPES + CLASS_EXPIRED + CLASS_EVICTED;

export const NOTE_DEL: u32 = 0x101;
export const NOTE_EXPIRE: u32 = 0x102;
export const NOTE_PERSIST: u32 = 0x103;
export const NOTE_RENAME_FROM: u32 = 0x104;
export const NOTE_RENAME_TO: u32 = 0x105;
export const NOTE_MOVE_FROM: u32 = 0x106;
export const NOTE_MOVE_TO: u32 = 0x107;
export const NOTE_COPY_TO: u32 = 0x108;
export const NOTE_RESTORE: u32 = 0x109;

export const NOTE_SET: u32 = 0x201;
export const NOTE_APPEND: u32 = 0x202;
export const NOTE_INCRBY: u32 = 0x203;
export const NOTE_INCRBYFLOAT: u32 = 0x204;
export const NOTE_SETRANGE: u32 = 0x205;
export const NOTE_SETBIT: u32 = 0x206;
export const NOTE_PFADD: u32 = 0x207;
/** A HyperLogLog's bytes changed, but not its registers. It has no name, so only tracking sees it. */
export const NOTE_RECODED: u32 = 0x208;

export const NOTE_EXPIRED: u32 = 0x401;
export const NOTE_EVICTED: u32 = 0x801;
export const NOTE_NEW: u32 = 0x1001;
export const NOTE_MISS: u32 = 0x2001;
/** A tracking client read the key. */
export const NOTE_READ: u32 = 0x4001;
/** A tag of the key was invalidated or marked stale. */
export const NOTE_OUTDATED: u32 = 0x4002;
/** More keys have changed than can be named. */
export const NOTE_ALL_OUTDATED: u32 = 0x4003;
export const NOTE_OVERWRITTEN: u32 = 0x100001;
export const NOTE_TYPE_CHANGED: u32 = 0x200001;

export const NOTE_HSET: u32 = 0x8001;
export const NOTE_HDEL: u32 = 0x8002;
export const NOTE_HINCRBY: u32 = 0x8003;
export const NOTE_HINCRBYFLOAT: u32 = 0x8004;
export const NOTE_HEXPIRE: u32 = 0x8005;
export const NOTE_HPERSIST: u32 = 0x8006;
export const NOTE_HEXPIRED: u32 = 0x8007;

export const NOTE_SADD: u32 = 0x10001;
export const NOTE_SREM: u32 = 0x10002;
export const NOTE_SPOP: u32 = 0x10003;
export const NOTE_SINTERSTORE: u32 = 0x10004;
export const NOTE_SUNIONSTORE: u32 = 0x10005;
export const NOTE_SDIFFSTORE: u32 = 0x10006;

export const NOTE_LPUSH: u32 = 0x20001;
export const NOTE_RPUSH: u32 = 0x20002;
export const NOTE_LPOP: u32 = 0x20003;
export const NOTE_RPOP: u32 = 0x20004;
export const NOTE_LINSERT: u32 = 0x20005;
export const NOTE_LSET: u32 = 0x20006;
export const NOTE_LREM: u32 = 0x20007;
export const NOTE_LTRIM: u32 = 0x20008;
export const NOTE_SORTSTORE: u32 = 0x20009;

export const NOTE_ZADD: u32 = 0x40001;
export const NOTE_ZINCR: u32 = 0x40002;
export const NOTE_ZREM: u32 = 0x40003;
export const NOTE_ZREMRANGEBYSCORE: u32 = 0x40004;
export const NOTE_ZREMRANGEBYRANK: u32 = 0x40005;
export const NOTE_ZREMRANGEBYLEX: u32 = 0x40006;
export const NOTE_ZPOPMIN: u32 = 0x40007;
export const NOTE_ZPOPMAX: u32 = 0x40008;
export const NOTE_ZINTERSTORE: u32 = 0x40009;
export const NOTE_ZUNIONSTORE: u32 = 0x4000a;
export const NOTE_ZDIFFSTORE: u32 = 0x4000b;
export const NOTE_ZRANGESTORE: u32 = 0x4000c;
export const NOTE_GEORADIUSSTORE: u32 = 0x4000d;
export const NOTE_GEOSEARCHSTORE: u32 = 0x4000e;

export const NOTE_XADD: u32 = 0x80001;
export const NOTE_XTRIM: u32 = 0x80002;
export const NOTE_XDEL: u32 = 0x80003;
export const NOTE_XSETID: u32 = 0x80004;
export const NOTE_XGROUP_CREATE: u32 = 0x80005;
export const NOTE_XGROUP_CREATECONSUMER: u32 = 0x80006;
export const NOTE_XGROUP_DELCONSUMER: u32 = 0x80007;
export const NOTE_XGROUP_DESTROY: u32 = 0x80008;
export const NOTE_XGROUP_SETID: u32 = 0x80009;

/** A Bloom filter changed. Redis has no event for that, so only tracking and WATCH see it. */
export const NOTE_BLOOM: u32 = 0x1000001;

export const NOTE_JSON_SET: u32 = 0x1000010;
export const NOTE_JSON_MSET: u32 = 0x1000011;
export const NOTE_JSON_MERGE: u32 = 0x1000012;
export const NOTE_JSON_DEL: u32 = 0x1000013;
export const NOTE_JSON_CLEAR: u32 = 0x1000014;
export const NOTE_JSON_TOGGLE: u32 = 0x1000015;
export const NOTE_JSON_NUMINCRBY: u32 = 0x1000016;
export const NOTE_JSON_NUMMULTBY: u32 = 0x1000017;
export const NOTE_JSON_STRAPPEND: u32 = 0x1000018;
export const NOTE_JSON_ARRAPPEND: u32 = 0x1000019;
export const NOTE_JSON_ARRINSERT: u32 = 0x100001a;
export const NOTE_JSON_ARRPOP: u32 = 0x100001b;
export const NOTE_JSON_ARRTRIM: u32 = 0x100001c;

/**
 * A command that was large or sampled (hot/measure.ts). No class enables it. In place of the key, the note has
 *
 *   u32 bytes of the request | u32 bytes of the reply | f32 microseconds | u32 the commands that it stands for, or 0 if
 *   it was not sampled | the beginning of its frame
 */
export const NOTE_MEASURED: u32 = 0x800001;
export const MEASURED_REQUEST: u32 = 0;
export const MEASURED_REPLY: u32 = 4;
export const MEASURED_MICROS: u32 = 8;
export const MEASURED_WEIGHT: u32 = 12;
export const MEASURED_FRAME: u32 = 16;
