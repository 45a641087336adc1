/** The loading thread: decodes an RDB file and passes the records to the main thread (load.ts), grouped by shard. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { isBug } from '../../../base/is-bug.js';
import { CODEC_OUTPUT } from '../../../engine/layout/codec.js';
import { BytePipe } from '../../../rings/byte-pipe.js';
import { Engine } from '../../../shards/wasm/engine.js';
import { areaOf } from '../rdb/areas.js';
import { Decoder, type ReadMore, type Step } from '../rdb/decoder.js';
import { FRAME_GAP, loneBuffer } from './lone-buffer.js';
import type { FromLoader, LoadTask, Range, ToLoader } from './messages.js';
import { resolveDuplicates } from './resolve-duplicates.js';

/** Small enough to go through a shard's ring in one frame. */
const BUFFER_BYTES = 120 * 1024;
const BUFFER_STRIDE = BUFFER_BYTES + FRAME_GAP;
/** Buffers that can be in flight, in addition to the one being filled for each shard. */
const SPARE_BUFFERS = 12;
const PROGRESS_MS = 100;
/** The rate limiter makes up for delays of up to this length. */
const LATE_MS = 20;

const port = parentPort as MessagePort;
const post = (message: FromLoader) => port.postMessage(message);

/** A pool of record buffers in the codec's memory. A buffer is reused once its shard has stored the records. */
class BufferPool {
  readonly #engine: Engine;
  readonly #free: number[];
  /** The single buffer for a record whose key or element name is too long for a normal one. */
  #large = 0;
  /** Maps the address of unacknowledged records to whether their buffer then returns to the pool. */
  readonly #inFlight = new Map<number, boolean>();
  #wake = () => {};
  /** Number of records whose key already existed on the shard. */
  replaced = 0;

