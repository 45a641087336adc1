/**
 * Requests for every writing command of the command table, in all protocols. In a template,
 *
 *   @type    is a new key that holds a value of that type (KEY_MAKERS), and @none one that is missing
 *   @type?   is either of the two
 *   $        is a value of random length, and $json a JSON string
 *   %type    is the DUMP of such a key, %bloom-head the start of a filter's dump, and %functions a FUNCTION DUMP
 */
import { binary } from './memcached-binary.js';

/** The requests that create a key of each type, which is `K` in them. */
export const KEY_MAKERS: Readonly<Record<string, readonly string[]>> = {
  none: [],
  string: ['SET K $'],
  tagged: ['CACHE.SET K $ TAGS one two'],
  number: ['SET K 99'],
  hash: ['HSET K f $ n 1'],
  timed: ['HSETEX K EX 9000 FIELDS 2 f $ n 1'],
  set: ['SADD K a 1 $'],
  list: ['RPUSH K a $ b'],
  zset: ['ZADD K 1 a 2 $ 3 b'],
  geo: ['GEOADD K 13 38 a 13.1 38.1 $'],
  sketch: ['PFADD K a b'],
  stream: ['XADD K 1-1 f $', 'XADD K 2-1 f v', 'XGROUP CREATE K g 0', 'XREADGROUP GROUP g c COUNT 1 STREAMS K >'],
  bloom: ['BF.ADD K a'],
  json: ['JSON.SET K . {"n":1,"s":"","b":true,"a":[1,2,3]}'],
};

