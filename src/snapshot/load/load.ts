/**
 * Reads a snapshot from a file in Redis's format into the shards. A thread of its own reads and decodes; the main thread passes
 * on what each shard gets, as a request like any other, and goes on serving meanwhile. Whether the file is whole is only
 * known at its end: until this settles, no client may be shown anything (acceptor/scheduling/gate.ts).
 */

import { performance } from 'node:perf_hooks';
import { Worker } from 'node:worker_threads';
import { commandId } from '../../commands/table.js';
import { type HashKey, reserveMemory } from '../../wasm/engine.js';
import type { SnapshotFile } from '../file.js';
import { describeCounts } from '../rdb/types.js';
import type { FromLoader, LoadProgress, LoadTask, Range, ToLoader } from './messages.js';

const LOAD = commandId('_load');
const RESERVE = commandId('_reserve');
const FLUSHALL = commandId('flushall');
const ERROR = 0x2d;
/** What travels in a shard's ring. Larger records come alone. */
const RING_BYTES = 124 * 1024;

type Reply = Promise<{ readonly payload: Buffer }>;

interface Internal {
  /** What `args` refer to may change when this has returned. */
  call(shard: number, command: number, args: readonly Uint8Array[]): Reply;
  callWith(shard: number, command: number, bytes: Uint8Array, at: number, length: number): Reply;
}

export interface LoadParts {
  readonly module: WebAssembly.Module;
  readonly shards: number;
  readonly databases: number;
  readonly hashKey: HashKey;
  /** Runs commands on a shard (acceptor/internal/internal-requests.ts). */
  readonly internal: Internal;
}

export interface LoadOptions {
  readonly path: string;
  /** What becomes of lists, hashes and all else that does not exist here: `refuse` refuses the file. */
  readonly unknownTypes: 'refuse' | 'skip';
  /** Keys that have expired by then are left out; 0: none are. Milliseconds since 1970. */
  readonly now: number;
  /** Of the file, in a second; 0, or not given: as fast as it can be read. */
  readonly bytesPerSecond?: number;
  readonly onProgress?: (progress: LoadProgress) => void;
  readonly signal?: AbortSignal;
}

export interface LoadedSnapshot extends SnapshotFile {
  /** What the file says of itself. */
  readonly aux: Readonly<Record<string, Uint8Array>>;
  /** Values of types that do not exist here, by their names. */
  readonly skipped: Readonly<Record<string, number>>;
  /** So many records more had the name of one of the `keys`: the file was written by a server that had lost sight of keys. */
  readonly doubles: number;
  /** Keys that were left out because they have expired. They are none of `keys`. */
  readonly expired: number;
}

type Done = Extract<FromLoader, { type: 'done' }>;

/** Why a file can't be loaded, in one line that names it. The shards are empty then. */
class LoadError extends Error {
  constructor(path: string, reason: string) {
    super(`${path} can't be loaded: ${reason}`);
    this.name = 'LoadError';
  }
}

/** Fills the shards, which must be empty (`emptyShards`). Rejects with a LoadError. */
export async function loadSnapshot(parts: LoadParts, options: LoadOptions): Promise<LoadedSnapshot> {
  const { path, unknownTypes } = options;
  const began = performance.now();
  try {
    const { bytes, keys: records, doubles, digest, aux, skipped, expired } = await runLoader(parts, options);
    if (unknownTypes === 'refuse' && Object.keys(skipped).length !== 0) {
      const kinds = describeCounts(skipped);
      throw new Error(`it has ${kinds}, of types that are not here yet; --rdb-unknown-types skip loads the rest`);
    }
    const keys = records - doubles;
    return { path, bytes, keys, doubles, digest, aux, skipped, expired, ms: performance.now() - began };
  } catch (error) {
    await emptyShards(parts);
    throw new LoadError(path, (error as Error).message);
  }
}

/** Empties all shards, whatever the log says. */
export async function emptyShards({ shards, internal }: LoadParts): Promise<void> {
  await Promise.all(Array.from({ length: shards }, (_, shard) => internal.call(shard, FLUSHALL, [])));
}

function runLoader(parts: LoadParts, options: LoadOptions): Promise<Done> {
  const { module, shards, databases, hashKey, internal } = parts;
  const { path, now, bytesPerSecond = 0, onProgress = () => {}, signal } = options;
  const memory = reserveMemory();
  const task: LoadTask = { module, memory, path, shards, databases, hashKey, now, bytesPerSecond };
  const worker = new Worker(new URL('./worker.js', import.meta.url), { workerData: task });
  const bytes = new Uint8Array(memory.buffer);
  const bytesIn = ({ from, end }: Range) => bytes.subarray(from, end);
  const stop = () => worker.terminate();
  signal?.addEventListener('abort', stop);
  if (signal?.aborted === true) void stop();
  /** What shards are still being given: what is large may come after all that they are asked for later. */
  const passes = new Set<Promise<void>>();
  return new Promise<Done>((resolve, reject) => {
    const pass = async (shard: number, records: Range, value: Range | undefined) => {
      const { from, end } = records;
      const { payload } =
        value !== undefined || end - from > RING_BYTES
          ? await internal.call(shard, LOAD, (value === undefined ? [records] : [records, value]).map(bytesIn))
          : await internal.callWith(shard, LOAD, bytes, from, end - from);
      if (payload[0] === ERROR) reject(new Error(reasonOf(payload)));
      else worker.postMessage([from, Number(payload.toString('latin1', 1))] satisfies ToLoader);
    };
    const reserve = (database: number, keys: number) => {
      const args = [database, Math.ceil(keys / shards)].map((n) => Buffer.from(String(n)));
      for (let shard = 0; shard < shards; shard++) void internal.call(shard, RESERVE, args);
    };
    worker.on('message', (message: FromLoader) => {
      if (message.type === 'records') {
        const passed = pass(message.shard, message.records, message.value);
        passes.add(passed);
        void passed.then(() => passes.delete(passed));
      } else if (message.type === 'size') reserve(message.database, message.keys);
      else if (message.type === 'progress') onProgress(message);
      else if (message.type === 'done') resolve(message);
      else reject(new Error(message.message));
    });
    worker.on('error', reject);
    worker.on('exit', () => reject(new Error('the loading thread has ended')));
  }).finally(async () => {
    signal?.removeEventListener('abort', stop);
    await worker.terminate();
    await Promise.all(passes);
  });
}

function reasonOf(payload: Buffer): string {
  const text = payload.toString('latin1', 1).trim();
  return text.startsWith('OOM') ? "there is not enough memory for it: see 'maxmemory'" : text;
}
