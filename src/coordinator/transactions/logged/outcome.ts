/** The types of units that are proposed to the log, and of their outcomes. */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Watcher } from '../../../acceptor/clients/watcher.js';
import type { Work } from '../../../acceptor/scheduling/work.js';
import type { AcceptorReply } from '../../../acceptor/turn/acceptor-requests.js';
import { Failure } from '../../../rings/messages/value.js';
import type { ScriptResult } from '../runner/run.js';
import type { Execution } from '../scheduler/execution.js';
import type { TransactionPart } from '../scripts/transaction-parts.js';

export type PartResult = AcceptorReply | ScriptResult | Failure;

/** The transaction has not run, because a watched key has changed. EXEC then replies null. */
export const WATCH_CHANGED = Symbol('a watched key has changed');
/** The outcome of logged work that has run and has nothing to report, such as a guard or another node's writes. */
export const NO_RESULTS: readonly PartResult[] = [];

export const TOO_LARGE: Failure = new Failure(
  'ERR the transaction or script is too large for the log: the limit is 768 MiB',
);

/** A result for each part if the unit has run. A Failure says why it was refused, or why the log has not confirmed it. */
export type Outcome = readonly PartResult[] | typeof WATCH_CHANGED | Failure;

export function hasResults(outcome: Outcome): outcome is readonly PartResult[] {
  return Array.isArray(outcome);
}

/**
 * Runs the acceptor's commands of a transaction in their place, on its client's node. It is called before the first part,
 * and then with the result of each. All shards and the log wait meanwhile.
 */
export type InPlace = (execution: Execution, result: PartResult | undefined) => Work<void>;

/** A proposed unit or guard whose client waits on this node. */
export interface Awaited {
  readonly client: Client;
  /** For a guard: the watches that it continues. */
  readonly watcher?: Watcher | undefined;
  readonly isMonitored?: boolean;
  readonly inPlace?: InPlace | undefined;
  settle(outcome: Outcome, micros: number): void;
}

/** A transaction as it goes through the log: only the commands that use data, with nothing left to look up. */
export interface LoggedTransaction {
  readonly client: Client;
  readonly parts: readonly TransactionPart[];
  /** The client's watches, which are checked where the transaction has its place in the log. The caller clears them. */
  readonly watcher: Watcher | undefined;
  /** The transaction is logged only to keep its place behind the client's writes. */
  readonly isRead?: boolean;
  /** The client's later requests must wait for its reply: it may wake waiters, or change the connection. */
  readonly blocksClient?: boolean;
  readonly inPlace?: InPlace | undefined;
}
