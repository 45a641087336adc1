/** The embedded client's methods for sorted sets. Scores are numbers, and may be infinite. */

import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { ListMethods } from './list-methods.js';
import { checkOptionNames, type OptionNames } from './option-names.js';
import {
  countedKeys,
  type Key,
  type Keys,
  keyWords,
  type MatchOptions,
  optionWords,
  pairsOf,
  pairWords,
  timeoutSeconds,
  type Value,
  type WaitOptions,
} from './words.js';

export type Scored = [member: string, score: number];
/** Members with their scores: an object, a `Map` or an array of pairs. */
export type Scores = Readonly<Record<string, number>> | Iterable<readonly [Key, number]>;
/** An end of a range: a rank or a score, or Redis's notation such as `(5`, `[a` and `+`. */
export type Bound = number | Key;

export interface ScoreOptions {
  readonly onlyIf?: 'new' | 'existing';
  /** Changes an existing member's score only in this direction. */
  readonly onlyTo?: 'higher' | 'lower';
}

export interface RangeOptions {
  /** What the bounds are; ranks by default. */
  readonly by?: 'rank' | 'score' | 'lex';
  /** From the highest score down. Bounds other than ranks then have the higher one first. */
  readonly reverse?: boolean;
  /** These two are not for ranks. */
  readonly offset?: number;
  readonly count?: number;
}

export interface CombineOptions {
  /** A factor for each key's scores. */
  readonly weights?: readonly number[];
  readonly aggregate?: 'sum' | 'min' | 'max' | 'count';
}

const CONDITIONS = { new: 'NX', existing: 'XX', higher: 'GT', lower: 'LT' } as const;

const SCORE_OPTIONS: OptionNames<ScoreOptions> = { onlyIf: ['new', 'existing'], onlyTo: ['higher', 'lower'] };
const RANGE_OPTIONS: OptionNames<RangeOptions> = {
  by: ['rank', 'score', 'lex'],
  reverse: true,
  offset: true,
  count: true,
};
const COMBINE_OPTIONS: OptionNames<CombineOptions> = { weights: true, aggregate: ['sum', 'min', 'max', 'count'] };

export class SortedSetMethods extends ListMethods {
  /** Returns the number of new members. */
  async zadd(key: Key, scores: Scores, options: ScoreOptions = {}): Promise<number> {
    checkOptionNames(options, SCORE_OPTIONS);
    const { onlyIf, onlyTo } = options;
    const conditions = [onlyIf, onlyTo].flatMap((name) => (name === undefined ? [] : [CONDITIONS[name]]));
    return this.callWords([
      'ZADD',
      key,
      ...conditions,
      ...pairsOf(pairWords(scores)).flatMap((pair) => pair.reverse()),
    ]);
  }

  /** Returns the new score. */
  zincrBy(key: Key, by: number, member: Value): Promise<number> {
    return this.call('ZINCRBY', key, by, member);
  }

  /** Returns the number of members removed, as does `zremRange`. */
  zrem(key: Key, ...members: Value[]): Promise<number> {
    return this.callWords(['ZREM', key, ...members]);
  }

  async zremRange(key: Key, start: Bound, stop: Bound, options: Pick<RangeOptions, 'by'> = {}): Promise<number> {
    checkOptionNames(options, { by: RANGE_OPTIONS.by });
    const { by = 'rank' } = options;
    return this.call(`ZREMRANGEBY${by}`, key, start, stop);
  }

  zcard(key: Key): Promise<number> {
    return this.call('ZCARD', key);
  }

  /** The number of members in a range of scores. */
  zcount(key: Key, min: Bound, max: Bound): Promise<number> {
    return this.call('ZCOUNT', key, min, max);
  }

  zscore(key: Key, member: Value): Promise<number | null> {
    return this.call('ZSCORE', key, member);
  }

  zmscore(key: Key, ...members: Value[]): Promise<(number | null)[]> {
    return this.callWords(['ZMSCORE', key, ...members]);
  }

  /** 0 for the lowest score. */
  zrank(key: Key, member: Value): Promise<number | null> {
    return this.call('ZRANK', key, member);
  }

  /** 0 for the highest score. */
  zrevRank(key: Key, member: Value): Promise<number | null> {
    return this.call('ZREVRANK', key, member);
  }

  async zrange(key: Key, start: Bound = 0, stop: Bound = -1, options: RangeOptions = {}): Promise<string[]> {
    return this.call('ZRANGE', key, start, stop, ...rangeWords(options));
  }

  async zrangeWithScores(key: Key, start: Bound = 0, stop: Bound = -1, options: RangeOptions = {}): Promise<Scored[]> {
    return this.call('ZRANGE', key, start, stop, ...rangeWords(options), 'WITHSCORES');
  }

