/** Commands on HyperLogLogs. */
import { keyAt, keysFrom, oneKey } from '../key-spec.js';
import type { CommandSpec } from '../spec.js';

const COMMON = { group: 'hyperloglog', since: '2.8.9', place: 'shard', categories: ['hyperloglog'] } as const;
const PER_KEY = 'O(N), N being the number of keys';

// biome-ignore format: a table
export const HYPERLOGLOG: readonly CommandSpec[] = [
  {
    ...COMMON, name: 'pfadd', arity: -2,
    summary: 'Adds elements to a HyperLogLog, creating it if needed.',
    complexity: 'O(1) for each element', syntax: 'key [element...]',
    flags: ['write', 'denyoom', 'fast'], keys: oneKey('RW', 'insert'),
  },
  {
    ...COMMON, name: 'pfcount', arity: -2,
    summary: 'Estimates the number of distinct elements in the union of HyperLogLogs.',
    complexity: PER_KEY, syntax: 'key...',
    flags: ['readonly'], keys: [{ ...keysFrom(1, 'RW', 'access'), notes: 'May cache the count in the string' }],
  },
  {
    ...COMMON, name: 'pfmerge', arity: -2,
    summary: 'Merges HyperLogLogs into another, creating it if needed.',
    complexity: PER_KEY, syntax: 'destkey:key [sourcekey:key...]',
    flags: ['write', 'denyoom'], keys: [keyAt(1, 'RW', 'access', 'insert'), keysFrom(2, 'RO', 'access')],
  },
  {
    ...COMMON, name: 'pfdebug', arity: 3, system: true,
    summary: 'Shows or changes the encoding of a HyperLogLog.', complexity: 'O(1)', syntax: 'subcommand key',
    flags: ['write', 'denyoom', 'admin'], keys: [keyAt(2, 'RW', 'access')],
  },
  {
    ...COMMON, name: 'pfselftest', arity: 1, system: true, place: 'anywhere',
    summary: 'Checks the encodings and the accuracy of HyperLogLogs.', complexity: 'O(1)',
    flags: ['admin'],
  },
];
