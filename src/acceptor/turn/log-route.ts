/** The calls that a turn makes when the server keeps a log. replicated/log-lane.ts implements and explains them. */
import type { BatchHeader } from '../../message/frames.js';
import type { Connection } from '../connection/connection.js';
import type { Exchange } from '../connection/exchange.js';
import type { StagedExchanges } from './staged-exchanges.js';

export interface LargeWrite {
  readonly shard: number;
  /** An address in the acceptor's memory. */
  readonly frame: number;
  readonly header: BatchHeader;
  readonly exchange: Exchange;
}

export interface LogRoute {
  readonly proposals: { readonly hasBacklog: boolean; publish(): void };
  readonly reads: { park(reads: readonly [], settle: (error: string | undefined) => void): void };
  mayRead(connection: Connection): boolean;
  takeTurn(staged: StagedExchanges): void;
  proposeLarge(connection: Connection, write: LargeWrite): void;
  noteEnded(connection: Connection, exchange: Exchange): void;
  endTurn(): void;
}
