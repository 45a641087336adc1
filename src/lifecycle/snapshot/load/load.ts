/**
 * Loads an RDB file into the shards. The loading thread (worker.ts) reads and decodes it. The main thread forwards the
 * records to the shards as `_load` requests and stays responsive. The file is known to be intact only at its end, so
 * clients must see no data until then (acceptor/scheduling/gate.ts).
 */

import { performance } from 'node:perf_hooks';
import { Worker } from 'node:worker_threads';
import type { Logger } from '../../../base/logger/index.js';
import { bufferOf } from '../../../base/system/growing-memory.js';
import { THREAD_LIMITS } from '../../../base/system/thread-limits.js';
import { commandId } from '../../../config/commands/table.js';
import { parseDefinition } from '../../../coordinator/search/create.js';
import type { Source } from '../../../coordinator/search/definition.js';
import { INDEXES_MAX, type Indexes } from '../../../coordinator/search/indexes.js';
import { indexesOfAux } from '../../../coordinator/search/stored.js';
import { Failure } from '../../../rings/messages/value.js';
import type { HashKey } from '../../../shards/wasm/engine.js';
import { reserveMemory } from '../../../shards/wasm/memory.js';
import type { SnapshotFile } from '../file.js';
import { countIndexes, countLibraries, describeCounts } from '../rdb/types.js';
import type { FromLoader, LoadProgress, LoadTask, Range, ToLoader } from './messages.js';

const LOAD = commandId('_load');
const RESERVE = commandId('_reserve');
const FLUSHALL = commandId('flushall');
const ERROR = 0x2d;
const NOTHING = new Uint8Array(0);
/** Largest payload sent through a shard's ring. A larger record is sent alone, as a large request. */
const RING_BYTES = 124 * 1024;

type Reply = Promise<{ readonly payload: Buffer }>;

interface Internal {
  /** The buffers in `args` may be reused once this returns. */
  call(shard: number, command: number, args: readonly Uint8Array[]): Reply;
  callWith(shard: number, command: number, bytes: Uint8Array, at: number, length: number): Reply;
}

export interface LoadParts {
  readonly log: Logger;
  readonly module: WebAssembly.Module;
  readonly shards: number;
  readonly databases: number;
  /** Types above this feature level count as unsupported. */
  readonly level: number;
  readonly hashKey: HashKey;
  /** Runs commands on a shard (acceptor/internal/internal-requests.ts). */
  readonly internal: Internal;
  /** The function libraries (transactions/functions/libraries.ts). */
  readonly libraries: { restore(source: string): Promise<string | undefined>; clear(): void };
  readonly indexes: Indexes;
  /** Whether the load has made a shard compress values that it would otherwise leave alone. */
  readonly compressesToLoad: () => boolean;
}

export interface LoadOptions {
  /** With a stream, only its name in messages. */
  readonly path: string;
  readonly stream?: LoadTask['stream'];
  /** Whether values of unsupported types (modules and so on) fail the load or are skipped. */
  readonly unknownTypes: 'refuse' | 'skip';
  /** Keys expired at this time (milliseconds since 1970) are skipped. 0 keeps all keys. */
  readonly now: number;
  /** Rate limit for reading the file. 0 or undefined: unlimited. */
  readonly bytesPerSecond?: number;
  readonly onProgress?: (progress: LoadProgress) => void;
  readonly signal?: AbortSignal;
}

export interface LoadedSnapshot extends SnapshotFile {
  /** The file's aux fields (metadata). */
  readonly aux: Readonly<Record<string, Uint8Array>>;
  /** Number of skipped values per unsupported type. */
  readonly skipped: Readonly<Record<string, number>>;
  /** Number of extra records that repeated a key's name (../rdb/duplicates.ts). Not counted in `keys`. */
  readonly duplicates: number;
  /** Number of keys skipped as expired. Not counted in `keys`. */
  readonly expired: number;
}

type Done = Extract<FromLoader, { type: 'done' }>;

/** The reason in a LoadError if a shard is full. */
export const TOO_LARGE =
  "there is not enough memory for it: see 'maxmemory' (the keys of one hash tag must also fit in 4032mb)";

