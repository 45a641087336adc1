/** Proposes the records of chunks as `_import` frames (engine/bins/frames.ts, import.ts), in the order of the calls. */

import { setTimeout as after } from 'node:timers/promises';
import type { DeferredBatch } from '../../../acceptor/connection/exchange.js';
import type { InternalResult } from '../../../acceptor/internal/internal-result.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import { SerialQueue } from '../../../acceptor/scheduling/serial-queue.js';
import { commandId } from '../../../config/commands/table.js';
import { PARCEL_END, PARCEL_HEADER, PARCEL_NEXT, PARCEL_SHARD } from '../../../engine/layout/reroute.js';
import {
  SNAPSHOT_FLAGS,
  SNAPSHOT_NOT_FIRST,
  SNAPSHOT_NOT_LAST,
  SNAPSHOT_SIZE,
} from '../../../engine/layout/snapshot.js';
import { RECORDS_MALFORMED, RECORDS_NO_MEMORY, TOKEN_BYTES } from '../../../engine/layout/transfer.js';
import { Failure } from '../../../rings/messages/value.js';
import { copyBytes, copyOf } from '../../../shards/wasm/copy.js';
import { addLitter } from '../../../shards/wasm/litter.js';
import { assertNoError, CHUNK_COPIES, callShard, type DataParts } from './calls.js';
import { LongRecord } from './long-record.js';

const IMPORT = commandId('_import');
const EMPTY = new Uint8Array(0);
/** A collection may take this many times the bytes of its payload. */
const GROWTH_FACTOR = 8;
/** Admission counts memory for each element. Hardly any takes fewer bytes of a payload than this. */
const ELEMENT_BYTES = 8;
const LAG_POLL_MS = 1;
const MALFORMED = 'the chunk is malformed';
const FULL = 'OOM the group has no memory for more keys';

type Replies = Promise<InternalResult>[];

/** Consecutive whole records of a chunk. */
interface Frames {
  readonly batches: readonly DeferredBatch[];
  readonly begunBytes: number;
}

/** The arguments of an `_import` that changes nothing. */
function checkOf(token: number): Uint8Array[] {
  const head = Buffer.alloc(TOKEN_BYTES);
  head.writeUInt32LE(token);
  return [EMPTY, head, EMPTY];
}

export class Loader {
  readonly #parts: DataParts;
  readonly #queue = new SerialQueue();
  /** The record whose pieces are arriving. */
  #long: LongRecord | undefined;

  constructor(parts: DataParts) {
    this.#parts = parts;
  }