const REDIS = `
  SET @string? $ | SET @tagged $ KEEPTTL | SET @string? $ EX 9000 | SET @list $ | SET @string $ KEEPTTL GET
  GETEX @string EX 9000 | GETDEL @string | GETSET @string? $ | SETNX @none $ | SETEX @string? 9000 $
  PSETEX @string? 9000000 $ | MSET @string? $ @string? $ | MSETNX @none $ @none $ | MSETEX 2 @string? $ @tagged $ KEEPTTL
  APPEND @string? $ | APPEND @tagged $ | APPEND @number $ | SETRANGE @string? 300 $ | SETRANGE @tagged 16000 $
  INCR @number? | DECR @number? | INCRBY @number? 1000000000000 | DECRBY @number? 1000000000000
  INCRBYFLOAT @number? 0.123456789 | INCREX @number? BYINT 1000000000 EX 9000 | INCREX @number? BYFLOAT 0.123456789
  SETBIT @string? 9000 1 | SETBIT @tagged 130900 1 | BITOP OR @string? @string @string | BITFIELD @string? SET u8 4000 1
  DEL @string @hash | UNLINK @zset | DELEX @string IFNE x | DELIFEQ @number 99 | DELMATCH nothing:*
  RENAME @string @none | RENAME @hash @string | RENAME @tagged @none | RENAMENX @list @none | MOVE @string 1
  COPY @string @none | COPY @hash @string REPLACE | COPY @tagged @none | COPY @stream @none | COPY @json @none
  EXPIRE @string 9000 | EXPIRE @hash 9000 | PEXPIRE @set 9000000 | EXPIREAT @list 4000000000
  PEXPIREAT @tagged 4000000000000 | PERSIST @string
  RESTORE @none 0 %string | RESTORE @string 9000000 %hash REPLACE | RESTORE @none 0 %zset | RESTORE @none 0 %stream
  RESTORE @none 0 %string MCFLAGS 7 | RESTORE @none 0 %json
  HSET @hash? f $ $ $ | HSETNX @hash? g $ | HMSET @timed? g $ | HDEL @hash f | HGETDEL @hash FIELDS 1 f
  HINCRBY @hash? n 1000000000000 | HINCRBYFLOAT @hash? n 0.123456789 | HEXPIRE @hash 9000 FIELDS 1 f
  HPEXPIRE @hash 9000000 FIELDS 1 n | HEXPIREAT @hash 4000000000 FIELDS 1 f | HPEXPIREAT @hash 4000000000000 FIELDS 1 f
  HPERSIST @timed FIELDS 1 f | HGETEX @hash EX 9000 FIELDS 1 f | HSETEX @hash? EX 9000 FIELDS 1 g $
  SADD @set? $ $ | SREM @set a | SMOVE @set @set? a | SPOP @set 2 | SINTERSTORE @set? @set @set
  SUNIONSTORE @string? @set @set | SDIFFSTORE @none @set @set
  LPUSH @list? $ | RPUSH @list? $ $ | LPUSHX @list $ | RPUSHX @list $ | LPOP @list | RPOP @list 2
  LMPOP 1 @list LEFT | BLPOP @list 0.01 | BRPOP @list 0.01 | BLMPOP 0.01 1 @list RIGHT COUNT 2 | LSET @list 0 $
  LINSERT @list AFTER a $ | LREM @list 1 a | LTRIM @list 1 -1 | LMOVE @list @list? LEFT RIGHT
  BLMOVE @list @list? LEFT RIGHT 0.01 | LMOVEM @list @list? LEFT RIGHT COUNT 2 OBO
  BLMOVEM @list @list? LEFT RIGHT 0.01 COUNT 3 BULK | RPOPLPUSH @list @list? | BRPOPLPUSH @list @list? 0.01
  SORT @list ALPHA STORE @list?
  ZADD @zset? 5 $ | ZINCRBY @zset? 1.5 $ | ZREM @zset a | ZRANGESTORE @zset? @zset 0 -1 | ZREMRANGEBYRANK @zset 0 0
  ZREMRANGEBYSCORE @zset 1 2 | ZREMRANGEBYLEX @zset - + | ZPOPMIN @zset | ZPOPMAX @zset 2 | BZPOPMIN @zset 0.01
  BZPOPMAX @zset 0.01 | ZMPOP 1 @zset MIN | BZMPOP 0.01 1 @zset MAX | ZUNIONSTORE @zset? 2 @zset @set
  ZINTERSTORE @none 2 @zset @zset | ZDIFFSTORE @none 2 @zset @zset
  GEOADD @geo? 13 39 $ | GEOSEARCHSTORE @zset? @geo FROMLONLAT 13 38 BYRADIUS 100 km
  GEORADIUS @geo 13 38 100 km STORE @none | GEORADIUSBYMEMBER @geo a 100 km STOREDIST @none
  PFADD @sketch? $ $ | PFMERGE @sketch? @sketch @sketch | PFDEBUG TODENSE @sketch
  XADD @stream? * f $ | XTRIM @stream MAXLEN 1 | XDEL @stream 1-1 | XDELEX @stream DELREF IDS 1 1-1 | XSETID @stream 9-9
  XREADGROUP GROUP g $ STREAMS @stream > | XACK @stream g 1-1 | XACKDEL @stream g IDS 1 1-1
  XNACK @stream g FAIL IDS 1 1-1 | XCLAIM @stream g $ 0 1-1 | XAUTOCLAIM @stream g other 0 0
  XGROUP CREATE @stream? $ 0 MKSTREAM | XGROUP SETID @stream g 0 | XGROUP DESTROY @stream g
  XGROUP CREATECONSUMER @stream g $ | XGROUP DELCONSUMER @stream g c | XCFGSET @stream IDMP-MAXSIZE 50
  XIDMPRECORD @stream producer item 2-1
  CACHE.SET @tagged? $ EX 9000 STALE 1000 TAGS one three | CACHE.SET @string $ MCFLAGS 3 | CACHE.LEASE @none 9000000 one
  CACHE.BLEASE @none 9000000 10 | CACHE.RELEASE @string 1 | CACHE.INVALIDATE three | CACHE.STALE two
  BF.RESERVE @none 0.01 1000 | BF.ADD @bloom? $ | BF.MADD @bloom? $ $ | BF.INSERT @bloom? ITEMS $
  BF.LOADCHUNK @none 1 %bloom-head
  JSON.SET @json? . $json | JSON.SET @json .t $json | JSON.MSET @json .t $json @none . $json | JSON.MERGE @json .s $json
  JSON.DEL @json .a | JSON.FORGET @json .s | JSON.CLEAR @json .a | JSON.TOGGLE @json .b | JSON.NUMINCRBY @json .n 0.125
  JSON.NUMMULTBY @json .n 1000000 | JSON.STRAPPEND @json .s $json | JSON.ARRAPPEND @json .a $json
  JSON.ARRINSERT @json .a 1 $json | JSON.ARRPOP @json .a | JSON.ARRTRIM @json .a 0 1
  FT.CREATE index PREFIX 1 k SCHEMA f TEXT n NUMERIC | FT.DROPINDEX index
  FUNCTION LOAD REPLACE %library | FUNCTION DELETE library | FUNCTION RESTORE %functions REPLACE | FUNCTION FLUSH
  SWAPDB 2 3 | FLUSHDB | FLUSHALL`;

