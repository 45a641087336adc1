/** ZUNION, ZINTER, ZDIFF and their other forms. The generator sends only valid syntax. */
import { textsOf } from './elements.js';
import { integer } from './reply.js';
import { key, type Rules } from './rule.js';
import { membersOf, membersReply, parseScore, putMembers, type Scored, SortedSet } from './sorted-set.js';
import { type Model, typeOf } from './state.js';

type Scores = ReadonlyMap<string, number>;
type Aggregate = (total: number, score: number) => number;
type Operation = (sources: readonly Scores[], aggregate: Aggregate) => Iterable<Scored>;

const sum: Aggregate = (total, score) => total + score || 0;
const EXTREMES: Readonly<Record<string, Aggregate>> = {
  // biome-ignore-start lint/complexity/useMathMinMax: Redis keeps the first of 0 and -0.
  MIN: (total, score) => (score < total ? score : total),
  MAX: (total, score) => (score > total ? score : total),
  // biome-ignore-end lint/complexity/useMathMinMax: see above
};

/** Rounding makes the order of additions visible. */
function bySize(sources: readonly Scores[]): Scores[] {
  return [...sources].sort((a, b) => a.size - b.size);
}

const union: Operation = (sources, aggregate) => {
  const totals = new Map<string, number>();
  for (const [member, score] of bySize(sources).flatMap((source) => [...source])) {
    const total = totals.get(member);
    totals.set(member, total === undefined ? score || 0 : aggregate(total, score || 0));
  }
  return totals;
};

const intersection: Operation = (sources, aggregate) => {
  const [first = [], ...others] = bySize(sources);
  return [...first]
    .filter(([member]) => others.every((other) => other.has(member)))
    .map(([member, score]) => [member, others.map((other) => other.get(member) ?? 0).reduce(aggregate, score || 0)]);
};

const difference: Operation = ([first = [], ...others]) =>
  [...first].filter(([member]) => !others.some((other) => other.has(member)));

function sourceOf(model: Model, name: string): readonly Scored[] {
  if (typeOf(model.peek(name)) !== 'set') return membersOf(model, name);
  return Array.from(model.elementsOf(name, 'set').keys(), (member) => [member, 1]);
}

/** `args` begins with `numkeys`. */
function combine(model: Model, args: readonly Buffer[], operation: Operation) {
  const [count, ...keys] = textsOf(args);
  const options = keys.splice(Number(count));
  const after = (word: string, i = 0) => (options.includes(word) ? options[options.indexOf(word) + 1 + i] : undefined);
  const aggregate = after('AGGREGATE') ?? 'SUM';
  const sources = keys.map((name, i) => {
    const weight = parseScore(after('WEIGHTS', i) ?? '1');
    return new Map(sourceOf(model, name).map(([member, x]) => [member, aggregate === 'COUNT' ? weight : weight * x]));
  });
  const { members } = new SortedSet(operation(sources, EXTREMES[aggregate] ?? sum));
  return { members, withScores: options.includes('WITHSCORES'), limit: Number(after('LIMIT')) || Infinity };
}

/** Replaces a key of any type, and gives a STORE's reply. */
export function storeMembers(model: Model, name: string, members: readonly Scored[]): Buffer {
  model.database.delete(name);
  putMembers(model, name, members);
  return integer(members.length);
}

function withStore(name: string, operation: Operation): Rules {
  return {
    [name]: (model, args) => {
      const { members, withScores } = combine(model, args, operation);
      return membersReply(model, members, withScores);
    },
    [`${name}store`]: (model, args) => storeMembers(model, key(args), combine(model, args.slice(1), operation).members),
  };
}

export const SORTED_SET_ALGEBRA: Rules = {
  ...withStore('zunion', union),
  ...withStore('zinter', intersection),
  ...withStore('zdiff', difference),
  zintercard: (model, args) => {
    const { members, limit } = combine(model, args, intersection);
    return integer(Math.min(members.length, limit));
  },
};
