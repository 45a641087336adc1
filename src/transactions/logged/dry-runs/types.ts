/** What the files of this folder share. */

import type { Client } from '../../../clients/client.js';
import type { Watcher } from '../../../clients/watcher.js';
import type { Mark } from '../../../message/commit.js';
import type { Failure } from '../../../message/value.js';
import type { MemoryViews } from '../../../wasm/copy.js';
import type { ScriptRun } from '../../runner/run.js';
import type { PartsRun, TransactionPart } from '../../scripts/dry-run.js';
import type { InPlace, Outcome } from '../types.js';

/** A script or transaction that waits for a dry run. */
export interface Request {
  readonly client: Client;
  /** A Failure takes the place of a script that has been aborted for good, or whose function is gone. */
  readonly parts: (TransactionPart | Failure)[];
  /** Its first script, if it has one. */
  readonly script: ScriptRun | undefined;
  /** It has not been checked yet. */
  readonly watcher?: Watcher | undefined;
  readonly inPlace?: InPlace | undefined;
  /** It needs a script thread, and so a window. */
  isLong: boolean;
  settle(outcome: Outcome, micros: number): void;
}

/** A request that has had its dry run. Its segments begin at byte offset `start`. */
export interface Recorded extends Pick<PartsRun, 'ends' | 'results'> {
  readonly request: Request;
  readonly start: number;
  readonly micros: number;
}

/** The outcome of a dry run that has been rolled back. */
export interface Draft {
  readonly mark: Mark;
  readonly requests: readonly Recorded[];
  /** The segments, local ones included. */
  readonly segments: MemoryViews;
  /** Its last request wakes waiters. */
  readonly wakes: boolean;
}
