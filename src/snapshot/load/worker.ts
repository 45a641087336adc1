/** The loading thread: decodes an RDB file and passes the records to the main thread (load.ts), grouped by shard. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { setTimeout as after } from 'node:timers/promises';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { CODEC_OUTPUT } from '../../engine/layout/codec.js';
import { WRAP_BYTES } from '../../message/frames.js';
import { Engine } from '../../wasm/engine.js';
import { Decoder, type Step } from '../rdb/decoder.js';
import type { FromLoader, LoadTask, Range, ToLoader } from './messages.js';
import { settleDoubles } from './resolve-duplicates.js';

/** Small enough to go through a shard's ring in one frame. */
const ROOM_BYTES = 120 * 1024;
/** Gap for the frame that the main thread builds around the records. Doubled to keep 8-byte alignment. */
const AROUND = 2 * WRAP_BYTES;
const ROOM_STEP = ROOM_BYTES + AROUND;
/** Buffers that can be in flight, in addition to the one being filled for each shard. */
const SPARE_ROOMS = 12;
const PROGRESS_MS = 100;
/** The rate limiter makes up for delays of up to this length. */
const LATE_MS = 20;

const port = parentPort as MessagePort;
const tell = (message: FromLoader) => port.postMessage(message);

/** A pool of record buffers in the codec's memory. A buffer is reused once its shard has stored the records. */
class Rooms {
  readonly #free: number[];
  /** The single buffer for a record whose key is too long for a normal one. */
  readonly #large: number;
  /** Maps the address of unacknowledged records to whether their buffer then returns to the pool. */
  readonly #underWay = new Map<number, boolean>();
  #wake = () => {};
  /** Number of records whose key already existed on the shard. */
  replaced = 0;

  constructor(count: number) {
    this.#free = Array.from({ length: count }, (_, i) => CODEC_OUTPUT + AROUND + i * ROOM_STEP);
    this.#large = CODEC_OUTPUT + AROUND + count * ROOM_STEP;
    port.on('message', ([from, replaced]: ToLoader) => {
      this.replaced += replaced;
      if (this.#underWay.get(from) === true) this.#free.push(from);
      this.#underWay.delete(from);
      this.#wake();
    });
  }

  isLarge({ from }: Range): boolean {
    return from === this.#large;
  }

  async take(bytes: number): Promise<Range> {
    if (bytes > ROOM_BYTES) {
      while (this.#underWay.has(this.#large)) await this.#change();
      return { from: this.#large, end: this.#large + bytes };
    }
    while (this.#free.length === 0) await this.#change();
    const from = this.#free.pop() as number;
    return { from, end: from + ROOM_BYTES };
  }

  send(shard: number, records: Range): void {
    this.#underWay.set(records.from, records.from !== this.#large);
    tell({ type: 'records', shard, records });
  }

  /** Sends one record without freeing its buffer. Resolves once the shard has stored it. */
  async sendAlone(shard: number, record: Range, value: Range | undefined): Promise<void> {
    this.#underWay.set(record.from, false);
    tell({ type: 'records', shard, records: record, ...(value === undefined ? {} : { value }) });
    while (this.#underWay.has(record.from)) await this.#change();
  }

  giveBack(room: Range): void {
    if (!this.isLarge(room)) this.#free.push(room.from);
  }

  /** Resolves once all records have been acknowledged. */
  async empty(): Promise<void> {
    while (this.#underWay.size !== 0) await this.#change();
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }
}

/** Limits the read rate. A long delay is not followed by a burst. */
class Brake {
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

async function load(task: LoadTask): Promise<void> {
  const { module, memory, path, shards, databases, hashKey, now, bytesPerSecond } = task;
  const fd = openSync(path, 'r');
  const totalBytes = fstatSync(fd).size;
  const read = (into: Uint8Array) => readSync(fd, into);
  const engine = new Engine(module, memory);
  const decoder = new Decoder(engine, read, { shards, databases, hashKey, now });
  decoder.begin();
  const rooms = new Rooms(shards + SPARE_ROOMS);
  const open: Range[] = [];
  const change = async (shard: number, bytes: number): Promise<void> => {
    if (bytes > ROOM_BYTES) {
      const holder = open.findIndex((room) => rooms.isLarge(room));
      if (holder >= 0 && holder !== shard) await change(holder, 0);
    }
    const { from } = open[shard] ?? { from: 0 };
    const end = decoder.roomEnd(shard);
    if (end > from) rooms.send(shard, { from, end });
    else if (from !== 0) rooms.giveBack(open[shard] as Range);
    const room = await rooms.take(bytes);
    open[shard] = room;
    decoder.setRoom(shard, room.from, room.end);
  };
  const take = async (step: Exclude<Step, { type: 'end' }>) => {
    // The count is untrusted. Every key takes at least 3 bytes of the file.
    if (step.type === 'size') return tell({ ...step, keys: Math.min(step.keys, totalBytes / 3) });
    if (step.type === 'full') return change(step.shard, step.bytes);
    const record = { from: step.record, end: step.record + step.recordBytes };
    await rooms.sendAlone(step.shard, record, { from: step.value, end: step.value + step.valueBytes });
  };
  for (let shard = 0; shard < shards; shard++) await change(shard, 0);
  let told = performance.now();
  const brake = new Brake(bytesPerSecond);
  for (let step = decoder.next(); step.type !== 'end'; step = decoder.next()) {
    await take(step);
    await brake.wait(decoder.bytes);
    if (performance.now() - told < PROGRESS_MS) continue;
    told = performance.now();
    tell({ type: 'progress', bytes: decoder.bytes, totalBytes, keys: decoder.keys });
  }
  closeSync(fd);
  for (const [shard, { from }] of open.entries()) {
    const end = decoder.roomEnd(shard);
    if (end > from) rooms.send(shard, { from, end });
  }
  await rooms.empty();
  const { bytes, keys, expired, digest, aux, skipped } = decoder;
  const doubles = rooms.replaced;
  if (doubles !== 0) await settleDoubles(engine, task, keys, (...record) => rooms.sendAlone(...record));
  tell({ type: 'done', bytes, keys, doubles, expired, digest, aux, skipped });
}

load(workerData as LoadTask).then(
  () => port.close(),
  (error: Error) => {
    tell({ type: 'failed', message: error.message });
    port.close();
  },
);
