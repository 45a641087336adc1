/** The engine's exports for a partitioned cluster (engine/bins). Any thread may call those that only read. */
export interface BinExports {
  // A shard's memory.
  isPartitioned(): number;
  ownsBin(bin: number): number;
  /** Hidden keys count too. */
  keysInBin(bin: number): number;
  requestsInBin(bin: number): number;
  /** Changed keys that the export has yet to return. */
  changedKeys(): number;
  /** The token of the last import that has lost keys to a flush, or 0. Set it only while the log waits. */
  flushedImport(): number;
  setFlushedImport(token: number): void;

  // The acceptor's memory.
  setPartitioned(on: number): void;
  /** Makes frames of records. Returns RECORDS_..., or where it has stopped: at `end`, or at a piece. */
  routeRecords(at: number, end: number, token: number): number;
  /** The first parcel of those frames, or 0. Free each with `giveRoom`. */
  recordParcels(): number;
  /** The whole length of the long strings that those frames begin. */
  begunBytes(): number;
}
