/** Commands on sorted sets, except those that combine several. */
import { countedKeys, keyAt, keysFrom, oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const LOG = 'O(log N) for N members';
const EACH = 'O(log N) for each member given';
const RANGE = 'O(log N + M) for M of N members';
const REMOVED = 'O(log N) for each member removed';
const LIMIT = '[LIMIT (limit: offset:integer count:integer)]';
const RANGE_OPTIONS = `[sortby: BYSCORE | BYLEX] [REV] ${LIMIT}`;
const MULTI_POP = 'numkeys:integer key... (where: MIN | MAX) [COUNT count:integer]';

const ZSET = { group: 'sorted-set', place: 'shard', categories: ['sortedset'] } as const;
const READ = { ...ZSET, flags: ['readonly'], keys: oneKey('RO', 'access') } as const;
const FAST_READ = { ...READ, flags: ['readonly', 'fast'] } as const;
const REMOVE = { ...ZSET, arity: 4, complexity: REMOVED, flags: ['write'], keys: oneKey('RW', 'delete') } as const;

// biome-ignore format: a table
const POP = {
  ...ZSET, arity: -2, since: '5.0.0', complexity: REMOVED, syntax: 'key [count:integer]',
  flags: ['write', 'fast'], keys: oneKey('RW', 'access', 'delete'),
} as const;

// biome-ignore format: a table
const BLOCKING_POP = {
  ...POP, arity: -3, syntax: 'key... timeout:double',
  flags: ['write', 'blocking', 'fast'], keys: [{ ...keysFrom(1, 'RW', 'access', 'delete'), last: -2 }],
} as const;

const byZrange = (options: string) => ({ since: '6.2.0', replacedBy: `\`ZRANGE\` with \`${options}\`` });

// biome-ignore format: a table
export const SORTED_SETS: readonly CommandSpec[] = [
  {
    ...ZSET, name: 'zadd', arity: -4, since: '1.2.0', complexity: EACH,
    summary: 'Adds members to a sorted set, or changes their scores.',
    syntax: 'key [condition: NX | XX] [comparison: GT | LT] [CH] [INCR] (data: score:double member)...',
    flags: ['write', 'denyoom', 'fast'], keys: oneKey('RW', 'update'),
  },
  {
    ...ZSET, name: 'zincrby', arity: 4, since: '1.2.0', complexity: LOG, syntax: 'key increment:double member',
    summary: "Adds a number to a member's score and returns the sum.",
    flags: ['write', 'denyoom', 'fast'], keys: oneKey('RW', 'access', 'update'),
  },
  {
    ...ZSET, name: 'zrem', arity: -3, since: '1.2.0', complexity: EACH, syntax: 'key member...',
    summary: 'Removes members from a sorted set, and the key with the last of them.',
    flags: ['write', 'fast'], keys: oneKey('RW', 'delete'),
  },
  {
    ...FAST_READ, name: 'zcard', arity: 2, since: '1.2.0', complexity: 'O(1)', syntax: 'key', keys: oneKey('RO'),
    summary: 'Counts the members of a sorted set.',
  },
  {
    ...FAST_READ, name: 'zscore', arity: 3, since: '1.2.0', complexity: LOG, syntax: 'key member',
    summary: "Returns a member's score.",
  },
  {
    ...FAST_READ, name: 'zmscore', arity: -3, since: '6.2.0', complexity: EACH, syntax: 'key member...',
    summary: 'Returns the score of each given member.',
  },
  {
    ...FAST_READ, name: 'zrank', arity: -3, since: '2.0.0', complexity: LOG, syntax: 'key member [WITHSCORE]',
    summary: "Returns a member's position, counted from the lowest score.",
  },
  {
    ...FAST_READ, name: 'zrevrank', arity: -3, since: '2.0.0', complexity: LOG, syntax: 'key member [WITHSCORE]',
    summary: "Returns a member's position, counted from the highest score.",
  },
  {
    ...FAST_READ, name: 'zcount', arity: 4, since: '2.0.0', complexity: LOG, syntax: 'key min:double max:double',
    summary: 'Counts the members between two scores.',
  },
  {
    ...FAST_READ, name: 'zlexcount', arity: 4, since: '2.8.9', complexity: LOG, syntax: 'key min max',
    summary: 'Counts the members between two strings.',
  },
  {
    ...READ, name: 'zrange', arity: -4, since: '1.2.0', complexity: RANGE,
    summary: 'Lists the members between two ranks, scores or strings.',
    syntax: `key start stop ${RANGE_OPTIONS} [WITHSCORES]`,
  },
  {
    ...ZSET, name: 'zrangestore', arity: -5, since: '6.2.0', complexity: 'O(log N) for each member stored',
    summary: 'Stores the members between two ranks, scores or strings.',
    syntax: `dst:key src:key min max ${RANGE_OPTIONS}`,
    flags: ['write', 'denyoom'], keys: [keyAt(1, 'OW', 'update'), keyAt(2, 'RO', 'access')],
  },
  {
    ...READ, name: 'zrevrange', arity: -4, since: '1.2.0', complexity: RANGE, deprecated: byZrange('REV'),
    summary: 'Lists the members between two ranks, highest first.',
    syntax: 'key start:integer stop:integer [WITHSCORES]',
  },
  {
    ...READ, name: 'zrangebyscore', arity: -4, since: '1.0.5', complexity: RANGE, deprecated: byZrange('BYSCORE'),
    summary: 'Lists the members between two scores.', syntax: `key min:double max:double [WITHSCORES] ${LIMIT}`,
  },
  {
    ...READ, name: 'zrevrangebyscore', arity: -4, since: '2.2.0', complexity: RANGE,
    summary: 'Lists the members between two scores, highest first.', deprecated: byZrange('BYSCORE REV'),
    syntax: `key max:double min:double [WITHSCORES] ${LIMIT}`,
  },
  {
    ...READ, name: 'zrangebylex', arity: -4, since: '2.8.9', complexity: RANGE, deprecated: byZrange('BYLEX'),
    summary: 'Lists the members between two strings.', syntax: `key min max ${LIMIT}`,
  },
  {
    ...READ, name: 'zrevrangebylex', arity: -4, since: '2.8.9', complexity: RANGE, deprecated: byZrange('BYLEX REV'),
    summary: 'Lists the members between two strings, highest first.', syntax: `key max min ${LIMIT}`,
  },
  {
    ...REMOVE, name: 'zremrangebyrank', since: '2.0.0', syntax: 'key start:integer stop:integer',
    summary: 'Removes the members between two ranks.',
  },
  {
    ...REMOVE, name: 'zremrangebyscore', since: '1.2.0', syntax: 'key min:double max:double',
    summary: 'Removes the members between two scores.',
  },
  {
    ...REMOVE, name: 'zremrangebylex', since: '2.8.9', syntax: 'key min max',
    summary: 'Removes the members between two strings.',
  },
  { ...POP, name: 'zpopmin', summary: 'Removes the members with the lowest scores and returns them.' },
  { ...POP, name: 'zpopmax', summary: 'Removes the members with the highest scores and returns them.' },
  { ...BLOCKING_POP, name: 'bzpopmin', summary: 'Pops the lowest member of the first key that has one, or waits.' },
  { ...BLOCKING_POP, name: 'bzpopmax', summary: 'Pops the highest member of the first key that has one, or waits.' },
  {
    ...ZSET, name: 'zmpop', arity: -4, since: '7.0.0', complexity: REMOVED, syntax: MULTI_POP,
    summary: 'Pops members from the first of the sorted sets that exists.',
    flags: ['write', 'movablekeys'], keys: [countedKeys(1, 'RW', 'access', 'delete')],
  },
  {
    ...ZSET, name: 'bzmpop', arity: -5, since: '7.0.0', complexity: REMOVED, syntax: `timeout:double ${MULTI_POP}`,
    summary: 'Pops members from the first of the sorted sets that exists, or waits.',
    flags: ['write', 'blocking', 'movablekeys'], keys: [countedKeys(2, 'RW', 'access', 'delete')],
  },
  {
    ...READ, name: 'zrandmember', arity: -2, since: '6.2.0', complexity: 'O(log N) for each member returned',
    summary: 'Picks members of a sorted set at random.', syntax: 'key [options: count:integer [WITHSCORES]]',
    tips: ['nondeterministic_output'],
  },
  {
    ...READ, name: 'zscan', arity: -3, since: '2.8.0', complexity: 'O(COUNT * log N) for each call',
    summary: 'Returns some members of a sorted set with their scores, and a cursor for the next ones.',
    syntax: 'key cursor:integer [MATCH pattern:pattern] [COUNT count:integer]', tips: ['nondeterministic_output'],
  },
];
