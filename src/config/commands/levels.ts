/**
 * Feature levels let nodes of different releases share a log. Everything that an older node could not apply (a command,
 * a value type, a kind of entry) belongs to a level, and is refused until the cluster has reached it. The leader raises
 * the level once all members support it (consensus/propose/proposer.ts).
 */
import { NUMBERED } from './numbers.js';

/**
 * Stored format. Each level allows the engine's commands up to its `lastCommand`, in the order of numbers.ts. A released
 * row never changes. A new row ends with `NUMBERED.at(-1)` until it is released.
 */
const LEVELS = [
  { level: 1, adds: 'strings, key commands and memcached', lastCommand: '_go' },
  { level: 2, adds: 'hashes and sets', lastCommand: '_edit' },
  {
    level: 3,
    adds: 'lists, sorted sets, streams, HyperLogLog, blocking commands, SORT, and newer string commands such as DELEX',
    lastCommand: 'xinfo|consumers',
  },
  { level: 4, adds: 'transactions, scripts and function libraries', lastCommand: 'xinfo|consumers' },
  {
    level: 5,
    adds: 'the changes of a partitioned cluster, keys from other groups, write quorums',
    lastCommand: '_weigh',
  },
  { level: 6, adds: 'the acceptors of a leaderless database', lastCommand: '_weigh' },
  { level: 7, adds: 'guests as members of a group', lastCommand: '_weigh' },
  {
    level: 8,
    adds: "JSON, Bloom filters, tags, leases, stream producers, MCFLAGS of RESTORE, the writes of scripts in place of their code, entries without an origin, and Valkey's Lua global `server`",
    lastCommand: 'json.debug|memory',
  },
  {
    level: 9,
    adds: 'scripts that the leader runs, bounds on the sources of writes, stale marks and flags beside tags in a restore, strict leases, leased keys as missing ones, tokens that include the time, PATCH that keeps tags, and search indexes',
    lastCommand: 'ft.info',
  },
  {
    level: 10,
    adds: 'exact trimming with `~` of all but short stream entries, zones, and maps without retired groups',
    lastCommand: 'ft.info',
  },
  {
    level: 11,
    adds: "turns for the cache library's writes, memcached's flags in RENAME and COPY, and the error for a function that changes its library",
    lastCommand: NUMBERED.at(-1),
  },
] as const;

/**
 * A node serves only from this level on, that of release 0.5.0. It reads data of all levels, and raises a lower one
 * before it serves.
 */
export const LOWEST_LEVEL = 10;
/** Follows the name of a node that is refused. */
export const TOO_OLD =
  'runs a release before 0.5.0: upgrade all nodes to 0.5.0 first, or stop all and start them with this release';

// The first level of each feature that code asks for. Those below LOWEST_LEVEL matter only to stored data.
/** Below it, the log has the code of scripts, which every replay runs. */
export const WRITES_LEVEL = 8;
export const SERVER_GLOBAL_LEVEL = 8;
/** A function fails if it changes what its library's top level has set. */
export const FIXED_LIBRARY_LEVEL = 11;
export const NEWEST_LEVEL: number = LEVELS.length;

const LAST_IDS: readonly number[] = LEVELS.map(({ lastCommand }) => NUMBERED.indexOf(lastCommand as string) + 1);

/** The id of the last engine command that `level` allows. */
export function lastCommandOf(level: number): number {
  return LAST_IDS[level - 1] as number;
}

/** Whether `level` lacks no command. A level that adds a type of value adds commands for it too. */
export function hasAllCommands(level: number): boolean {
  return lastCommandOf(level) === lastCommandOf(NEWEST_LEVEL);
}

/** The level that a command needs. Acceptor commands, whose ids follow the engine's, run at every level. */
export function levelOfCommand(id: number): number {
  return Math.max(1, LAST_IDS.findIndex((last) => id <= last) + 1);
}

/** The highest level that this node supports with the given configuration. */
export function supportedLevel({ maxFeatureLevel }: { readonly maxFeatureLevel: number }): number {
  return Math.min(maxFeatureLevel || NEWEST_LEVEL, NEWEST_LEVEL);
}

/** The error for something that needs a higher level than the one in effect. */
export function levelRefusal(what: string, needed: number, level: number): string {
  return (
    `FEATURELEVEL ${what} needs feature level ${needed}, ` +
    `but level ${level} is in effect: upgrade all nodes, and raise max-feature-level where it is set`
  );
}
