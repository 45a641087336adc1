/** The engine's exports for transactions. */

export interface TransactionExports {
  /** Acceptor: whether the input begins or continues a transaction or a request to run a script. */
  continuesUnits(record: number, start: number, end: number): number;
}