/** A file could not be loaded, and the shards have been emptied. The message is one line that names the file. */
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
    const done = await runLoader(parts, options);
    const { bytes, keys: records, duplicates, digest, aux, expired } = done;
    const skipped = {
      ...done.skipped,
      ...countLibraries(await loadLibraries(parts, options, done.libraries)),
      ...countIndexes(await loadIndexes(parts, options, indexesOfAux(aux))),
    };
    if (unknownTypes === 'refuse' && Object.keys(skipped).length !== 0) {
      const kinds = describeCounts(skipped);
      throw new Error(`it has ${kinds}, which ringshard cannot store; --rdb-unknown-types skip loads the rest`);
    }
    const keys = records - duplicates;
    return { path, bytes, keys, duplicates, digest, aux, skipped, expired, ms: performance.now() - began };
  } catch (error) {
    await emptyShards(parts);
    throw new LoadError(path, (error as Error).message);
  }
}

/** Resolves to the number of libraries that were skipped. */
async function loadLibraries(parts: LoadParts, options: LoadOptions, sources: readonly string[]): Promise<number> {
  let skipped = 0;
  for (const source of sources) {
    const problem = await parts.libraries.restore(source);
    if (problem === undefined) continue;
    if (options.unknownTypes === 'refuse')
      throw new Error(`a function library fails: ${problem}; --rdb-unknown-types skip loads the rest`);
    skipped++;
  }
  return skipped;
}

/** Like `loadLibraries`. A later release may have written a definition that this one refuses. */
async function loadIndexes(parts: LoadParts, options: LoadOptions, sources: readonly Source[]): Promise<number> {
  const { indexes } = parts;
  const sent: Promise<void>[] = [];
  for (const source of sources.slice(0, INDEXES_MAX)) {
    try {
      sent.push(indexes.add(parseDefinition(source)));
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      if (options.unknownTypes === 'refuse')
        throw new Error(`a search index fails: ${error.text}; --rdb-unknown-types skip loads the rest`);
    }
  }
  await Promise.all(sent);
  return sources.length - sent.length;
}

/** Removes all keys, function libraries and search indexes, bypassing the log. */
export async function emptyShards({ shards, internal, libraries, indexes }: LoadParts): Promise<void> {
  libraries.clear();
  await indexes.clear();
  await Promise.all(Array.from({ length: shards }, (_, shard) => internal.call(shard, FLUSHALL, [])));
}

function runLoader(parts: LoadParts, options: LoadOptions): Promise<Done> {
  const { module, shards, databases, level, hashKey, internal } = parts;
  const { path, stream, now, bytesPerSecond = 0, onProgress = () => {}, signal } = options;
  const memory = reserveMemory();
  const task: LoadTask = { module, memory, path, stream, shards, databases, level, hashKey, now, bytesPerSecond };
  const worker = new Worker(new URL('./worker.js', import.meta.url), {
    workerData: task,
    resourceLimits: THREAD_LIMITS,
  });
  const bytes = new Uint8Array(bufferOf(memory));
  const bytesIn = ({ from, end }: Range) => bytes.subarray(from, end);
  const stop = () => worker.terminate();
  signal?.addEventListener('abort', stop);
  if (signal?.aborted === true) void stop();
  /** `_load` requests in flight. They must be awaited, because later requests can overtake a large one. */
  const inFlight = new Set<Promise<void>>();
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
        inFlight.add(passed);
        void passed.then(() => inFlight.delete(passed));
      } else if (message.type === 'size') reserve(message.database, message.keys);
      else if (message.type === 'progress') onProgress(message);
      else if (message.type === 'done') resolve(message);
      else reject(new Error(message.message));
    });
    worker.on('error', (error) => {
      parts.log.bug('the loading thread has failed', error);
      reject(error);
    });
    worker.on('exit', () => reject(new Error('the loading thread has ended')));
  })
    .then(async (done) => {
      await Promise.all(inFlight);
      if (parts.compressesToLoad())
        await Promise.all(Array.from({ length: shards }, (_, shard) => compressToShare(internal, shard)));
      return done;
    })
    .finally(async () => {
      signal?.removeEventListener('abort', stop);
      await worker.terminate();
      await Promise.all(inFlight);
      // A `_load` without records ends the load.
      await Promise.all(Array.from({ length: shards }, (_, shard) => internal.call(shard, LOAD, [NOTHING])));
    });
}

/** In steps, because the main thread may run the shard (engine/snapshot/overdraft.ts). */
async function compressToShare(internal: Internal, shard: number): Promise<void> {
  for (let hasMore = true; hasMore;) {
    const { payload } = await internal.call(shard, LOAD, [NOTHING, NOTHING]);
    hasMore = Number(payload.toString('latin1', 1)) === 1;
  }
}

function reasonOf(payload: Buffer): string {
  const text = payload.toString('latin1', 1).trim();
  return text.startsWith('OOM') ? TOO_LARGE : text.replace(/^ERR /, '');
}
