/** Sorted set commands. The generator sends only valid syntax, with options in capitals. */
import { doubleText } from '../../support/double-text.js';
import { sample, textsOf, wholeScan } from './elements.js';
import { array, bulk, type Expected, error, integer } from './reply.js';
import { key, type Rule, type Rules } from './rule.js';
import { membersOf, membersReply, parseScore, putMembers, type Scored, scoreReply } from './sorted-set.js';
import type { Elements, Model } from './state.js';

type Members = readonly Scored[];

/** A rule on its first key. `words` are the arguments after it. */
function onKey(rule: (members: Members, words: string[], model: Model, name: string) => Expected): Rule {
  return (model, args) => rule(membersOf(model, key(args)), textsOf(args.slice(1)), model, key(args));
}

function nilArray(model: Model): Buffer {
  return model.protocol === 3 ? model.nil : Buffer.from('*-1\r\n');
}

function isForbidden(options: ReadonlySet<string>, old: number | undefined, score: number): boolean {
  if (old === undefined) return options.has('XX');
  return options.has('NX') || (options.has('GT') && score <= old) || (options.has('LT') && score >= old);
}

function zadd(model: Model, [name = '', ...words]: readonly string[]): Expected {
  const options = new Set<string>();
  while (/^[A-Z]+$/.test(words[0] as string)) options.add(words.shift() as string);
  const given = words.flatMap((word, i): Scored[] => (i % 2 ? [] : [[words[i + 1] as string, parseScore(word)]]));
  if (given.some(([, score]) => Number.isNaN(score))) return error('ERR value is not a valid float');
  const scores = new Map(membersOf(model, name));
  let counted = 0;
  let last: number | undefined;
  for (const [member, number] of given) {
    const old = scores.get(member);
    const score = options.has('INCR') ? number + (old ?? 0) : number;
    if (isForbidden(options, old, score)) continue;
    if (Number.isNaN(score)) return error('ERR resulting score is not a number (NaN)');
    if (old === undefined || (options.has('CH') && score !== old)) counted++;
    scores.set(member, score);
    last = score;
  }
  putMembers(model, name, scores);
  return options.has('INCR') ? scoreReply(model, last) : integer(counted);
}

function byScore(members: Members, min: string, max: string): Members {
  const [low, high] = [min, max].map((bound) => parseScore(bound.replace('(', ''))) as [number, number];
  return members.filter(([, x]) => (min[0] === '(' ? x > low : x >= low) && (max[0] === '(' ? x < high : x <= high));
}

