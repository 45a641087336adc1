/** Commands on the expiry of hash fields. */
import { oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const EACH = 'O(1) for each field given';
const CONDITION = '[condition: NX | XX | GT | LT]';
const FIELDS = 'FIELDS (fields: numfields:integer field...)';
const PAIRS = 'FIELDS (fields: numfields:integer (data: field value)...)';
const TIMES =
  'EX seconds:integer | PX milliseconds:integer | ' +
  'EXAT unix-time-seconds:unix-time | PXAT unix-time-milliseconds:unix-time';

// biome-ignore format: a table
export const HASH_EXPIRY: readonly CommandSpec[] = [
  {
    name: 'hexpire', arity: -6, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Makes fields of a hash expire after a number of seconds.', complexity: EACH,
    syntax: `key seconds:integer ${CONDITION} ${FIELDS}`,
    flags: ['write', 'fast'], categories: ['hash'], keys: oneKey('RW', 'update'),
  },
  {
    name: 'hpexpire', arity: -6, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Makes fields of a hash expire after a number of milliseconds.', complexity: EACH,
    syntax: `key milliseconds:integer ${CONDITION} ${FIELDS}`,
    flags: ['write', 'fast'], categories: ['hash'], keys: oneKey('RW', 'update'),
  },
  {
    name: 'hexpireat', arity: -6, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Makes fields of a hash expire at a Unix time in seconds.', complexity: EACH,
    syntax: `key unix-time-seconds:unix-time ${CONDITION} ${FIELDS}`,
    flags: ['write', 'fast'], categories: ['hash'], keys: oneKey('RW', 'update'),
  },
  {
    name: 'hpexpireat', arity: -6, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Makes fields of a hash expire at a Unix time in milliseconds.', complexity: EACH,
    syntax: `key unix-time-milliseconds:unix-time ${CONDITION} ${FIELDS}`,
    flags: ['write', 'fast'], categories: ['hash'], keys: oneKey('RW', 'update'),
  },
  {
    name: 'httl', arity: -5, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Returns the seconds until fields of a hash expire.', complexity: EACH, syntax: `key ${FIELDS}`,
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output'],
  },
  {
    name: 'hpttl', arity: -5, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Returns the milliseconds until fields of a hash expire.', complexity: EACH, syntax: `key ${FIELDS}`,
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO', 'access'), tips: ['nondeterministic_output'],
  },
  {
    name: 'hexpiretime', arity: -5, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Returns when fields of a hash expire, in Unix seconds.', complexity: EACH, syntax: `key ${FIELDS}`,
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'hpexpiretime', arity: -5, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Returns when fields of a hash expire, in Unix milliseconds.', complexity: EACH, syntax: `key ${FIELDS}`,
    flags: ['readonly', 'fast'], categories: ['hash'], keys: oneKey('RO', 'access'),
  },
  {
    name: 'hpersist', arity: -5, group: 'hash', since: '7.4.0', place: 'shard',
    summary: 'Keeps fields of a hash from expiring.', complexity: EACH, syntax: `key ${FIELDS}`,
    flags: ['write', 'fast'], categories: ['hash'], keys: oneKey('RW', 'update'),
  },
  {
    name: 'hgetex', arity: -5, group: 'hash', since: '8.0.0', place: 'shard',
    summary: 'Returns the values of fields of a hash, and can change their expiry.', complexity: EACH,
    syntax: `key [expiration: ${TIMES} | PERSIST] ${FIELDS}`,
    flags: ['write', 'fast'], categories: ['hash'], keys: oneKey('RW', 'access', 'update'),
  },
  {
    name: 'hsetex', arity: -6, group: 'hash', since: '8.0.0', place: 'shard',
    summary: 'Sets fields of a hash together with their expiry.', complexity: EACH,
    syntax: `key [condition: FNX | FXX] [expiration: ${TIMES} | KEEPTTL] ${PAIRS}`,
    flags: ['write', 'denyoom', 'fast'], categories: ['hash'], keys: oneKey('RW', 'update'),
  },
];
