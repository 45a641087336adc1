/** List commands with valid arguments. The blocking ones are never asked to wait. */
import { textsOf } from './elements.js';
import { listOf, putList } from './list.js';
import { array, bulk, error, integer, NO_KEY, OK } from './reply.js';
import type { Rule, Rules } from './rule.js';
import type { Model } from './state.js';

type WordRule = (model: Model, words: string[]) => Buffer;

/** A rule that may change the list of its first key. `words` follow the key. */
function onList(run: (list: string[], words: string[], model: Model) => Buffer): WordRule {
  return (model, [key = '', ...words]) => {
    const list = listOf(model, key);
    const reply = run(list, words, model);
    putList(model, key, list);
    return reply;
  };
}

function nilArray(model: Model): Buffer {
  return model.protocol === 3 ? model.nil : Buffer.from('*-1\r\n');
}

/** In the order of popping. */
function take(list: string[], side: string | undefined, count: number): string[] {
  return side === 'LEFT' ? list.splice(0, count) : list.splice(Math.max(0, list.length - count)).reverse();
}

function push(side: string, mustExist: boolean): WordRule {
  return onList((list, words) => {
    if (mustExist && list.length === 0) return integer(0);
    return integer(side === 'LEFT' ? list.unshift(...words.reverse()) : list.push(...words));
  });
}

function pop(side: string): WordRule {
  return onList((list, [count], model) => {
    if (list.length === 0) return count === undefined ? model.nil : nilArray(model);
    const taken = take(list, side, Number(count ?? 1)).map(bulk);
    return count === undefined ? (taken[0] as Buffer) : array(taken);
  });
}

function popFirst(model: Model, keys: string[], side: string, ...count: string[]): Buffer {
  const key = keys.find((name) => listOf(model, name).length !== 0);
  return key === undefined ? nilArray(model) : array([bulk(key), pop(side)(model, [key, ...count])]);
}

const lmpop: WordRule = (model, [numkeys, ...words]) => {
  const [side = '', , count = '1'] = words.splice(Number(numkeys));
  return popFirst(model, words, side, count);
};

function move(
  model: Model,
  [source = '', destination = '', from, to, selector, count = '1', order]: string[],
): string[] {
  const list = listOf(model, source);
  if (list.length < (selector === 'EXACTLY' ? Number(count) : 1)) return [];
  const target = source === destination ? list : listOf(model, destination);
  const moved = take(list, from, Number(count));
  if (order === 'BULK' ? from === 'RIGHT' : to === 'LEFT') moved.reverse();
  target.splice(to === 'LEFT' ? 0 : target.length, 0, ...moved);
  putList(model, source, list);
  putList(model, destination, target);
  return moved;
}

const lmove: WordRule = (model, words) => move(model, words.slice(0, 4)).map(bulk)[0] ?? model.nil;
const rpoplpush: WordRule = (model, words) => lmove(model, [...words.slice(0, 2), 'RIGHT', 'LEFT']);

const lmovem: WordRule = (model, words) => {
  const moved = move(model, words);
  return moved.length === 0 ? nilArray(model) : array(moved.map(bulk));
};

function rangeOf(list: string[], [start, stop]: string[]): string[] {
  return list.slice(Number(start), Number(stop) + 1 || undefined);
}

function positionsOf(list: string[], element: string | undefined, fromRight: boolean, maxLength = Infinity): number[] {
  const indexes = fromRight ? [...list.keys()].reverse() : [...list.keys()];
  return indexes.slice(0, maxLength).filter((i) => list[i] === element);
}

const WORD_RULES: Readonly<Record<string, WordRule>> = {
  lpush: push('LEFT', false),
  rpush: push('RIGHT', false),
  lpushx: push('LEFT', true),
  rpushx: push('RIGHT', true),
  lpop: pop('LEFT'),
  rpop: pop('RIGHT'),
  blpop: (model, words) => popFirst(model, words.slice(0, -1), 'LEFT'),
  brpop: (model, words) => popFirst(model, words.slice(0, -1), 'RIGHT'),
  lmpop,
  blmpop: (model, words) => lmpop(model, words.slice(1)),
  lmove,
  blmove: lmove,
  lmovem,
  blmovem: (model, words) => lmovem(model, words.toSpliced(4, 1)),
  rpoplpush,
  brpoplpush: rpoplpush,
  llen: onList((list) => integer(list.length)),
  lrange: onList((list, words) => array(rangeOf(list, words).map(bulk))),
  lindex: onList((list, [index], model) => {
    const element = list.at(Number(index));
    return element === undefined ? model.nil : bulk(element);
  }),
  lset: onList((list, [index, element = '']) => {
    if (list.at(Number(index)) === undefined) return list.length === 0 ? NO_KEY : error('ERR index out of range');
    list.splice(Number(index), 1, element);
    return OK;
  }),
  ltrim: onList((list, words) => {
    list.splice(0, list.length, ...rangeOf(list, words));
    return OK;
  }),
  linsert: onList((list, [where, pivot = '', element = '']) => {
    if (!list.includes(pivot)) return integer(list.length === 0 ? 0 : -1);
    list.splice(list.indexOf(pivot) + Number(where === 'AFTER'), 0, element);
    return integer(list.length);
  }),
  lrem: onList((list, [count, element]) => {
    const removed = positionsOf(list, element, Number(count) < 0).slice(0, Math.abs(Number(count)) || Infinity);
    for (const i of removed.sort((a, b) => b - a)) list.splice(i, 1);
    return integer(removed.length);
  }),
  lpos: onList((list, [element, ...words], model) => {
    const option = (name: string) => (words.includes(name) ? Number(words[words.indexOf(name) + 1]) : undefined);
    const [rank = 1, count, maxLength] = ['RANK', 'COUNT', 'MAXLEN'].map(option);
    const found = positionsOf(list, element, rank < 0, maxLength || Infinity)
      .slice(Math.abs(rank) - 1)
      .map(integer);
    return count === undefined ? (found[0] ?? model.nil) : array(found.slice(0, count || Infinity));
  }),
};

export const LISTS: Rules = Object.fromEntries(
  Object.entries(WORD_RULES).map(([name, rule]): [string, Rule] => [name, (model, args) => rule(model, textsOf(args))]),
);
