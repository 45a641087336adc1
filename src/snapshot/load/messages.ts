/** What main thread and loading thread tell each other. */
import type { HashKey } from '../../wasm/engine.js';

export interface LoadTask {
  readonly module: WebAssembly.Module;
  /** The codec's. The main thread reads records where they lie in it. */
  readonly memory: WebAssembly.Memory;
  readonly path: string;
  readonly shards: number;
  readonly databases: number;
  readonly hashKey: HashKey;
  /** Keys that have expired by then are left out; 0: none are. */
  readonly now: number;
  /** 0: as fast as it can. */
  readonly bytesPerSecond: number;
}

export interface LoadProgress {
  /** Bytes of the file that have been gone through, and all it has. */
  readonly bytes: number;
  readonly totalBytes: number;
  readonly keys: number;
}

/** Bytes in the codec's memory. */
export interface Range {
  readonly from: number;
  readonly end: number;
}

export type FromLoader =
  /** Records for a shard; with `value`, one whose value lies there. The room is free again when the shard has them. */
  | { readonly type: 'records'; readonly shard: number; readonly records: Range; readonly value?: Range }
  /** As many keys are to come in a database. */
  | { readonly type: 'size'; readonly database: number; readonly keys: number }
  | ({ readonly type: 'progress' } & LoadProgress)
  | {
      readonly type: 'done';
      readonly bytes: number;
      readonly keys: number;
      /** Of these, so many had the name of another one. */
      readonly doubles: number;
      readonly expired: number;
      readonly digest: string;
      readonly aux: Readonly<Record<string, Uint8Array>>;
      readonly skipped: Readonly<Record<string, number>>;
    }
  | { readonly type: 'failed'; readonly message: string };

/** The address of records that a shard has taken, and how many of their keys were there already. */
export type ToLoader = readonly [from: number, replaced: number];
