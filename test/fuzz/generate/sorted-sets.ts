/** Sorted set commands. */
import type { Arg } from '../../support/resp.js';
import { type Scored, SortedSet } from '../model/sorted-set.js';
import type { Tools, Weighted } from './command.js';
import { ALL_ELEMENTS, keyed, keyOf, namesFor, sampleCount } from './elements.js';

type Order = 'RANK' | 'SCORE' | 'LEX';

const CONDITIONS = [[], [], [], [], ['NX'], ['XX'], ['GT'], ['LT'], ['XX', 'GT']];

function stored({ model }: Tools, key: string): readonly Scored[] {
  const tree = model.peek(key)?.tree;
  return tree instanceof SortedSet ? tree.members : [];
}

function sometimes<Words extends Arg[]>({ random }: Tools, ...words: Words): Words[number][] {
  return random.chance(0.4) ? words : [];
}

function members(tools: Tools, key: string, count = tools.values.elementCount()): string[] {
  const all = stored(tools, key);
  if (all.length === 0 || tools.random.chance(0.5)) return namesFor(tools, key, count).slice(0, count);
  return Array.from({ length: Math.min(count, 2 * all.length) }, () => tools.random.pick(all)[0]);
}

function score({ random }: Tools): string {
  if (random.chance(0.04)) return random.pick(['inf', '+inf', '-inf', '0.1', '5e-324', '-1.7e308', '1e20']);
  const range = random.pick([4, 4000]);
  return String(random.between(-range, range) / 4);
}

function zadd(tools: Tools, key: string): Arg[] {
  const { random } = tools;
  const options = [...random.pick(CONDITIONS), ...sometimes(tools, 'CH')];
  if (random.chance(0.1)) return [...options, 'INCR', score(tools), ...members(tools, key, 1)];
  const isLexical = stored(tools, key).every(([, x]) => x === 0) && random.chance(0.6);
  const pairs = members(tools, key).flatMap((member) => [isLexical ? 0 : score(tools), member]);
  return [...options, ...pairs, ...(random.chance(0.03) ? ['nan', 'last'] : [])];
}

function bounds(tools: Tools, key: string, order: Order, isReversed = false): Arg[] {
  const { random } = tools;
  const size = stored(tools, key).length + 2;
  const bound = (): Arg => {
    if (order === 'RANK') return random.between(-size, size);
    return order === 'SCORE' ? random.pick(['', '(']) + score(tools) : random.pick(['[', '(']) + members(tools, key, 1);
  };
  const ends = { RANK: [0, -1], SCORE: ['-inf', '+inf'], LEX: ['-', '+'] }[order];
  return (isReversed && order !== 'RANK' ? ends.toReversed() : ends).map((end) => (random.chance(0.4) ? end : bound()));
}

/** Bounds, and perhaps a LIMIT. */
function range(tools: Tools, key: string, order: Order, isReversed: boolean): Arg[] {
  const { random, values } = tools;
  const limit = order === 'RANK' ? [] : sometimes(tools, 'LIMIT', random.between(-1, 6), values.elementCount() - 2);
  return [...bounds(tools, key, order, isReversed), ...limit];
}

function ranges(order: Order): Weighted {
  const suffix = order === 'RANK' ? '' : `BY${order}`;
  const scores = (tools: Tools) => (order === 'LEX' ? [] : sometimes(tools, 'WITHSCORES'));
  const general = (tools: Tools, key: string) => {
    const reversal = sometimes(tools, 'REV');
    return [...range(tools, key, order, reversal.length > 0), ...reversal, ...(suffix ? [suffix] : [])];
  };
  const store = (tools: Tools) => {
    const source = keyOf(tools, 'zset');
    return ['ZRANGESTORE', tools.values.key(), source, ...general(tools, source)];
  };
  return [
    [2, keyed('zset', ['ZRANGE'], (tools, key) => [...general(tools, key), ...scores(tools)])],
    [1, keyed('zset', [`ZRANGE${suffix}`], (tools, key) => [...range(tools, key, order, false), ...scores(tools)])],
    [1, keyed('zset', [`ZREVRANGE${suffix}`], (tools, key) => [...range(tools, key, order, true), ...scores(tools)])],
    [2, keyed('zset', [`ZREMRANGEBY${order}`], (tools, key) => bounds(tools, key, order))],
    [2, store],
  ];
}

/** With an exact model, it chooses a blocking form whenever that will not wait. */
export function popFromAny(tools: Tools, isModelExact = false): Arg[] {
  const { random, values, model } = tools;
  const missing = values.keys(4).filter((key) => model.peek(key) === undefined);
  const keys = [...missing, keyOf(tools, 'zset'), ...sometimes(tools, values.key())];
  const end = random.pick(['MIN', 'MAX']);
  const rest = [keys.length, ...keys, end, ...sometimes(tools, 'COUNT', values.elementCount())];
  if (!isModelExact || keys.every((key) => model.peek(key) === undefined)) return ['ZMPOP', ...rest];
  return random.chance(0.5) ? ['BZMPOP', 0, ...rest] : [`BZPOP${end}`, ...keys, 0];
}

function rank(tools: Tools, key: string): Arg[] {
  return [...members(tools, key, 1), ...sometimes(tools, 'WITHSCORE')];
}

export const SORTED_SETS: Weighted = [
  [30, keyed('zset', ['ZADD'], zadd)],
  [4, keyed('zset', ['ZINCRBY'], (tools, key) => [score(tools), ...members(tools, key, 1)])],
  [8, keyed('zset', ['ZREM', 'ZMSCORE'], members)],
  [2, keyed('zset', ['ZSCORE'], (tools, key) => members(tools, key, 1))],
  [3, keyed('zset', ['ZRANK', 'ZREVRANK'], rank)],
  [4, keyed('zset', ['ZCARD', 'ZRANDMEMBER', 'ZPOPMIN', 'ZPOPMAX'])],
  [3, keyed('zset', ['ZPOPMIN', 'ZPOPMAX'], ({ values }) => [values.elementCount() - 1])],
  [5, popFromAny],
  [1, keyed('zset', ['ZCOUNT'], (tools, key) => bounds(tools, key, 'SCORE'))],
  [1, keyed('zset', ['ZLEXCOUNT'], (tools, key) => bounds(tools, key, 'LEX'))],
  [2, keyed('zset', ['ZRANDMEMBER'], (tools) => [sampleCount(tools), ...sometimes(tools, 'WITHSCORES')])],
  [2, keyed('zset', ['ZSCAN'], () => [0, 'COUNT', ALL_ELEMENTS])],
  ...ranges('RANK'),
  ...ranges('SCORE'),
  ...ranges('LEX'),
];
