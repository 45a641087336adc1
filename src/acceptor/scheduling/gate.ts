/**
 * Commands that are not taken at the moment, whoever sends them. The framer gives them back to the acceptor as
 * LOCAL_PAUSED, which costs the others nothing; what they are told is said here, in the words of each protocol.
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
  /** Not all that was acknowledged is here yet. */
  readonly isLoading: boolean;
  /** What needs more memory is refused. */
  readonly isFull: boolean;
  /** The last save has failed, and changes that would not be saved are not wanted. */
  readonly isUnsaved: boolean;
  /** The log can't be written: nothing may change. */
  readonly isBroken: boolean;
  /** Changes of several keys are not given to shards by the framer: the acceptor makes them (long-changes.ts). */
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

  /** Why a command is refused now, as an error of RESP; undefined: it is not. */
  refusal({ flags }: Command): string | undefined {
    const { isLoading, isFull, isUnsaved, isBroken } = this.#state;
    if (isLoading && !flags.has('loading')) return LOADING;
    if (isBroken && flags.has('write')) return LOG_FAILED;
    if (isUnsaved && flags.has('write')) return MISCONF;
    return isFull && flags.has('denyoom') ? OOM : undefined;
  }
}
