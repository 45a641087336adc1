/**
 * The snapshot thread: takes a snapshot from the shards, makes it a file, and waits for the next. Meanwhile it does nothing else,
 * so it never gives its event loop a chance. Its priority is that of the others: they share locks of V8's and the kernel's
 * with it, and would wait for a thread that is given no time.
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

/** How long it sleeps when the shards have nothing for it, in milliseconds: they can be that much ahead. */
const PAUSE_MS = 0.5;
const PROGRESS_MS = 100;

/** Over a memory that is the codec's alone, and all snapshots use. */
let codec: Engine | undefined;

function tell(message: FromSnapshot): void {
  parentPort?.postMessage(message);
}

/** Waits for the snapshot's moment. */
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
