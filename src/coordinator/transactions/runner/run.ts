/**
 * The contract between the script runner (runner.ts) and its callers. A run and its result are plain data, so they can
 * cross threads and the log. All strings have one byte per character.
 */
import type { Command } from '../../../config/commands/table.js';

/** A script, or a library of functions. */
export interface Code {
  /** SHA-1 of `source` in hex. A runner keeps compiled code under it. */
  readonly sha: string;
  /** Includes the shebang line. */
  readonly source: string;
}

/** A restricted ACL user. */
export interface ScriptUser {
  readonly name: string;
  /** The rules of each selector. */
  readonly selectors: readonly string[];
}

/** The state of the server that affects a run. */
export interface Conditions {
  /** The feature level in effect. */
  readonly level: number;
  /** The error for writes, if they are refused (MISCONF). */
  readonly writeRefusal: string | undefined;
  /** Out of memory: the script's first write must not be one that needs memory. */
  readonly isFull: boolean;
  /** The number of databases that SELECT accepts. */
  readonly databases: number;
  /** The leaderless database, which a script in another one must not reach. */
  readonly leaderless?: number | undefined;
  readonly hasLog: boolean;
  /** Only for a run from an entry of level 4: the bytes that it may store (level-4/stored-bytes.ts). */
  readonly storeLimit?: number;
  /** Scripts may call DEBUG PROTOCOL and DEBUG SLEEP, for tests. */
  readonly allowsDebug: boolean;
  /** Calls must keep to slots as in Redis Cluster, because a test has asked for that. */
  readonly hasSlotRules?: true;
}

/** Everything besides the data, the time and the host's answers that decides what a script does. */
export interface ScriptRun {
  readonly code: Code;
  /** For FCALL: the function of the library `code`. */
  readonly functionName: string | undefined;
  /** Bits of flags.ts. The _RO commands add NO_WRITES. */
  readonly flags: number;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  readonly database: number;
  /** The client's RESP version, 2 or 3. */
  readonly protocol: number;
  /** Undefined if unrestricted. */
  readonly user: ScriptUser | undefined;
  readonly conditions: Conditions;
  /** Seeds `math.random`. */
  readonly seed: number;
  /** Whether to report each call as an effect. The script cannot observe this. */
  readonly isMonitored: boolean;
}

/** An ACL denial, for ACL LOG. */
export interface Denial {
  readonly reason: 'command' | 'key' | 'channel' | 'auth';
  readonly object: string;
  /** The error that the script gets. */
  readonly error: string;
}

/** What a run does outside the shards. The acceptor performs these in order, once the run is committed. */
export type Effect =
  | { readonly kind: 'publish'; readonly isShard: boolean; readonly channel: string; readonly message: string }
  | { readonly kind: 'log'; readonly level: number; readonly text: string }
  | { readonly kind: 'monitor'; readonly database: number; readonly words: readonly string[] }
  | { readonly kind: 'denial'; readonly denial: Denial }
  /** A call such as SCAN has covered only one group of a partitioned cluster. */
  /** For statistics: `times` calls that no shard has counted. `command` is an id, or 0 if unknown. */
  | {
      readonly kind: 'count';
      readonly command: number;
      readonly error: string | undefined;
      readonly ran: boolean;
      times: number;
    };

/** A script's error reply. */
export interface ScriptFailure {
  /** Shortened if long. */
  readonly text: string;
  /** The error came from a command, so the error statistics have it already. */
  readonly isCounted: boolean;
  /** The source does not compile. */
  readonly isInvalid: boolean;
  /** The text of the line that raised the error, if one did. */
  readonly sourceLine: string | undefined;
}

/** The result of a run that was not aborted. Its writes stay, also after a failure. */
export interface ScriptResult {
  /** Encoded for the client. A long reply is an array with a buffer of its own, which can be transferred. */
  readonly reply: string | Uint8Array;
  readonly failure: ScriptFailure | undefined;
  readonly effects: readonly Effect[] | undefined;
  readonly hasWritten?: boolean;
  /** For a script that the leader has run: it has written a key that a client of this node waits for. */
  readonly hasWoken?: boolean;
  /** The script's commands as segments (messages/writes-entry.ts), and its run time on the leader in microseconds. */
  readonly commands?: Uint8Array;
  readonly micros?: number;
  /** The script needed a script thread on the leader. */
  readonly wasLong?: boolean | undefined;
  /** Bytes that the script has used of its `storeLimit`. */
  readonly storedBytes?: number;
}

/** The environment of a run: the acceptor, a script thread or the log. Any method may throw to abort the run. */
export interface ScriptHost {
  /** Answers an acceptor command such as INFO in RESP. For PUBLISH it only counts the channel's receivers. */
  ask(command: Command, args: readonly string[], protocol: number): string;
  /** The run is aborted at its first write. */
  readonly isProbe?: boolean;
  /** Called before the run's first write. */
  beforeWrite?(): void;
  /** Like the supervisor's hook of this name, for the top level of a library. */
  beforeDeepCall?(): void;
  /** Learns the size of a compilation, which counts no steps, in bytes of typical source. */
  beforeCompile?(size: number): void;
}

/** Checks a call against a user's rules (scripts/script-user.ts). For a search, `args` are its index's prefixes. */
export type CheckAccess = (user: ScriptUser, command: Command, args: readonly string[]) => Denial | undefined;
