/** The commands that run and manage Lua scripts. */
import { countedKeys } from '../key-spec.js';
import type { CommandFlag, CommandSpec } from '../spec.js';
import { container, help } from './subcommands.js';

const RUN_FLAGS: readonly CommandFlag[] = ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys', 'movablekeys'];

/** A command that runs a script, and its read-only variant. `first` names its first argument. */
function runs(name: string, since: string, first: string, what: string): CommandSpec[] {
  const common = {
    arity: -3,
    group: 'scripting',
    complexity: 'Depends on the script',
    syntax: `${first} numkeys:integer [key...] [arg...]`,
    categories: ['scripting'],
  } as const;
  // biome-ignore format: a table
  return [
    {
      ...common, name, since, summary: `Runs ${what}.`,
      flags: RUN_FLAGS, keys: [countedKeys(2, 'RW', 'access', 'update')],
    },
    {
      ...common, name: `${name}_ro`, since: '7.0.0', summary: `Runs ${what}, and refuses its writes.`,
      flags: ['readonly', ...RUN_FLAGS], keys: [countedKeys(2, 'RO', 'access')],
    },
  ];
}

const ON_ALL_NODES = ['request_policy:all_nodes', 'response_policy:all_succeeded'];

// biome-ignore format: a table
const SCRIPT = container('script', 'scripting', '2.6.0', 'Lua scripts', [
  {
    name: 'debug', arity: 3, since: '3.2.0', summary: "Sets whether the connection's next script runs in the debugger.",
    complexity: 'O(1)', syntax: '(mode: YES | SYNC | NO)', flags: ['noscript'], categories: ['scripting'],
  },
  {
    name: 'exists', arity: -3, since: '2.6.0', summary: 'Tells which of the scripts are in the cache.',
    complexity: 'O(N) for N digests', syntax: 'sha1...', flags: ['noscript'], categories: ['scripting'],
    tips: ['request_policy:all_shards', 'response_policy:agg_logical_and'],
  },
  {
    name: 'flush', arity: -2, since: '2.6.0', summary: 'Empties the script cache.', complexity: 'O(1)',
    syntax: '[flush-type: ASYNC | SYNC]', flags: ['noscript'], categories: ['scripting'], tips: ON_ALL_NODES,
  },
  help('5.0.0', 'scripting'),
  {
    name: 'kill', arity: 2, since: '2.6.0', summary: 'Ends the running scripts.', complexity: 'O(1)',
    flags: ['noscript', 'allow_busy'], categories: ['scripting'],
    tips: ['request_policy:all_shards', 'response_policy:one_succeeded'],
  },
  {
    name: 'load', arity: 3, since: '2.6.0', summary: 'Adds a script to the cache and returns its SHA-1 digest.',
    complexity: 'O(N) for N bytes', syntax: 'script', flags: ['noscript', 'stale'], categories: ['scripting'],
    tips: ON_ALL_NODES,
  },
  {
    name: 'show', arity: 3, since: '8.0.0', summary: 'Returns the source of a script in the cache.',
    complexity: 'O(N) for N bytes', syntax: 'sha1', flags: ['noscript', 'stale'], categories: ['scripting'],
  },
]);

export const SCRIPTING: readonly CommandSpec[] = [
  ...runs('eval', '2.6.0', 'script', 'a Lua script'),
  ...runs('evalsha', '2.6.0', 'sha1', 'a cached Lua script'),
  ...runs('fcall', '7.0.0', 'function', 'a function of a library'),
  SCRIPT,
];
