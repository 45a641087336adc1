/**
 * The producer's end of one shard's commit ring, with a backlog for when the ring is full. A batch too large for the
 * ring is stored in this thread's memory, from where the shard fetches it.
 *
 * Next: the shard's thread, or acceptor/shards/committed.ts if the shard is idle, runs the batches in the engine
 * (engine/command/execute.ts). Batches that another node proposed run without replies.
 */
import { BATCH_FLAGS, BATCH_HEADER, BATCH_REMOTE, BATCH_SIZE, FRAME_HEADER } from '../../engine/layout/batch.js';
import { USED_BYTES } from '../../engine/layout/memory.js';
import { Doorbell } from '../../rings/doorbell.js';
import type { Flag } from '../../rings/flag.js';
import { MARK_SIZE, type Mark, silence, writeMark } from '../../rings/messages/commit.js';
import { RingProducer } from '../../rings/ring.js';
import { applyMicros, commitRing, commitsDone, DOORBELL, nextExpiry } from '../../rings/shard-rings.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { fixedWords } from '../../shards/wasm/memory.js';
import { STEP_BYTES } from '../own-bytes.js';

/** Longer batches are fetched by the shard. */
const IN_RING_MAX = 1024 * 1024;

/** Above this many unfinished bytes the shard is woken even if no client is waiting, so that it keeps up. */
const UNFINISHED_MAX = 64 * 1024;

/** A block of this thread's memory that is freed once the shard has passed `position`. */
interface Lent {
  readonly position: number;
  readonly block: number;
  readonly blockBytes: number;
}

/** A record in the backlog, and the address of the block that it refers to (0 if none). */
interface Waiting {
  readonly bytes: Uint8Array;
  readonly block: number;
  readonly blockBytes: number;
  /** The bytes that the end of the block still lacks. */
  uncopied?: Uint8Array | undefined;
}

export class ShardCommits {
  readonly shard: number;
  readonly #memoryNumber: number;
  readonly #allocator: Engine;
  #ring!: RingProducer;
  #view!: DataView;
  #bytes!: Uint8Array;
  #bell!: Doorbell;
  readonly #runner: Doorbell | undefined;
  #done!: Flag;
  #applyMicros!: Flag;
  #nextExpiry!: Float64Array;
  /** The time of the latest mark. */
  #markedMs = 0;
  /** The ring must not be written: the shard is moving to a new memory. */
  #isHeld = false;
  readonly #backlog: Waiting[] = [];
  #backlogBytes = 0;
  readonly #lent: Lent[] = [];
  #blockBytes = 0;
  /** Records have been published without waking the shard. */
  #needsWake = false;

  /**
   * `allocator` is the engine over this thread's memory, which shards know as `memoryNumber`. `runner` is the doorbell
   * of the thread that runs short batches while the shard is idle.
   */
  constructor(shard: number, memory: WebAssembly.Memory, allocator: Engine, memoryNumber: number, runner?: Doorbell) {
    this.shard = shard;
    this.#allocator = allocator;
    this.#memoryNumber = memoryNumber;
    this.#runner = runner;
    this.use(memory);
  }

  /** Diverts everything to the backlog until use() is called. */
  hold(): void {
    this.publish();
    this.#isHeld = true;
  }

  /** Attaches to the shard's memory. After a move, the new memory has the contents of the old one. */
  use(memory: WebAssembly.Memory): void {
    const words = fixedWords(memory);
    this.#ring = new RingProducer(commitRing(words));
    this.#view = new DataView(words.buffer, 0, words.byteLength);
    this.#bytes = new Uint8Array(words.buffer, 0, words.byteLength);
    this.#bell = new Doorbell(words, DOORBELL);
    this.#done = commitsDone(words);
    this.#applyMicros = applyMicros(words);
    this.#nextExpiry = nextExpiry(words);
    this.#isHeld = false;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** Call after the acceptor has written to the ring. */
  follow(): void {
    this.#ring.follow();
  }

  /** The ring's write position. */
  get position(): number {
    return this.#ring.position;
  }

  /** Bytes in the ring that the shard has not finished. */
  get #unfinishedBytes(): number {
    return (this.#ring.position - this.#done.get()) | 0;
  }

  /** Whether `publish` has nothing left to do for what has been flushed. */
  get isSettled(): boolean {
    return !this.#needsWake && this.#backlog.length === 0 && this.#lent.length === 0;
  }

  get hasBacklog(): boolean {
    return this.#backlog.length !== 0;
  }

  /** Bytes in the backlog, plus large batches that the shard has not finished. */
  get waitingBytes(): number {
    return this.#backlogBytes + this.#blockBytes;
  }

  get #mayPut(): boolean {
    return !this.#isHeld && this.#backlog.length === 0;
  }

  /** Whether the shard has finished all that it was given. */
  get isDone(): boolean {
    return this.#backlog.length === 0 && this.#isPast(this.#ring.position);
  }

  /** The memory that the shard's data takes. */
  get usedBytes(): number {
    return this.#view.getUint32(USED_BYTES, true);
  }

  /** The log's time from which the shard has expired data to free; Infinity if nothing expires. */
  get nextExpiry(): number {
    return this.#nextExpiry[0] as number;
  }

  /** Whether a mark with this time would let the shard free data that the latest one did not. */
  needsTime(timeMs: number): boolean {
    const { nextExpiry } = this;
    return nextExpiry > this.#markedMs && nextExpiry <= timeMs;
  }

  /** Microseconds spent on applying entries since the last call. */
  takeApplyMicros(): number {
    return this.#applyMicros.take() >>> 0;
  }

