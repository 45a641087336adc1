/** MULTI, EXEC and the commands that go with them. */

import { keysFrom } from '../key-spec.js';
import type { CommandFlag, CommandSpec } from '../spec.js';

const FLAGS: readonly CommandFlag[] = ['noscript', 'loading', 'stale', 'fast', 'allow_busy'];
const COMMON = { group: 'transactions', categories: ['transaction'], flags: FLAGS } as const;

export const TRANSACTIONS: readonly CommandSpec[] = [
  {
    ...COMMON,
    name: 'multi',
    arity: 1,
    since: '1.2.0',
    summary: 'Queues the following commands until EXEC.',
    complexity: 'O(1)',
  },
  {
    ...COMMON,
    name: 'exec',
    arity: 1,
    since: '1.2.0',
    summary: 'Runs the queued commands atomically, unless a watched key has changed.',
    complexity: 'That of the queued commands',
    flags: ['noscript', 'loading', 'stale', 'skip_slowlog'],
  },
  {
    ...COMMON,
    name: 'discard',
    arity: 1,
    since: '2.0.0',
    summary: 'Drops the queued commands and stops watching.',
    complexity: 'O(N) for N queued commands',
  },
  {
    ...COMMON,
    name: 'watch',
    arity: -2,
    since: '2.2.0',
    summary: 'Makes the next EXEC fail if one of the keys changes.',
    complexity: 'O(N) for N keys',
    syntax: 'key...',
    keys: [keysFrom(1, 'RO')],
  },
  {
    ...COMMON,
    name: 'unwatch',
    arity: 1,
    since: '2.2.0',
    summary: 'Stops watching all keys.',
    complexity: 'O(N) for N watched keys',
  },
];
