/** A source of keys: an RDB file or a running server. */
import type { SnapshotKey } from '../../snapshot/rdb/snapshot-key.js';

/** A key with its remaining TTL in milliseconds; 0 means no expiry. */
export interface Entry extends Omit<SnapshotKey, 'expiry'> {
  readonly ttl: number;
}

/** Encoded requests, their number, and the number of keys that they set. */
export interface Requests {
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly keys: number;
}

export interface Source {
  /** Counts the keys of unsupported (non-string) types, by type name. Scans the whole source. */
  countUnsupported(): Promise<Readonly<Record<string, number>>>;
  /** Yields all string keys, in batches. */
  read(): AsyncGenerator<readonly Entry[]>;
  /** Optional fast path: the same keys as ready-made requests. */
  requests?(): Generator<Requests>;
  /** The fraction read so far, from 0 to 1; undefined if unknown. */
  readonly share: number | undefined;
}
