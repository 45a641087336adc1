/**
 * The gate blocks classes of commands for all clients, for example while loading or out of memory. The framer returns a
 * blocked command as LOCAL_PAUSED, at no cost to other commands. This file also chooses the error reply.
 */

import { onlyReads } from '../../config/commands/growth.js';
import {
  hasAllCommands,
  lastCommandOf,
  levelOfCommand,
  levelRefusal,
  NEWEST_LEVEL,
} from '../../config/commands/levels.js';
import type { Command } from '../../config/commands/table.js';
import { TOO_SMALL } from '../../config/commands/texts/memory.js';
import {
  COMMAND_DENY_OOM,
  COMMAND_NEWER,
  COMMAND_NOT_LOADING,
  COMMAND_PAUSABLE,
  COMMAND_SPLIT_ARRAY,
  COMMAND_SPLIT_OK,
  COMMAND_SPLIT_SUM,
  COMMAND_WRITE,
} from '../../engine/layout/command.js';
import type { Request } from '../../rings/messages/frames.js';
import type { Engine } from '../../shards/wasm/engine.js';

export const LOADING = 'LOADING Redis is loading the dataset in memory';
const NO_LEASE = 'CLUSTERDOWN this node has no lease from a majority of the nodes';
export const SECOND = 'CLUSTERDOWN this node is in a second cluster beside an older one: see its server log';
const LOG_FAILED =
  "MISCONF Errors writing to the AOF file: the log can't be written, and writes are refused until it can";
export const OOM = "OOM command not allowed when used memory > 'maxmemory'.";
const DISK_FULL = 'OOM command not allowed because the disk has no room for a snapshot of more data.';

const MISCONF =
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may " +
  'modify the data set are disabled, because this instance is configured to report errors during writes if RDB ' +
  'snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.';

export interface GateState {
  /** CLIENT PAUSE WRITE: writes wait. */
  readonly isPaused: boolean;
  /** The data is still being loaded or recovered. */
  readonly isLoading: boolean;
  /** The data may be outdated (partition/membership/log-check.ts). That counts as loading. */
  readonly isUnchecked: boolean;
  /** The node has no lease from the others (partition/roster/standing.ts). That counts as loading. */
  readonly isFenced: boolean;
  /** The node has met an older cluster (partition/membership/seniority.ts). That counts as loading. */
  readonly isSecond: boolean;
  /** The node cannot hold its data (lifecycle/durability/too-small.ts). That counts as loading too, and never ends. */
  readonly isTooSmall: boolean;
  /** Commands that need more memory are refused. */
  readonly isFull: boolean;
  /** The disk could not hold the data's snapshots. The same commands are refused as with `isFull`. */
  readonly isDiskFull: boolean;
  /** The last save failed, so writes are refused (stop-writes-on-bgsave-error). */
  readonly isUnsaved: boolean;
  /** The log can't be written, so writes are refused. */
  readonly isBroken: boolean;
  /** The error for writes while this node is down (replication/availability.ts). */
  readonly downError: string | undefined;
  /** The framer passes multi-key changes to the acceptor instead of staging them (long-changes.ts). */
  readonly divertsSplit: boolean;
  /** Commands above this feature level are refused. So are reads, which follow a connection's writes into the log. */
  readonly level: number;
}

const OPEN: GateState = {
  isPaused: false,
  isLoading: false,
  isUnchecked: false,
  isFenced: false,
  isSecond: false,
  isTooSmall: false,
  isFull: false,
  isDiskFull: false,
  isUnsaved: false,
  isBroken: false,
  downError: undefined,
  divertsSplit: false,
  level: NEWEST_LEVEL,
};

export class Gate {
  readonly #engine: Engine;
  #state = OPEN;
  /** The databases that are over their own limits. */
  readonly #fullDatabases = new Set<number>();
  /** Called after each `set`. */
  onChange: (() => void) | undefined;
  /** Called at the end of a pause or of loading. */
  onResumed: (() => void) | undefined;
  /** Calls `set` and `setFull` with the present state of memory. */
  measureMemory: (() => void) | undefined;

  /** `engine` is the acceptor's. */
  constructor(engine: Engine) {
    this.#engine = engine;
  }

  get isLoading(): boolean {
    return this.#state.isLoading || this.#state.isUnchecked || this.isFenced || this.isSecond || this.isTooSmall;
  }

