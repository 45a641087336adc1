/**
 * One client's output queue. Replies are copied out of shard memory and written to the socket. Long values are not
 * copied: the socket gets views of them, chunk by chunk, as fast as the client reads. While the socket is behind,
 * short pieces wait in this client's own memory (kept-bytes.ts).
 *
 * Next: write-pool.ts.
 */

import type { ClientSocket, OutputSocket } from '../../base/socket/client-socket.js';
import { DelayedSocket } from '../../base/socket/delayed-socket.js';
import {
  isBuffered,
  type Keeper,
  type PlacedReference,
  type Reference,
  releaseReferences,
} from '../shards/reference.js';
import { chunksOf, type Part } from './exchange.js';
import { Packer, SHORT_BYTES, toKeep } from './kept-bytes.js';
import { Outbox } from './outbox.js';
import type { UnreadWatch } from './output-limit.js';
import type { Text } from './slab.js';
import { type ByteRange, WRITE_MAX, type WritePool } from './write-pool.js';

/** A referenced value up to this size is copied, unless this much output is already pending. */
const COPY_AT_ONCE = 128 * 1024;
/** Chunk size for longer values, and the high-water mark of the socket's buffer. */
const CHUNK_BYTES = 256 * 1024;
/** Bytes written to one client per event-loop iteration, so that it cannot starve the others. */
const PUMP_MAX = 2 * CHUNK_BYTES;

/** A long value, and how many of its bytes have been passed to the socket. */
interface LongValue {
  readonly reference: Reference;
  sent: number;
}

/** What all code but connection.ts may use. None of it adds bytes. */
export type OutputState = UnreadWatch &
  Pick<
    Output,
    | 'pending'
    | 'buffered'
    | 'withheld'
    | 'pieces'
    | 'isLate'
    | 'isDrained'
    | 'whenDrained'
    | 'delay'
    | 'lose'
    | 'hold'
    | 'cork'
    | 'uncork'
  >;

export class Output {
  #socket: OutputSocket;
  readonly #pool: WritePool;
  /** The output that the socket has not been given yet, in order. */
  readonly #waiting: (Buffer | LongValue)[] = [];
  readonly #packer = new Packer();
  #waitingBytes = 0;
  #referenced = 0;
  /** Values that have left the queue but that the socket may still be reading. */
  readonly #inFlight = new Set<Reference>();
  /** Posted output. It is flushed by pubsub/posts.ts or before the next ordinary write. */
  readonly #outbox = new Outbox();
  /** The socket has retained a slab range since the last `flushPosts`. */
  #keepsSlab = false;
  #isHeld = false;
  /** The socket is corked, and was empty then: its bytes wait for `uncork`, not for the client. */
  #isFreshlyCorked = false;
  #ending = false;
  #pumping = false;
  /** Bytes that count against the next run of the pump, which may be in the iteration that wrote them. */
  #writtenAhead = 0;
  /** Callbacks of `whenDrained`. */
  #onDrained: (() => void)[] = [];