  constructor(engine: Engine, count: number) {
    this.#engine = engine;
    const first = areaOf(engine, CODEC_OUTPUT, FRAME_GAP + count * BUFFER_STRIDE) + FRAME_GAP;
    this.#free = Array.from({ length: count }, (_, i) => first + i * BUFFER_STRIDE);
    port.on('message', ([from, replaced]: ToLoader) => {
      this.replaced += replaced;
      if (this.#inFlight.get(from) === true) this.#free.push(from);
      this.#inFlight.delete(from);
      this.#wake();
    });
  }

  isLarge({ from }: Range): boolean {
    return from === this.#large;
  }

  async take(bytes: number): Promise<Range> {
    // Later records could overtake a large one, and the parts of a key must stay in order.
    while (this.#inFlight.has(this.#large)) await this.#nextAck();
    if (bytes > BUFFER_BYTES) {
      this.#large = loneBuffer(this.#engine, bytes);
      return { from: this.#large, end: this.#large + bytes };
    }
    while (this.#free.length === 0) await this.#nextAck();
    const from = this.#free.pop() as number;
    return { from, end: from + BUFFER_BYTES };
  }

  send(shard: number, records: Range): void {
    this.#inFlight.set(records.from, records.from !== this.#large);
    post({ type: 'records', shard, records });
  }

  /** Sends one record without freeing its buffer. Resolves once the shard has stored it. */
  async sendAlone(shard: number, record: Range, value: Range | undefined): Promise<void> {
    this.#inFlight.set(record.from, false);
    post({ type: 'records', shard, records: record, ...(value === undefined ? {} : { value }) });
    while (this.#inFlight.has(record.from)) await this.#nextAck();
  }

  release(buffer: Range): void {
    if (!this.isLarge(buffer)) this.#free.push(buffer.from);
  }

  /** Resolves once all records have been acknowledged. */
  async drained(): Promise<void> {
    while (this.#inFlight.size !== 0) await this.#nextAck();
  }

  #nextAck(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }
}

/** Limits the read rate. A long delay is not followed by a burst. */
class RateLimiter {
  readonly #bytesPerSecond: number;
  #bytes = 0;
  #at = performance.now();

  constructor(bytesPerSecond: number) {
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** `bytes` is the total decoded so far. */
  async wait(bytes: number): Promise<void> {
    if (this.#bytesPerSecond === 0) return;
    const due = this.#at + ((bytes - this.#bytes) * 1000) / this.#bytesPerSecond;
    const early = due - performance.now();
    if (early < 1 && early > -LATE_MS) return;
    if (early > 0) await after(early);
    this.#bytes = bytes;
    this.#at = performance.now();
  }
}

function openSource({ path, stream }: LoadTask): { read: ReadMore; totalBytes: number; close: () => void } {
  if (stream !== undefined) {
    const pipe = new BytePipe(stream.pipe);
    return { read: (into) => pipe.readSome(into), totalBytes: stream.bytes, close: () => {} };
  }
  const fd = openSync(path, 'r');
  return { read: (into) => readSync(fd, into), totalBytes: fstatSync(fd).size, close: () => closeSync(fd) };
}

async function load(task: LoadTask): Promise<void> {
  const { module, memory, shards, databases, hashKey, now, bytesPerSecond } = task;
  const { read, totalBytes, close } = openSource(task);
  const engine = new Engine(module, memory);
  engine.exports.setLevel(task.level);
  const decoder = new Decoder(engine, read, { shards, databases, hashKey, now });
  decoder.begin();
  const buffers = new BufferPool(engine, shards + SPARE_BUFFERS);
  const open: Range[] = [];
  const swapBuffer = async (shard: number, bytes: number): Promise<void> => {
    if (bytes > BUFFER_BYTES) {
      const holder = open.findIndex((buffer) => buffers.isLarge(buffer));
      if (holder >= 0 && holder !== shard) await swapBuffer(holder, 0);
    }
    const { from } = open[shard] ?? { from: 0 };
    const end = decoder.bufferEnd(shard);
    if (end > from) buffers.send(shard, { from, end });
    else if (from !== 0) buffers.release(open[shard] as Range);
    const buffer = await buffers.take(bytes);
    open[shard] = buffer;
    decoder.setBuffer(shard, buffer.from, buffer.end);
  };
  const take = async (step: Exclude<Step, { type: 'end' }>) => {
    // The count is untrusted. Every key takes at least 3 bytes of the file.
    if (step.type === 'size') return post({ ...step, keys: Math.min(step.keys, totalBytes / 3) });
    if (step.type === 'full') return swapBuffer(step.shard, step.bytes);
    const record = { from: step.record, end: step.record + step.recordBytes };
    await buffers.sendAlone(step.shard, record, { from: step.value, end: step.value + step.valueBytes });
  };
  for (let shard = 0; shard < shards; shard++) await swapBuffer(shard, 0);
  let reportedAt = performance.now();
  const limiter = new RateLimiter(bytesPerSecond);
  for (let step = decoder.next(); step.type !== 'end'; step = decoder.next()) {
    await take(step);
    await limiter.wait(decoder.bytes);
    if (performance.now() - reportedAt < PROGRESS_MS) continue;
    reportedAt = performance.now();
    post({ type: 'progress', bytes: decoder.bytes, totalBytes, keys: decoder.keys });
  }
  close();
  for (const [shard, { from }] of open.entries()) {
    const end = decoder.bufferEnd(shard);
    if (end > from) buffers.send(shard, { from, end });
  }
  await buffers.drained();
  const { bytes, keys, expired, digest, aux, libraries, skipped } = decoder;
  const duplicates = buffers.replaced;
  if (duplicates !== 0 && task.stream === undefined)
    await resolveDuplicates(engine, task, keys, (...record) => buffers.sendAlone(...record));
  post({ type: 'done', bytes, keys, duplicates, expired, digest, aux, libraries, skipped });
}

// The main thread ends this one after its last message.
load(workerData as LoadTask).catch((error: Error) => {
  if (isBug(error)) throw error;
  post({ type: 'failed', message: error.message });
});
