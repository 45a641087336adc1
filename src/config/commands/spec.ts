/**
 * The types of command table entries. Entries are plain data, from which engine ids, COMMAND replies and the docs are
 * generated. They contain no implementation.
 */
import type { KeySpec, KeyUse } from './key-spec.js';

/** The flags that COMMAND INFO shows, in the order in which Redis shows them. */
export const COMMAND_FLAGS = [
  'write',
  'readonly',
  'denyoom',
  'module',
  'admin',
  'pubsub',
  'noscript',
  'blocking',
  'loading',
  'stale',
  'skip_monitor',
  'skip_slowlog',
  'asking',
  'fast',
  'no_auth',
  'no_mandatory_keys',
  'no_async_loading',
  'no_multi',
  'movablekeys',
  'allow_busy',
] as const;
export type CommandFlag = (typeof COMMAND_FLAGS)[number];

/** ACL categories, in the order in which Redis shows them. */
export const CATEGORIES = [
  'keyspace',
  'read',
  'write',
  'set',
  'sortedset',
  'list',
  'hash',
  'string',
  'bitmap',
  'hyperloglog',
  'geo',
  'stream',
  'pubsub',
  'admin',
  'fast',
  'slow',
  'blocking',
  'dangerous',
  'connection',
  'transaction',
  'scripting',
  'bloom',
  'json',
  'search',
] as const;
export type Category = (typeof CATEGORIES)[number];

/** Redis's groups of commands, by which its documentation is ordered. */
export type Group =
  | 'generic'
  | 'string'
  | 'cache'
  | 'bitmap'
  | 'hyperloglog'
  | 'hash'
  | 'list'
  | 'sorted-set'
  | 'geo'
  | 'set'
  | 'stream'
  | 'json'
  | 'bf'
  | 'search'
  | 'connection'
  | 'server'
  | 'transactions'
  | 'scripting'
  | 'pubsub'
  | 'cluster';

/**
 * Where a command runs. `shard`: in the engine, on the shard that owns its key (without a key, on shard 0 or on all).
 * `anywhere`: in the engine, on any shard. `acceptor`: in TypeScript on the main thread.
 */
export type Place = 'shard' | 'anywhere' | 'acceptor';

/** How replies are merged when a command's keys span several shards. */
export type Split = 'sum' | 'ok' | 'array';

/** The fields common to commands and subcommands. A subcommand inherits its container's group. */
export interface SubcommandSpec {
  /** Lower case. For a subcommand, only the second word. */
  readonly name: string;
  /** Number of words in a request, including the name; -n means at least n. */
  readonly arity: number;
  /** The Redis version in which it appeared. */
  readonly since: string;
  readonly summary: string;
  readonly complexity?: string;
  /** The arguments, in the notation of syntax.ts. Omitted if there are none or the notation cannot express them. */
  readonly syntax?: string;
  readonly flags?: readonly CommandFlag[];
  /** ACL categories beyond those that follow from the flags (table.ts). */
  readonly categories?: readonly Category[];
  /** Redis's command tips, for cluster clients and proxies. */
  readonly tips?: readonly string[];
  /** Positions count from the request's first word, also in a subcommand. */
  readonly keys?: readonly KeySpec[];
  /** Default: `acceptor`. A subcommand is sent to a shard as a frame without the container's name. */
  readonly place?: Place;
}

export interface CommandSpec extends SubcommandSpec {
  readonly group: Group;
  readonly split?: Split;
  /** Like `split`, but only between the groups of a partitioned cluster. Within one, its handler has all keys. */
  readonly splitByGroup?: Split;
  /** The command that runs for each key when a request is split. Required with `split`. */
  readonly part?: string;
  /** May be slow regardless of its arguments, so it always takes the ring lane. */
  readonly slow?: true;
  /** Its first argument is a cursor, which selects the shard. */
  readonly cursor?: true;
  /** Its BY and GET options name keys beyond `keys` (engine/wire/key-patterns.ts). */
  readonly keyPatterns?: true;
  readonly deprecated?: { readonly since: string; readonly replacedBy: string };
  /** Not meant for applications. */
  readonly system?: true;
  readonly subcommands?: readonly SubcommandSpec[];
}

/** A command that clients cannot send; see internal.ts. */
export interface InternalSpec {
  readonly name: string;
  /** Number of words, counting the name as for client commands; -n means at least n. */
  readonly arity: number;
  /** Positions of the first and last key, if it has keys. A negative position counts from the end. */
  readonly keys?: readonly [first: number, last: number];
  /** Changes data. */
  readonly write?: true;
  /** Refused when out of memory. */
  readonly denyOom?: true;
  /** Default: `shard`. */
  readonly place?: Place;
  /** How it accesses its keys' data. */
  readonly uses?: readonly KeyUse[];
  /** The command whose ACL permission it requires. If omitted, there is no ACL check. */
  readonly needs?: string;
  /** Overrides the name of its id constant in the engine, which is normally derived from `name` (table.ts). */
  readonly constant?: string;
}
