/** Messages between the main thread and the loading thread. */
import type { SnapshotStream } from '../../../rings/messages/consensus.js';
import type { HashKey } from '../../../shards/wasm/engine.js';

export interface LoadTask {
  readonly module: WebAssembly.Module;
  /** The codec's memory. The main thread reads decoded records from it in place. */
  readonly memory: WebAssembly.Memory;
  readonly path: string;
  /** Read in place of the file. */
  readonly stream?: SnapshotStream | undefined;
  readonly shards: number;
  readonly databases: number;
  /** Types above this feature level count as unsupported. */
  readonly level: number;
  readonly hashKey: HashKey;
  /** Keys expired at this time are skipped. 0 keeps all keys. */
  readonly now: number;
  /** 0: unlimited. */
  readonly bytesPerSecond: number;
}

export interface LoadProgress {
  /** Bytes decoded so far. */
  readonly bytes: number;
  readonly totalBytes: number;
  readonly keys: number;
}

/** An address range in the codec's memory. */
export interface Range {
  readonly from: number;
  readonly end: number;
}

export type FromLoader =
  /** Records for a shard, or one record with a separate `value`. Their buffer is in use until ToLoader arrives. */
  | { readonly type: 'records'; readonly shard: number; readonly records: Range; readonly value?: Range }
  /** The expected number of keys in a database. */
  | { readonly type: 'size'; readonly database: number; readonly keys: number }
  | ({ readonly type: 'progress' } & LoadProgress)
  | {
      readonly type: 'done';
      readonly bytes: number;
      readonly keys: number;
      /** How many of `keys` repeated an earlier name. */
      readonly duplicates: number;
      readonly expired: number;
      readonly digest: string;
      readonly aux: Readonly<Record<string, Uint8Array>>;
      readonly libraries: readonly string[];
      readonly skipped: Readonly<Record<string, number>>;
    }
  | { readonly type: 'failed'; readonly message: string };

/** Acknowledges that a shard has stored the records at `from`. `replaced` counts keys that already existed. */
export type ToLoader = readonly [from: number, replaced: number];
