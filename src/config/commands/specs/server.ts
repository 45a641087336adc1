/** Commands on the server as a whole. */

import type { CommandSpec } from '../spec.js';
import { ACL } from './acl.js';
import { ADMIN, ANY_TIME, container, help } from './subcommands.js';

const O1 = 'O(1)';
const ALL_NODES = ['request_policy:all_nodes', 'response_policy:all_succeeded'];

// biome-ignore format: a table
const CONFIG = container('config', 'server', '2.0.0', 'settings', [
  {
    name: 'get', arity: -3, since: '2.0.0', summary: 'Returns settings whose names match patterns.',
    complexity: 'O(N), N being the number of settings asked for', syntax: 'parameter...', flags: ADMIN,
  },
  help('5.0.0'),
  {
    name: 'resetstat', arity: 2, since: '2.0.0', summary: 'Sets the counters that INFO shows to zero.', complexity: O1,
    flags: ADMIN, tips: ALL_NODES,
  },
  {
    name: 'rewrite', arity: 2, since: '2.8.0', summary: 'Writes the settings into the configuration file.',
    complexity: O1, flags: ADMIN, tips: ALL_NODES,
  },
  {
    name: 'set', arity: -4, since: '2.0.0', summary: 'Changes settings atomically.',
    complexity: 'O(N), N being the number of settings', syntax: '(data: parameter value)...',
    flags: ADMIN, tips: ALL_NODES,
  },
]);

// biome-ignore format: a table
const PLAIN: readonly CommandSpec[] = [
  {
    name: 'info', arity: -1, group: 'server', since: '1.0.0',
    summary: 'Returns server information: version, clients, memory, counters, keys.', complexity: O1,
    syntax: '[section...]', flags: ANY_TIME, categories: ['dangerous'],
    tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
  },
  {
    name: 'time', arity: 1, group: 'server', since: '2.6.0',
    summary: 'Returns the Unix time in seconds and microseconds.', complexity: O1,
    flags: ['loading', 'stale', 'fast'], tips: ['nondeterministic_output'],
  },
  {
    name: 'debug', arity: -2, group: 'server', since: '1.0.0', system: true,
    summary: 'Groups the commands for debugging and tests.', complexity: 'Depends on the subcommand',
    flags: ADMIN,
  },
  {
    name: 'save', arity: 1, group: 'server', since: '1.0.0',
    summary: 'Saves all data to a file and replies when done.', complexity: 'O(N), N being the number of keys',
    flags: ['admin', 'noscript', 'no_async_loading', 'no_multi'],
  },
  {
    name: 'bgsave', arity: -1, group: 'server', since: '1.0.0',
    summary: 'Saves all data to a file in the background.', complexity: O1, syntax: '[SCHEDULE]',
    flags: ['admin', 'noscript', 'no_async_loading'],
  },
  {
    name: 'bgrewriteaof', arity: 1, group: 'server', since: '1.0.0',
    summary: 'Takes a snapshot in the background to compact the log.', complexity: O1,
    flags: ['admin', 'noscript', 'no_async_loading'],
  },
  {
    name: 'lastsave', arity: 1, group: 'server', since: '1.0.0',
    summary: 'Returns the Unix time of the last successful save.', complexity: O1,
    flags: ['loading', 'stale', 'fast'], categories: ['admin', 'dangerous'], tips: ['nondeterministic_output'],
  },
  {
    name: 'role', arity: 1, group: 'server', since: '2.8.12',
    summary: "Returns the server's replication role.", complexity: O1,
    flags: ['noscript', 'loading', 'stale', 'fast'], categories: ['admin', 'dangerous'],
  },
  {
    name: 'shutdown', arity: -1, group: 'server', since: '1.0.0',
    summary: 'Saves the data if required and stops the server.', complexity: 'O(N) to save N keys, else O(1)',
    syntax: '[save-selector: NOSAVE | SAVE] [NOW] [FORCE] [ABORT]',
    flags: ['admin', 'noscript', 'loading', 'stale', 'no_multi', 'allow_busy'],
  },
  {
    name: 'monitor', arity: 1, group: 'server', since: '1.0.0',
    summary: 'Streams the requests of all clients.', flags: ['admin', 'noscript', 'loading', 'stale'],
  },
  {
    name: 'sync', arity: 1, group: 'server', since: '1.0.0',
    summary: 'Sends a snapshot and closes the connection.',
    flags: ['admin', 'noscript', 'no_async_loading', 'no_multi'],
  },
  {
    name: 'psync', arity: -3, group: 'server', since: '2.8.0',
    summary: 'Like SYNC, but only after REPLCONF rdb-only 1.', syntax: 'replicationid offset:integer',
    flags: ['admin', 'noscript', 'no_async_loading', 'no_multi'],
  },
  {
    name: 'replconf', arity: -1, group: 'server', since: '3.0.0',
    summary: 'Sets options for SYNC and PSYNC.', complexity: O1, syntax: '[settings: option value]...',
    flags: ['admin', 'noscript', 'loading', 'stale', 'allow_busy'],
  },
  {
    name: 'lolwut', arity: -1, group: 'server', since: '5.0.0',
    summary: 'Returns a drawing and the version.', syntax: '[VERSION version:integer]',
    flags: ['readonly', 'fast'],
  },
];

