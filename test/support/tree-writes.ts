/** Random writes of lists, sorted sets and streams that need no model. Many depend on what the keys hold. */
import type { Random } from './random.js';

type Words = (string | number)[];

interface TreeSizes {
  /** Elements in a large command. */
  readonly many: number;
  /** Elements are padded to one of these lengths. */
  readonly lengths: readonly number[];
}

export const TREE_TYPES = ['list', 'zset', 'stream'] as const;
const SMALL: TreeSizes = { many: 300, lengths: [0, 0, 0, 0, 70, 0, 0, 0, 0, 0, 600] };

/** The arguments for one command. */
class Draw {
  readonly random: Random;
  readonly count: number;
  readonly #names: readonly string[];
  readonly #lengths: readonly number[];

  constructor(random: Random, names: readonly string[], { many, lengths }: TreeSizes) {
    this.random = random;
    this.count = random.between(1, random.chance(0.2) ? many : 8);
    this.#names = names;
    this.#lengths = lengths;
  }

  key = (type: string): string => `${type}:${this.random.pick(this.#names)}`;
  number = (): number => this.random.below(this.count + 10);
  /** One of the alternatives, split into words. */
  oneOf = (...texts: string[]): Words => this.random.pick(texts).split(' ').filter(Boolean);
  several = (words: () => Words): Words => Array.from({ length: this.count }, words).flat();
  element = (): string => {
    const n = this.number();
    return `${n}`.padStart(this.#lengths[n % this.#lengths.length] as number, '0');
  };
}

function listWrite({ random, count, key, number, oneOf, several, element }: Draw): Words {
  const [list, other] = [key('list'), key('list')];
  const side = () => random.pick(['LEFT', 'RIGHT']);
  if (random.chance(0.3)) return [...oneOf('LPUSH', 'RPUSH', 'RPUSH', 'LPUSHX'), list, ...several(() => [element()])];
  const sort = [
    ...['SORT', key(random.pick(['list', 'zset', 'set']))],
    ...oneOf('', 'ALPHA', 'DESC', 'BY nosort', 'BY key:* ALPHA', 'GET # GET key:*'),
  ];
  return random.pick<Words>([
    [...oneOf('LPOP', 'RPOP'), list, ...oneOf('', `${count}`)],
    ['LMPOP', 2, list, other, side(), 'COUNT', count],
    ['LMOVE', list, other, side(), side()],
    ['LMOVEM', list, other, side(), side(), ...oneOf('COUNT', 'EXACTLY'), count, ...oneOf('OBO', 'BULK')],
    ['LSET', list, number() - 5, element()],
    ['LINSERT', list, ...oneOf('BEFORE', 'AFTER'), element(), element()],
    ['LREM', list, random.between(-2, 2), element()],
    ['LTRIM', list, number() >> 1, -count],
    [...sort, 'LIMIT', 1, 4 * count, 'STORE', list],
  ]);
}

function sortedSetWrite({ random, count, key, number, oneOf, several, element }: Draw): Words {
  const [zset, other, source] = [key('zset'), key('zset'), key(random.pick(['zset', 'set']))];
  const from = number();
  // Sums of tenths depend on the order of addition.
  const pair = () => [number() / 10, element()];
  if (random.chance(0.35)) return ['ZADD', zset, ...oneOf('', '', 'NX', 'XX', 'GT CH', 'LT'), ...several(pair)];
  const combine = oneOf('', 'WEIGHTS 0.1 -0.7 0.3', 'AGGREGATE MIN', 'AGGREGATE COUNT');
  const nearby = ['FROMLONLAT', 1, 1, 'BYRADIUS', 20_000, 'km', 'COUNT', count];
  return random.pick<() => Words>([
    () => ['ZINCRBY', zset, ...pair()],
    () => ['ZREM', zset, ...several(() => [element()])],
    () => [...oneOf('ZPOPMIN', 'ZPOPMAX'), zset, count],
    () => ['ZMPOP', 2, zset, other, ...oneOf('MIN', 'MAX')],
    () => ['ZREMRANGEBYRANK', zset, from, from + count],
    () => ['ZREMRANGEBYSCORE', zset, from / 10, (from + count) / 10],
    // With unequal scores the range is unspecified, but replicas must still agree.
    () => ['ZREMRANGEBYLEX', zset, `[${element()}`, `(${element()}`],
    () => ['ZRANGESTORE', zset, other, ...oneOf('1 -2', '+inf (0.2 BYSCORE REV', '[1 + BYLEX')],
    () => [...oneOf('ZUNIONSTORE', 'ZUNIONSTORE', 'ZINTERSTORE'), zset, 3, zset, other, source, ...combine],
    () => ['ZDIFFSTORE', zset, 2, other, source],
    () => ['GEOADD', zset, ...several(() => [number() % 7, number() % 5, element()])],
    () => ['GEOSEARCHSTORE', zset, other, ...nearby, ...oneOf('', 'ANY', 'STOREDIST')],
  ])();
}

function streamWrite({ random, count, key, number, oneOf, element }: Draw): Words {
  const [stream, group, consumer] = [key('stream'), random.pick(['g', 'g', 'h']), `c${random.below(3)}`];
  const ids = Array.from({ length: 4 }, () => `1-${number()}`);
  const policy = oneOf('', 'DELREF', 'ACKED');
  const trim = [...oneOf(`MAXLEN ${3 * count}`, `MAXLEN ~ ${count}`, `MINID ~ ${ids[0]}`), ...policy];
  if (random.chance(0.4)) {
    // Most IDs are predictable, so that other commands can name them.
    const id = random.chance(0.02) ? '*' : '1-*';
    return ['XADD', stream, ...(random.chance(0.1) ? trim : []), id, ...oneOf('f', 'f', 'a 1 b'), element()];
  }
  const idle = random.pick([0, 20]);
  const read = ['XREADGROUP', 'GROUP', group, consumer, 'COUNT', count];
  return random.pick<Words>([
    ['XGROUP', 'CREATE', stream, group, 0, 'MKSTREAM'],
    ['XGROUP', ...oneOf('CREATE', 'SETID'), stream, group, ...oneOf('0', '$')],
    ['XGROUP', ...oneOf('CREATECONSUMER', 'DELCONSUMER'), stream, group, consumer],
    [...read, 'STREAMS', stream, '>'],
    [...read, ...oneOf('', 'NOACK', `CLAIM ${idle}`), 'STREAMS', stream, key('stream'), '>', ...oneOf('>', '0')],
    ['XACK', stream, group, ...ids],
    ['XNACK', stream, group, ...oneOf('SILENT', 'FAIL', 'FATAL'), 'IDS', ids.length, ...ids],
    ['XCLAIM', stream, group, consumer, idle, ...ids, ...oneOf('', 'FORCE', 'IDLE 50 JUSTID')],
    ['XAUTOCLAIM', stream, group, consumer, idle, 0, 'COUNT', count],
    [...oneOf(`XDELEX ${stream}`, `XACKDEL ${stream} ${group}`), ...policy, 'IDS', ids.length, ...ids],
    random.chance(0.2) ? ['XGROUP', 'DESTROY', stream, group] : ['XTRIM', stream, ...trim],
  ]);
}

/** A write of the keys `TYPE:NAME`. It may also read `set:NAME` and `key:NUMBER`, and may be refused. */
export function treeWrite(random: Random, names: readonly string[], sizes = SMALL): Words {
  const draw = new Draw(random, names, sizes);
  if (random.chance(0.96)) return random.pick([listWrite, sortedSetWrite, streamWrite])(draw);
  const type = random.pick(TREE_TYPES);
  const keys = [draw.key(type), draw.key(type)];
  return random.chance(0.7) ? ['COPY', ...keys, 'REPLACE'] : ['RENAME', ...keys];
}

/** The errors that `treeWrite` may cause. */
export const TREE_REFUSAL =
  /^-(NOGROUP|BUSYGROUP|ERR (no such key|index out|source and|One or more scores|The ID specified|The XGROUP))/;

/** A request that shows all of a key. */
export function treeRead(key: string, type = key.split(':')[0]): Words {
  if (type === 'list') return ['LRANGE', key, 0, -1];
  return type === 'zset' ? ['ZRANGE', key, 0, -1, 'WITHSCORES'] : ['XINFO', 'STREAM', key, 'FULL', 'COUNT', 0];
}
