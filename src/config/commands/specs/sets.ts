/** Commands on sets. */
import { countedKeys, keyAt, keysFrom, oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const EACH = 'O(1) for each member given';
const RETURNED = 'O(1) for each member returned';
const ALL = 'O(N), N being the total size of the sets';
const SMALLEST = 'O(N*M) for M sets of which the smallest has N members';

// biome-ignore format: a table
export const SETS: readonly CommandSpec[] = [
  {
    name: 'sadd', arity: -3, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Adds members to a set and returns how many are new.', complexity: EACH, syntax: 'key member...',
    flags: ['write', 'denyoom', 'fast'], categories: ['set'], keys: oneKey('RW', 'insert'),
  },
  {
    name: 'srem', arity: -3, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Removes members from a set, and the key with the last of them.', complexity: EACH,
    syntax: 'key member...',
    flags: ['write', 'fast'], categories: ['set'], keys: oneKey('RW', 'delete'),
  },
  {
    name: 'smove', arity: 4, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Takes a member out of one set and adds it to another, atomically.', complexity: 'O(1)',
    syntax: 'source:key destination:key member',
    flags: ['write', 'fast'], categories: ['set'], keys: [keyAt(1, 'RW', 'access', 'delete'), keyAt(2, 'RW', 'insert')],
  },
  {
    name: 'sismember', arity: 3, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Tells whether a set has a member.', complexity: 'O(1)', syntax: 'key member',
    flags: ['readonly', 'fast'], categories: ['set'], keys: oneKey('RO'),
  },
  {
    name: 'smismember', arity: -3, group: 'set', since: '6.2.0', place: 'shard',
    summary: 'Tells for each of the given members whether a set has it.', complexity: EACH, syntax: 'key member...',
    flags: ['readonly', 'fast'], categories: ['set'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'scard', arity: 2, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Counts the members of a set.', complexity: 'O(1)', syntax: 'key',
    flags: ['readonly', 'fast'], categories: ['set'], keys: oneKey('RO'),
  },
  {
    name: 'smembers', arity: 2, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Lists the members of a set.', complexity: 'O(N), N being the size of the set', syntax: 'key',
    flags: ['readonly'], categories: ['set'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output_order'],
  },
  {
    name: 'spop', arity: -2, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Removes random members from a set and returns them.', complexity: RETURNED, syntax: 'key [count:integer]',
    flags: ['write', 'fast'], categories: ['set'], keys: oneKey('RW', 'access', 'delete'),
    tips: ['nondeterministic_output'],
  },
  {
    name: 'srandmember', arity: -2, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Picks members of a set at random.', complexity: RETURNED, syntax: 'key [count:integer]',
    flags: ['readonly'], categories: ['set'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output'],
  },
  {
    name: 'sscan', arity: -3, group: 'set', since: '2.8.0', place: 'shard',
    summary: 'Returns some members of a set and a cursor for the next ones.', complexity: 'O(COUNT) for each call',
    syntax: 'key cursor:integer [MATCH pattern:pattern] [COUNT count:integer]',
    flags: ['readonly'], categories: ['set'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output'],
  },
  {
    name: 'sinter', arity: -2, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Lists the members that are in all of the sets.', complexity: SMALLEST, syntax: 'key...',
    flags: ['readonly'], categories: ['set'], keys: [keysFrom(1, 'RO', 'access')],
    tips: ['nondeterministic_output_order'],
  },
  {
    name: 'sinterstore', arity: -3, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Stores the members that are in all of the sets.', complexity: SMALLEST, syntax: 'destination:key key...',
    flags: ['write', 'denyoom'], categories: ['set'], keys: [keyAt(1, 'OW', 'update'), keysFrom(2, 'RO', 'access')],
  },
  {
    name: 'sintercard', arity: -3, group: 'set', since: '7.0.0', place: 'shard',
    summary: 'Counts the members that are in all of the sets.', complexity: SMALLEST,
    syntax: 'numkeys:integer key... [LIMIT limit:integer]',
    flags: ['readonly', 'movablekeys'], categories: ['set'], keys: [countedKeys(1, 'RO', 'access')],
  },
  {
    name: 'sunion', arity: -2, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Lists the members that are in any of the sets.', complexity: ALL, syntax: 'key...',
    flags: ['readonly'], categories: ['set'], keys: [keysFrom(1, 'RO', 'access')],
    tips: ['nondeterministic_output_order'],
  },
  {
    name: 'sunionstore', arity: -3, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Stores the members that are in any of the sets.', complexity: ALL, syntax: 'destination:key key...',
    flags: ['write', 'denyoom'], categories: ['set'], keys: [keyAt(1, 'OW', 'update'), keysFrom(2, 'RO', 'access')],
  },
  {
    name: 'sunioncard', arity: -3, group: 'set', since: '8.10.0', place: 'shard',
    summary: 'Counts the members that are in any of the sets.', complexity: ALL,
    syntax: 'numkeys:integer key... [APPROX] [LIMIT limit:integer]',
    flags: ['readonly', 'movablekeys'], categories: ['set'], keys: [countedKeys(1, 'RO', 'access')],
  },
  {
    name: 'sdiff', arity: -2, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Lists the members of the first set that are in none of the others.', complexity: ALL, syntax: 'key...',
    flags: ['readonly'], categories: ['set'], keys: [keysFrom(1, 'RO', 'access')],
    tips: ['nondeterministic_output_order'],
  },
  {
    name: 'sdiffstore', arity: -3, group: 'set', since: '1.0.0', place: 'shard',
    summary: 'Stores the members of the first set that are in none of the others.', complexity: ALL,
    syntax: 'destination:key key...',
    flags: ['write', 'denyoom'], categories: ['set'], keys: [keyAt(1, 'OW', 'update'), keysFrom(2, 'RO', 'access')],
  },
  {
    name: 'sdiffcard', arity: -3, group: 'set', since: '8.10.0', place: 'shard',
    summary: 'Counts the members of the first set that are in none of the others.', complexity: ALL,
    syntax: 'numkeys:integer key... [LIMIT limit:integer]',
    flags: ['readonly', 'movablekeys'], categories: ['set'], keys: [countedKeys(1, 'RO', 'access')],
  },
];
