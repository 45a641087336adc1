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
import { ShardPieces } from './shard-pieces.js';

/** Sleep when no chunk is ready. The shards can work this far ahead. */
const PAUSE_MS = 0.5;
const PROGRESS_MS = 100;

/** An engine over the codec's own memory, reused for all snapshots. */
let codec: Engine | undefined;

function tell(message: FromSnapshot): void {
  parentPort?.postMessage(message);
}

function begun(): ToSnapshot {
  for (;;) {
    const received = receiveMessageOnPort(parentPort as MessagePort);
    if (received !== undefined) return received.message;
    sleepThread(PAUSE_MS);
  }
}

function save({ module, memories, image, file: names, ahead, sizes }: SaveTask): void {
  codec ??= new Engine(module, reserveMemory());
  const file = names && new NewFile(names.path, names);
  try {
    file?.removeRests();
    const encoder = new Encoder(codec, file && ((piece) => file.write(piece)));
    tell({ type: 'ready' });
    encoder.begin(begun(), sizes, ahead);
    collect(new ShardPieces(memories, image), encoder);
    encoder.end();
    file?.finish();
    tell({ type: 'done', keys: encoder.keys, bytes: encoder.bytes, digest: encoder.digest });
  } catch (error) {
    file?.abandon();
    throw error;
  }
}

function collect(images: ShardPieces, encoder: Encoder): void {
  let told = performance.now();
  while (!images.isComplete) {
    if (!images.take((source, from, end) => encoder.add(source, from, end))) sleepThread(PAUSE_MS);
    if (performance.now() - told < PROGRESS_MS) continue;
    told = performance.now();
    tell({ type: 'progress', keys: encoder.keys, bytes: encoder.bytes });
  }
}

parentPort?.on('message', (task: SaveTask) => {
  try {
    save(task);
  } catch (error) {
    const code = error instanceof SnapshotError ? error.code : 'disk';
    tell({ type: 'failed', code, message: (error as Error).message });
  }
});
