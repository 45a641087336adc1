/** SORT and SORT_RO with valid options. */
import { textsOf } from './elements.js';
import { listOf, putList } from './list.js';
import { array, bulk, error, integer } from './reply.js';
import type { Rule, Rules } from './rule.js';
import { membersOf } from './sorted-set.js';
import { type Model, typeOf } from './state.js';

interface Options {
  by?: string | undefined;
  store?: string | undefined;
  gets: string[];
  limit: number[];
  flags: string[];
}

function optionsOf(words: string[]): Options {
  const options: Options = { gets: [], limit: [], flags: [] };
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === 'BY') options.by = words.shift();
    else if (word === 'STORE') options.store = words.shift();
    else if (word === 'GET') options.gets.push(words.shift() as string);
    else if (word === 'LIMIT') options.limit = words.splice(0, 2).map(Number);
    else options.flags.push(word);
  }
  return options;
}

export function sortSource(model: Model, key: string): string[] {
  const type = typeOf(model.peek(key));
  if (type === 'set') return [...model.elementsOf(key, type).keys()];
  return type === 'zset' ? membersOf(model, key).map(([member]) => member) : listOf(model, key);
}

export function lookUp(model: Model, pattern: string, element: string): string | undefined {
  if (!pattern.includes('*')) return pattern === '#' ? element : undefined;
  const [name = '', field] = pattern.split('->');
  const key = name.replace('*', () => element);
  const entry = model.peek(key);
  if (typeOf(entry) !== (field === undefined ? 'string' : 'hash')) return undefined;
  return field === undefined ? entry?.value.toString('latin1') : model.elementsOf(key, 'hash').get(field)?.value;
}

function compare(a: string | number, b: string | number): number {
  return a < b ? -1 : Number(a > b);
}

/** Undefined if a weight is not a number. */
function ordered(model: Model, key: string, { by, flags }: Options): string[] | undefined {
  const elements = sortSource(model, key);
  const isSet = typeOf(model.peek(key)) === 'set';
  const sign = flags.includes('DESC') ? -1 : 1;
  if (by?.includes('*') === false) {
    if (isSet) elements.sort();
    return sign < 0 ? elements.reverse() : elements;
  }
  const isAlpha = flags.includes('ALPHA');
  const weighed = elements.map((element) => {
    const text = lookUp(model, by ?? '#', element);
    return { element, weight: isAlpha ? `${text === undefined ? '' : 'x'}${text ?? ''}` : Number(text ?? 0) };
  });
  if (weighed.some(({ weight }) => Number.isNaN(weight))) return undefined;
  weighed.sort(
    (a, b) => sign * (compare(a.weight, b.weight) || (isAlpha && !isSet ? 0 : compare(a.element, b.element))),
  );
  return weighed.map(({ element }) => element);
}

const sort: Rule = (model, args) => {
  const [key = '', ...words] = textsOf(args);
  const options = optionsOf(words);
  const { gets, store, limit } = options;
  const [offset = 0, count = -1] = limit;
  const result = ordered(model, key, options)
    ?.slice(Math.max(offset, 0))
    .slice(0, count < 0 ? Infinity : count)
    .flatMap((element) => (gets.length === 0 ? [element] : gets.map((pattern) => lookUp(model, pattern, element))));
  if (result === undefined) return error("ERR One or more scores can't be converted into double");
  if (store === undefined) return array(result.map((value) => (value === undefined ? model.nil : bulk(value))));
  model.database.delete(store);
  putList(
    model,
    store,
    result.map((value) => value ?? ''),
  );
  return integer(result.length);
};

export const SORT: Rules = { sort, sort_ro: sort };
