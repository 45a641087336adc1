/** Union, intersection and difference of sorted sets. */
import { countedKeys, keyAt } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const ALL = 'O(N log N), N being the total size of the sets';
const SMALLEST = 'O(N*M) lookups for M sets of which the smallest has N members';

const SOURCES = 'numkeys:integer key...';
const WEIGHTED = `${SOURCES} [WEIGHTS weight:double...] [AGGREGATE (aggregate: SUM | MIN | MAX | COUNT)]`;

const COMMON = { group: 'sorted-set', place: 'shard', categories: ['sortedset'] } as const;
const READS = {
  ...COMMON,
  arity: -3,
  flags: ['readonly', 'movablekeys'],
  keys: [countedKeys(1, 'RO', 'access')],
} as const;
const STORES = {
  ...COMMON,
  arity: -4,
  flags: ['write', 'denyoom', 'movablekeys'],
  keys: [keyAt(1, 'OW', 'update'), countedKeys(2, 'RO', 'access')],
} as const;

// biome-ignore format: a table
export const SORTED_SET_ALGEBRA: readonly CommandSpec[] = [
  {
    ...READS, name: 'zunion', since: '6.2.0', complexity: ALL, syntax: `${WEIGHTED} [WITHSCORES]`,
    summary: 'Lists the members that any of the sorted sets has, by combined score.',
  },
  {
    ...STORES, name: 'zunionstore', since: '2.0.0', complexity: ALL, syntax: `destination:key ${WEIGHTED}`,
    summary: 'Stores the members that any of the sorted sets has, with combined scores.',
  },
  {
    ...READS, name: 'zinter', since: '6.2.0', complexity: SMALLEST, syntax: `${WEIGHTED} [WITHSCORES]`,
    summary: 'Lists the members that all of the sorted sets have, by combined score.',
  },
  {
    ...STORES, name: 'zinterstore', since: '2.0.0', complexity: SMALLEST, syntax: `destination:key ${WEIGHTED}`,
    summary: 'Stores the members that all of the sorted sets have, with combined scores.',
  },
  {
    ...READS, name: 'zintercard', since: '7.0.0', complexity: SMALLEST, syntax: `${SOURCES} [LIMIT limit:integer]`,
    summary: 'Counts the members that all of the sorted sets have.',
  },
  {
    ...READS, name: 'zdiff', since: '6.2.0', complexity: ALL, syntax: `${SOURCES} [WITHSCORES]`,
    summary: 'Lists the members that only the first sorted set has.',
  },
  {
    ...STORES, name: 'zdiffstore', since: '6.2.0', complexity: ALL, syntax: `destination:key ${SOURCES}`,
    summary: 'Stores the members that only the first sorted set has.',
  },
];
