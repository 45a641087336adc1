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
  { level: 3, adds: 'lists, sorted sets, streams, blocking commands and SORT', lastCommand: 'xinfo|consumers' },
  { level: 4, adds: 'transactions, scripts and function libraries', lastCommand: 'xinfo|consumers' },
  { level: 5, adds: 'the changes of a partitioned cluster, and keys from other groups', lastCommand: '_weigh' },
  { level: 6, adds: 'the acceptors of a leaderless database', lastCommand: '_weigh' },
  { level: 7, adds: 'guests as members of a group', lastCommand: '_weigh' },
  {
    level: 8,
    adds: "the writes of scripts in place of their code, entries without an origin, and Valkey's Lua global `server`",
    lastCommand: 'json.debug|memory',
  },
  {
    level: 9,
    adds: 'scripts that the leader runs, bounds on the sources of writes, stale marks and flags beside tags in a restore, strict leases, leased keys as missing ones, and search indexes',
    lastCommand: 'ft.info',
  },
  {
    level: 10,
    adds: 'exact trimming with `~` of all but short stream entries, zones, and maps without retired groups',
    lastCommand: 'ft.info',
  },
] as const;

// The first level of each feature that code asks for.
export const UNITS_LEVEL = 4;
export const GROUPS_LEVEL = 5;
export const LEADERLESS_LEVEL = 6;
export const GUESTS_LEVEL = 7;
export const WRITES_LEVEL = 8;
export const SERVER_GLOBAL_LEVEL = 8;
/** Followers get the leader's time without entries. */
export const IDLE_LOG_LEVEL = 8;
/** HTTP's PATCH keeps a string's tags and flags. */
export const AMEND_LEVEL = 9;
/** A logged write is refused if its sources have outgrown its admission. */
export const BOUNDS_LEVEL = 9;
/** The leader runs the scripts of all nodes, and a connection's requests of all kinds share commits. */
export const PIPELINE_LEVEL = 9;
export const SEARCH_LEVEL = 9;
/** Zones, relayed reports and generations, in a partitioned cluster. */
export const ZONES_LEVEL = 10;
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
