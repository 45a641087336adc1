/**
 * The acceptor's handle on one shard: its rings, its doorbell, and an engine instance for when it has locked the shard. In
 * the ring lane, `send` and `publish` pass batches to the shard's thread, and `drain` collects the reply records.
 *
 * Next: shards/duty-cycle.ts, or direct-lane.ts for a locked shard. Replies go to turn/reply-delivery.ts.
 */

import { BATCH_CONNECTION, BATCH_EXCHANGE, BATCH_SIZE, FRAME_SIZE } from '../../engine/layout/batch.js';
import { CONTROL } from '../../engine/layout/memory.js';
import { REPLY_CONNECTION, REPLY_EXCHANGE, REPLY_SIZE } from '../../engine/layout/reply.js';
import { RING_PAD } from '../../engine/layout/ring.js';
import { Doorbell } from '../../rings/doorbell.js';
import type { Flag } from '../../rings/flag.js';
import { KEY_MAX, KEY_NOTES, type KeyNote } from '../../rings/messages/notes.js';
import { SLOW_FRAME_MAX, type SlowNote } from '../../rings/messages/slow.js';
import { discard, isEmpty, moveHead, moveTail, RingConsumer, RingProducer } from '../../rings/ring.js';
import { ShardLock } from '../../rings/shard-lock.js';
import {
  DOORBELL,
  orderFlag,
  replyRing,
  requestRing,
  ringCount,
  roomWantedFlag,
  slowThreshold,
} from '../../rings/shard-rings.js';
import { SharedClock } from '../../rings/shared-clock.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { Meter } from '../../shards/wasm/meter.js';
import { NoteTaker } from '../../shards/wasm/note-taker.js';
import { Committed } from './committed.js';
import { DirectLane, type OnDirectFailure } from './direct-lane.js';
import { INTERNAL } from './internal-connection.js';
import type { Deliver, LostBatch, ShardView } from './shard-view.js';

export class ShardPort implements ShardView {
  readonly shard: number;
  readonly engine: Engine;
  lock!: ShardLock;
  meter!: Meter;
  readonly direct: DirectLane = new DirectLane(this);
  #requests!: RingProducer;
  #replies!: RingConsumer;
  /** The commit ring. Other nodes may already have acknowledged its writes. */
  committed!: Committed;
  #bell!: Doorbell;
  /** How often the acceptor has woken the shard's thread. */
  rings = 0;
  #ringsBack!: Flag;
  /** Peak number of bytes in the request ring. */
  queuedPeak = 0;
  #roomWanted!: Flag;
  /** The slow log's threshold for runs on this thread. The shard's thread reads it from the shard's memory. */
  #slowMicros = 0;
  /** Called for a slow command that ran while the shard was locked. */
  onSlow: ((note: SlowNote) => void) | undefined;
  /** Receives the shard's key notes, in order. */
  onKeyNotes: ((notes: readonly KeyNote[]) => void) | undefined;
  readonly #noteTaker: NoteTaker;
  /** Batches that did not fit in the ring, in order. */
  #backlog: Uint8Array[] = [];
  /** How often the shard has been emptied after a crash. */
  epoch = 0;
  /** How often it has failed at all. Notes may then be lost. */
  failures = 0;
  /** A long unit has locked the shard, perhaps for another thread, until `unlock`. */
  isLongLocked = false;
  /** The shard may have housekeeping to do, or an earlier expiry, that its sleeping thread does not know of. */
  isUntidy = false;
  /** Blobs that have been read, for the dispatcher to unpin. */
  readonly releasedBlobs: number[] = [];

  constructor(shard: number, engine: Engine) {
    this.shard = shard;
    this.engine = engine;
    this.#noteTaker = new NoteTaker(engine);
    this.#createViews();
  }

