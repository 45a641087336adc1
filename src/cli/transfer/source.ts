/** Where keys are read from: a file of Redis's or a running server. */
import type { SnapshotKey } from '../../snapshot/rdb/snapshot-key.js';

/** A key, and how long it has to live from now on, in milliseconds; 0: for good. */
export interface Entry extends Omit<SnapshotKey, 'expiry'> {
  readonly ttl: number;
}

/** Requests that set keys, how many there are, and how many keys they set. */
export interface Requests {
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly keys: number;
}

export interface Source {
  /** Values of other types than strings, which can't be read, by the names of their types. Takes a look at everything. */
  countOthers(): Promise<Readonly<Record<string, number>>>;
  /** All strings, some at a time. */
  read(): AsyncGenerator<readonly Entry[]>;
  /** The same as requests, if it can be had at less expense. */
  requests?(): Generator<Requests>;
  /** Part of the source that has been read, from 0 to 1; undefined when that is not known. */
  readonly share: number | undefined;
}
