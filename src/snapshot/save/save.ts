/** Writes a snapshot of all shards, of one moment, to a file, while they go on serving. */
import { rmSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import { commandId } from '../../commands/table.js';
import { temporaryName } from '../../files/new-file.js';
import type { Engine } from '../../wasm/engine.js';
import type { TakenSnapshot } from '../file.js';
import type { DatabaseSize } from '../rdb/encoder.js';
import type { Aux, Progress } from './messages.js';
import type { SnapshotThread } from './thread.js';

const END_SNAPSHOT = commandId('_end-snapshot');
/** How often it is looked whether the shards can begin another snapshot. */
const LOOK_MS = 2;

export interface SaveParts {
  readonly thread: SnapshotThread;
  readonly module: WebAssembly.Module;
  /** The shards', as the main thread sees them. */
  readonly engines: readonly Engine[];
  readonly databases: number;
  /** Runs a command on a shard. */
  readonly call: (shard: number, command: number, args: readonly Uint8Array[]) => Promise<unknown>;
  /** What keys as they were may take in memory, until they are written, of all shards together. */
  readonly memoryLimit: () => number;
}

export interface SaveOptions {
  /** Undefined: only the digest is made. */
  readonly path: string | undefined;
  /** Fields that say something of the snapshot as a whole. */
  readonly aux: Aux;
  /** Milliseconds by which times to expire are ahead of the system's clock, to which the file's shall belong. */
  readonly ahead?: number;
  /**
   * Makes all shards begin: the command `_begin-snapshot` with these arguments has to reach each of them at the same place of its
   * order. The shards are ready for it. Returns more fields, if there is something to say of the snapshot's moment.
   */
  readonly cut: (args: readonly Uint8Array[]) => Promise<Aux>;
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
}

/** What an error begins with. */
const ERROR = 0x2d;

let lastSnapshot = 0;

/** Only one at a time. Rejects with an SnapshotError, and the file that was there before stays. */
export async function saveSnapshot(parts: SaveParts, options: SaveOptions): Promise<TakenSnapshot> {
  const { thread, module, engines, call } = parts;
  const { path, aux, ahead = 0, cut, onProgress = () => {}, signal } = options;
  const began = performance.now();
  const image = ++lastSnapshot;
  const memories = engines.map(({ memory }) => memory);
  const file = path === undefined ? undefined : { path, temporary: temporaryName(path) };
  const stop = () => void thread.end();
  // Waiting for shards alone would not keep the process from ending.
  const alive = setInterval(() => {}, 1000);
  signal?.addEventListener('abort', stop);
  try {
    const { ready, done } = thread.write({ module, memories, image, file, ahead, sizes: sizesOf(parts) }, onProgress);
    if (signal?.aborted === true) stop();
    await Promise.race([ready, done]);
    while (engines.some(({ exports }) => exports.hasSnapshot() !== 0)) await Promise.race([after(LOOK_MS), done]);
    const more = await cut(
      [image, Math.floor(parts.memoryLimit() / engines.length)].map((n) => Buffer.from(String(n))),
    );
    thread.begin({ ...aux, ...more });
    const { bytes, keys, digest } = await done;
    const unfound = sum(engines, ({ exports }) => exports.snapshotUnfound() >>> 0);
    return { path: path ?? '', bytes, keys, digest, ms: performance.now() - began, unfound };
  } catch (error) {
    await thread.end();
    // A thread that was ended could not.
    if (file !== undefined) rmSync(file.temporary, { force: true });
    throw error;
  } finally {
    signal?.removeEventListener('abort', stop);
    await Promise.all(engines.map((_, shard) => call(shard, END_SNAPSHOT, [])));
    clearInterval(alive);
  }
}

/** Throws if a shard has refused to begin: `replies` are those to `_begin-snapshot`. */
export function assertBegun(replies: readonly { readonly payload: Buffer }[]): void {
  const refused = replies.find(({ payload }) => payload[0] === ERROR);
  if (refused !== undefined) throw new Error(refused.payload.toString('latin1', 1).trim());
}

/** For readers to make room; what they are told need not be exact. */
function sizesOf({ engines, databases }: SaveParts): DatabaseSize[] {
  const sizes = Array.from({ length: databases }, (_, database) => ({
    database,
    keys: sum(engines, ({ exports }) => exports.keysIn(database) >>> 0),
    volatile: sum(engines, ({ exports }) => exports.volatileKeysIn(database) >>> 0),
  }));
  return sizes.filter(({ keys }) => keys !== 0);
}

function sum(engines: readonly Engine[], of: (engine: Engine) => number): number {
  return engines.reduce((total, engine) => total + of(engine), 0);
}
