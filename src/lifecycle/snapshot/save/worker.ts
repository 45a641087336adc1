/**
 * The snapshot thread: encodes the shards' chunks into a file or a pipe, without yielding to its event loop, then waits for the
 * next task.
 */
import { performance } from 'node:perf_hooks';
import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { NewFile } from '../../../base/files/new-file.js';
import { isBug } from '../../../base/is-bug.js';
import { lowerPriority } from '../../../base/system/priority.js';
import { sleepThread } from '../../../base/system/sleep.js';
import { entriesOfPage, headOfPage } from '../../../consensus/leaderless/values/saved-page.js';
import { bodyForFile, expiryText, isDumped } from '../../../consensus/leaderless/values/value.js';
import { BytePipe } from '../../../rings/byte-pipe.js';
import { Engine } from '../../../shards/wasm/engine.js';
import { reserveMemory } from '../../../shards/wasm/memory.js';
import { SnapshotError } from '../file.js';
import { Encoder } from '../rdb/encoder.js';
import { writeRecords } from '../rdb/snapshot-key.js';
import type { FromSnapshot, SaveTask, ToSnapshot } from './messages.js';
import { ShardChunks } from './shard-chunks.js';

/** Sleep when no chunk is ready. The shards can work this far ahead. */
const PAUSE_MS = 0.5;
const PROGRESS_MS = 100;
/**
 * Added to the thread's nice value, so that it takes a quarter of a core that it shares with the acceptor. With much
 * more it could starve while it holds a lock of V8 that the other threads need.
 */
const NICENESS = 5;

/** Answers have a port of their own, because only Node.js can read `parentPort` synchronously. */
const { answers } = workerData as { readonly answers: MessagePort };
/** An engine over the codec's own memory, reused for all snapshots. */
let codec: Engine | undefined;

function post(message: FromSnapshot): void {
  parentPort?.postMessage(message);
}

function receive<Message>(): Message {
  for (;;) {
    const received = receiveMessageOnPort(answers);
    if (received !== undefined) return received.message;
    sleepThread(PAUSE_MS);
  }
}

function save({ module, memories, snapshot, file: names, pipe, ahead, sizes, leaderless }: SaveTask): void {
  codec ??= new Engine(module, reserveMemory());
  const file = names && new NewFile(names.path, names);
  try {
    file?.removeLeftovers();
    const shards = memories.map((memory) => new Engine(module, memory));
    let chunks: ShardChunks | undefined;
    const stream = pipe && new BytePipe(pipe);
    const encoder = stream
      ? new Encoder(codec, (chunk) => stream.writeAll(chunk, () => chunks?.check()), false)
      : new Encoder(codec, file && ((chunk, position) => file.write(chunk, position)));
    post({ type: 'ready' });
    const { aux, libraries } = receive<ToSnapshot>();
    encoder.begin(aux, sizes, ahead);
    encoder.addLibraries(libraries);
    chunks = new ShardChunks(shards, snapshot);
    collect(chunks, encoder);
    if (leaderless !== undefined) addRegisters(encoder, leaderless, ahead);
    encoder.addKeyCount();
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

function addRegisters(encoder: Encoder, database: number, ahead: number): void {
  for (let isLast = false; !isLast;) {
    post({ type: 'wants-page' });
    const page = receive<string | Error>();
    if (typeof page !== 'string') throw page;
    const keys = Array.from(entriesOfPage(page), ([key, value]) => ({
      database,
      key,
      value: bodyForFile(value, ahead),
      isPayload: isDumped(value),
      // The largest expiry would round up to 2^63.
      expiry: Math.min(Number(expiryText(value)), 2 ** 63 - 1024),
    }));
    const records = writeRecords(keys);
    encoder.add(records, 0, records.length);
    isLast = headOfPage(page).next === 0;
  }
}

lowerPriority(NICENESS);
parentPort?.on('message', (task: SaveTask) => {
  try {
    save(task);
  } catch (error) {
    if (isBug(error)) throw error;
    const code = error instanceof SnapshotError ? error.code : 'disk';
    post({ type: 'failed', code, message: (error as Error).message });
  }
});
