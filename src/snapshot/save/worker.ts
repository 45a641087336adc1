/**
 * The snapshot thread: encodes the shards' chunks into a file, without yielding to its event loop, then waits for the
 * next task. It runs at normal priority: it shares V8 and kernel locks with the other threads, so a lower priority
 * would cause priority inversion.
 */
import { performance } from 'node:perf_hooks';
import { type MessagePort, parentPort, receiveMessageOnPort } from 'node:worker_threads';
import { NewFile } from '../../files/new-file.js';
import { sleepThread } from '../../ring/sleep.js';
import { Engine, reserveMemory } from '../../wasm/engine.js';
import { SnapshotError } from '../file.js';
import { Encoder } from '../rdb/encoder.js';
import type { FromSnapshot, SaveTask, ToSnapshot } from './messages.js';
import { ShardChunks } from './shard-chunks.js';

/** Sleep when no chunk is ready. The shards can work this far ahead. */
const PAUSE_MS = 0.5;
const PROGRESS_MS = 100;

/** An engine over the codec's own memory, reused for all snapshots. */
let codec: Engine | undefined;

function post(message: FromSnapshot): void {
  parentPort?.postMessage(message);
}

function waitForCut(): ToSnapshot {
  for (;;) {
    const received = receiveMessageOnPort(parentPort as MessagePort);
    if (received !== undefined) return received.message;
    sleepThread(PAUSE_MS);
  }
}

function save({ module, memories, snapshot, file: names, ahead, sizes }: SaveTask): void {
  codec ??= new Engine(module, reserveMemory());
  const file = names && new NewFile(names.path, names);
  try {
    file?.removeLeftovers();
    const encoder = new Encoder(codec, file && ((chunk, position) => file.write(chunk, position)));
    const shards = memories.map((memory) => new Engine(module, memory));
    post({ type: 'ready' });
    const { aux, libraries } = waitForCut();
    encoder.begin(aux, sizes, ahead);
    encoder.addLibraries(libraries);
    collect(new ShardChunks(shards, snapshot), encoder);
    encoder.end();
    file?.finish();
    post({ type: 'done', keys: encoder.keys, bytes: encoder.bytes, digest: encoder.digest });
  } catch (error) {
    file?.abandon();
    throw error;
  }
}

function collect(chunks: ShardChunks, encoder: Encoder): void {
  let reportedAt = performance.now();
  while (!chunks.isComplete) {
    if (!chunks.take((source, from, end) => encoder.add(source, from, end, () => chunks.check())))
      sleepThread(PAUSE_MS);
    if (performance.now() - reportedAt < PROGRESS_MS) continue;
    reportedAt = performance.now();
    post({ type: 'progress', keys: encoder.keys, bytes: encoder.bytes });
  }
}

parentPort?.on('message', (task: SaveTask) => {
  try {
    save(task);
  } catch (error) {
    const code = error instanceof SnapshotError ? error.code : 'disk';
    post({ type: 'failed', code, message: (error as Error).message });
  }
});
