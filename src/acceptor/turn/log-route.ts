/** The calls that a turn makes when the server keeps a log. replicated/log-lane.ts implements and explains them. */
import type { Connection } from '../connection/connection.js';
import type { Exchange } from '../connection/exchange.js';
import type { StagedExchanges } from './staged-exchanges.js';

export interface LogRoute {
  readonly proposals: { readonly hasBacklog: boolean; publish(): void };
  readonly reads: { park(reads: readonly [], settle: (error: string | undefined) => void): void };
  mayRead(connection: Connection): boolean;
  takeTurn(staged: StagedExchanges): void;
  proposeLarge(shard: number, batch: Uint8Array): void;
  noteEnded(connection: Connection, exchange: Exchange): void;
  endTurn(): void;
}