  /** Creates all views of the shard's current memory. */
  #createViews(): void {
    const { engine } = this;
    this.lock = new ShardLock(engine.low.words, CONTROL);
    this.#requests = new RingProducer(requestRing(engine.low.words));
    this.#replies = new RingConsumer(replyRing(engine.low.words));
    this.committed = new Committed(engine);
    this.#bell = new Doorbell(engine.low.words, DOORBELL);
    this.#roomWanted = roomWantedFlag(engine.low.words);
    this.#ringsBack = ringCount(engine.low.words);
    const { now } = new SharedClock([engine.memory]);
    this.meter = new Meter(
      engine,
      () => this.#slowMicros,
      (frame, connection, micros) => {
        const size = engine.unsigned[(frame + FRAME_SIZE) >> 2] as number;
        const beginning = engine.bytes.slice(frame, frame + Math.min(size, SLOW_FRAME_MAX));
        this.onSlow?.({ at: now(), micros, connection, frame: beginning });
      },
    );
  }

  /** Switches to a new memory that holds the shard's data at the same addresses. */
  moveTo(memory: WebAssembly.Memory): void {
    this.engine.use(memory);
    this.#createViews();
  }

  /** Data pages that are resident. The operating system does not reclaim them by itself. */
  get residentPages(): number {
    return this.engine.exports.residentPages() >>> 0;
  }

  get hasBacklog(): boolean {
    return this.#backlog.length !== 0;
  }

  /** Bytes that wait in the request ring. */
  get queuedBytes(): number {
    // The producer caches the consumer's position; `isDrained` refreshes it.
    return this.#requests.isDrained() ? 0 : this.#requests.used;
  }

  /** The request ring's position after all that was sent, except the backlog. */
  get sentPosition(): number {
    return this.#requests.position;
  }

  /** Whether the requests before that position have run or are suspended. */
  hasTaken(position: number): boolean {
    return this.queuedBytes <= (this.sentPosition - position) >>> 0;
  }

  /** Bytes that wait for space in the request ring. */
  get backlogBytes(): number {
    return this.#backlog.reduce((sum, { byteLength }) => sum + byteLength, 0);
  }

  /** How often the shard's thread has woken the acceptor. */
  get ringsBack(): number {
    return this.#ringsBack.get() >>> 0;
  }

  /** Locks the shard if it has no queued or suspended batches. `amidHolds` tolerates ones that only wait. */
  tryLock(amidHolds = false): boolean {
    return isEmpty(this.committed.memory) && this.#tryLock(amidHolds);
  }

  /** Applies the commit ring if the shard is idle, or else wakes its thread. */
  runCommitted(now: () => number, deliver: Deliver, onFailure: OnDirectFailure): void {
    if (this.committed.isEmpty) return;
    const { exports } = this.engine;
    const snapshot = exports.snapshotNumber();
    if (this.#tryLock(false)) {
      try {
        this.committed.run(this, now(), deliver);
      } catch (error) {
        // This node cannot apply an entry that others have applied. Keep the shard locked until the server stops.
        onFailure(this, { error: error as Error, changing: true, lost: [] });
        return;
      }
      this.unlock();
    }
    if (!this.committed.isEmpty || exports.snapshotNumber() !== snapshot) this.wake();
  }

  #tryLock(amidHolds: boolean): boolean {
    if (this.#backlog.length !== 0 || !this.#requests.isDrained()) return false;
    if (!this.lock.tryLock()) return false;
    // Replies still in the ring must be delivered before any new ones.
    const { exports } = this.engine;
    const isIdle = exports.suspendedBatches() === 0 || (amidHolds && exports.wantsRescan() === 0);
    if (isIdle && !this.#replies.hasMore()) return true;
    this.lock.release();
    return false;
  }

  /** Forwards the key notes of a run on the locked shard. */
  passKeyNotes(): void {
    if (this.#noteTaker.count !== 0) this.onKeyNotes?.(this.#noteTaker.take());
  }

  /** Like `passKeyNotes`, for a lock user that merges the notes of several shards. */
  moveKeyNotes(to: KeyNote[]): void {
    if (this.#noteTaker.count !== 0) for (const note of this.#noteTaker.take()) to.push(note);
  }

  /** The suspended batches that still owe a reply. */
  unanswered(): LostBatch[] {
    const { nextUnanswered } = this.engine.exports;
    const batches: LostBatch[] = [];
    for (let at = nextUnanswered(0); at !== 0; at = nextUnanswered(at)) batches.push(this.senderOf(at >>> 0));
    return batches;
  }

  /** Unlocks the shard, and wakes its thread if work remains. */
  unlock(): void {
    const { exports } = this.engine;
    const left = exports.suspendedBatches() !== 0 && exports.wantsRescan() !== 0;
    this.isLongLocked = false;
    this.isUntidy = true;
    this.lock.release();
    if (left) this.wake();
  }

  /** Delivers the reply records between `start` and `end`. */
  deliverAll(start: number, end: number, deliver: Deliver): void {
    const { words } = this.engine.low;
    for (let at = start; at < end;) {
      const size = words[(at + REPLY_SIZE) >> 2] as number;
      if ((size & RING_PAD) === 0) deliver(this, at);
      at += size & ~RING_PAD;
    }
  }

  /** Writes batches to the request ring, or to the backlog if the ring is full. */
  send(from: Uint8Array, start: number, end: number): void {
    if (this.#backlog.length === 0) {
      const to = this.#requests.claim(end - start);
      if (to >= 0) {
        copyBytes(this.engine.low.bytes, to, from, start, end - start);
        this.#requests.commit(end - start);
        return;
      }
      start = this.#sendEach(from, start, end);
    }
    if (start < end) this.#backlog.push(from.slice(start, end));
  }

  /** Sends batches one by one while they fit. Returns the offset of the first unsent one. */
  #sendEach(from: Uint8Array, start: number, end: number): number {
    const view = new DataView(from.buffer, from.byteOffset);
    while (start < end) {
      const size = view.getUint32(start + BATCH_SIZE, true);
      const to = this.#requests.claim(size);
      if (to < 0) break;
      copyBytes(this.engine.low.bytes, to, from, start, size);
      this.#requests.commit(size);
      start += size;
    }
    return start;
  }

  /** Makes what was sent visible and wakes the shard if it sleeps. */
  publish(): void {
    if (!this.#requests.publish()) return;
    this.queuedPeak = Math.max(this.queuedPeak, this.queuedBytes);
    this.wake();
  }

  /** Delivers all records in the reply ring. Returns true if there were any. */
  drain(deliver: Deliver): boolean {
    let any = false;
    for (let start = this.#replies.next(); start >= 0; start = this.#replies.next()) {
      any = true;
      const { end } = this.#replies;
      this.deliverAll(start, end, deliver);
      this.#replies.advance(end - start);
      this.#replies.release();
    }
    this.#endDrain(any);
    return any;
  }

  /**
   * Like `drain`, but stops once `noteBytes` of key notes have been delivered. A shard writes notes faster than the
   * acceptor handles them. The notes that follow a reply are still delivered with it. Returns the unused bytes.
   */
  drainSome(deliver: Deliver, noteBytes: number): number {
    const { unsigned } = this.engine.low;
    let any = false;
    let followsReply = false;
    for (let at = this.#replies.next(); at >= 0; at = this.#replies.next()) {
      const size = unsigned[(at + REPLY_SIZE) >> 2] as number;
      const isInternal = unsigned[(at + REPLY_CONNECTION) >> 2] === INTERNAL;
      const isNotes = isInternal && unsigned[(at + REPLY_EXCHANGE) >> 2] === KEY_NOTES;
      if (noteBytes <= 0 && !(isNotes && followsReply)) break;
      if (isNotes) noteBytes -= size;
      // The notes of one run continue in another record only if this one had no space for a further key.
      followsReply = !isNotes || (followsReply && size > KEY_MAX / 2);
      any = true;
      deliver(this, at);
      this.#replies.advance(size);
      this.#replies.release();
    }
    this.#endDrain(any);
    return noteBytes;
  }

  #endDrain(hasFreed: boolean): void {
    if (hasFreed && this.#roomWanted.take() !== 0) this.wake();
    if (this.#backlog.length !== 0) this.#flushBacklog();
  }

  hasReplies(): boolean {
    return this.#replies.hasMore();
  }

  /** Whether committed batches are waiting while the shard's thread sleeps. */
  hasCommitted(): boolean {
    return !this.committed.isEmpty && this.#bell.hasSleeper && !this.isLongLocked;
  }

  #flushBacklog(): void {
    const waiting = this.#backlog;
    this.#backlog = [];
    for (const [i, batches] of waiting.entries()) {
      this.send(batches, 0, batches.byteLength);
      if (this.#backlog.length === 0) continue;
      this.#backlog = this.#backlog.concat(waiting.slice(i + 1));
      break;
    }
    this.publish();
  }

  /** Sets the duration from which a command counts as slow. A negative value disables this. */
  setSlowThreshold(micros: number): void {
    this.#slowMicros = micros;
    slowThreshold(this.engine.low.words).set(micros);
  }

  wake(): void {
    if (!this.isLongLocked && this.#bell.ring()) this.rings++;
  }

  /** Call periodically. A thread that is not asleep yet may have looked too early, so the next call tries again. */
  wakeIfUntidy(): void {
    if (this.isUntidy && !this.isLongLocked && this.#bell.ring()) this.isUntidy = false;
  }

  /** Queues a blob that a reply referred to. */
  releaseBlob(blob: number, epoch = this.epoch): void {
    if (epoch === this.epoch) this.releasedBlobs.push(blob);
  }

  /** After the shard's thread has died: publishes the replies that it had finished. */
  recoverReplies(): void {
    moveHead(replyRing(this.engine.low.words), this.engine.exports.recordsEnd() >>> 0);
  }

  /**
   * After the shard's thread has died: skips the answered batches. Abandons and returns the batch that it was running
   * and those that it was fetching.
   */
  recoverRequests(): LostBatch[] {
    const { exports, unsigned } = this.engine;
    const lost: LostBatch[] = [];
    const batch = exports.currentBatch() >>> 0;
    if (batch === 0) {
      moveTail(requestRing(this.engine.low.words), exports.consumed() >>> 0);
    } else {
      lost.push(this.senderOf(batch));
      moveTail(requestRing(this.engine.low.words), batch + (unsigned[(batch + BATCH_SIZE) >> 2] as number));
      // The meter may have been counting frame by frame.
      exports.setSingle(0);
      exports.abandonBatch();
    }
    for (let load = exports.firstLoad() >>> 0; load !== 0; load = exports.firstLoad() >>> 0) {
      lost.push(this.senderOf(load));
      exports.abandonLoad(load);
    }
    return lost;
  }

  /** The connection and exchange of a batch. One that is suspended or being fetched is in the heap. */
  senderOf(batch: number): LostBatch {
    const { unsigned } = this.engine;
    return {
      connection: unsigned[(batch + BATCH_CONNECTION) >> 2] as number,
      exchange: unsigned[(batch + BATCH_EXCHANGE) >> 2] as number,
    };
  }

  /** Discards queued requests after the shard has been emptied. */
  reset(): void {
    this.#backlog = [];
    discard(requestRing(this.engine.low.words));
  }

  /** Invalidates all references after the shard has been emptied. */
  forgetBlobs(): void {
    this.releasedBlobs.length = 0;
    this.epoch++;
  }

  /** For recovery tests: injects a fault into the shard's thread, or into the next direct run. */
  order(order: number, lane: 'ring' | 'direct'): void {
    if (lane === 'direct') {
      this.direct.order = order;
      return;
    }
    orderFlag(this.engine.low.words).set(order);
    this.wake();
  }
}