  async zrangeBytes(key: Key, start: Bound = 0, stop: Bound = -1, options: RangeOptions = {}): Promise<Buffer[]> {
    return this.callBytes('ZRANGE', key, start, stop, ...rangeWords(options));
  }

  /** Like all `Store` methods, replaces `to` with the result, and returns its size. */
  async zrangeStore(to: Key, key: Key, start: Bound, stop: Bound, options: RangeOptions = {}): Promise<number> {
    return this.call('ZRANGESTORE', to, key, start, stop, ...rangeWords(options));
  }

  /** Up to `count` distinct random members. A negative count allows repeats. */
  zrandMember(key: Key, count = 1): Promise<string[]> {
    return this.call('ZRANDMEMBER', key, count);
  }

  zpopMin(key: Key, count = 1): Promise<Scored[]> {
    return this.call('ZPOPMIN', key, count);
  }

  zpopMax(key: Key, count = 1): Promise<Scored[]> {
    return this.call('ZPOPMAX', key, count);
  }

  /** Pops up to `count` members from the first sorted set that exists. */
  zmpop(keys: Keys, end: 'min' | 'max', count = 1): Promise<[key: string, members: Scored[]] | null> {
    return this.callWords(['ZMPOP', ...countedKeys(keys), end, 'COUNT', count]);
  }

  async bzpopMin(keys: Keys, options: WaitOptions = {}): Promise<[key: string, member: string, score: number] | null> {
    return this.callBlocking(['BZPOPMIN', ...keyWords(keys), timeoutSeconds(options)], { signal: options.signal });
  }

  async bzpopMax(keys: Keys, options: WaitOptions = {}): Promise<[key: string, member: string, score: number] | null> {
    return this.callBlocking(['BZPOPMAX', ...keyWords(keys), timeoutSeconds(options)], { signal: options.signal });
  }

  async bzmpop(
    keys: Keys,
    end: 'min' | 'max',
    count = 1,
    options: WaitOptions = {},
  ): Promise<[key: string, members: Scored[]] | null> {
    return this.callBlocking(['BZMPOP', timeoutSeconds(options), ...countedKeys(keys), end, 'COUNT', count], {
      signal: options.signal,
    });
  }

  async zunion(keys: Keys, options: CombineOptions = {}): Promise<Scored[]> {
    return this.callWords(['ZUNION', ...combineWords(keys, options), 'WITHSCORES']);
  }

  async zunionStore(to: Key, keys: Keys, options: CombineOptions = {}): Promise<number> {
    return this.callWords(['ZUNIONSTORE', to, ...combineWords(keys, options)]);
  }

  async zinter(keys: Keys, options: CombineOptions = {}): Promise<Scored[]> {
    return this.callWords(['ZINTER', ...combineWords(keys, options), 'WITHSCORES']);
  }

  async zinterStore(to: Key, keys: Keys, options: CombineOptions = {}): Promise<number> {
    return this.callWords(['ZINTERSTORE', to, ...combineWords(keys, options)]);
  }

  /** The members of the first sorted set that are in none of the others. */
  zdiff(keys: Keys): Promise<Scored[]> {
    return this.callWords(['ZDIFF', ...countedKeys(keys), 'WITHSCORES']);
  }

  zdiffStore(to: Key, keys: Keys): Promise<number> {
    return this.callWords(['ZDIFFSTORE', to, ...countedKeys(keys)]);
  }

  /** Iterates over the members. A member that exists throughout the iteration is yielded at least once. */
  async *zscan(key: Key, options: MatchOptions = {}): AsyncGenerator<Scored, void, undefined> {
    for await (const page of this.scanPages(['ZSCAN', key], options)) {
      for (const [member, score] of pairsOf(page)) yield [member, Number(score.replace('inf', 'Infinity'))];
    }
  }
}

function rangeWords(options: RangeOptions): Word[] {
  checkOptionNames(options, RANGE_OPTIONS);
  const { by = 'rank', reverse, offset, count } = options;
  const limit = (offset ?? count) === undefined ? [] : ['LIMIT', offset ?? 0, count ?? -1];
  return [...optionWords({ [`BY${by}`]: by !== 'rank', REV: reverse }), ...limit];
}

function combineWords(keys: Keys, options: CombineOptions): Word[] {
  checkOptionNames(options, COMBINE_OPTIONS);
  const { weights, aggregate } = options;
  const factors = weights === undefined ? [] : ['WEIGHTS', ...weights];
  return [...countedKeys(keys), ...factors, ...optionWords({ AGGREGATE: aggregate })];
}