  get #log(): Replication {
    const log = this.#parts.replication();
    if (log === undefined) throw new Error('this server keeps no log');
    return log;
  }

  get #lags(): boolean {
    this.#log.evictor.check();
    return this.#log.admission.lags;
  }

  /** Drops the pieces of any import but this one. */
  keepOnly(token: number): void {
    if (this.#long?.token !== token) this.#long = undefined;
  }

  hasRoomFor(bytes: number): boolean {
    return !this.#parts.gate.isFull && bytes * GROWTH_FACTOR <= this.#log.admission.room;
  }

  /** An empty chunk only checks the token. Clients wait for that, so it is a read and not a commit. */
  async load(token: number, chunk: Uint8Array): Promise<void> {
    const { ports } = this.#parts;
    if (chunk.length === 0) {
      await this.#log.confirmed();
      await Promise.all(ports.map(({ shard }) => callShard(this.#parts, shard, IMPORT, checkOf(token))));
      return;
    }
    if (!this.hasRoomFor(chunk.length)) throw new Error(FULL);
    await this.delete(token, chunk);
  }

  /**
   * Like `load`, for records that need no memory. An empty chunk resolves once all shards have run the entries before
   * it, and found the token valid.
   */
  async delete(token: number, chunk: Uint8Array): Promise<void> {
    const replies: Replies = [];
    await this.#queue.run(() =>
      chunk.length === 0 ? this.#check(token, replies) : this.#propose(token, chunk, replies),
    );
    for (const result of await Promise.all(replies)) assertNoError(result);
    addLitter(CHUNK_COPIES * chunk.length);
  }

  #check(token: number, replies: Replies): void {
    const { internal, ports } = this.#parts;
    const { lane } = this.#log;
    const batches: DeferredBatch[] = [];
    for (const { shard } of ports) {
      replies.push(
        internal.callThroughLog(shard, IMPORT, checkOf(token), {}, (bytes) => batches.push({ shard, bytes })),
      );
    }
    lane.proposeOwn(batches);
  }

  async #propose(token: number, chunk: Uint8Array, replies: Replies): Promise<void> {
    const { internal } = this.#parts;
    // Like clients, a move waits for eviction. Garbage, whose token is 0, only frees memory.
    while (token !== 0 && this.#lags) await after(LAG_POLL_MS);
    for (const step of this.#route(token, chunk)) {
      if (Buffer.isBuffer(step)) {
        const whole = this.#addPiece(token, step);
        if (whole !== undefined) await this.#proposeLong(whole, replies);
        continue;
      }
      const release = await this.#admit(step.begunBytes, 1);
      const own = step.batches.map(({ shard, bytes }) => internal.expectThroughLog(shard, bytes));
      void Promise.all(own).then(release);
      replies.push(...own);
      this.#log.lane.proposeOwn(step.batches);
    }
  }

  /** Reserves memory for long values. Resolves to a function that releases it. */
  async #admit(bytes: number, elements: number): Promise<() => void> {
    const { admission } = this.#log;
    const admitted = await admission.admitArguments(bytes, elements);
    if (admitted instanceof Failure) throw new Error(admitted.text);
    return () => admission.release(admitted);
  }

  /** Checks a whole chunk, and divides it into pieces and the batches between them. */
  #route(token: number, chunk: Uint8Array): (Buffer | Frames)[] {
    const { exports, bytes, unsigned } = this.#parts.acceptor.engine;
    const start = exports.takeRoom(chunk.length) >>> 0;
    if (start === 0) throw new Error(FULL);
    const end = start + chunk.length;
    const steps: (Buffer | Frames)[] = [];
    try {
      copyBytes(bytes, start, chunk, 0, chunk.length);
      for (let at = start; at < end;) {
        at = exports.routeRecords(at, end, token) >>> 0;
        const batches = this.#takeBatches();
        if (at === RECORDS_MALFORMED) throw new Error(MALFORMED);
        if (at === RECORDS_NO_MEMORY) throw new Error(FULL);
        if (batches.length !== 0) steps.push({ batches, begunBytes: exports.begunBytes() });
        if (at === end) break;
        const size = unsigned[(at + SNAPSHOT_SIZE) >>> 2] as number;
        steps.push(copyOf(bytes, at, at + size));
        at += size;
      }
    } finally {
      exports.giveRoom(start);
    }
    return steps;
  }

  #takeBatches(): DeferredBatch[] {
    const { exports, bytes, unsigned } = this.#parts.acceptor.engine;
    const batches: DeferredBatch[] = [];
    for (let parcel = exports.recordParcels() >>> 0; parcel !== 0;) {
      const field = (offset: number): number => unsigned[(parcel + offset) >>> 2] as number;
      batches.push({ shard: field(PARCEL_SHARD), bytes: copyOf(bytes, parcel + PARCEL_HEADER, field(PARCEL_END)) });
      const next = field(PARCEL_NEXT);
      exports.giveRoom(parcel);
      parcel = next;
    }
    return batches;
  }

  /** Returns the record if this piece is its last. */
  #addPiece(token: number, piece: Buffer): LongRecord | undefined {
    const flags = piece[SNAPSHOT_FLAGS] as number;
    let record = this.#long;
    this.#long = undefined;
    if ((flags & SNAPSHOT_NOT_FIRST) === 0) record = new LongRecord(token, piece);
    else if (record?.token === token) record.add(piece);
    else throw new Error('the chunk continues a value that has not begun on this node');
    if ((flags & SNAPSHOT_NOT_LAST) === 0) return record;
    this.#long = record;
    return undefined;
  }

  async #proposeLong(record: LongRecord, replies: Replies): Promise<void> {
    const { internal, slices } = this.#parts;
    const { lane } = this.#log;
    const release = await this.#admit(record.bytes, record.bytes / ELEMENT_BYTES);
    const shard = internal.shardOf(record.key);
    const { data, batch } = await slices.run(record.entry(shard, internal.hashOf(record.key)));
    replies.push(internal.expectThroughLog(shard, batch).finally(release));
    lane.proposals.sendEntry(data);
    lane.proposals.publish();
  }
}
