/** Commands on lists. */
import { countedKeys, keyAt, keysFrom, oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const LOGARITHMIC = 'O(log N) for N elements';
const EACH_PUSHED = 'O(log N) for each element added';
const RETURNED = 'O(log N + M) for M elements returned';
const SEARCHED = 'O(N) for N elements searched';

const MULTI_POP = 'numkeys:integer key... (where: LEFT | RIGHT) [COUNT count:integer]';
const MOVE = 'source:key destination:key (wherefrom: LEFT | RIGHT) (whereto: LEFT | RIGHT)';
const HOW_MANY = '[how-many: (selector: COUNT count:integer | EXACTLY exactly:integer) (ordering: OBO | BULK)]';

const BEFORE_TIMEOUT = [{ ...keysFrom(1, 'RW', 'access', 'delete'), last: -2 }];
const MOVE_KEYS = [keyAt(1, 'RW', 'access', 'delete'), keyAt(2, 'RW', 'insert')];

// biome-ignore format: a table
export const LISTS: readonly CommandSpec[] = [
  {
    name: 'lpush', arity: -3, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Adds elements at the head of a list and returns its length.', complexity: EACH_PUSHED,
    syntax: 'key element...',
    flags: ['write', 'denyoom', 'fast'], categories: ['list'], keys: oneKey('RW', 'insert'),
  },
  {
    name: 'rpush', arity: -3, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Adds elements at the tail of a list and returns its length.', complexity: EACH_PUSHED,
    syntax: 'key element...',
    flags: ['write', 'denyoom', 'fast'], categories: ['list'], keys: oneKey('RW', 'insert'),
  },
  {
    name: 'lpushx', arity: -3, group: 'list', since: '2.2.0', place: 'shard',
    summary: 'Like LPUSH, but only if the list exists.', complexity: EACH_PUSHED,
    syntax: 'key element...',
    flags: ['write', 'denyoom', 'fast'], categories: ['list'], keys: oneKey('RW', 'insert'),
  },
  {
    name: 'rpushx', arity: -3, group: 'list', since: '2.2.0', place: 'shard',
    summary: 'Like RPUSH, but only if the list exists.', complexity: EACH_PUSHED,
    syntax: 'key element...',
    flags: ['write', 'denyoom', 'fast'], categories: ['list'], keys: oneKey('RW', 'insert'),
  },
  {
    name: 'lpop', arity: -2, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Takes elements from the head of a list.', complexity: RETURNED,
    syntax: 'key [count:integer]',
    flags: ['write', 'fast'], categories: ['list'], keys: oneKey('RW', 'access', 'delete'),
  },
  {
    name: 'rpop', arity: -2, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Takes elements from the tail of a list.', complexity: RETURNED,
    syntax: 'key [count:integer]',
    flags: ['write', 'fast'], categories: ['list'], keys: oneKey('RW', 'access', 'delete'),
  },
  {
    name: 'lmpop', arity: -4, group: 'list', since: '7.0.0', place: 'shard',
    summary: 'Takes elements from the first of the lists that exists.', complexity: RETURNED,
    syntax: MULTI_POP,
    flags: ['write', 'movablekeys'], categories: ['list'], keys: [countedKeys(1, 'RW', 'access', 'delete')],
  },
  {
    name: 'blpop', arity: -3, group: 'list', since: '2.0.0', place: 'shard',
    summary: 'Takes the head of the first list that exists, or waits for one.', complexity: 'O(1) for each key',
    syntax: 'key... timeout:double',
    flags: ['write', 'blocking'], categories: ['list'], keys: BEFORE_TIMEOUT,
  },
  {
    name: 'brpop', arity: -3, group: 'list', since: '2.0.0', place: 'shard',
    summary: 'Takes the tail of the first list that exists, or waits for one.', complexity: 'O(1) for each key',
    syntax: 'key... timeout:double',
    flags: ['write', 'blocking'], categories: ['list'], keys: BEFORE_TIMEOUT,
  },
  {
    name: 'blmpop', arity: -5, group: 'list', since: '7.0.0', place: 'shard',
    summary: 'Like LMPOP, but waits if none of the lists exists.', complexity: RETURNED,
    syntax: `timeout:double ${MULTI_POP}`,
    flags: ['write', 'blocking', 'movablekeys'], categories: ['list'], keys: [countedKeys(2, 'RW', 'access', 'delete')],
  },
  {
    name: 'llen', arity: 2, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Counts the elements of a list.', complexity: 'O(1)',
    syntax: 'key',
    flags: ['readonly', 'fast'], categories: ['list'], keys: oneKey('RO'),
  },
  {
    name: 'lindex', arity: 3, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Returns the element at an index.', complexity: LOGARITHMIC,
    syntax: 'key index:integer',
    flags: ['readonly'], categories: ['list'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'lrange', arity: 4, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Returns the elements from one index to another.', complexity: RETURNED,
    syntax: 'key start:integer stop:integer',
    flags: ['readonly'], categories: ['list'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'lpos', arity: -3, group: 'list', since: '6.0.6', place: 'shard',
    summary: 'Finds the indexes at which a list has an element.', complexity: SEARCHED,
    syntax: 'key element [RANK rank:integer] [COUNT num-matches:integer] [MAXLEN len:integer]',
    flags: ['readonly'], categories: ['list'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'lset', arity: 4, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Replaces the element at an index.', complexity: LOGARITHMIC,
    syntax: 'key index:integer element',
    flags: ['write', 'denyoom'], categories: ['list'], keys: oneKey('RW', 'update'),
  },
  {
    name: 'linsert', arity: 5, group: 'list', since: '2.2.0', place: 'shard',
    summary: 'Adds an element next to the first occurrence of another.', complexity: SEARCHED,
    syntax: 'key (where: BEFORE | AFTER) pivot element',
    flags: ['write', 'denyoom'], categories: ['list'], keys: oneKey('RW', 'insert'),
  },
  {
    name: 'lrem', arity: 4, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Removes the first, the last or all occurrences of an element.', complexity: SEARCHED,
    syntax: 'key count:integer element',
    flags: ['write'], categories: ['list'], keys: oneKey('RW', 'delete'),
  },
  {
    name: 'ltrim', arity: 4, group: 'list', since: '1.0.0', place: 'shard',
    summary: 'Keeps only the elements from one index to another.', complexity: LOGARITHMIC,
    syntax: 'key start:integer stop:integer',
    flags: ['write'], categories: ['list'], keys: oneKey('RW', 'delete'),
  },
  {
    name: 'lmove', arity: 5, group: 'list', since: '6.2.0', place: 'shard',
    summary: 'Moves an element from an end of one list to an end of another.', complexity: LOGARITHMIC,
    syntax: MOVE,
    flags: ['write', 'denyoom'], categories: ['list'], keys: MOVE_KEYS,
  },
  {
    name: 'blmove', arity: 6, group: 'list', since: '6.2.0', place: 'shard',
    summary: 'Like LMOVE, but waits for the source to exist.', complexity: LOGARITHMIC,
    syntax: `${MOVE} timeout:double`,
    flags: ['write', 'denyoom', 'blocking'], categories: ['list'], keys: MOVE_KEYS,
  },
  {
    name: 'lmovem', arity: -5, group: 'list', since: '8.10.0', place: 'shard',
    summary: 'Like LMOVE, for several elements at once.', complexity: EACH_PUSHED,
    syntax: `${MOVE} ${HOW_MANY}`,
    flags: ['write', 'denyoom'], categories: ['list'], keys: MOVE_KEYS,
  },
  {
    name: 'blmovem', arity: -6, group: 'list', since: '8.10.0', place: 'shard',
    summary: 'Like LMOVEM, but waits for the source to have enough elements.', complexity: EACH_PUSHED,
    syntax: `${MOVE} timeout:double ${HOW_MANY}`,
    flags: ['write', 'denyoom', 'blocking'], categories: ['list'], keys: MOVE_KEYS,
  },
  {
    name: 'rpoplpush', arity: 3, group: 'list', since: '1.2.0', place: 'shard',
    summary: 'Moves the tail of one list to the head of another.', complexity: LOGARITHMIC,
    syntax: 'source:key destination:key',
    deprecated: { since: '6.2.0', replacedBy: '`LMOVE` with `RIGHT` and `LEFT`' },
    flags: ['write', 'denyoom'], categories: ['list'], keys: MOVE_KEYS,
  },
  {
    name: 'brpoplpush', arity: 4, group: 'list', since: '2.2.0', place: 'shard',
    summary: 'Like RPOPLPUSH, but waits for the source to exist.', complexity: LOGARITHMIC,
    syntax: 'source:key destination:key timeout:double',
    deprecated: { since: '6.2.0', replacedBy: '`BLMOVE` with `RIGHT` and `LEFT`' },
    flags: ['write', 'denyoom', 'blocking'], categories: ['list'], keys: MOVE_KEYS,
  },
];