  /** Starts an entry. */
  mark(mark: Mark): void {
    this.#markedMs = mark.timeMs;
    const at = this.#mayPut ? this.#ring.claim(MARK_SIZE) : -1;
    if (at >= 0) {
      writeMark(this.#view, at, mark);
      this.#ring.commit(MARK_SIZE);
      return;
    }
    const bytes = new Uint8Array(MARK_SIZE);
    writeMark(new DataView(bytes.buffer), 0, mark);
    this.#wait({ bytes, block: 0, blockBytes: 0 });
  }

  /**
   * Queues the batches between byte offsets `start` and `end` of an entry. Silent batches produce no replies.
   * `isImmutable`: `data` is never reused, so a large batch can be copied later, in steps.
   */
  push(data: Uint8Array, start: number, end: number, isSilent: boolean, isImmutable = false): void {
    if (end - start > IN_RING_MAX) {
      this.#pushEach(data, start, end, isSilent, isImmutable);
      return;
    }
    const at = this.#mayPut ? this.#ring.claim(end - start) : -1;
    if (at < 0) {
      const copy = data.slice(start, end);
      if (isSilent) silence(copy, 0, copy.byteLength);
      this.#wait({ bytes: copy, block: 0, blockBytes: 0 });
      return;
    }
    copyBytes(this.#bytes, at, data, start, end - start);
    if (isSilent) silence(this.#bytes, at, at + end - start);
    this.#ring.commit(end - start);
  }

  #pushEach(data: Uint8Array, start: number, end: number, isSilent: boolean, isImmutable: boolean): void {
    const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
    for (let at = start; at < end;) {
      const size = view.getUint32(at + BATCH_SIZE, true);
      if (size <= IN_RING_MAX) this.push(data, at, at + size, isSilent);
      else this.#pushRemote(data, at, size, isSilent, isImmutable);
      at += size;
    }
  }

  /** Queues a reference to a large batch's only frame, which is copied into this thread's memory. */
  #pushRemote(data: Uint8Array, at: number, size: number, isSilent: boolean, isImmutable: boolean): void {
    const bytes = size - BATCH_HEADER;
    const block = this.#allocator.exports.takeRoom(bytes) >>> 0;
    if (block === 0) throw new Error(`there is no memory for an entry of ${bytes} bytes`);
    const batch = new Uint8Array(BATCH_HEADER + FRAME_HEADER);
    batch.set(data.subarray(at, at + BATCH_HEADER));
    const view = new DataView(batch.buffer);
    view.setUint32(BATCH_SIZE, batch.byteLength, true);
    batch[BATCH_FLAGS] = (batch[BATCH_FLAGS] as number) | BATCH_REMOTE;
    if (isSilent) silence(batch, 0, batch.byteLength);
    view.setUint32(BATCH_HEADER, this.#memoryNumber, true);
    view.setUint32(BATCH_HEADER + 4, block, true);
    view.setUint32(BATCH_HEADER + 8, bytes, true);
    this.#blockBytes += bytes;
    const frame = data.subarray(at + BATCH_HEADER, at + size);
    if (!isImmutable) copyBytes(this.#allocator.bytes, block, frame, 0, bytes);
    this.#wait({ bytes: batch, block, blockBytes: bytes, uncopied: isImmutable ? frame : undefined });
  }

  /** Continues the large batch at the head of the backlog. Returns whether there was one to continue. */
  copySome(): boolean {
    const first = this.#backlog[0];
    const rest = first?.uncopied;
    if (first === undefined || rest === undefined) return false;
    const bytes = Math.min(rest.byteLength, STEP_BYTES);
    copyBytes(this.#allocator.bytes, first.block + first.blockBytes - rest.byteLength, rest, 0, bytes);
    first.uncopied = bytes === rest.byteLength ? undefined : rest.subarray(bytes);
    return true;
  }

  #put({ bytes, block, blockBytes, uncopied }: Waiting): boolean {
    if (uncopied !== undefined) return false;
    const at = this.#ring.claim(bytes.byteLength);
    if (at < 0) return false;
    this.#bytes.set(bytes, at);
    this.#ring.commit(bytes.byteLength);
    if (block !== 0) this.#lent.push({ position: this.#ring.position, block, blockBytes });
    return true;
  }

  #wait(waiting: Waiting): void {
    this.#backlog.push(waiting);
    this.#backlogBytes += waiting.bytes.byteLength;
  }

  /** Publishes as much as fits into the ring, and wakes no thread. */
  flush(): void {
    if (this.#isHeld) return;
    while (this.#backlog.length !== 0 && this.#put(this.#backlog[0] as Waiting)) {
      this.#backlogBytes -= (this.#backlog.shift() as Waiting).bytes.byteLength;
    }
    this.#needsWake = this.#ring.publish() || this.#needsWake;
  }

  /** Flushes, and wakes the shard if `isAwaited` or if it is falling behind. */
  publish(isAwaited = true): void {
    if (this.#isHeld) return;
    this.flush();
    const isLong = this.hasBacklog || this.#unfinishedBytes > UNFINISHED_MAX;
    if (this.#needsWake && (isAwaited || isLong)) {
      // A shard that is awake polls the ring itself.
      if (isLong || this.#runner === undefined) this.#bell.ring();
      else if (this.#bell.hasSleeper) this.#runner.ring();
      this.#needsWake = false;
    }
    while (this.#lent.length !== 0 && this.#isPast((this.#lent[0] as Lent).position)) {
      const { block, blockBytes } = this.#lent.shift() as Lent;
      this.#allocator.exports.giveRoom(block);
      this.#blockBytes -= blockBytes;
    }
  }

  /** Whether the shard has finished all up to that position. */
  #isPast(position: number): boolean {
    return ((this.#done.get() - position) | 0) >= 0;
  }
}
