/** Requests that the acceptor itself sends to a shard. Each returns a promise of the reply. */

import { firstKey } from '../../config/commands/find-keys.js';
import type { Command } from '../../config/commands/table.js';
import { COMMANDS, commandId } from '../../config/commands/table.js';
import {
  BATCH_CONNECTION,
  BATCH_EXCHANGE,
  BATCH_FORCE,
  BATCH_HEADER,
  BATCH_LOGGED,
  BATCH_SILENT,
  BATCH_TOGETHER,
  FRAME_BOUND,
  FRAME_SIZE,
  PROTOCOL_RESP2,
} from '../../engine/layout/batch.js';
import {
  type BatchHeader,
  frameSize,
  wrapBatch,
  writeBatch,
  writeFrame,
  writeRemoteBatch,
} from '../../rings/messages/frames.js';
import { writeLockRequest } from '../../rings/messages/lock-request.js';
import { KEY_NOTES } from '../../rings/messages/notes.js';
import { SLOW_NOTES } from '../../rings/messages/slow.js';
import { copyOf } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Part } from '../connection/exchange.js';
import { BlockAllocator, LongText } from '../connection/long-text.js';
import { INTERNAL } from '../shards/internal-connection.js';
import { type PlacedReference, releaseReferences } from '../shards/reference.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { Dispatcher } from '../turn/dispatcher.js';
import type { InternalReply } from '../turn/reply-delivery.js';
import { InternalResult } from './internal-result.js';

export interface CallOptions {
  /** An idle shard runs it at once, on this thread. Not during the delivery of a reply. */
  readonly direct?: boolean;
  readonly database?: number;
  readonly protocol?: number;
  /** The call is part of the log entry that is being applied. */
  readonly logged?: boolean;
  /** Ignores holds on keys, because the caller owns them. */
  readonly force?: boolean;
  /** The FRAME_BOUND of a logged write. */
  readonly bound?: number;
  /** Ends a long read early. Its result is then incomplete. */
  readonly signal?: AbortSignal;
}

interface Pending {
  readonly shard: number;
  /** Address of its frame in the acceptor's memory, 0 when it travels in the ring. */
  readonly frame: number;
  readonly chunks: Buffer[];
  /** Bytes of text received so far. */
  bytes: number;
  readonly references: PlacedReference[];
  /** Continues `chunks` if the reply may be long. `count`: the elements of an array that arrives in parts. */
  text: LongText | undefined;
  count: number;
  readonly resolve: (result: InternalResult) => void;
  /** Called when the shard is ready and waits for `_go` (see `callTogether`). */
  ready?: () => void;
}

/** One shard's part of a command. `frame` is an address in the acceptor's memory. */
export interface FramedPart {
  readonly shard: number;
  readonly frame: number;
}

/** Larger requests than this don't travel in the ring. */
const IN_RING_MAX = 128 * 1024;
/** An array that arrives in parts is collected in linear memory only beyond this size, since that has a fixed cost. */
const SHORT_TEXT_BYTES = 16 * 1024;
/** Exchange ids from here up are reserved for notes (messages/notes.ts, messages/slow.ts). */
const FIRST_NOTES = Math.min(KEY_NOTES, SLOW_NOTES);
export const NO_MEMORY = 'ERR no memory for a request of this size';
/** Size of the scratch buffer for hashing keys. */
export const HASH_BUFFER_BYTES = 64 * 1024;

export class InternalRequests {
  readonly #engine: Engine;
  readonly #allocator: BlockAllocator;
  readonly #pending = new Map<number, Pending>();
  readonly #scratch: number;
  readonly #dispatcher: Dispatcher;
  /** Exchange id of the last request. */
  #last = 0;
  readonly #calls = new Map<number, number>();

  /** `room` is the address of the scratch buffer in the acceptor's memory. */
  constructor(engine: Engine, dispatcher: Dispatcher, room: number) {
    this.#engine = engine;
    this.#dispatcher = dispatcher;
    this.#allocator = new BlockAllocator(engine);
    this.#scratch = room;
    dispatcher.onRead = (port, blobs) => this.#unpin(port, blobs);
  }

