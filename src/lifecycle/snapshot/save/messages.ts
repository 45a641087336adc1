/** Messages between the main thread and the snapshot thread. */

import type { SnapshotError } from '../file.js';
import type { DatabaseSize } from '../rdb/encoder.js';

export interface SaveTask {
  readonly module: WebAssembly.Module;
  /** The shards' memories. */
  readonly memories: readonly WebAssembly.Memory[];
  readonly snapshot: number;
  /** With neither, only the digest is wanted. */
  readonly file: { readonly path: string; readonly temporary: string } | undefined;
  readonly pipe?: SharedArrayBuffer | undefined;
  /** Milliseconds to subtract from expiry times. */
  readonly ahead: number;
  readonly sizes: readonly DatabaseSize[];
  /** The number of the leaderless database, if its keys are to follow those of the shards. */
  readonly leaderless?: number | undefined;
}

/** The keys of the leaderless database, as pages of values/saved-page.ts. */
export interface RegisterPages {
  readonly database: number;
  next(): Promise<string>;
}

/** An RDB file's aux fields (metadata). */
export type Aux = Readonly<Record<string, string | Uint8Array>>;

/** Sent once the cut has been made. */
export interface ToSnapshot {
  readonly aux: Aux;
  readonly libraries: readonly string[];
}

export interface Progress {
  readonly keys: number;
  readonly bytes: number;
}

export type FromSnapshot =
  /** The thread is ready for the cut. */
  | { readonly type: 'ready' }
  /** It waits for the next of the RegisterPages, or for an Error. */
  | { readonly type: 'wants-page' }
  | ({ readonly type: 'progress' } & Progress)
  | ({ readonly type: 'done'; readonly digest: string } & Progress)
  | { readonly type: 'failed'; readonly code: SnapshotError['code']; readonly message: string };
