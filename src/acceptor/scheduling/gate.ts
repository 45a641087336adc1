/**
 * The gate blocks classes of commands for all clients, for example while loading or out of memory. The framer returns a
 * blocked command as LOCAL_PAUSED, at no cost to other commands. This file also chooses the error reply.
 */
import type { Command } from '../../commands/table.js';
import {
  COMMAND_DENY_OOM,
  COMMAND_NOT_LOADING,
  COMMAND_SPLIT_OK,
  COMMAND_SPLIT_SUM,
  COMMAND_WRITE,
} from '../../engine/layout/command.js';
import type { Engine } from '../../wasm/engine.js';

const LOADING = 'LOADING Redis is loading the dataset in memory';
const LOG_FAILED =
  "MISCONF Errors writing to the AOF file: the log can't be written, and writes are refused until it can";
const OOM = "OOM command not allowed when used memory > 'maxmemory'.";

const MISCONF =
  "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may " +
  'modify the data set are disabled, because this instance is configured to report errors during writes if RDB ' +
  'snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.';

export interface GateState {
  /** CLIENT PAUSE WRITE: writes wait. */
  readonly isPaused: boolean;
  /** The data is still being loaded or recovered. */
  readonly isLoading: boolean;
  /** Commands that need more memory are refused. */
  readonly isFull: boolean;
  /** The last save failed, so writes are refused (stop-writes-on-bgsave-error). */
  readonly isUnsaved: boolean;
  /** The log can't be written, so writes are refused. */
  readonly isBroken: boolean;
  /** The framer passes multi-key changes to the acceptor instead of staging them (long-changes.ts). */
  readonly divertsSplit: boolean;
}

const OPEN: GateState = {
  isPaused: false,
  isLoading: false,
  isFull: false,
  isUnsaved: false,
  isBroken: false,
  divertsSplit: false,
};

export class Gate {
  readonly #engine: Engine;
  #state = OPEN;

  /** `engine` is the acceptor's. */
  constructor(engine: Engine) {
    this.#engine = engine;
  }

  get isLoading(): boolean {
    return this.#state.isLoading;
  }

  get isBroken(): boolean {
    return this.#state.isBroken;
  }

  get isFull(): boolean {
    return this.#state.isFull;
  }

  set(change: Partial<GateState>): void {
    this.#state = { ...this.#state, ...change };
    const { isPaused, isLoading, isFull, isUnsaved, isBroken, divertsSplit } = this.#state;
    const flags =
      (isPaused || isUnsaved || isBroken ? COMMAND_WRITE : 0) |
      (isLoading ? COMMAND_NOT_LOADING : 0) |
      (isFull ? COMMAND_DENY_OOM : 0) |
      (divertsSplit ? COMMAND_SPLIT_SUM | COMMAND_SPLIT_OK : 0);
    this.#engine.exports.setPaused(flags);
  }

  /** The RESP error for a command that is currently refused, or undefined. */
  refusal({ flags }: Command): string | undefined {
    const { isLoading, isFull, isUnsaved, isBroken } = this.#state;
    if (isLoading && !flags.has('loading')) return LOADING;
    if (isBroken && flags.has('write')) return LOG_FAILED;
    if (isUnsaved && flags.has('write')) return MISCONF;
    return isFull && flags.has('denyoom') ? OOM : undefined;
  }
}