/** Redis leaves the result open if scores differ. Stored logs depend on ours, which is that of this bisection. */
function lexicalRank(members: Members, bound: string, skipsEqual: boolean): number {
  let [low, high] = [bound === '+' ? members.length : 0, bound === '-' ? 0 : members.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const [member] = members[middle] as Scored;
    if (skipsEqual ? member <= bound.slice(1) : member < bound.slice(1)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The members that ZRANGE selects with these arguments. */
function select(members: Members, [start = '', stop = '', ...options]: readonly string[]): Members {
  const isReversed = options.includes('REV');
  const ordered = (some: Members) => (isReversed ? some.toReversed() : some);
  if (!options.some((option) => option.startsWith('BY'))) {
    return ordered(members).slice(Number(start), Number(stop) + 1 || undefined);
  }
  const [min, max] = isReversed ? [stop, start] : [start, stop];
  const within = options.includes('BYSCORE')
    ? byScore(members, min, max)
    : members.slice(lexicalRank(members, min, min[0] === '('), lexicalRank(members, max, max[0] === '['));
  const limit = options.indexOf('LIMIT');
  const [offset = 0, count = -1] = limit < 0 ? [] : options.slice(limit + 1).map(Number);
  return offset < 0 ? [] : ordered(within).slice(offset, count < 0 ? undefined : offset + count);
}

function listing(...options: string[]): Rule {
  return onKey((members, words, model) =>
    membersReply(model, select(members, [...words, ...options]), words.includes('WITHSCORES')),
  );
}

function remove(model: Model, name: string, removed: Members): Buffer {
  const scores = new Map(membersOf(model, name));
  const count = removed.filter(([member]) => scores.delete(member)).length;
  putMembers(model, name, scores);
  return integer(count);
}

function removing(...options: string[]): Rule {
  return onKey((members, words, model, name) => remove(model, name, select(members, [...words, ...options])));
}

function ranking(isReversed: boolean): Rule {
  return onKey((members, [wanted, withScore], model) => {
    const at = members.findIndex(([member]) => member === wanted);
    if (at < 0) return withScore ? nilArray(model) : model.nil;
    const rank = integer(isReversed ? members.length - 1 - at : at);
    return withScore ? array([rank, scoreReply(model, members[at]?.[1])]) : rank;
  });
}

function pop(model: Model, name: string, end: string | undefined, count = '1'): Members {
  const members = membersOf(model, name);
  const popped = (end === 'MAX' ? members.toReversed() : members).slice(0, Number(count));
  remove(model, name, popped);
  return popped;
}

function popping(end: string): Rule {
  return onKey((_, [count], model, name) =>
    membersReply(model, pop(model, name, end, count), true, count !== undefined && model.protocol === 3),
  );
}

/** The generator makes sure that one of the keys exists. */
function blockingPop(end: string): Rule {
  return (model, args) => {
    const name = textsOf(args).find((one) => membersOf(model, one).length > 0) as string;
    const [member, score] = pop(model, name, end)[0] as Scored;
    return array([bulk(name), bulk(member), scoreReply(model, score)]);
  };
}

function zmpop(model: Model, args: readonly Buffer[]): Expected {
  const [keys, ...words] = textsOf(args);
  const name = words.splice(0, Number(keys)).find((one) => membersOf(model, one).length > 0);
  if (name === undefined) return nilArray(model);
  return array([bulk(name), membersReply(model, pop(model, name, words[0], words[2]), true, true)]);
}

function asElements(members: Members): Elements {
  return new Map(members.map(([member, score]) => [member, { value: doubleText(score), expiry: Infinity }]));
}

export const SORTED_SETS: Rules = {
  zadd: (model, args) => zadd(model, textsOf(args)),
  zincrby: (model, args) => zadd(model, textsOf(args).toSpliced(1, 0, 'INCR')),
  zrem: onKey((_, words, model, name) => {
    const named = words.map((member): Scored => [member, 0]);
    return remove(model, name, named);
  }),
  zcard: onKey((members) => integer(members.length)),
  zscore: onKey((members, [member = ''], model) => scoreReply(model, new Map(members).get(member))),
  zmscore: onKey((members, words, model) => {
    const scores = new Map(members);
    return array(words.map((member) => scoreReply(model, scores.get(member))));
  }),
  zrank: ranking(false),
  zrevrank: ranking(true),
  zcount: onKey((members, words) => integer(select(members, [...words, 'BYSCORE']).length)),
  zlexcount: onKey((members, words) => integer(select(members, [...words, 'BYLEX']).length)),
  zrange: listing(),
  zrevrange: listing('REV'),
  zrangebyscore: listing('BYSCORE'),
  zrevrangebyscore: listing('BYSCORE', 'REV'),
  zrangebylex: listing('BYLEX'),
  zrevrangebylex: listing('BYLEX', 'REV'),
  zrangestore: (model, args) => {
    const selected = select(membersOf(model, key(args, 1)), textsOf(args.slice(2)));
    model.database.delete(key(args));
    putMembers(model, key(args), selected);
    return integer(selected.length);
  },
  zremrangebyrank: removing(),
  zremrangebyscore: removing('BYSCORE'),
  zremrangebylex: removing('BYLEX'),
  zpopmin: popping('MIN'),
  zpopmax: popping('MAX'),
  bzpopmin: blockingPop('MIN'),
  bzpopmax: blockingPop('MAX'),
  zmpop,
  bzmpop: (model, args) => zmpop(model, args.slice(1)),
  zrandmember: onKey((members, words, model) => sample(asElements(members), words, model)),
  zscan: onKey((members) => wholeScan(asElements(members), true)),
};
