/** A transaction as it goes through the log: only the commands that use data, with nothing left to look up. */
import type { Failure } from '../../message/value.js';
import type { ScriptRun } from '../../script/run.js';
import type { Client } from '../clients/client.js';
import type { Watcher } from '../transaction/watches.js';
import type { AcceptorReply } from '../turn/acceptor-requests.js';

/** Consecutive frames without external arguments. All have engine commands, whose numbers are permanent. */
export interface FramesPart {
  readonly database: number;
  readonly protocol: number;
  readonly frames: Uint8Array;
}

export type TransactionPart = FramesPart | { readonly run: ScriptRun };

export interface LoggedTransaction {
  readonly client: Client;
  readonly parts: readonly TransactionPart[];
  /** It has not been checked yet. */
  readonly watcher: Watcher | undefined;
}

/** A reply for each part, or null if a watched key has changed. */
export type TransactionOutcome = readonly AcceptorReply[] | null | Failure;
