/** What main thread and snapshot thread tell each other. */

import type { SnapshotError } from '../file.js';
import type { DatabaseSize } from '../rdb/encoder.js';

export interface SaveTask {
  readonly module: WebAssembly.Module;
  /** The shards'. */
  readonly memories: readonly WebAssembly.Memory[];
  readonly image: number;
  /** Undefined: only the digest is wanted. */
  readonly file: { readonly path: string; readonly temporary: string } | undefined;
  /** To be taken off times to expire. */
  readonly ahead: number;
  readonly sizes: readonly DatabaseSize[];
}

/** Fields that say something of a file as a whole. */
export type Aux = Readonly<Record<string, string | Uint8Array>>;

/** The snapshot's moment has come: what the file says of it. */
export type ToSnapshot = Aux;

export interface Progress {
  readonly keys: number;
  readonly bytes: number;
}

export type FromSnapshot =
  /** It can begin: the snapshot's moment may come. */
  | { readonly type: 'ready' }
  | ({ readonly type: 'progress' } & Progress)
  | ({ readonly type: 'done'; readonly digest: string } & Progress)
  | { readonly type: 'failed'; readonly code: SnapshotError['code']; readonly message: string };
