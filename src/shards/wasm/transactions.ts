/** The engine's exports for transactions. */

export interface TransactionExports {
  /** Acceptor: whether the input begins or continues a transaction or a request to run a script. */
  continuesUnits(record: number, start: number, end: number): number;
  /** Acceptor: see engine/wire/burst-framer.ts. */
  frameBurst(connection: number, start: number, end: number, multi: number, exec: number): number;
  beginScripts(most: number): void;
  peekScripts(connection: number, start: number, end: number, command: number): number;
  scriptsEnd(): number;
  /** Acceptor: see engine/wire/queue.ts. */
  beginQueue(connection: number): number;
  freeQueue(queue: number): number;
  setMayBeFull(on: boolean): void;
  /** On a locked shard: see engine/watch/probe.ts. */
  nextExpiryOf(database: number, hash: bigint, nowMs: number): number;
  existsElsewhere(database: number, hash: bigint, nowMs: number): number;
  isUnsettled(hash: bigint): number;
}
