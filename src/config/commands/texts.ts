/**
 * The engine's constant replies, numbered by position (generated/texts.ts has a constant for each). Error texts are
 * Redis's, because clients and tests compare them. Those of one data type are in texts/.
 */

import { TEXTS_SIZE } from '../../engine/layout/memory.js';
import { asciiBytes } from './ascii.js';
import { BIN_TEXTS } from './texts/bins.js';
import { BIT_TEXTS } from './texts/bits.js';
import { BLOCKING_TEXTS } from './texts/blocking.js';
import { BLOOM_TEXTS } from './texts/bloom.js';
import { CACHE_TEXTS } from './texts/cache.js';
import { GEO_TEXTS } from './texts/geo.js';
import { HASH_TEXTS } from './texts/hashes.js';
import { JSON_TEXTS } from './texts/json.js';
import { LIST_TEXTS } from './texts/lists.js';
import { MEMCACHED_TEXTS } from './texts/memcached.js';
import { MEMORY_TEXTS } from './texts/memory.js';
import { PAYLOAD_TEXTS } from './texts/payloads.js';
import { SEARCH_TEXTS } from './texts/search.js';
import { SET_TEXTS } from './texts/sets.js';
import { SORTED_SET_ALGEBRA_TEXTS } from './texts/sorted-set-algebra.js';
import { SORTED_SET_TEXTS } from './texts/sorted-sets.js';
import { STREAM_TEXTS } from './texts/streams.js';
import { STRING_TEXTS } from './texts/strings.js';
import { INVALID_EXPIRE } from './texts/templates.js';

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

  // Keys and databases.
  INVALID_CURSOR: '-ERR invalid cursor\r\n',
  INVALID_FIRST_DATABASE: '-ERR invalid first DB index\r\n',
  INVALID_SECOND_DATABASE: '-ERR invalid second DB index\r\n',
  LFU_SELECTED: `-ERR An LFU maxmemory policy is selected, idle time not tracked. ${SWITCHED}`,
  LFU_NOT_SELECTED: `-ERR An LFU maxmemory policy is not selected, access frequency not tracked. ${SWITCHED}`,
  SNAPSHOT_UNFINISHED: '-ERR the shard has not finished with its last snapshot\r\n',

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
  ENCODING_QUICKLIST: '$9\r\nquicklist\r\n',
  ENCODING_SKIPLIST: '$8\r\nskiplist\r\n',
  ENCODING_STREAM: '$6\r\nstream\r\n',
  ENCODING_INT: '$3\r\nint\r\n',
  ENCODING_EMBSTR: '$6\r\nembstr\r\n',
  ENCODING_RAW: '$3\r\nraw\r\n',

  ...MEMORY_TEXTS,
  ...STRING_TEXTS,
  ...BIT_TEXTS,
  ...HASH_TEXTS,
  ...SET_TEXTS,
  ...LIST_TEXTS,
  ...SORTED_SET_TEXTS,
  ...SORTED_SET_ALGEBRA_TEXTS,
  ...GEO_TEXTS,
  ...STREAM_TEXTS,
  ...BLOOM_TEXTS,
  ...SEARCH_TEXTS,
  ...JSON_TEXTS,
  ...BLOCKING_TEXTS,
  ...PAYLOAD_TEXTS,
  ...MEMCACHED_TEXTS,
  ...BIN_TEXTS,
  ...CACHE_TEXTS,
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
