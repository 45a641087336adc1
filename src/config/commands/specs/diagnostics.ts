/** Diagnostic commands: SLOWLOG, COMMANDLOG, LATENCY, HOTKEYS and BIGKEYS. */
import type { CommandSpec } from '../spec.js';
import { ADMIN, container, help } from './subcommands.js';

const O1 = 'O(1)';
const REPORT = ['nondeterministic_output', 'request_policy:all_nodes', 'response_policy:special'];
const LOG = ['admin', 'loading', 'stale'] as const;

// biome-ignore format: a table
const SLOWLOG = container('slowlog', 'server', '2.2.12', 'the slow log', [
  {
    name: 'get', arity: -2, since: '2.2.12', summary: 'Returns the latest slow commands.',
    complexity: 'O(N), N being the number of entries returned', syntax: '[count:integer]',
    flags: LOG, tips: ['request_policy:all_nodes', 'nondeterministic_output'],
  },
  help('6.2.0'),
  {
    name: 'len', arity: 2, since: '2.2.12', summary: 'Returns how many entries the slow log has.', complexity: O1,
    flags: LOG, tips: ['request_policy:all_nodes', 'response_policy:agg_sum', 'nondeterministic_output'],
  },
  {
    name: 'reset', arity: 2, since: '2.2.12', summary: 'Empties the slow log.',
    complexity: 'O(N), N being the number of entries', flags: LOG,
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
  },
]);

const LOG_TYPE = '(type: SLOW | LARGE-REQUEST | LARGE-REPLY)';

// biome-ignore format: a table
const COMMANDLOG = container('commandlog', 'server', '8.1.0', 'the logs of slow and large commands', [
  {
    name: 'get', arity: 4, since: '8.1.0', summary: 'Returns the latest commands of a log.',
    complexity: 'O(N), N being the number of entries returned', syntax: `count:integer ${LOG_TYPE}`,
    flags: LOG, tips: ['request_policy:all_nodes', 'nondeterministic_output'],
  },
  help('8.1.0'),
  {
    name: 'len', arity: 3, since: '8.1.0', summary: 'Returns how many entries a log has.', complexity: O1,
    syntax: LOG_TYPE, flags: LOG,
    tips: ['request_policy:all_nodes', 'response_policy:agg_sum', 'nondeterministic_output'],
  },
  {
    name: 'reset', arity: 3, since: '8.1.0', summary: 'Empties a log.',
    complexity: 'O(N), N being the number of entries', syntax: LOG_TYPE, flags: LOG,
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
  },
]);

// biome-ignore format: a table
const LATENCY = container('latency', 'server', '2.8.13', 'latency', [
  {
    name: 'doctor', arity: 2, since: '2.8.13', summary: 'Returns a human-readable latency report.', complexity: O1,
    flags: ADMIN, tips: REPORT,
  },
  {
    name: 'graph', arity: 3, since: '2.8.13', summary: 'Draws the latest latencies of an event.', complexity: O1,
    syntax: 'event', flags: ADMIN, tips: REPORT,
  },
  help('2.8.13'),
  {
    name: 'histogram', arity: -2, since: '7.0.0', summary: 'Returns how the latencies of commands are distributed.',
    complexity: 'O(N), N being the number of commands', syntax: '[command...]', flags: ADMIN, tips: REPORT,
  },
  {
    name: 'history', arity: 3, since: '2.8.13', summary: 'Returns the latest latencies of an event, with their times.',
    complexity: O1, syntax: 'event', flags: ADMIN, tips: REPORT,
  },
  {
    name: 'latest', arity: 2, since: '2.8.13', summary: 'Returns the latest latency of each event.', complexity: O1,
    flags: ADMIN, tips: REPORT,
  },
  {
    name: 'reset', arity: -2, since: '2.8.13', summary: 'Clears the latency data of the given events, or of all.',
    complexity: O1, syntax: '[event...]', flags: ADMIN,
    tips: ['request_policy:all_nodes', 'response_policy:agg_sum'],
  },
]);

const SESSION = {
  since: '8.6.0',
  complexity: O1,
  flags: ['admin', 'noscript'],
  tips: ['request_policy:special'],
} as const;

// biome-ignore format: a table
const TOP_KEYS: readonly CommandSpec[] = [
  {
    name: 'hotkeys', arity: -1, since: '7.2.0', group: 'server',
    summary: 'Returns the 10 most requested keys and how often they are requested. Not in Redis.',
    complexity: 'O(N), N being the number of shards', flags: ADMIN, tips: REPORT,
    subcommands: [
      {
        name: 'count', arity: 3, since: '7.2.0', summary: 'Returns that many of the most requested keys. Not in Redis.',
        complexity: 'O(N), N being the number of shards', syntax: 'count:integer', flags: ADMIN, tips: REPORT,
      },
      {
        ...SESSION, name: 'get', arity: 2, summary: 'Returns the costliest keys of the latest session.',
        tips: ['nondeterministic_output', 'request_policy:special', 'response_policy:special'],
      },
      help('8.6.1'),
      { ...SESSION, name: 'reset', arity: 2, summary: 'Forgets a session that has ended.' },
      {
        ...SESSION, name: 'start', arity: -4, summary: 'Starts a session that measures the time and bytes of each key.',
        syntax: 'METRICS (metrics: count:integer [CPU] [NET]) [COUNT k:integer] [DURATION seconds:integer] ' +
          '[SAMPLE ratio:integer] [SLOTS (slots: count:integer slot:integer...)]',
      },
      { ...SESSION, name: 'stop', arity: 2, summary: 'Ends the session, and keeps its results.' },
    ],
  },
  {
    name: 'bigkeys', arity: -1, since: '7.2.0', group: 'server',
    summary: 'Returns the keys that take the most memory. Not a Redis command.',
    complexity: 'O(1); scans all keys in the background and waits up to a second for the scan', syntax: '[COUNT count:integer]',
    flags: ADMIN, tips: REPORT,
  },
];

export const DIAGNOSTICS: readonly CommandSpec[] = [SLOWLOG, COMMANDLOG, LATENCY, ...TOP_KEYS];
