/** The keys of a node by bin, as moves and the balancer need them. */

/** By bin. */
export interface BinSizes {
  readonly keys: readonly number[];
  /** An estimate of the memory in use. */
  readonly bytes: readonly number[];
  /** Client commands that this node has run since it started. May be estimated from a sample. */
  readonly requests: readonly number[];
}

/** Reads some bins on this replica while clients go on changing them. */
export interface BinExport {
  /**
   * The next chunk for `BinData.load`, to be loaded in order. First come all keys, then those that have changed or
   * disappeared since. Undefined means that the chunks so far equal the bins as of some moment after this call began,
   * which is after every entry that this node had applied by then. Rejects if changes can no longer be followed: after
   * FLUSHALL, or when the node loads a snapshot. One call at a time.
   */
  next(): Promise<Uint8Array | undefined>;
  /** Whether each key has been returned at least once. */
  readonly hasScanned: boolean;
  /** Changed keys that are yet to be returned. */
  readonly changed: number;
  /** Keys returned so far, repetitions included. */
  readonly keys: number;
  close(): void;
}

export interface BinData {
  /**
   * Gives all shards the BIN_... of each bin, and the token of the import or 0. Called while the log waits, and after a
   * snapshot is loaded. `undefined`: the cluster is not partitioned.
   */
  setStates(states: Uint8Array | undefined, token: number): Promise<void>;
  export(bins: readonly number[]): Promise<BinExport>;
  /** Stores a chunk through the log. Rejects if `token` is not the import's, if memory is full, or on an unknown outcome. */
  load(token: number, chunk: Uint8Array): Promise<void>;
  /**
   * Deletes keys through the log. With token 0, those of bins that are absent when the entry is applied. Otherwise those
   * of that import's bins: once it resolves, they are empty on every replica. Rejects like `load`.
   */
  purge(bins: readonly number[], token: number): Promise<void>;
  sizes(): Promise<BinSizes>;
}