  get isSecond(): boolean {
    return this.#state.isSecond;
  }

  get isFenced(): boolean {
    return this.#state.isFenced;
  }

  get isTooSmall(): boolean {
    return this.#state.isTooSmall;
  }

  get isBroken(): boolean {
    return this.#state.isBroken;
  }

  get downError(): string | undefined {
    return this.#state.downError;
  }

  /** The error for any write while data cannot be stored. */
  get writeRefusal(): string | undefined {
    return this.#state.isBroken ? LOG_FAILED : this.#state.isUnsaved ? MISCONF : this.#state.downError;
  }

  /** Whether commands that need more memory are refused, for either reason. */
  get isFull(): boolean {
    return this.#state.isFull || this.#state.isDiskFull;
  }

  /** Whether they are refused in this database. A deletion may have been answered since memory was last measured. */
  isFullIn(database: number): boolean {
    if (!this.isFull && !this.#fullDatabases.has(database)) return false;
    this.measureMemory?.();
    return this.isFull || this.#fullDatabases.has(database);
  }

  /** Refuses commands that need more memory in one database, or allows them again. */
  setFull(database: number, isFull: boolean): void {
    if (isFull === this.#fullDatabases.has(database)) return;
    if (isFull) this.#fullDatabases.add(database);
    else this.#fullDatabases.delete(database);
    this.#engine.exports.setFullDatabases([...this.#fullDatabases].reduce((bits, n) => bits | (1n << BigInt(n)), 0n));
  }

  get isDiskFull(): boolean {
    return this.#state.isDiskFull;
  }

  get level(): number {
    return this.#state.level;
  }

  set(change: Partial<GateState>): void {
    this.#state = { ...this.#state, ...change };
    const { isPaused, divertsSplit, level } = this.#state;
    const flags =
      (isPaused ? COMMAND_PAUSABLE : 0) |
      (this.writeRefusal !== undefined ? COMMAND_WRITE : 0) |
      (this.isLoading ? COMMAND_NOT_LOADING : 0) |
      (hasAllCommands(level) ? 0 : COMMAND_NEWER) |
      (this.isFull ? COMMAND_DENY_OOM : 0) |
      // An MGET that fails after it has been split costs its client the connection.
      (this.downError !== undefined ? COMMAND_SPLIT_ARRAY : 0) |
      (divertsSplit ? COMMAND_SPLIT_SUM | COMMAND_SPLIT_OK : 0);
    this.#engine.exports.setPaused(flags, lastCommandOf(level));
    this.#engine.exports.setLevel(level);
    this.onChange?.();
    if ([change.isPaused, change.isLoading, change.isUnchecked, change.isFenced, change.isSecond].includes(false))
      this.onResumed?.();
  }

  /**
   * The RESP error for a command that is currently refused, or undefined. Only commands that need memory depend on
   * `database`, and only those and RESTORE on `request`.
   */
  refusal(command: Command, database = 0, request?: Pick<Request, 'args'>, isQueued = false): string | undefined {
    const { flags } = command;
    const { isDiskFull } = this.#state;
    if (this.isLoading && !flags.has('loading')) return this.#loadingRefusal;
    if (this.writeRefusal !== undefined && flags.has('write')) return this.writeRefusal;
    const isFull = command.isRefusedWhenFull && this.isFullIn(database);
    // A transaction goes by the flags of its commands alone.
    if (isFull && (isQueued || request === undefined || !onlyReads(command, request)))
      return isDiskFull ? DISK_FULL : OOM;
    return this.level < NEWEST_LEVEL ? this.#levelRefusal(command, request) : undefined;
  }

  get #loadingRefusal(): string {
    if (this.isTooSmall) return TOO_SMALL;
    if (this.isSecond) return SECOND;
    return this.isFenced && !this.#state.isLoading ? NO_LEASE : LOADING;
  }

  #levelRefusal({ id, name }: Command, request: Pick<Request, 'args'> | undefined): string | undefined {
    const type = name === 'restore' ? request?.args[2]?.[0] : undefined;
    const needed = type === undefined ? levelOfCommand(id) : this.#engine.exports.levelOfRdbType(type);
    if (needed <= this.level) return undefined;
    return levelRefusal(type === undefined ? `'${name}'` : 'the type of this value', needed, this.level);
  }
}
