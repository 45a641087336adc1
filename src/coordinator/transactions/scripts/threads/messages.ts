/** What the acceptor and a script thread say to each other, and the words that they share. */

import type { MessagePort } from 'node:worker_threads';
import { Doorbell } from '../../../../rings/doorbell.js';
import { Flag } from '../../../../rings/flag.js';
import type { History, Stop } from '../../runner/debug/messages.js';
import type { ScriptResult } from '../../runner/run.js';
import type { AbortReason } from '../../session/abort.js';
import type { UnitSettings } from '../../session/contract.js';
import type { Flush } from '../../session/unit-shards.js';
import type { ScriptTask, SplitCall } from '../task.js';
import type { PartsRun } from '../transaction-parts.js';

export interface ThreadData extends ThreadSetup {
  /** The shared memory of the thread's `Control`. */
  readonly words: Int32Array;
  /**
   * Carries the answers to questions, because only Node.js can read `parentPort` synchronously. Each is in an array,
   * because Bun drops a message that is undefined.
   */
  readonly answers: MessagePort;
}

export interface ThreadSetup {
  readonly module: WebAssembly.Module;
  /** For the ledger of the memory budget. */
  readonly acceptor: WebAssembly.Memory;
  readonly memories: readonly WebAssembly.Memory[];
  /** The disk cache's memory, if there is one. */
  readonly disk?: WebAssembly.Memory | undefined;
}

export interface Job extends Pick<ScriptTask, 'run' | 'limits' | 'isProbe' | 'dryRun'> {
  /** Set if the script is being debugged. */
  readonly history: History | undefined;
  readonly maxMemory: number;
  readonly settings: UnitSettings;
  readonly sequence: number;
  /** The shards that are locked for the thread from the start. */
  readonly shards: readonly number[];
  readonly anyShard: number;
  /** The unit goes on after the script. */
  readonly continues: boolean;
}

/** A script whose calls the acceptor runs one by one. Its thread has no shard. */
export interface SplitJob extends Pick<Job, 'run' | 'maxMemory'> {
  readonly isSplit: true;
  readonly maxSteps: number;
}

/**
 * The thread sleeps until it has the answer: a reply, dumps, the debugger's command, or whether it has the shard now. For a
 * split script, undefined ends it.
 */
export type Question =
  | { readonly type: 'calls'; readonly calls: readonly SplitCall[] }
  | { readonly type: 'dumps'; readonly keys: readonly string[] }
  | ({ readonly type: 'stop' } & Stop)
  | { readonly type: 'shard'; readonly shard: number }
  | { readonly type: 'command'; readonly command: number; readonly args: readonly string[]; readonly protocol: number };

/** The outcome of `ScriptTask.dryRun`. */
export type ThreadDryRun = PartsRun & { readonly segments: Uint8Array };

export interface Done {
  readonly type: 'done';
  readonly result: ScriptResult | AbortReason;
  readonly dryRun?: ThreadDryRun;
  /** See `packNotes`. */
  readonly notes: Uint8Array;
  readonly flushed: Flush;
  readonly sequence: number;
  readonly ms: number;
}

export type FromThread = { readonly type: 'ready' } | Question | Done;

export class Control {
  readonly words: Int32Array;
  readonly answered: Doorbell;
  readonly isKilled: Flag;
  readonly hasWritten: Flag;

  constructor(words: Int32Array = new Int32Array(new SharedArrayBuffer(12))) {
    this.words = words;
    this.answered = new Doorbell(words, 0);
    this.isKilled = new Flag(words, 4);
    this.hasWritten = new Flag(words, 8);
  }
}
