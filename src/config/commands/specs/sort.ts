/** SORT and SORT_RO. */
import { type KeySpec, keyAt, oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const COMPLEXITY = 'O(N log N) for N elements';
const OPTIONS =
  'key [BY by-pattern<pattern>:pattern] [LIMIT (limit: offset:integer count:integer)] ' +
  '[GET... get-pattern<pattern>:pattern] [order: ASC | DESC] [ALPHA]';

// biome-ignore format: a table
const DESTINATION: KeySpec = {
  ...keyAt(2, 'OW', 'update'), keyword: { word: 'store', options: [['by', 1], ['get', 1], ['limit', 2]] },
};

// biome-ignore format: a table
export const SORT: readonly CommandSpec[] = [
  {
    name: 'sort', arity: -2, group: 'generic', since: '1.0.0', place: 'shard', keyPatterns: true,
    summary: 'Orders the elements of a list, set or sorted set, and returns or stores them.', complexity: COMPLEXITY,
    syntax: `${OPTIONS} [STORE destination:key]`,
    flags: ['write', 'denyoom', 'movablekeys'], categories: ['set', 'sortedset', 'list', 'dangerous'],
    keys: [keyAt(1, 'RO', 'access'), DESTINATION],
  },
  {
    name: 'sort_ro', arity: -2, group: 'generic', since: '7.0.0', place: 'shard', keyPatterns: true,
    summary: 'Like SORT without STORE, so that it counts as a read.', complexity: COMPLEXITY, syntax: OPTIONS,
    flags: ['readonly', 'movablekeys'], categories: ['set', 'sortedset', 'list', 'dangerous'],
    keys: oneKey('RO', 'access'),
  },
];
