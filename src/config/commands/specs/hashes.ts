/** Commands on hashes. Those on the expiry of fields are in hash-expiry.ts. */
import { oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const EACH = 'O(1) for each field given';
const ALL = 'O(N), N being the size of the hash';
const RETURNED = 'O(1) for each field returned';

// biome-ignore format: a table
export const HASHES: readonly CommandSpec[] = [
  {
    name: 'hset', arity: -4, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Sets fields of a hash and returns how many are new.', complexity: EACH,
    syntax: 'key (data: field value)...',
    flags: ['write', 'denyoom', 'fast'], categories: ['hash'], keys: oneKey('RW', 'update'),
  },
  {
    name: 'hsetnx', arity: 4, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Sets a field of a hash unless it exists.', complexity: 'O(1)', syntax: 'key field value',
    flags: ['write', 'denyoom', 'fast'], categories: ['hash'], keys: oneKey('RW', 'insert'),
  },
  {
    name: 'hmset', arity: -4, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Sets fields of a hash.', complexity: EACH, syntax: 'key (data: field value)...',
    flags: ['write', 'denyoom', 'fast'], categories: ['hash'], keys: oneKey('RW', 'update'),
    deprecated: { since: '4.0.0', replacedBy: '`HSET`' },
  },
  {
    name: 'hget', arity: 3, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Returns the value of a field of a hash.', complexity: 'O(1)', syntax: 'key field',
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'hmget', arity: -3, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Returns the values of the given fields of a hash.', complexity: EACH, syntax: 'key field...',
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'hgetall', arity: 2, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Returns every field of a hash with its value.', complexity: ALL, syntax: 'key',
    flags: ['readonly'], categories: ['hash'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output_order'],
  },
  {
    name: 'hkeys', arity: 2, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Lists the fields of a hash.', complexity: ALL, syntax: 'key',
    flags: ['readonly'], categories: ['hash'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output_order'],
  },
  {
    name: 'hvals', arity: 2, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Lists the values of a hash.', complexity: ALL, syntax: 'key',
    flags: ['readonly'], categories: ['hash'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output_order'],
  },
  {
    name: 'hlen', arity: 2, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Counts the fields of a hash.', complexity: 'O(1)', syntax: 'key',
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO'),
  },
  {
    name: 'hexists', arity: 3, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Tells whether a hash has a field.', complexity: 'O(1)', syntax: 'key field',
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO'),
  },
  {
    name: 'hstrlen', arity: 3, group: 'hash', since: '3.2.0', place: 'shard',
    summary: 'Returns the length in bytes of the value of a field.', complexity: 'O(1)', syntax: 'key field',
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO'),
  },
  {
    name: 'hdel', arity: -3, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Removes fields from a hash, and the key with the last of them.', complexity: EACH, syntax: 'key field...',
    flags: ['write', 'fast'], categories: ['hash'], keys: oneKey('RW', 'delete'),
  },
  {
    name: 'hgetdel', arity: -5, group: 'hash', since: '8.0.0', place: 'shard',
    summary: 'Removes fields from a hash and returns their values.', complexity: EACH,
    syntax: 'key FIELDS (fields: numfields:integer field...)',
    flags: ['write', 'fast'], categories: ['hash'], keys: oneKey('RW', 'access', 'delete'),
  },
  {
    name: 'hincrby', arity: 4, group: 'hash', since: '2.0.0', place: 'shard',
    summary: 'Adds to the integer in a field. A missing field counts as 0.', complexity: 'O(1)',
    syntax: 'key field increment:integer',
    flags: ['write', 'denyoom', 'fast'], categories: ['hash'], keys: oneKey('RW', 'access', 'update'),
  },
  {
    name: 'hincrbyfloat', arity: 4, group: 'hash', since: '2.6.0', place: 'shard',
    summary: 'Adds to the floating-point number in a field. A missing field counts as 0.', complexity: 'O(1)',
    syntax: 'key field increment:double',
    flags: ['write', 'denyoom', 'fast'], categories: ['hash'], keys: oneKey('RW', 'access', 'update'),
  },
  {
    name: 'hrandfield', arity: -2, group: 'hash', since: '6.2.0', place: 'shard',
    summary: 'Picks fields of a hash at random.', complexity: RETURNED,
    syntax: 'key [options: count:integer [WITHVALUES]]',
    flags: ['readonly'], categories: ['hash'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output'],
  },
  {
    name: 'hscan', arity: -3, group: 'hash', since: '2.8.0', place: 'shard',
    summary: 'Returns some fields of a hash and a cursor for the next ones.', complexity: 'O(COUNT) for each call',
    syntax: 'key cursor:integer [MATCH pattern:pattern] [COUNT count:integer] [NOVALUES]',
    flags: ['readonly'], categories: ['hash'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output'],
  },
];