  constructor(socket: ClientSocket, pool: WritePool) {
    this.#socket = socket;
    this.#pool = pool;
    socket.on('drain', () => this.#drain());
  }

  /** Makes further output late by `delayMs()`. Undefined ends that, and sends what has been held. */
  delay(delayMs: (() => number) | undefined): void {
    if (this.#socket instanceof DelayedSocket) {
      if (delayMs === undefined) this.#socket = this.#socket.release();
    } else if (delayMs !== undefined) {
      this.#socket = new DelayedSocket(this.#socket, delayMs);
    }
  }

  /** Whether `delay` holds output back. That does not count as pending. */
  get isLate(): boolean {
    return this.#socket instanceof DelayedSocket && this.#socket.isHolding;
  }

  /** Bytes not yet sent. */
  get pending(): number {
    return this.#socket.writableLength + this.#waitingBytes + this.#outbox.size;
  }

  /** Bytes of pushes that wait for a reply, counted by their queues. The client cannot read them, so they are not pending. */
  withheld = 0;

  /** Pending and withheld bytes that occupy buffer memory. Referenced values do not count. */
  get buffered(): number {
    return this.pending - this.#referenced + this.withheld;
  }

  /** Number of queued chunks. */
  get pieces(): number {
    return this.#waiting.length;
  }

  /** State for output-limit.ts: see `UnreadWatch`. */
  taken = 0;
  stalledSince = 0;
  aboveSince = 0;

  /** Queues all output until `release`. The queue only grows meanwhile, so `pieces` can serve as a position in it. */
  hold(): void {
    this.#isHeld = true;
  }

  /** Adds a chunk to held output, at an earlier value of `pieces`. Does nothing if no output has followed. */
  insert(at: number, bytes: Buffer): void {
    if (at >= this.#waiting.length) return;
    this.#waiting.splice(at, 0, bytes);
    this.#waitingBytes += bytes.length;
  }

  /** Sends the held output, as far as possible in one write. */
  release(): void {
    if (!this.#isHeld) return;
    if (this.#outbox.size !== 0) this.#sendPosts();
    this.#isHeld = false;
    if (this.#waiting.length === 0) return;
    this.#socket.cork?.();
    this.#pump();
    this.#socket.uncork?.();
  }

  /** Joins all output until `uncork` in one write. */
  cork(): void {
    this.#isFreshlyCorked = this.#socket.writableLength === 0;
    this.#socket.cork?.();
  }

  uncork(): void {
    this.#socket.uncork?.();
    this.#isFreshlyCorked = false;
  }

  /** Whether the client has not taken earlier output. Bytes that wait only for the uncorking do not count. */
  get #isBehind(): boolean {
    const buffered = this.#socket.writableLength;
    return buffered !== 0 && !(this.#isFreshlyCorked && buffered < CHUNK_BYTES);
  }

  get #mustQueue(): boolean {
    return this.#waiting.length !== 0 || this.#isHeld;
  }

  /** Sends a copy of the bytes. */
  write(from: Uint8Array, start: number, length: number): void {
    if (length === 0) return;
    if (this.#outbox.size !== 0) this.#sendPosts();
    if (this.#mustQueue || (length <= SHORT_BYTES && this.#isBehind)) this.#enqueueCopy(from, start, length);
    else this.#pool.write(this.#socket, from, start, length);
  }

  /** Sends a buffer, which must not change afterwards. */
  writeBuffer(bytes: Buffer): void {
    if (bytes.length === 0) return;
    if (this.#outbox.size !== 0) this.#sendPosts();
    if (!this.#mustQueue && !this.#isBehind && bytes.length <= CHUNK_BYTES) this.#socket.write(bytes);
    else this.#enqueueBuffer(bytes);
  }

  /** Sends a referenced value, and releases it once it has been read. */
  writeReference(reference: Reference): void {
    if (this.#outbox.size !== 0) this.#sendPosts();
    const { keeper, address, length, blob, epoch } = reference;
    if (length <= COPY_AT_ONCE && this.pending < COPY_AT_ONCE && epoch === keeper.epoch) {
      this.write(keeper.engine.bytes, address, length);
      keeper.releaseBlob(blob);
      return;
    }
    this.#waiting.push({ reference, sent: 0 });
    if (!isBuffered(reference)) this.#referenced += length;
    this.#noteQueued(length);
  }

  /** Like `writeAll` for the part's chunks. While the client keeps up, its text needs no buffers of its own. */
  writePart(part: Part): void {
    if (this.#outbox.size !== 0) this.#sendPosts();
    const { from, start, end, references } = part;
    let at = start;
    let sent = 0;
    for (let writes = 0; writes < PUMP_MAX / WRITE_MAX && this.pending === 0 && !this.#isHeld; writes++) {
      const ranges: ByteRange[] = [];
      for (let room = WRITE_MAX; sent < references.length; sent++) {
        const reference = references[sent] as PlacedReference;
        const to = start + reference.at;
        const tail = sent === references.length - 1 ? end - to : 0;
        room -= to - at + reference.length + tail;
        if (room < 0 || reference.epoch !== reference.keeper.epoch) break;
        ranges.push({ from, start: at, length: to - at }, rangeOf(reference), { from, start: to, length: tail });
        at = to + tail;
      }
      this.#pool.writeTogether(this.#socket, ranges);
      if (sent === references.length) break;
    }
    releaseReferences(references.slice(0, sent));
    if (sent < references.length) this.writeAll(chunksOf({ ...part, references: references.slice(sent) }, at));
  }

  /** Sends chunks in order, combining short ones into one write. */
  writeAll(pieces: readonly (Buffer | Reference)[]): void {
    const only = pieces.length === 1 ? pieces[0] : undefined;
    if (ArrayBuffer.isView(only)) {
      this.writeBuffer(only);
      return;
    }
    let group: (Buffer | Reference)[] = [];
    let bytes = 0;
    let textBytes = 0;
    for (const piece of pieces) {
      // The kernel may accept megabytes at once, so leave the rest of a long text to the pump.
      const isDeferred = Buffer.isBuffer(piece) && textBytes >= CHUNK_BYTES;
      if (isDeferred || bytes + piece.length > WRITE_MAX) {
        this.#writeGroup(group);
        group = [];
        bytes = 0;
      }
      if (isDeferred) {
        if (this.#waiting.length === 0) this.#writtenAhead = textBytes;
        this.#enqueueBuffer(piece);
        continue;
      }
      if (Buffer.isBuffer(piece)) textBytes += piece.length;
      group.push(piece);
      bytes += piece.length;
    }
    this.#writeGroup(group);
  }

  /** `group` is a single chunk, or has at most WRITE_MAX bytes. */
  #writeGroup(group: readonly (Buffer | Reference)[]): void {
    const isCurrent = (piece: Buffer | Reference) => Buffer.isBuffer(piece) || piece.epoch === piece.keeper.epoch;
    if (group.length < 2 || this.#mustQueue || this.pending >= COPY_AT_ONCE || !group.every(isCurrent)) {
      for (const piece of group) {
        if (Buffer.isBuffer(piece)) this.writeBuffer(piece);
        else this.writeReference(piece);
      }
      return;
    }
    if (this.#outbox.size !== 0) this.#sendPosts();
    this.#pool.writeTogether(this.#socket, group.map(rangeOf));
    releaseReferences(group);
  }

  /** Queues a text until `flushPosts`. Returns true if the outbox was empty. */
  post(text: Text): boolean {
    if (this.#ending) return false;
    const isFirst = this.#outbox.size === 0;
    this.#outbox.add(text);
    return isFirst;
  }

  /** Sends an immutable buffer. Returns false without sending if output is pending, held or ending. */
  sendAtOnce(bytes: Buffer): boolean {
    if (this.#ending || this.#isHeld || this.pending !== 0) return false;
    this.#socket.write(bytes);
    return true;
  }

  /** Sends the posted texts. Returns true if the socket has retained a slab range. */
  flushPosts(): boolean {
    if (this.#outbox.size !== 0) this.#sendPosts();
    const kept = this.#keepsSlab;
    this.#keepsSlab = false;
    return kept;
  }

  #sendPosts(): void {
    if (this.#mustQueue || this.#isBehind) {
      for (const piece of this.#outbox.take(true)) this.#enqueueBuffer(piece);
      return;
    }
    // A corked socket gets copies, or each read would use up a slab.
    if (this.#socket.writableLength !== 0) {
      this.#writeChunks(this.#outbox.take(true));
      return;
    }
    const only = this.#outbox.takeOnly();
    if (only === undefined) this.#writeChunks(this.#outbox.take(false));
    else this.#socket.write(only);
    if (this.#socket.writableLength !== 0) this.#keepsSlab = true;
  }

  #writeChunks(pieces: readonly Buffer[]): void {
    if (pieces.length === 1) {
      this.#socket.write(pieces[0] as Buffer);
      return;
    }
    this.#socket.cork?.();
    for (const piece of pieces) this.#socket.write(piece);
    this.#socket.uncork?.();
  }

  #enqueueBuffer(bytes: Buffer): void {
    if (bytes.length <= SHORT_BYTES) {
      this.#enqueueCopy(bytes, 0, bytes.length);
      return;
    }
    this.#waiting.push(toKeep(bytes));
    this.#noteQueued(bytes.length);
  }

  #enqueueCopy(from: Uint8Array, start: number, length: number): void {
    this.#packer.pack(this.#waiting, from, start, length, !this.#isHeld);
    this.#noteQueued(length);
  }

  /** Otherwise `release` or the socket's 'drain' event starts the pump. */
  #noteQueued(bytes: number): void {
    this.#waitingBytes += bytes;
    if (!this.#isHeld && !this.#socket.writableNeedDrain) this.#pumpLater();
  }

  #pumpLater(): void {
    if (this.#pumping) return;
    this.#pumping = true;
    setImmediate(this.#pump);
  }

  /** Moves queued output to the socket, until its buffer is full or this iteration's budget is spent. */
  readonly #pump = (): void => {
    this.#pumping = false;
    if (this.#isHeld) return;
    const enough = this.#waitingBytes - PUMP_MAX + this.#writtenAhead;
    this.#writtenAhead = 0;
    while (this.#waiting.length !== 0 && this.#socket.writableLength < CHUNK_BYTES) {
      if (this.#waitingBytes < enough) {
        this.#pumpLater();
        return;
      }
      const first = this.#waiting[0] as Buffer | LongValue;
      if (!Buffer.isBuffer(first)) this.#writeValueChunk(first);
      // A short piece stays where later ones can join it.
      else if (first.length <= SHORT_BYTES && this.#waiting.length === 1 && this.#socket.writableNeedDrain) return;
      else this.#writeFirst(first);
    }
    if (this.#waiting.length !== 0) return;
    this.#packer.release();
    if (this.#ending) this.end();
    this.#noteDrained();
  };

  #writeFirst(bytes: Buffer): void {
    const rest = bytes.subarray(CHUNK_BYTES);
    if (rest.length === 0) this.#waiting.shift();
    else this.#waiting[0] = rest;
    const piece = bytes.subarray(0, CHUNK_BYTES);
    this.#waitingBytes -= piece.length;
    this.#socket.write(piece);
  }

  #writeValueChunk(value: LongValue): void {
    const { reference } = value;
    const { keeper, address, length, blob, epoch } = reference;
    if (epoch !== keeper.epoch) {
      this.#abort();
      return;
    }
    const bytes = Math.min(length - value.sent, CHUNK_BYTES);
    const memory = keeper.engine.bytes;
    const piece = Buffer.from(memory.buffer, memory.byteOffset + address + value.sent, bytes);
    value.sent += bytes;
    this.#waitingBytes -= bytes;
    if (!isBuffered(reference)) this.#referenced -= bytes;
    if (value.sent !== length) {
      this.#socket.write(piece);
      return;
    }
    this.#waiting.shift();
    this.#inFlight.add(reference);
    // The callback also runs if the socket closes first.
    this.#socket.write(piece, () => {
      this.#inFlight.delete(reference);
      keeper.releaseBlob(blob, epoch);
    });
  }

  /** Called when a shard has lost its data. Disconnects if one of its values is partly sent. */
  lose(keeper: Keeper): void {
    const isIn = (reference: Reference) => reference.keeper === keeper;
    const first = this.#waiting[0];
    const isBegun = first !== undefined && !Buffer.isBuffer(first) && first.sent !== 0 && isIn(first.reference);
    if (isBegun || [...this.#inFlight].some(isIn)) this.#abort();
  }

  /** Disconnects, because no error can be sent in the middle of a value. */
  #abort(): void {
    this.abandon();
    this.#socket.destroy();
  }

  /** Closes the connection once all output is sent. */
  end(): void {
    if (this.#outbox.size !== 0) this.#sendPosts();
    this.#ending = true;
    if (this.#waiting.length === 0) this.#socket.end(() => this.#socket.destroySoon());
  }

  /** Nothing is queued and no 'drain' event is due. The socket may still buffer a few bytes. */
  get isDrained(): boolean {
    return this.#waiting.length === 0 && !this.#socket.writableNeedDrain;
  }

  #drain(): void {
    if (this.#waiting.length !== 0) this.#pumpLater();
    this.#noteDrained();
  }

  #noteDrained(): void {
    if (!this.isDrained) return;
    const waiting = this.#onDrained;
    this.#onDrained = [];
    for (const go of waiting) go();
  }

  /** Calls back when `isDrained` has become true. */
  whenDrained(callback: () => void): void {
    this.#onDrained.push(callback);
  }

  /** Releases all unsent output after a disconnect. */
  abandon(): void {
    if (this.#socket instanceof DelayedSocket) this.#socket.discard();
    this.#outbox.clear();
    for (const item of this.#waiting) {
      if (!Buffer.isBuffer(item)) item.reference.keeper.releaseBlob(item.reference.blob, item.reference.epoch);
    }
    this.#waiting.length = 0;
    this.#packer.release();
    this.#waitingBytes = 0;
    this.#referenced = 0;
  }
}

function rangeOf(piece: Buffer | Reference): ByteRange {
  if (Buffer.isBuffer(piece)) return { from: piece, start: 0, length: piece.length };
  return { from: piece.keeper.engine.bytes, start: piece.address, length: piece.length };
}
