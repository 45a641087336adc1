/** The types of the tasks and results of the script executor (executor.ts). */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Failure } from '../../../rings/messages/value.js';
import type { History, Stop } from '../runner/debug/messages.js';
import type { ScriptHost, ScriptResult, ScriptRun } from '../runner/run.js';
import type { Logged } from '../scheduler/unit.js';
import type { RecordingLimits } from '../session/recording.js';
import type { TransactionPart } from './transaction-parts.js';

/** The outcome of a probe (see `isProbe`) that was stopped before its first write. */
export const WANTS_WRITE = Symbol('wants to write');

/** Without a result, the script has left no trace. A Failure is BUSY, a kill or a limit. */
export type ScriptOutcome = ScriptResult | Failure | typeof WANTS_WRITE;

/** Makes a script run under the debugger, on a script thread. */
export interface DebugTask {
  readonly history: History;
  /** Resolves to the next command, or to undefined to abort the run. */
  pause(stop: Stop, isKilled: () => boolean): Promise<readonly string[] | undefined>;
}

export interface ScriptTask {
  readonly client: Client | undefined;
  readonly run: ScriptRun;
  /** Set for a script from an entry of feature levels 4 to 7. */
  readonly logged?: Logged | undefined;
  /** Deterministic limits, in place of `script-max-memory`: `bytes` counts garbage too. */
  readonly limits?: { readonly steps: number; readonly bytes: number } | undefined;
  /** With a log, a script is first tried as a read. Such a *probe* is aborted at its first write. */
  readonly isProbe?: boolean;
  /** Makes a script thread record these parts in place of `run`, and roll them back. An undefined one is left out. */
  readonly dryRun?: { readonly parts: readonly (TransactionPart | undefined)[]; readonly limits: RecordingLimits };
  readonly debug?: DebugTask;
  /**
   * Answers the script's calls of acceptor commands. It is called on the main thread, wherever the script runs, and
   * again in each rerun.
   */
  readonly ask: ScriptHost['ask'];
}

/** An engine command of a split script. */
export interface SplitCall {
  readonly command: number;
  readonly args: readonly string[];
  readonly database: number;
  readonly protocol: number;
  /** The script has been told that this call succeeds (threads/split-session.ts), so any error must end it. */
  readonly isAnswered?: boolean;
}

/** The payloads of DUMP by key, with null for a missing key. One that is not worth copying is left out. */
export type Dumps = ReadonlyMap<string, Uint8Array | null>;

/** A script that runs call by call, on no shard (eval/split-script.ts). */
export interface SplitTask extends ScriptTask {
  /** Resolves to the last reply, or to the error that ends the script. No call begins before the previous one's reply. */
  call(calls: readonly SplitCall[]): Promise<Uint8Array | Failure>;
  dump(keys: readonly string[]): Promise<Dumps | Failure>;
}

/** A script that is a unit of its own. */
export interface ScriptRequest extends ScriptTask {
  /** See `Unit`. */
  readonly mayNeedLog?: boolean;
  /**
   * The probe's script has written before. If it proves long, it ends with WANTS_WRITE, because later units would reach
   * the log while it ran on a thread.
   */
  readonly hasWritten?: boolean;
  /** Called once, perhaps before `submit` returns. */
  done(outcome: ScriptOutcome, micros: number): void;
}
