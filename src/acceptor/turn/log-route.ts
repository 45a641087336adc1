/** The calls that a turn makes when the server keeps a log. replication/log-lane.ts implements and explains them. */
import type { BatchHeader } from '../../rings/messages/frames.js';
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

/** Keeps all shards at the same log entry while a read of several shards begins (replication/reads/log-pause.ts). */
export interface Pause {
  /** Returns false if the reader would have to wait. */
  tryEnter(): boolean;
  /** Readers enter in the order of their calls. */
  enter(): Promise<void>;
  /** Call when the read has run or has been sent to the shards. */
  leave(): void;
  /** Enters, calls `send` and leaves without waiting for its result. */
  during<T>(send: () => Promise<T>): Promise<T>;
}

/** What reads must see: all acknowledged writes, also a single node's proposals, or also all logged entries. */
export type ReadBarrier = 'acknowledged' | 'proposals' | 'uncommitted';

export interface LogRoute {
  readonly pause: Pause;
  /** Whether requests of any kind may follow each other into the log, without waiting for replies. */
  readonly isPipelined: boolean;
  readonly proposals: { readonly hasBacklog: boolean; publish(): void };
  readonly reads: {
    readonly isEmpty: boolean;
    park(senders: readonly Connection[], settle: (error: string | undefined) => void, barrier: ReadBarrier): void;
    afterReads(callback: () => void): void;
  };
  readBarrier(): ReadBarrier;
  mayRead(connection: Connection): boolean;
  logsReads(connection: Connection): boolean;
  waitsForPause(connection: Connection): boolean;
  takeTurn(staged: StagedExchanges): void;
  proposeLarge(connection: Connection, write: LargeWrite): void;
  finishExchange(connection: Connection, exchange: Exchange): void;
  proposeDeferred(connection: Connection): void;
  afterDispatch(staged: StagedExchanges): void;
  /** Whether `afterDispatch` usually answers the turn's writes. */
  readonly commitsInTurn: boolean;
  endTurn(): void;
}