  get #ports(): readonly ShardPort[] {
    return this.#dispatcher.ports;
  }

  /** The shard that a key belongs to. */
  shardOf(key: Uint8Array): number {
    return this.#withKey(key, 0, this.#engine.exports.shardOfKey);
  }

  hashOf(key: Uint8Array): bigint {
    return BigInt.asUintN(64, this.#withKey(key, 0n, this.#engine.exports.hashOf));
  }

  /**
   * Copies a key into engine memory and calls a function on it. Returns `none` if memory is exhausted: requests with
   * that key then fail on any shard.
   */
  #withKey<T>(key: Uint8Array, none: T, compute: (at: number, length: number) => T): T {
    const { bytes, exports } = this.#engine;
    if (key.byteLength <= HASH_BUFFER_BYTES) {
      bytes.set(key, this.#scratch);
      return compute(this.#scratch, key.byteLength);
    }
    const room = exports.takeRoom(key.byteLength) >>> 0;
    if (room === 0) return none;
    bytes.set(key, room);
    const result = compute(room, key.byteLength);
    exports.giveRoom(room);
    return result;
  }

  /** Runs a command on a shard. `args` are its arguments without its name. */
  call(
    shard: number,
    command: number,
    args: readonly Uint8Array[],
    options: CallOptions = {},
  ): Promise<InternalResult> {
    const hash = this.#hashOfFirstKey(command, args);
    if (frameSize(args) > IN_RING_MAX) {
      const frame = this.writeFrame(command, args, hash);
      if (frame === 0) return Promise.resolve(new InternalResult([Buffer.from(`-${NO_MEMORY}\r\n`)]));
      this.#engine.bytes[frame + FRAME_BOUND] = options.bound ?? 0;
      return this.#callFrame(shard, command, frame, options).result;
    }
    const dispatcher = this.#dispatcher;
    const header = this.#begin(command, options);
    this.#abandonAt(options.signal, shard, header.exchange);
    const batch = writeBatch(header, command, args, hash, options.bound, roomFor(args));
    const result = this.#expect(header.exchange, shard, 0);
    const port = this.#ports[shard] as ShardPort;
    const isForced = options.force === true;
    // Urgent, because other clients may be waiting for the held keys. A logged hold must not overtake earlier entries.
    if (isForced || command === HOLD || options.direct === true) {
      dispatcher.sendUrgent(port, batch, isForced || options.logged !== true);
    } else {
      dispatcher.send(port, batch);
    }
    return result;
  }

  /** Like `call`. If the shard is idle and the command short, it returns the result itself. */
  callAtOnce(
    shard: number,
    command: number,
    args: readonly Uint8Array[],
    options: CallOptions,
  ): InternalResult | Promise<InternalResult> {
    if (options.logged === true || frameSize(args) > IN_RING_MAX) return this.call(shard, command, args, options);
    const header = this.#begin(command, options);
    let result: InternalResult | undefined;
    const pending = this.#addPending(header.exchange, shard, 0, (early) => {
      result = early;
    });
    const batch = writeBatch(header, command, args, this.#hashOfFirstKey(command, args), options.bound, roomFor(args));
    this.#dispatcher.sendAtOnce(this.#ports[shard] as ShardPort, batch);
    return result ?? new Promise((resolve) => Object.assign(pending, { resolve }));
  }

  /**
   * Runs one command's parts on several shards atomically. The shards fetch the frames from the acceptor's memory. Each
   * frame is freed when its reply arrives.
   */
  async callTogether(parts: readonly FramedPart[], command: number, options: CallOptions): Promise<InternalResult[]> {
    const together = parts.length > 1 ? BATCH_TOGETHER : 0;
    const calls = parts.map(({ shard, frame }) => this.#callFrame(shard, command, frame, options, together));
    for (const { exchange } of calls) {
      const pending = this.#pending.get(exchange);
      if (pending !== undefined) pending.text = this.longText();
    }
    const results = Promise.all(calls.map(({ result }) => result));
    if (together === 0) return results;
    const areReady = await Promise.all(
      calls.map(({ ready, result }) => Promise.race([ready.then(() => true), result.then(() => false)])),
    );
    const begins = !areReady.includes(false);
    const pause = options.logged === true ? undefined : this.#dispatcher.log?.pause;
    if (pause !== undefined) await pause.enter();
    for (const [i, { exchange }] of calls.entries()) {
      if (areReady[i]) this.#go((parts[i] as FramedPart).shard, exchange, begins, options);
    }
    pause?.leave();
    return results;
  }

  longText(): LongText {
    return new LongText(this.#allocator);
  }

  /** Tells a ready shard to start (`begins`) or to abort. */
  #go(shard: number, exchange: number, begins: boolean, options: CallOptions = {}): void {
    const args = [exchange, begins ? 1 : 0].map((word) => Buffer.from(`${word}`));
    void this.call(shard, GO, args, { ...options, force: true });
  }

  /** Sends a frame by reference. It stays in the acceptor's memory until the reply arrives. */
  #callFrame(shard: number, command: number, frame: number, options: CallOptions, flags = 0) {
    const header = this.#begin(command, options, flags);
    const { exchange } = header;
    this.#abandonAt(options.signal, shard, exchange);
    const size = this.#engine.unsigned[(frame + FRAME_SIZE) >> 2] as number;
    const result = this.#expect(exchange, shard, frame);
    const ready = new Promise<void>((resolve) => {
      if (flags !== 0) (this.#pending.get(exchange) as Pending).ready = resolve;
    });
    this.#dispatcher.send(this.#ports[shard] as ShardPort, writeRemoteBatch(header, 0, frame, size));
    return { exchange, ready, result };
  }

  #abandonAt(signal: AbortSignal | undefined, shard: number, exchange: number): void {
    signal?.addEventListener('abort', () => {
      if (this.#pending.has(exchange)) void this.call(shard, ABANDON, [Buffer.from(`${-exchange}`)], { force: true });
    });
  }

  #begin(command: number, options: CallOptions, flags = 0): BatchHeader {
    this.#calls.set(command, this.calls(command) + 1);
    this.#dispatcher.awaited.count++;
    return {
      connection: INTERNAL,
      exchange: this.#nextExchange(),
      flags: flags | (options.force === true ? BATCH_FORCE : 0) | (options.logged === true ? BATCH_LOGGED : 0),
      database: options.database ?? 0,
      protocol: options.protocol ?? PROTOCOL_RESP2,
    };
  }

  /**
   * Like `call`, for a keyless command whose only argument is at `at` in `bytes`. `length` must be a multiple of 8. The
   * WRAP_BYTES before the argument are overwritten, and 4 bytes after it are read. The batch must fit in a ring.
   */
  callWith(shard: number, command: number, bytes: Uint8Array, at: number, length: number): Promise<InternalResult> {
    const dispatcher = this.#dispatcher;
    const exchange = this.#nextExchange();
    this.#calls.set(command, this.calls(command) + 1);
    const header = { connection: INTERNAL, exchange, flags: 0, database: 0, protocol: PROTOCOL_RESP2 };
    dispatcher.awaited.count++;
    const result = this.#expect(exchange, shard, 0);
    dispatcher.send(this.#ports[shard] as ShardPort, wrapBatch(bytes, at, length, header, command));
    return result;
  }

  /** Like `call`, for a write through the log. `propose` submits the batch; the shard replies after the commit. */
  callThroughLog(
    shard: number,
    command: number,
    args: readonly Uint8Array[],
    { database = 0, protocol = PROTOCOL_RESP2, bound }: CallOptions,
    propose: (batch: Uint8Array) => void,
  ): Promise<InternalResult> {
    const exchange = this.#nextExchange();
    const header = { connection: INTERNAL, exchange, flags: 0, database, protocol };
    this.#calls.set(command, this.calls(command) + 1);
    this.#dispatcher.awaited.count++;
    const result = this.#expect(exchange, shard, 0);
    propose(writeBatch(header, command, args, this.#hashOfFirstKey(command, args), bound));
    return result;
  }

  /** Numbers a batch of any frames, which the caller then proposes. Resolves to all their replies. */
  expectThroughLog(shard: number, batch: Uint8Array): Promise<InternalResult> {
    const exchange = this.#nextExchange();
    const view = new DataView(batch.buffer, batch.byteOffset);
    view.setUint32(BATCH_CONNECTION, INTERNAL, true);
    view.setUint32(BATCH_EXCHANGE, exchange, true);
    this.#dispatcher.awaited.count++;
    return this.#expect(exchange, shard, 0);
  }

  /** Resolves when the shard has run all earlier requests and is locked, or has failed (locking/shard-locks.ts). */
  askForLock(shard: number): Promise<InternalResult> {
    const exchange = this.#nextExchange();
    this.#dispatcher.awaited.count++;
    const result = this.#expect(exchange, shard, 0);
    this.#dispatcher.send(this.#ports[shard] as ShardPort, writeLockRequest(exchange));
    return result;
  }

  /** Allocates a 32-bit id. Wraps around before the ids of notes, and skips ids in use. */
  #nextExchange(): number {
    do this.#last = this.#last + 1 < FIRST_NOTES ? this.#last + 1 : 1;
    while (this.#pending.has(this.#last));
    return this.#last;
  }

  #expect(exchange: number, shard: number, frame: number): Promise<InternalResult> {
    return new Promise((resolve) => this.#addPending(exchange, shard, frame, resolve));
  }

  #addPending(exchange: number, shard: number, frame: number, resolve: Pending['resolve']): Pending {
    const pending = { shard, frame, chunks: [], bytes: 0, references: [], text: undefined, count: -1, resolve };
    this.#pending.set(exchange, pending);
    return pending;
  }

  /** Number of internal calls of a command. The shards' statistics include them, although no client sent them. */
  calls(command: number): number {
    return this.#calls.get(command) ?? 0;
  }

  /** Writes a frame that is too large for the ring to the acceptor's memory. Returns 0 if memory is exhausted. */
  writeFrame(command: number, args: readonly Uint8Array[], hash = 0n): number {
    const { exports, bytes } = this.#engine;
    const size = frameSize(args);
    const frame = exports.takeRoom(size) >>> 0;
    if (frame === 0) return 0;
    writeFrame(new DataView(bytes.buffer, frame, size), command, args, hash);
    return frame;
  }

  #end(exchange: number, pending: Pending): void {
    this.#pending.delete(exchange);
    this.#dispatcher.awaited.count--;
    if (pending.frame !== 0) this.#engine.exports.giveRoom(pending.frame);
  }

  #hashOfFirstKey(id: number, args: readonly Uint8Array[]): bigint {
    const key = firstKey(COMMANDS[id - 1] as Command, args);
    return key === undefined ? 0n : this.hashOf(key);
  }

  /** Handles a reply record for an internal request. */
  onReply({ exchange, part, count, isPart, isReady, last }: InternalReply): void {
    const pending = this.#pending.get(exchange);
    if (pending === undefined) {
      releaseReferences(part.references);
      if (isReady) this.#go(part.shard, exchange, false);
      return;
    }
    if (isReady) {
      pending.ready?.();
      return;
    }
    if (isPart) {
      if (pending.bytes + part.end - part.start > SHORT_TEXT_BYTES || part.references.length !== 0)
        pending.text ??= this.longText();
      pending.count = Math.max(pending.count, 0) + count;
    }
    addText(pending, part);
    if (!last) return;
    this.#end(exchange, pending);
    const chunks = pending.text === undefined ? pending.chunks : [...pending.chunks, ...pending.text.end()];
    pending.resolve(new InternalResult(chunks, pending.references, pending.count));
  }

  /** Fails all pending requests to a shard. */
  fail(shard: number, error: Buffer): void {
    for (const [exchange, pending] of this.#pending) if (pending.shard === shard) this.failExchange(exchange, error);
  }

  failExchange(exchange: number, error: Buffer): void {
    const pending = this.#pending.get(exchange);
    if (pending === undefined) return;
    this.#end(exchange, pending);
    pending.text?.drop();
    releaseReferences(pending.references);
    pending.resolve(new InternalResult([error]));
  }

  #unpin(port: ShardPort, blobs: readonly number[]): void {
    const args = blobs.map((blob) => Buffer.from(String(blob)));
    const header = { connection: INTERNAL, exchange: 0, flags: BATCH_FORCE | BATCH_SILENT, database: 0, protocol: 2 };
    const batch = writeBatch(header, UNPIN, args, 0n);
    this.#dispatcher.sendShort(port, batch, true);
  }
}