/** No module can be loaded, but clients ask for the list. */
// biome-ignore format: a table
const MODULE = container('module', 'server', '4.0.0', 'modules', [
  help('5.0.0'),
  {
    name: 'list', arity: 2, since: '4.0.0', summary: 'Lists the modules of Redis whose commands are built in.',
    complexity: 'O(N), N being the number of modules', flags: ['admin', 'noscript'],
    tips: ['nondeterministic_output_order'],
  },
]);

const ON_ALL_SHARDS = ['request_policy:all_shards', 'response_policy:all_succeeded'];

// biome-ignore format: a table
const FUNCTION = container('function', 'scripting', '7.0.0', 'libraries of functions', [
  {
    name: 'delete', arity: 3, since: '7.0.0', summary: 'Deletes a library and its functions.', complexity: O1,
    syntax: 'library-name', flags: ['noscript', 'write'], categories: ['scripting'], tips: ON_ALL_SHARDS,
  },
  {
    name: 'dump', arity: 2, since: '7.0.0', summary: 'Returns all libraries, serialized.',
    complexity: 'O(N), N being the number of functions', flags: ['noscript'], categories: ['scripting'],
  },
  {
    name: 'flush', arity: -2, since: '7.0.0', summary: 'Deletes all libraries.',
    complexity: 'O(N), N being the number of functions', syntax: '[flush-type: ASYNC | SYNC]',
    flags: ['noscript', 'write'], categories: ['scripting'], tips: ON_ALL_SHARDS,
  },
  help('7.0.0', 'scripting'),
  {
    name: 'kill', arity: 2, since: '7.0.0', summary: 'Ends the running functions.', complexity: O1,
    flags: ['noscript', 'allow_busy'], categories: ['scripting'],
    tips: ['request_policy:all_shards', 'response_policy:one_succeeded'],
  },
  {
    name: 'list', arity: -2, since: '7.0.0', summary: 'Describes the libraries.',
    complexity: 'O(N), N being the number of functions',
    syntax: '[LIBRARYNAME library-name-pattern] [WITHCODE]', flags: ['noscript'], categories: ['scripting'],
    tips: ['nondeterministic_output_order'],
  },
  {
    name: 'load', arity: -3, since: '7.0.0', summary: 'Adds a library and returns its name.',
    complexity: 'O(N) for N bytes', syntax: '[REPLACE] function-code',
    flags: ['noscript', 'write', 'denyoom'], categories: ['scripting'], tips: ON_ALL_SHARDS,
  },
  {
    name: 'restore', arity: -3, since: '7.0.0', summary: 'Adds the libraries of a FUNCTION DUMP.',
    complexity: 'O(N) for N bytes', syntax: 'serialized-value [policy: FLUSH | APPEND | REPLACE]',
    flags: ['noscript', 'write', 'denyoom'], categories: ['scripting'], tips: ON_ALL_SHARDS,
  },
  {
    name: 'stats', arity: 2, since: '7.0.0', summary: 'Describes the running function and the engines.',
    complexity: O1, flags: ['noscript', 'allow_busy'], categories: ['scripting'],
    tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
  },
]);

export const SERVER: readonly CommandSpec[] = [...PLAIN, CONFIG, ACL, MODULE, FUNCTION];
