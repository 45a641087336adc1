/**
 * What the debugger on a script thread and its console on the acceptor exchange (docs/guide/scripts.md).
 *
 * A run can be aborted at any time. The next run gets to the same place by replaying the user's commands. In mode YES
 * that happens at every stop, so no shard or thread is blocked while the user thinks.
 */
import type { ScriptResult } from '../run.js';

export type DebugMode = 'yes' | 'sync';

/** A debugging session so far. */
export interface History {
  readonly mode: DebugMode;
  readonly commands: (readonly string[])[];
  /** The `replies` of the stops. */
  readonly replies: Uint8Array[];
}

/** The script waits for a command, or has ended. */
export interface Stop {
  /** The output since the last command. */
  readonly lines: readonly string[];
  /** What the server has answered since the last stop (tape.ts). */
  readonly replies: Uint8Array;
  readonly result?: ScriptResult;
}

/** Reports a stop and returns the next command. Throws to abort the run. */
export type Pause = (stop: Stop) => readonly string[];
