/** List commands. */
import type { Arg } from '../../support/resp.js';
import { typeOf } from '../model/index.js';
import { listOf } from '../model/list.js';
import type { Tools, Weighted } from './command.js';
import { keyed, keyOf, namesFor } from './elements.js';

const SIDES = ['LEFT', 'RIGHT'];

function stored({ model }: Tools, key: string): string[] {
  return typeOf(model.peek(key)) === 'list' ? listOf(model, key) : [];
}

function element(tools: Tools, key: string): Arg {
  const list = stored(tools, key);
  return list.length !== 0 && tools.random.chance(0.7) ? tools.random.pick(list) : tools.values.value();
}

function pushed(tools: Tools, key: string): Arg[] {
  return tools.random.chance(0.3) ? [tools.values.value()] : namesFor(tools, key);
}

function index(tools: Tools, key: string): number {
  const most = tools.random.pick([2, stored(tools, key).length + 2]);
  return tools.random.between(-most, most);
}

function maybe({ random }: Tools, ...words: Arg[]): Arg[] {
  return random.chance(0.5) ? words : [];
}

function popFirst(tools: Tools): Arg[] {
  const { random, values, model } = tools;
  const missing = values.keys(4).filter((key) => model.peek(key) === undefined);
  const keys = [...missing, keyOf(tools, 'list'), ...maybe(tools, values.key())] as string[];
  const rest = [keys.length, ...keys, random.pick(SIDES), ...maybe(tools, 'COUNT', values.elementCount())];
  if (random.chance(0.5) || keys.every((key) => model.peek(key) === undefined)) return ['LMPOP', ...rest];
  return random.chance(0.3) ? ['BLMPOP', 0, ...rest] : [values.word(['BLPOP', 'BRPOP']), ...keys, 0];
}

function move(tools: Tools): Arg[] {
  const { random, values } = tools;
  const source = keyOf(tools, 'list');
  const name = random.pick(['RPOPLPUSH', 'LMOVE', 'LMOVEM', 'LMOVEM']);
  const count = values.elementCount();
  const words = [
    source,
    keyOf(tools, 'list'),
    ...(name === 'RPOPLPUSH' ? [] : [random.pick(SIDES), random.pick(SIDES)]),
  ];
  const hasCount = name === 'LMOVEM' && random.chance(0.9);
  const howMany = hasCount ? [random.pick(['COUNT', 'EXACTLY']), count, random.pick(['OBO', 'BULK'])] : [];
  const isBlocking = random.chance(0.3) && stored(tools, source).length >= count;
  return isBlocking ? [`B${name}`, ...words, 0, ...howMany] : [name, ...words, ...howMany];
}

function position(tools: Tools, key: string): Arg[] {
  const { random, values } = tools;
  return [
    element(tools, key),
    ...maybe(tools, 'RANK', random.pick([1, 2, 3, -1, -2])),
    ...maybe(tools, 'COUNT', random.below(4)),
    ...maybe(tools, 'MAXLEN', values.elementCount() - 1),
  ];
}

export const LISTS: Weighted = [
  [24, keyed('list', ['LPUSH', 'RPUSH'], pushed)],
  [3, keyed('list', ['LPUSHX', 'RPUSHX'], pushed)],
  [6, keyed('list', ['LPOP', 'RPOP'], (tools) => maybe(tools, tools.values.elementCount() - 1))],
  [5, popFirst],
  [10, move],
  [1, keyed('list', ['LLEN'])],
  [2, keyed('list', ['LINDEX'], (tools, key) => [index(tools, key)])],
  [3, keyed('list', ['LRANGE'], () => [0, -1])],
  [4, keyed('list', ['LRANGE', 'LTRIM'], (tools, key) => [index(tools, key), index(tools, key)])],
  [3, keyed('list', ['LSET'], (tools, key) => [index(tools, key), tools.values.value()])],
  [3, keyed('list', ['LREM'], (tools, key) => [tools.random.between(-2, 2), element(tools, key)])],
  [3, keyed('list', ['LPOS'], position)],
  [
    3,
    keyed('list', ['LINSERT'], (tools, key) => [
      tools.random.pick(['BEFORE', 'AFTER']),
      element(tools, key),
      tools.values.value(),
    ]),
  ],
];
