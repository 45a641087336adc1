/** Draws pipelines of commands, transactions and scripts over a few keys. Each has one right list of replies. */
import type { Random } from '../../support/random.js';
import type { Word } from '../../support/raw-client.js';

export type Words = Word[];

export const SLOTS = 12;
const KINDS = ['string', 'count', 'list', 'hash', 'set', 'zset', 'geo', 'hll', 'stream', 'json'] as const;
export type Kind = (typeof KINDS)[number];
export const KEYS = KINDS.flatMap((kind) => Array.from({ length: SLOTS }, (_, i) => `${kind}:{${i}}`));

/** Calls the commands in its arguments, each of which follows its number of words. */
export const CALL_ALL = (call: string) => `local out, at = {}, 1
while at <= #ARGV do
  local words = tonumber(ARGV[at])
  out[#out + 1] = redis.${call}(unpack(ARGV, at + 1, at + words))
  at = at + words + 1
end
return out`;
const SWEEP = `local cursor, gone = '0', 0
repeat
  local page = redis.call('SCAN', cursor, 'MATCH', ARGV[1])
  for _, key in ipairs(page[2]) do gone = gone + redis.call('DEL', key) end
  cursor = page[1]
until cursor == '0'
return gone`;
const LIST = "local keys = redis.call('KEYS', ARGV[1]) table.sort(keys) return keys";
const COUNT_ALL = "local sum = 0 for i = 1, #KEYS do sum = sum + redis.call('INCR', KEYS[i]) end return sum";
/** Whether it leaves its slot depends on the data. */
const SOMETIMES =
  "local n = redis.call('INCR', KEYS[1]) if n % 3 == 0 then return redis.call('INCR', ARGV[1]) end return n";
export const LIBRARY = `#!lua name=fuzz\nredis.register_function('all', function(KEYS, ARGV) ${CALL_ALL('pcall')} end)`;

/**
 * A request for each command that takes several keys. `@type` is a key, and `#` a small number. No reply may depend on the
 * order within a set, and no command here waits.
 */
export const ON_SEVERAL_KEYS =
  `MSETNX @string # @string #, MSETEX 2 @string # @string # NX EX 100000, MSETEX 2 @string # @count # KEEPTTL,
  LCS @count @count IDX, BITOP XOR @count @count @count, TOUCH @list @set, UNLINK @set @zset @geo @hll,
  RENAME @string @string, RENAME @hash @hash, RENAME @stream @stream, RENAMENX @list @list, RENAME @json @json,
  COPY @count @count, COPY @string @string REPLACE, COPY @zset @zset REPLACE,
  SMOVE @set @set #, SINTER @set @set, SUNION @set @set, SDIFF @set @set, SINTERCARD 2 @set @set, SUNIONCARD 2 @set @set,
  SDIFFCARD 2 @set @set, SINTERSTORE @set @set @set, SUNIONSTORE @set @set @set, SDIFFSTORE @set @set @set,
  LMOVE @list @list LEFT RIGHT, LMOVE @list @list RIGHT UP, RPOPLPUSH @list @list, LMOVEM @list @list LEFT LEFT COUNT 2 OBO,
  LMPOP 3 @list @list @list RIGHT COUNT 2, SORT @list ALPHA STORE @list, ZMPOP 2 @zset @zset MIN,
  ZUNION 2 @zset @set WITHSCORES, ZINTER 2 @zset @zset, ZDIFF 2 @zset @zset, ZINTERCARD 2 @zset @zset,
  ZUNIONSTORE @zset 2 @zset @zset AGGREGATE MAX, ZINTERSTORE @zset 2 @zset @zset, ZDIFFSTORE @zset 2 @zset @zset,
  ZRANGESTORE @zset @zset 0 1, PFCOUNT @hll @hll, PFMERGE @hll @hll @hll,
  GEOSEARCHSTORE @geo @geo FROMLONLAT 0 0 BYRADIUS 300 km, GEORADIUS @geo 0 0 300 km STORE @geo,
  GEORADIUSBYMEMBER @geo # 300 km STOREDIST @zset, JSON.MGET @json @json $,
  XREAD COUNT 2 STREAMS @stream @stream 0 #, XREAD MAXCOUNT 2 STREAMS @stream @stream 0 0,
  XREADGROUP GROUP g c COUNT 1 NOACK STREAMS @stream @stream > >`.split(/,\s+/);
/** These do not wait within a transaction or script. */
export const BLOCKING =
  `BLPOP @list @list 0, BRPOP @list @list @list 0, BLMOVE @list @list LEFT LEFT 0, BRPOPLPUSH @list @list 0,
  BLMOVEM @list @list RIGHT LEFT 0, BLMPOP 0 2 @list @list LEFT, BZPOPMIN @zset @zset 0, BZPOPMAX @zset @zset 0,
  BZMPOP 0 2 @zset @zset MAX COUNT 2, BLPOP @list @list -1`.split(/,\s+/);
const FILLS = `SADD @set #, SADD @set #, ZADD @zset # #, GEOADD @geo # # #, PFADD @hll #, XADD @stream 1-* field #,
  XGROUP CREATE @stream g 0 MKSTREAM, JSON.SET @json $ #, RPUSH @list # #`.split(/,\s+/);

