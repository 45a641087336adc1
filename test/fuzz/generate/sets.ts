/** Set commands. */
import type { Arg } from '../../support/resp.js';
import type { Tools, Weighted } from './command.js';
import { ALL_ELEMENTS, keyed, keyOf, namesFor, oneName, sampleCount } from './elements.js';

const OPERATIONS = ['SINTER', 'SUNION', 'SDIFF'];

function sources(tools: Tools): string[] {
  const { random, model } = tools;
  const others = Array.from({ length: random.below(random.pick([3, 3, 30])) }, () => keyOf(tools, 'set'));
  const suits = (key: string) => model.peek(key) === undefined || model.peek(key)?.dict?.type === 'set';
  return [keyOf(tools, 'set'), ...(random.chance(0.1) ? others : others.filter(suits))];
}

function cardinality(tools: Tools): Arg[] {
  const { random, values } = tools;
  const keys = sources(tools);
  const limit = random.chance(0.5) ? ['LIMIT', values.elementCount() - 1] : [];
  return [`${random.pick(OPERATIONS)}CARD`, keys.length, ...keys, ...limit];
}

/** An SPOP that leaves the server a choice. */
export const partialPop = keyed('set', ['SPOP'], ({ random, values }) =>
  random.chance(0.3) ? [] : [values.elementCount() - 1],
);

export const SETS: Weighted = [
  [30, keyed('set', ['SADD'], namesFor)],
  [10, keyed('set', ['SREM', 'SREM', 'SMISMEMBER'], namesFor)],
  [3, keyed('set', ['SISMEMBER'], oneName)],
  [6, keyed('set', ['SCARD', 'SMEMBERS', 'SRANDMEMBER'])],
  [3, keyed('set', ['SRANDMEMBER'], (tools) => [sampleCount(tools)])],
  [1, keyed('set', ['SPOP'], () => [ALL_ELEMENTS])],
  [2, keyed('set', ['SSCAN'], () => [0, 'COUNT', ALL_ELEMENTS])],
  [8, keyed('set', ['SMOVE'], (tools, key) => [keyOf(tools, 'set'), ...oneName(tools, key)])],
  [6, (tools) => [tools.random.pick(OPERATIONS), ...sources(tools)]],
  [10, (tools) => [`${tools.random.pick(OPERATIONS)}STORE`, tools.values.key(), ...sources(tools)]],
  [4, cardinality],
];