/** A short batch comes from Node.js's pool, because memory of its own costs as much as the rest of the call. */
const roomFor = (args: readonly Uint8Array[]): Buffer => Buffer.allocUnsafe(BATCH_HEADER + frameSize(args)).fill(0);

/** Appends a record to a reply. Text is copied, even if referenced; values remain references. */
function addText(pending: Pending, { from, start, end, references: all }: Part): void {
  const { chunks, references, text } = pending;
  let at = 0;
  const add = (bytes: Uint8Array) => {
    if (bytes.byteLength === 0 && pending.count >= 0) return;
    if (text === undefined) chunks.push(copyOf(bytes, 0, bytes.byteLength));
    else text.add(bytes);
    pending.bytes += bytes.byteLength;
  };
  for (const reference of all) {
    const { keeper, address, blob, epoch } = reference;
    add(from.subarray(start + at, start + reference.at));
    at = reference.at;
    if (!reference.isText) {
      references.push({ ...reference, at: pending.bytes });
      continue;
    }
    add(keeper.engine.bytes.subarray(address, address + reference.length));
    keeper.releaseBlob(blob, epoch);
  }
  add(from.subarray(start + at, end));
}

export const ABANDON: number = commandId('_abandon');
const HOLD = commandId('_hold');
const GO = commandId('_go');
const UNPIN = commandId('_unpin');