export class Requests {
  readonly #random: Random;
  /** While it is set, all keys are in this slot. */
  #slot: number | undefined;

  constructor(random: Random) {
    this.#random = random;
  }

  pipeline(): Words[] {
    return this.#some(1, 25, () => {
      this.#slot = this.#random.chance(0.25) ? this.#random.below(SLOTS) : undefined;
      return this.#one<Words[]>(
        [8, () => [this.#command()]],
        [1, () => this.#some(1, 3, () => ['CACHE.INVALIDATE', this.#tag()])],
        [2, () => [this.#script()]],
        [3, () => [['MULTI'], ...this.#queued(), [this.#random.chance(0.03) ? 'DISCARD' : 'EXEC']]],
      );
    }).flat();
  }

  #one<T>(...choices: [weight: number, make: () => T][]): T {
    return this.#random.pick(choices.flatMap(([weight, make]) => Array<() => T>(weight).fill(make)))();
  }

  #some<T>(least: number, most: number, make: () => T): T[] {
    return Array.from({ length: this.#random.between(least, most) }, make);
  }

  /** Now and then it has another type than the command wants. */
  #key(kind: Kind): string {
    return `${this.#random.chance(0.02) ? this.#random.pick(KINDS) : kind}:{${this.#slot ?? this.#random.below(SLOTS)}}`;
  }

  #filled(templates: readonly string[]): Words {
    const fill = (word: string): Word =>
      word[0] === '@' ? this.#key(word.slice(1) as Kind) : word === '#' ? this.#random.below(4) : word;
    return this.#random.pick(templates).split(' ').map(fill);
  }

  #tag(): string {
    return `tag${this.#random.below(4)}`;
  }

  #value(): string {
    const length = this.#one([200, () => 0], [8, () => 40_000], [1, () => 150_000], [1, () => 600_000]);
    return `v${this.#random.word()}`.padEnd(length, '.');
  }

  #command(): Words {
    const anyKeys = () => this.#some(1, 6, () => this.#key(this.#random.pick(KINDS)));
    return this.#one<Words>(
      [12, () => ['SET', this.#key('string'), this.#value()]],
      [12, () => ['CACHE.SET', this.#key('string'), this.#value(), 'TAGS', this.#tag()]],
      [16, () => ['GET', this.#key('string')]],
      [16, () => ['INCR', this.#key('count')]],
      [6, () => ['RPUSH', this.#key('list'), this.#random.word()]],
      [4, () => ['LPOP', this.#key('list')]],
      [4, () => ['HINCRBY', this.#key('hash'), 'field', 2]],
      [4, () => ['HGETALL', this.#key('hash')]],
      [12, () => ['MGET', ...anyKeys()]],
      [8, () => ['MSET', ...this.#some(1, 5, () => [this.#key('string'), this.#value()]).flat()]],
      [8, () => [this.#random.pick(['DEL', 'EXISTS']), ...anyKeys()]],
      [30, () => this.#filled(FILLS)],
      [25, () => this.#filled(ON_SEVERAL_KEYS)],
      [2, () => ['CACHE.INVALIDATE', this.#tag()]],
      [2, () => this.#random.pick([['PING'], ['PUBLISH', 'channel', 'message']])],
      [2, () => ['SELECT', Number(this.#random.chance(0.2))]],
      [1, () => (this.#random.chance(0.1) ? [this.#random.pick(['FLUSHDB', 'FLUSHALL'])] : ['ECHO', 'text'])],
    );
  }

  #inUnit(): Words {
    return this.#random.chance(0.08) ? this.#filled(BLOCKING) : this.#command();
  }

  #queued(): Words[] {
    const counted = (key: string) => [
      ['INCR', key],
      ['EXPIRE', key, 100_000],
    ];
    return this.#one<Words[]>(
      [5, () => this.#some(0, 6, () => (this.#random.chance(0.12) ? this.#script() : this.#inUnit()))],
      [1, () => this.#some(1, 2, () => this.#script())],
      [1, () => [['SELECT', Number(this.#random.chance(0.2))]]],
      [2, () => this.#some(5, 20, () => ['SET', this.#key('string'), this.#value()])],
      [2, () => this.#some(5, 20, () => counted(this.#key('count'))).flat()],
    );
  }

  #script(): Words {
    const counted = (words: Words) => [words.length, ...words];
    const declared = (least: number) => counted(this.#some(least, 2, () => this.#key('count')));
    const calls = () => this.#some(0, 5, () => counted(this.#inUnit())).flat();
    return this.#one<Words>(
      [6, () => ['EVAL', CALL_ALL(this.#random.pick(['call', 'pcall'])), ...declared(0), ...calls()]],
      [2, () => ['FCALL', 'all', ...declared(0), ...calls()]],
      [4, () => ['EVAL', COUNT_ALL, ...declared(1)]],
      [3, () => ['EVAL', SOMETIMES, 1, this.#key('count'), this.#key('count')]],
      [1, () => ['EVAL', this.#random.pick([SWEEP, LIST]), 0, `${this.#random.pick(KINDS)}:*`]],
    );
  }
}
