/**
 * The engine's constant replies, numbered by position (generated/texts.ts has a constant for each). Error texts are
 * Redis's, because clients and tests compare them.
 */
import { TEXTS_SIZE } from '../engine/layout/memory.js';
import { asciiBytes } from './ascii.js';
import { MEMCACHED_TEXTS } from './memcached-texts.js';

const INVALID_EXPIRE = (command: string): string => `-ERR invalid expire time in '${command}' command\r\n`;
const WRONG_ARITY = (command: string): string => `-ERR wrong number of arguments for '${command}' command\r\n`;
const NO_TYPE = (what: string): string => `-ERR the payload is ${what}: that type does not exist here yet\r\n`;
const SWITCHED =
  'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.\r\n';

export const TEXTS = {
  // Errors that any command may reply.
  OUT_OF_MEMORY: "-OOM command not allowed when used memory > 'maxmemory'.\r\n",
  WRONG_TYPE: '-WRONGTYPE Operation against a key holding the wrong kind of value\r\n',
  SYNTAX: '-ERR syntax error\r\n',
  NOT_AN_INTEGER: '-ERR value is not an integer or out of range\r\n',
  NOT_A_FLOAT: '-ERR value is not a valid float\r\n',
  NOT_AN_INT32: '-ERR value is out of range, value must between -2147483648 and 2147483647\r\n',
  NO_SUCH_KEY: '-ERR no such key\r\n',
  SAME_OBJECT: '-ERR source and destination objects are the same\r\n',
  DATABASE_OUT_OF_RANGE: '-ERR DB index is out of range\r\n',
  STRING_TOO_LONG: '-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n',

  // Strings.
  OFFSET_OUT_OF_RANGE: '-ERR offset is out of range\r\n',
  INCREMENT_OVERFLOW: '-ERR increment or decrement would overflow\r\n',
  DECREMENT_OVERFLOW: '-ERR decrement would overflow\r\n',
  INCREMENT_NOT_FINITE: '-ERR increment would produce NaN or Infinity\r\n',
  LCS_NOT_STRINGS: '-ERR The specified keys must contain string values\r\n',
  LCS_BOTH: '-ERR If you want both the length and indexes, please just use IDX.\r\n',
  LCS_TOO_LONG: '-ERR String too long for LCS\r\n',
  LCS_MEMORY_LIMIT: '-ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len\r\n',
  LCS_OUT_OF_MEMORY: '-ERR Insufficient memory, failed allocating transient memory for LCS\r\n',
  /** Field names in the reply to LCS IDX. */
  LCS_WORD_MATCHES: '$7\r\nmatches\r\n',
  LCS_WORD_LEN: '$3\r\nlen\r\n',
  WRONG_ARITY_PING: WRONG_ARITY('ping'),

  // Expiration; the command's name is part of the error.
  INVALID_EXPIRE_SET: INVALID_EXPIRE('set'),
  INVALID_EXPIRE_SETEX: INVALID_EXPIRE('setex'),
  INVALID_EXPIRE_PSETEX: INVALID_EXPIRE('psetex'),
  INVALID_EXPIRE_GETEX: INVALID_EXPIRE('getex'),
  INVALID_EXPIRE_EXPIRE: INVALID_EXPIRE('expire'),
  INVALID_EXPIRE_PEXPIRE: INVALID_EXPIRE('pexpire'),
  INVALID_EXPIRE_EXPIREAT: INVALID_EXPIRE('expireat'),
  INVALID_EXPIRE_PEXPIREAT: INVALID_EXPIRE('pexpireat'),
  EXPIRE_NX_AND_OTHERS: '-ERR NX and XX, GT or LT options at the same time are not compatible\r\n',
  EXPIRE_GT_AND_LT: '-ERR GT and LT options at the same time are not compatible\r\n',
  /** A prefix: the option and CR LF follow. */
  UNSUPPORTED_OPTION: '-ERR Unsupported option ',

  // Hashes.
  WRONG_ARITY_HSET: WRONG_ARITY('hset'),
  WRONG_ARITY_HMSET: WRONG_ARITY('hmset'),
  FIELD_NOT_AN_INTEGER: '-ERR hash value is not an integer\r\n',
  FIELD_NOT_A_FLOAT: '-ERR hash value is not a float\r\n',
  VALUE_NOT_FINITE: '-ERR value is NaN or Infinity\r\n',
  FIELDS_MISPLACED: '-ERR Mandatory argument FIELDS is missing or not at the right position\r\n',
  FIELDS_MISSING: '-ERR missing FIELDS argument\r\n',
  FIELDS_TWICE: '-ERR FIELDS keyword specified multiple times\r\n',
  FIELDS_EMPTY: '-ERR FIELDS requires at least numfields and one field argument\r\n',
  FIELDS_TOO_FEW: '-ERR wrong number of arguments\r\n',
  NUMFIELDS_NOT_POSITIVE: '-ERR Number of fields must be a positive integer\r\n',
  NUMFIELDS_MISMATCH: '-ERR The `numfields` parameter must match the number of arguments\r\n',
  NUMFIELDS_INVALID: '-ERR invalid number of fields\r\n',
  NUMFIELDS_INVALID_HEXPIRE: '-ERR Parameter `numFields` should be greater than 0\r\n',
  EXPIRY_NEGATIVE: '-ERR invalid expire time, must be >= 0\r\n',
  EXPIRY_MISSING: '-ERR missing expire time\r\n',
  EXPIRY_TWICE_HGETEX: '-ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified\r\n',
  EXPIRY_TWICE_HSETEX: '-ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified\r\n',
  CONDITION_TWICE_HEXPIRE: '-ERR Multiple condition flags specified\r\n',
  CONDITION_TWICE_HSETEX: '-ERR Only one of FXX or FNX arguments can be specified\r\n',
  WRONG_ARITY_HGETEX: WRONG_ARITY('hgetex'),
  WRONG_ARITY_HSETEX: WRONG_ARITY('hsetex'),
  INVALID_EXPIRE_HEXPIRE: INVALID_EXPIRE('hexpire'),
  INVALID_EXPIRE_HPEXPIRE: INVALID_EXPIRE('hpexpire'),
  INVALID_EXPIRE_HEXPIREAT: INVALID_EXPIRE('hexpireat'),
  INVALID_EXPIRE_HPEXPIREAT: INVALID_EXPIRE('hpexpireat'),
  INVALID_EXPIRE_HGETEX: INVALID_EXPIRE('hgetex'),
  INVALID_EXPIRE_HSETEX: INVALID_EXPIRE('hsetex'),
  /** A prefix: the argument and CR LF follow. */
  UNKNOWN_ARGUMENT: '-ERR unknown argument: ',

  // Bits.
  BIT_OFFSET: '-ERR bit offset is not an integer or out of range\r\n',
  BIT_VALUE: '-ERR bit is not an integer or out of range\r\n',
  BITPOS_BIT: '-ERR The bit argument must be 1 or 0.\r\n',
  BITOP_NOT: '-ERR BITOP NOT must be called with a single source key.\r\n',
  BITFIELD_TYPE:
    '-ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.\r\n',
  BITFIELD_OVERFLOW: '-ERR Invalid OVERFLOW type specified\r\n',
  BITFIELD_RO: '-ERR BITFIELD_RO only supports the GET subcommand\r\n',

  // Sets, and scans and samples of elements.
  NUMKEYS_NOT_POSITIVE: '-ERR numkeys should be greater than 0\r\n',
  NUMKEYS_TOO_LARGE: "-ERR Number of keys can't be greater than number of args\r\n",
  LIMIT_NEGATIVE: "-ERR LIMIT can't be negative\r\n",
  OUT_OF_RANGE: '-ERR value is out of range\r\n',
  NOT_POSITIVE: '-ERR value is out of range, must be positive\r\n',
  NOT_NEGATABLE: '-ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807\r\n',
  SAMPLE_TOO_LARGE: '-ERR value is out of range, the reply would exceed 16777216 elements or 512 MB\r\n',
  NOVALUES_WITHOUT_HASH: '-ERR NOVALUES option can only be used in HSCAN\r\n',

  // Keys and databases.
  INVALID_CURSOR: '-ERR invalid cursor\r\n',
  INVALID_FIRST_DATABASE: '-ERR invalid first DB index\r\n',
  INVALID_SECOND_DATABASE: '-ERR invalid second DB index\r\n',
  LFU_SELECTED: `-ERR An LFU maxmemory policy is selected, idle time not tracked. ${SWITCHED}`,
  LFU_NOT_SELECTED: `-ERR An LFU maxmemory policy is not selected, access frequency not tracked. ${SWITCHED}`,
  SNAPSHOT_UNFINISHED: '-ERR the shard has not finished with its last image\r\n',

  // DUMP and RESTORE.
  BUSY_KEY: '-BUSYKEY Target key name already exists.\r\n',
  INVALID_TTL: '-ERR Invalid TTL value, must be >= 0\r\n',
  INVALID_IDLETIME: '-ERR Invalid IDLETIME value, must be >= 0\r\n',
  INVALID_FREQ: '-ERR Invalid FREQ value, must be >= 0 and <= 255\r\n',
  WRONG_PAYLOAD: '-ERR DUMP payload version or checksum are wrong\r\n',
  DUPLICATE_ELEMENT: '-ERR it is damaged: a hash or set has an element twice\r\n',
  BAD_PAYLOAD: '-ERR Bad data format\r\n',
  NO_LISTS: NO_TYPE('a list'),
  NO_SETS: NO_TYPE('a set whose members expire'),
  NO_SORTED_SETS: NO_TYPE('a sorted set'),
  NO_HASHES: NO_TYPE('a hash with a template or with nested hashes'),
  NEWER_TYPE: '-FEATURELEVEL the type of this value needs a higher feature level\r\n',
  NO_STREAMS: NO_TYPE('a stream'),
  NO_MODULES: NO_TYPE("a module's value"),

  // Success replies.
  OK: '+OK\r\n',
  PONG: '+PONG\r\n',
  EMPTY_BULK: '$0\r\n\r\n',
  EMPTY_ARRAY: '*0\r\n',
  TYPE_NONE: '+none\r\n',
  TYPE_STRING: '+string\r\n',
  TYPE_LIST: '+list\r\n',
  TYPE_SET: '+set\r\n',
  TYPE_ZSET: '+zset\r\n',
  TYPE_HASH: '+hash\r\n',
  TYPE_STREAM: '+stream\r\n',
  ENCODING_INTSET: '$6\r\nintset\r\n',
  ENCODING_LISTPACK: '$8\r\nlistpack\r\n',
  ENCODING_LISTPACK_EX: '$10\r\nlistpackex\r\n',
  ENCODING_HASHTABLE: '$9\r\nhashtable\r\n',
  ENCODING_INT: '$3\r\nint\r\n',
  ENCODING_EMBSTR: '$6\r\nembstr\r\n',
  ENCODING_RAW: '$3\r\nraw\r\n',

  ...MEMCACHED_TEXTS,
} as const satisfies Readonly<Record<string, string>>;

/** u16 offset and u16 length of a text. */
const INDEX_ENTRY = 4;

/** Encodes the TEXTS memory region: a little-endian index of region offsets and lengths, then the texts. */
export function encodeTexts(): Uint8Array {
  return encodeLines(Object.values(TEXTS));
}

export function encodeLines(lines: readonly string[]): Uint8Array {
  const index = lines.length * INDEX_ENTRY;
  const size = lines.reduce((total, line) => total + line.length, index);
  if (size > TEXTS_SIZE) throw new Error(`the texts take ${size} bytes, there is room for ${TEXTS_SIZE}`);
  const region = new Uint8Array(size);
  const view = new DataView(region.buffer);
  let offset = index;
  lines.forEach((line, i) => {
    view.setUint16(i * INDEX_ENTRY, offset, true);
    view.setUint16(i * INDEX_ENTRY + 2, line.length, true);
    region.set(asciiBytes(line), offset);
    offset += line.length;
  });
  return region;
}
