/** ZUNION, ZINTER, ZDIFF and their other forms. */
import type { Arg } from '../../support/resp.js';
import { typeOf } from '../model/index.js';
import type { Tools, Weighted } from './command.js';
import { keyOf } from './elements.js';

const WEIGHTS = [1, 1, 1, 2, -1, 0, 0.5, 0.1, 'inf'];

function sources(tools: Tools): string[] {
  const { random, model } = tools;
  const source = () => keyOf(tools, random.chance(0.25) ? 'set' : 'zset');
  const others = Array.from({ length: random.below(random.pick([3, 4, 12])) }, source);
  const suits = (key: string) => model.peek(key) === undefined || /set$/.test(`${typeOf(model.peek(key))}`);
  return [source(), ...(random.chance(0.1) ? others : others.filter(suits))];
}

function combination(tools: Tools): Arg[] {
  const { random, values } = tools;
  const name = random.pick(['ZUNION', 'ZINTER', 'ZDIFF']);
  const keys = sources(tools);
  const args: Arg[] = [keys.length, ...keys];
  if (name !== 'ZDIFF' && random.chance(0.4)) args.push('WEIGHTS', ...keys.map(() => random.pick(WEIGHTS)));
  if (name !== 'ZDIFF' && random.chance(0.5)) args.push('AGGREGATE', random.pick(['SUM', 'MIN', 'MAX', 'COUNT']));
  if (random.chance(0.5)) return [`${name}STORE`, values.key(), ...args];
  return [name, ...args, ...(random.chance(0.8) ? ['WITHSCORES'] : [])];
}

function cardinality(tools: Tools): Arg[] {
  const keys = sources(tools);
  const limit = tools.random.chance(0.5) ? ['LIMIT', tools.values.elementCount() - 1] : [];
  return ['ZINTERCARD', keys.length, ...keys, ...limit];
}

export const SORTED_SET_ALGEBRA: Weighted = [
  [14, combination],
  [2, cardinality],
];