/** The words of each template. */
export const REDIS_WRITES: readonly (readonly string[])[] = REDIS.trim()
  .split(/\s*[|\n]\s*/)
  .map((template) => template.split(' '));

/** Makes a request for a key. `time` is an expiry in seconds, or 0. */
type MemcachedRequest = (key: string, value: string, time: number) => string | Buffer;

export interface MemcachedWrite {
  /** The name in the command table. */
  readonly command: string;
  /** As in a template. */
  readonly key: string;
  readonly request: MemcachedRequest;
}

const words = (...numbers: number[]): Buffer => Buffer.from(Uint32Array.from(numbers).buffer).swap32();
const store =
  (name: string): MemcachedRequest =>
  (key, value, time) =>
    `${name} ${key} 5 ${time} ${value.length}\r\n${value}\r\n`;
const write = (command: string, key: string, request: MemcachedRequest): MemcachedWrite => ({ command, key, request });

/** Each has exactly one reply. */
export const MEMCACHED_WRITES: readonly MemcachedWrite[] = [
  write('mc|store', '@string?', store('set')),
  write('mc|store', '@none', store('add')),
  write('mc|store', '@tagged', store('replace')),
  write('mc|store', '@string', store('append')),
  write('mc|store', '@tagged', store('prepend')),
  write('mc|gat', '@string', (key) => `gats 9000 ${key}\r\n`),
  write('mc|delete', '@string', (key) => `delete ${key}\r\n`),
  write('mc|delta', '@number', (key) => `incr ${key} 1000000000\r\n`),
  write('mc|touch', '@string', (key) => `touch ${key} 9000\r\n`),
  write('mc|meta|change', '@string?', (key) => `mg ${key} c N9000 T9000\r\n`),
  write('mc|meta|store', '@string?', (key, value, time) => `ms ${key} ${value.length} T${time}\r\n${value}\r\n`),
  write('mc|meta|store', '@string?', (key, value) => `ms ${key} ${value.length} MA N9000\r\n${value}\r\n`),
  write('mc|meta|delete', '@string', (key) => `md ${key} I T9000\r\n`),
  write('mc|meta|delta', '@number?', (key, _, time) => `ma ${key} N${time} J5 D1000000000\r\n`),
  write('mc|binary|store', '@string?', (key, value, time) => binary(0x01, { key, value, extras: words(5, time) })),
  write('mc|binary|store', '@string', (key, value) => binary(0x0e, { key, value })),
  write('mc|binary|gat', '@string', (key) => binary(0x1d, { key, extras: words(9000) })),
  write('mc|binary|delete', '@string', (key) => binary(0x04, { key })),
  write('mc|binary|delta', '@number?', (key, _, time) => binary(0x05, { key, extras: words(1, 0, 0, 7, time) })),
];
