/** The keys of a node by bin, as moves and the balancer need them. */
import type { BinExport } from './protocol/ports.js';
import type { DatabaseCount } from './protocol/report.js';

export type { BinExport };

/** The sizes of the bins. Each array is indexed by bin. */
export interface BinSizes {
  readonly keys: readonly number[];
  /** An estimate of the memory in use. */
  readonly bytes: readonly number[];
  /** An estimate of what the cold keys' values take in the disk cache. */
  readonly diskBytes: readonly number[];
  /** Client commands that this node has run since it started. May be estimated from a sample. */
  readonly requests: readonly number[];
}

export interface BinData {
  /**
   * Gives all shards the BIN_... of each bin, and the token of the import or 0. Called while the log waits, and after a
   * snapshot is loaded. `undefined`: the cluster is not partitioned. `hasAll`: see `hasAllBins` in protocol/state.ts.
   */
  setStates(states: Uint8Array | undefined, token: number, hasAll: boolean): Promise<void>;
  export(bins: readonly number[], hottestFirst?: boolean): Promise<BinExport>;
  /** Whether chunks of this total size certainly fit. */
  hasRoomFor(bytes: number): boolean;
  /** Stores a chunk through the log. Rejects if `token` is not the import's, if memory is full, or on an unknown outcome. */
  load(token: number, chunk: Uint8Array): Promise<void>;
  /**
   * Deletes keys through the log. With token 0, those of bins that are absent when the entry is applied. Otherwise those
   * of that import's bins: once it resolves, they are empty on every replica. Rejects like `load`.
   */
  purge(bins: readonly number[], token: number): Promise<void>;
  /** Whether eviction would make room for any further keys. */
  evicts(): boolean;
  /** The memory that counts towards the limit. */
  liveBytes(): number;
  sizes(): Promise<BinSizes>;
  databases(): DatabaseCount[];
}
