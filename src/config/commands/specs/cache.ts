/** Commands on tags and leases, and DELMATCH. Redis has none of them. */
import { oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const COMMON = { group: 'cache', since: '7.4.0' } as const;
const ON_KEY = { ...COMMON, place: 'shard', categories: ['string'], complexity: 'O(N) for N tags' } as const;
/** They reach every key with the tag, whatever the user's key patterns. */
const ON_TAGS = {
  ...COMMON,
  place: 'shard',
  arity: -2,
  syntax: 'tag...',
  complexity: 'O(N) for N tags, whatever the number of keys',
  flags: ['write'],
  categories: ['keyspace', 'dangerous'],
} as const;

// biome-ignore format: a table
export const CACHE: readonly CommandSpec[] = [
  {
    ...ON_KEY, name: 'cache.get', arity: -2, syntax: 'key [check: STRICT [tag...]]',
    summary: 'Returns the state and the value of a key.',
    flags: ['readonly', 'fast'], keys: oneKey('RO', 'access'),
  },
  {
    ...ON_KEY, name: 'cache.set', arity: -3,
    syntax: 'key value [expiration: EX seconds:integer | PX milliseconds:integer | EXAT unix-time-seconds:integer | PXAT unix-time-milliseconds:integer] [STALE stale-ms:integer] [LEASE token] [TURN turn:integer] [MCFLAGS flags:integer] [OUTDATED] [TAGS tag...]',
    summary: 'Sets a string with tags and a stale period, if the lease still holds.',
    flags: ['write', 'denyoom'], keys: oneKey('OW', 'update'),
  },
  {
    ...ON_KEY, name: 'cache.lease', arity: -3, syntax: 'key [kind: STRICT | WRITE] lease-ms:integer [tag...]',
    summary: 'Like CACHE.GET, and gives one client a lease to load a missing or stale value.',
    flags: ['write', 'denyoom', 'fast'], keys: oneKey('RW', 'access', 'update'),
  },
  {
    ...ON_KEY, name: 'cache.blease', arity: -4, place: 'acceptor', syntax: 'key [STRICT] lease-ms:integer timeout-ms:integer [tag...]',
    summary: 'Like CACHE.LEASE, but waits while another client loads a missing value.',
    flags: ['write', 'noscript', 'blocking', 'no_multi'], keys: oneKey('RW', 'access', 'update'),
  },
  {
    ...ON_KEY, name: 'cache.release', arity: 3, syntax: 'key token',
    summary: 'Gives up a lease without storing a value.',
    flags: ['write', 'fast'], keys: oneKey('RW', 'update'),
  },
  {
    ...ON_KEY, name: 'cache.tags', arity: 2, syntax: 'key',
    summary: 'Returns the tags of a key.',
    flags: ['readonly', 'fast'], keys: oneKey('RO', 'access'),
  },
  {
    ...ON_KEY, name: 'cache.entry', arity: 2, syntax: 'key',
    summary: 'Returns the value, memcached flags, stale period, stale mark and tags of a string.',
    flags: ['readonly', 'fast'], keys: oneKey('RO', 'access'),
  },
  { ...ON_TAGS, name: 'cache.invalidate', summary: 'Deletes all keys that have one of the tags, at once.' },
  { ...ON_TAGS, name: 'cache.stale', summary: 'Marks all keys that have one of the tags as stale, at once.' },
  {
    ...COMMON, name: 'delmatch', arity: 2, syntax: 'pattern:pattern',
    summary: 'Deletes the keys that match a pattern, in steps, and returns their number.',
    complexity: 'O(N), N being the number of keys in the database',
    flags: ['write', 'noscript', 'no_multi'], categories: ['keyspace'],
  },
];
