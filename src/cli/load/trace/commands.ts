/**
 * Turns Redis commands into requests. Only the commands listed here are replayed: they work on keys, and never block.
 * So no trace can reconfigure, empty or stop a server. A script is replayed by the commands that it has called.
 */
import { type Action, type RequestSink, scaledMs, type TraceRequest, UNKNOWN_SIZE } from './request.js';

type Keys = (words: readonly string[]) => readonly string[];

const first: Keys = (words) => words.slice(1, 2);
const firstTwo: Keys = (words) => words.slice(1, 3);
const all: Keys = (words) => words.slice(1);
const afterOne: Keys = (words) => words.slice(2);
const second: Keys = (words) => words.slice(2, 3);
const everyOther: Keys = (words) => words.filter((_, i) => i % 2 === 1);
const counted: Keys = (words) => words.slice(2, 2 + Number(words[1]));
const firstAndCounted: Keys = (words) => [...first(words), ...counted(words.slice(1))];

const GROUPS: readonly (readonly [Action, Keys, string])[] = [
  ['get', first, 'get getex'],
  ['set', first, 'set setex psetex setnx getset'],
  ['delete', all, 'del unlink'],
  ['delete', first, 'getdel delex delifeq'],
  ['expire', first, 'expire pexpire expireat pexpireat persist'],
  ['inspect', all, 'exists touch pfcount sdiff sinter sunion'],
  [
    'inspect',
    first,
    'ttl pttl expiretime pexpiretime type dump strlen getrange substr getbit bitcount bitpos bitfield_ro',
  ],
  ['inspect', counted, 'sintercard zdiff zinter zintercard zunion'],
  ['inspect', firstTwo, 'lcs'],
  ['change', everyOther, 'mset msetnx'],
  ['change', firstTwo, 'rename renamenx lmove rpoplpush smove zrangestore geosearchstore'],
  ['change', all, 'pfmerge sdiffstore sinterstore sunionstore'],
  ['change', afterOne, 'bitop'],
  ['change', second, 'xgroup'],
  ['change', counted, 'lmpop zmpop'],
  ['change', firstAndCounted, 'zdiffstore zinterstore zunionstore'],
  [
    'change',
    first,
    `append incr incrby incrbyfloat decr decrby setrange setbit bitfield pfadd sort_ro
    hdel hexists hget hgetall hgetdel hincrby hincrbyfloat hkeys hlen hmget hmset hrandfield hscan hset hsetnx hstrlen
    hvals hexpire hpexpire hexpireat hpexpireat hpersist httl hpttl hexpiretime hpexpiretime hgetex hsetex
    lindex linsert llen lpop lpos lpush lpushx lrange lrem lset ltrim rpop rpush rpushx
    sadd scard sismember smembers smismember spop srandmember srem sscan
    zadd zcard zcount zincrby zlexcount zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrank zrem
    zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore
    geoadd geodist geohash geopos geosearch georadius_ro georadiusbymember_ro
    xack xadd xautoclaim xclaim xdel xlen xpending xrange xrevrange xtrim
    json.arrappend json.arrindex json.arrinsert json.arrlen json.arrpop json.arrtrim json.clear json.del json.forget
    json.get json.merge json.numincrby json.objkeys json.objlen json.set json.strappend json.strlen json.toggle json.type
    bf.add bf.card bf.exists bf.info bf.insert bf.madd bf.mexists bf.reserve`,
  ],
];
const COMMANDS: ReadonlyMap<string, readonly [Action, Keys]> = new Map(
  GROUPS.flatMap(([action, keys, names]) => names.split(/\s+/).map((name) => [name, [action, keys]] as const)),
);

/** A word that announces an expiry, and the one for relative milliseconds that replaces it. */
interface ExpiryWord {
  readonly perSecond: number;
  readonly isAbsolute: boolean;
  readonly relative: string;
}

function expiryWords(relative: string, names: readonly string[]): [string, ExpiryWord][] {
  return names.map((name, i) => [name, { perSecond: i % 2 === 0 ? 1 : 1000, isAbsolute: i >= 2, relative }]);
}

/** These have the expiry after the key. */
const EXPIRY_COMMANDS = new Map([
  ...expiryWords('PSETEX', ['setex', 'psetex']),
  ...expiryWords('PEXPIRE', ['expire', 'pexpire', 'expireat', 'pexpireat']),
  ...expiryWords('HPEXPIRE', ['hexpire', 'hpexpire', 'hexpireat', 'hpexpireat']),
]);
const EXPIRY_OPTIONS = new Map(expiryWords('PX', ['ex', 'px', 'exat', 'pxat']));
/** The index of the first option of each command that may have one of those. */
const OPTIONS_FROM: ReadonlyMap<string, number> = new Map([
  ['set', 3],
  ['getex', 2],
  ['hgetex', 2],
  ['hsetex', 2],
]);

type Origin = Pick<TraceRequest, 'line' | 'time' | 'database' | 'weight'>;

export function addCommand(words: string[], origin: Origin, speed: number, sink: RequestSink): void {
  const { line, time, database, weight } = origin;
  const name = (words[0] ?? '').toLowerCase();
  if (name === 'mget') {
    // Each key hits or misses by itself.
    for (const key of all(words)) addCommand(['GET', key], { ...origin, weight: key.length }, speed, sink);
    return;
  }
  const [action, keysOf] = COMMANDS.get(name) ?? [];
  const found = keysOf?.(words) ?? [];
  if (action === undefined || found.length === 0) {
    sink.skip(name.toUpperCase());
    return;
  }
  const keys = found.length === 1 ? found : [...new Set(found)];
  const ttl = rewriteExpiry(name, words, time, speed);
  const value = action === 'set' ? words[name.endsWith('setex') ? 3 : 2] : undefined;
  // Random bytes cannot stand in for a counter.
  const size = value === undefined || /^-?\d{1,19}$/.test(value) ? UNKNOWN_SIZE : value.length;
  sink.add({ line, time, action, keys, database, size, ttl, words, weight });
}

/** Makes a command's expiry relative, since the recorded clock is past, and scales it. Returns it in seconds, or 0. */
function rewriteExpiry(name: string, words: string[], time: number, speed: number): number {
  let expiry = EXPIRY_COMMANDS.get(name);
  let at = 0;
  for (let i = OPTIONS_FROM.get(name) ?? words.length; expiry === undefined && i < words.length; i++) {
    const option = (words[i] as string).toLowerCase();
    if (option === 'fields') break;
    expiry = EXPIRY_OPTIONS.get(option);
    at = i;
  }
  const numberAt = at === 0 ? 2 : at + 1;
  const number = Number(words[numberAt]);
  if (expiry === undefined || !Number.isSafeInteger(number)) return 0;
  const given = number / expiry.perSecond;
  // A time that was already past becomes the shortest TTL.
  const ttl = Math.max(expiry.isAbsolute ? given - time : given, Number.MIN_VALUE);
  if (expiry.isAbsolute || (speed !== 1 && number > 0)) {
    words[at] = expiry.relative;
    words[numberAt] = String(scaledMs(ttl, speed));
  }
  return ttl;
}
