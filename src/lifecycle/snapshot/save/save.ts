/** Writes a point-in-time snapshot of all shards to a file while they keep serving. */

import { rmSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import type { Cut } from '../../../acceptor/persistence.js';
import { temporaryName } from '../../../base/files/new-file.js';
import { sumOf } from '../../../base/sum.js';
import { commandId } from '../../../config/commands/table.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { TakenSnapshot } from '../file.js';
import type { DatabaseSize } from '../rdb/encoder.js';
import type { Aux, Progress, RegisterPages } from './messages.js';
import type { SnapshotThread } from './thread.js';

const END_SNAPSHOT = commandId('_end-snapshot');
/** Polling interval while the shards clean up after the previous snapshot. */
const POLL_MS = 2;

export interface SaveParts {
  readonly thread: SnapshotThread;
  readonly module: WebAssembly.Module;
  /** The main thread's engines over the shards' memories. */
  readonly engines: readonly Engine[];
  readonly databases: number;
  /** Runs a command on a shard. */
  readonly call: (shard: number, command: number, args: readonly Uint8Array[]) => Promise<unknown>;
  /** Bytes that old values waiting to be written may occupy, across all shards. */
  readonly memoryLimit: () => number;
  /** Unused bytes below `maxmemory` that they may occupy instead. */
  readonly freeMemory: () => number;
}

export interface SaveOptions {
  /** With neither a path nor a pipe (rings/byte-pipe.ts), only the digest is computed. */
  readonly path: string | undefined;
  readonly pipe?: SharedArrayBuffer | undefined;
  /** The name of the file while it is written. */
  readonly temporary?: string;
  readonly aux: Aux;
  /** Milliseconds by which the expiry clock is ahead of the wall clock. The file stores wall-clock times. */
  readonly ahead?: number;
  /**
   * Makes the cut: must deliver `_begin-snapshot` with `args` to every shard at the same point in the order of
   * requests. Called once the shards are ready.
   */
  readonly cut: (args: readonly Uint8Array[]) => Promise<Cut>;
  readonly registers?: RegisterPages | undefined;
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
}

/** '-', the first byte of an error reply. */
const ERROR = 0x2d;

let lastSnapshot = 0;

/** Only one call may run at a time. On failure, rejects with a SnapshotError and leaves the previous file intact. */
export async function saveSnapshot(parts: SaveParts, options: SaveOptions): Promise<TakenSnapshot> {
  const { thread, module, engines, call } = parts;
  const { path, pipe, aux, ahead = 0, cut, registers, onProgress = () => {}, signal } = options;
  const began = performance.now();
  const snapshot = ++lastSnapshot;
  const memories = engines.map(({ memory }) => memory);
  const file = path === undefined ? undefined : { path, temporary: options.temporary ?? temporaryName(path) };
  const stop = () => void thread.end();
  // Waiting for the shards does not by itself keep the process alive.
  const alive = setInterval(() => {}, 1000);
  signal?.addEventListener('abort', stop);
  try {
    const { ready, done } = thread.write(
      { module, memories, snapshot, file, pipe, ahead, sizes: sizesOf(parts), leaderless: registers?.database },
      onProgress,
      registers,
    );
    if (signal?.aborted === true) stop();
    await Promise.race([ready, done]);
    while (engines.some(({ exports }) => exports.hasSnapshot() !== 0)) await Promise.race([after(POLL_MS), done]);
    const shares = [parts.memoryLimit(), parts.freeMemory()].map((bytes) => Math.floor(bytes / engines.length));
    const made = await cut([snapshot, ...shares].map((n) => Buffer.from(String(n))));
    thread.begin({ ...made, aux: { ...aux, ...made.aux } });
    const { bytes, keys, digest } = await done;
    const unfound = sumOf(engines, ({ exports }) => exports.snapshotUnfound() >>> 0);
    return { path: path ?? '', bytes, keys, digest, ms: performance.now() - began, unfound };
  } catch (error) {
    await thread.end();
    // A terminated thread cannot remove its temporary file.
    if (file !== undefined) rmSync(file.temporary, { force: true });
    throw error;
  } finally {
    signal?.removeEventListener('abort', stop);
    await Promise.all(engines.map((_, shard) => call(shard, END_SNAPSHOT, [])));
    clearInterval(alive);
  }
}

/** Throws if a shard answered `_begin-snapshot` with an error. */
export function assertBegun(replies: readonly { readonly payload: Buffer }[]): void {
  const refused = replies.find(({ payload }) => payload[0] === ERROR);
  if (refused !== undefined) throw new Error(refused.payload.toString('latin1', 1).trim());
}

/** Size hints for readers of the file. They need not be exact. */
function sizesOf({ engines, databases }: SaveParts): DatabaseSize[] {
  const sizes = Array.from({ length: databases }, (_, database) => ({
    database,
    keys: sumOf(engines, ({ exports }) => exports.keysIn(database) >>> 0),
    volatile: sumOf(engines, ({ exports }) => exports.volatileKeysIn(database) >>> 0),
  }));
  return sizes.filter(({ keys }) => keys !== 0);
}
