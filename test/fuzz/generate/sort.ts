/** SORT and SORT_RO. */
import type { Arg } from '../../support/resp.js';
import { typeOf } from '../model/index.js';
import { lookUp, sortSource } from '../model/sort.js';
import type { Tools, Weighted } from './command.js';
import { keyed, keyOf } from './elements.js';

const TYPES = ['list', 'list', 'set', 'zset'] as const;
const PATTERNS = ['k*', 'k*', 'k*->0', 'k*->-2', '#', 'nosort'];
const RESULT_BYTES_MAX = 2_000_000;

function sort(tools: Tools): Arg[] | undefined {
  const { random, values, model } = tools;
  const key = keyOf(tools, random.pick(TYPES));
  const type = typeOf(model.peek(key));
  const elements = TYPES.some((sortable) => sortable === type) ? sortSource(model, key) : [];
  const found = (pattern: string) => elements.map((element) => lookUp(model, pattern, element) ?? '0');
  const by = random.chance(0.5) ? random.pick(PATTERNS) : undefined;
  const gets = Array.from({ length: random.pick([0, 0, 1, 2]) }, () => random.pick(PATTERNS));
  const weights = found(by ?? '#');
  const bytes = [...weights, ...gets.flatMap(found)].reduce((sum, text) => sum + text.length + 200, 0);
  if (bytes > RESULT_BYTES_MAX) return undefined;
  // The model knows only plain numbers, and no order of a set.
  const isNumeric = weights.every((text) => /^-?\d{1,20}$/.test(text));
  const fails = random.chance(0.1) && weights.some((text) => text.startsWith('n\xff'));
  const stores = random.chance(0.3) || (type === 'set' && by?.includes('*') === false);
  const options = [
    by === undefined ? [] : ['BY', by],
    ...gets.map((pattern) => ['GET', pattern]),
    (isNumeric && random.chance(0.7)) || fails ? [] : ['ALPHA'],
    random.pick([[], ['ASC'], ['DESC']]),
    random.chance(0.4) ? ['LIMIT', values.elementCount() - 2, values.elementCount() - 2] : [],
    stores ? ['STORE', values.key()] : [],
  ];
  options.push(...options.splice(0, random.below(options.length)));
  return [stores || random.chance(0.5) ? 'SORT' : 'SORT_RO', key, ...options.flat()];
}

/** Elements for which `k*` names a key. */
function keySuffixes({ values }: Tools): string[] {
  return values.keys(8).map((key) => key.slice(1));
}

export const SORT: Weighted = [
  [10, sort],
  [3, keyed('list', ['RPUSH'], keySuffixes)],
  [1, keyed('set', ['SADD'], keySuffixes)],
];
