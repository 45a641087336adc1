/** A request on its way through a dry run (queue.ts): waiting, then recorded, then part of a draft. */

import type { Client } from '../../../../acceptor/clients/client.js';
import type { Watcher } from '../../../../acceptor/clients/watcher.js';
import type { Mark } from '../../../../rings/messages/commit.js';
import type { Failure } from '../../../../rings/messages/value.js';
import type { MemoryViews } from '../../../../shards/wasm/copy.js';
import type { ScriptRun } from '../../runner/run.js';
import type { PartsRun, TransactionPart } from '../../scripts/transaction-parts.js';
import type { InPlace, Outcome } from '../outcome.js';

/** A script or transaction as its dry run sees it. */
export interface Runnable {
  readonly client: Client | undefined;
  /** A Failure takes the place of a script that has been aborted for good, or whose function is gone. */
  readonly parts: (TransactionPart | Failure)[];
  /** The first script among `parts`, if any. */
  readonly script: ScriptRun | undefined;
  readonly isTransaction: boolean;
  /** The request needs a script thread. */
  isLong: boolean;
}

/** A script or transaction that waits for a dry run on its client's node. */
export interface Request extends Runnable {
  readonly client: Client;
  /** The client's watches, which are checked when the request's dry run begins. */
  readonly watcher?: Watcher | undefined;
  readonly inPlace?: InPlace | undefined;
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
  /** The index and time that the entry must get. */
  readonly mark: Mark;
  readonly requests: readonly Recorded[];
  /** The segments, local ones included. */
  readonly segments: MemoryViews;
  /** The draft's last request wakes waiters. */
  readonly wakes: boolean;
}
