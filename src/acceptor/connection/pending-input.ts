/**
 * Buffers input that arrives while a connection waits. The bytes are copied out of the shared read buffer, and later
 * fed back through it in order, one chunk at a time.
 */
import { copyBytes, copyOf } from '../../shards/wasm/copy.js';
import { addLitterIfLimited } from '../../shards/wasm/litter.js';
import type { Connection, WaitReason } from './connection.js';
import type { InputTotal } from './input-queue.js';

export interface PendingInputOptions {
  readonly input: { readonly readBuffer: Uint8Array };
  /** The queue of turn/arrival-order.ts. */
  readonly order: Record<'wait' | 'waitFirst', (waiter: () => boolean) => void>;
  /** turn/read-ahead.ts */
  readonly readAhead: { readonly total: InputTotal; hasRoom(connection: Connection): boolean };
  /**
   * Frames `length` bytes of the read buffer. Passes any bytes that must wait back to `keep`, and returns false if they
   * wait for earlier requests of any client.
   */
  readonly frame: (connection: Connection, length: number) => boolean;
  /** Called after each attempt to frame a connection's pending input. */
  readonly tried: (connection: Connection) => void;
}

/** A shorter rest is copied, so that it does not keep a large buffer alive. */
const VIEW_MIN = 4096;
/** Input of at least 1/REUSED_SHARE of the read buffer uses a pooled buffer. The pool keeps up to FREE_MAX. */
const REUSED_SHARE = 4;
const FREE_MAX = 16;

export class PendingInput {
  readonly #options: PendingInputOptions;
  /** The pending input whose start is in the read buffer, while that is framed. */
  #replayed: Buffer | undefined;
  /** The memory that `#copy` has handed out, and that which has come back. */
  readonly #reusable = new WeakSet<ArrayBufferLike>();
  readonly #free: ArrayBufferLike[] = [];
  /** The connections whose input is in the queue of turn/arrival-order.ts. */
  readonly #queued = new Set<Connection>();
  readonly #arrivalOrder: WaitReason = { name: 'other-clients', willEnd: (one) => this.#queued.has(one) };

  constructor(options: PendingInputOptions) {
    this.#options = options;
  }

  /** Appends a range of the read buffer to the connection's pending input. */
  keep(connection: Connection, start: number, end: number): void {
    if (start === end || connection.endsAfterReply) return;
    const { input, readAhead } = this.#options;
    const { unframed } = connection;
    const replayed = this.#replayed;
    if (replayed !== undefined) {
      // A long pipeline is put back after each of its slices.
      unframed.append(end - start < VIEW_MIN ? this.#copy(start, end) : replayed.subarray(start, end));
    } else {
      if (this.#isLong(connection)) unframed.enqueue(input.readBuffer, start, end, readAhead.total);
      else unframed.append(this.#copy(start, end));
      if (this.#queued.has(connection) && !connection.waitsFor(this.#arrivalOrder)) connection.wait(this.#arrivalOrder);
    }
    // A watched connection is read even while it waits, so its input needs a bound.
    if (connection.isWaiting && this.#isLong(connection) && !readAhead.hasRoom(connection)) connection.socket.pause();
  }

  #isLong({ unframed }: Connection): boolean {
    return unframed.queue !== undefined || unframed.bytes >= this.#options.input.readBuffer.length;
  }

  /** In a burst nearly all input waits, for long enough to outlive minor collections. So its buffers are reused. */
  #copy(start: number, end: number): Buffer {
    const { readBuffer } = this.#options.input;
    if (end - start < readBuffer.length / REUSED_SHARE) {
      addLitterIfLimited(end - start);
      return copyOf(readBuffer, start, end);
    }
    if (this.#free.length === 0) addLitterIfLimited(readBuffer.length);
    const memory = this.#free.pop() ?? new ArrayBuffer(readBuffer.length);
    this.#reusable.add(memory);
    const copy = Buffer.from(memory, 0, end - start);
    copyBytes(copy, 0, readBuffer, start, copy.length);
    return copy;
  }

  /** Call after framing `input`, which may have been the last use of its memory. */
  #reuse({ buffer }: Buffer, connection: Connection): void {
    if (connection.unframed.head?.buffer === buffer || this.#free.length === FREE_MAX) return;
    if (this.#reusable.delete(buffer)) this.#free.push(buffer);
  }

  /** Frames the input of a connection that no longer waits, after all input that is waiting already. */
  resume(connection: Connection): void {
    if (!this.#queued.has(connection)) this.#options.order.wait(this.#waiterOf(connection));
  }

  /** Like `resume`, for new input. The connection waits meanwhile, so that no later read joins it. */
  queue(connection: Connection): void {
    this.#options.order.wait(this.#waiterOf(connection));
    connection.wait(this.#arrivalOrder);
  }

  /** Like `queue`, for input that `frame` has put back. */
  queueFirst(connection: Connection): void {
    this.#options.order.waitFirst(this.#waiterOf(connection));
    connection.wait(this.#arrivalOrder);
  }

  #waiterOf(connection: Connection): () => boolean {
    this.#queued.add(connection);
    return () => {
      if (connection.waitsFor(this.#arrivalOrder)) connection.endWait(this.#arrivalOrder);
      const isDone = this.#take(connection);
      if (isDone) this.#queued.delete(connection);
      else connection.wait(this.#arrivalOrder);
      return isDone;
    };
  }

  /** Returns false if `frame` does. */
  #take(connection: Connection): boolean {
    const { frame, tried } = this.#options;
    const { readBuffer } = this.#options.input;
    const { unframed } = connection;
    let isInTurn = true;
    while (isInTurn && unframed.head !== undefined && !connection.isWaiting && !connection.closed) {
      const input = unframed.head;
      const length = Math.min(input.length, readBuffer.length);
      unframed.take();
      copyBytes(readBuffer, 0, input, 0, length);
      this.#replayed = input;
      try {
        isInTurn = frame(connection, length);
      } finally {
        this.#replayed = undefined;
      }
      if (length < input.length) unframed.append(input.subarray(length));
      this.#reuse(input, connection);
      if (unframed.head === undefined && unframed.extend()) connection.yieldToOthers();
    }
    tried(connection);
    return isInTurn;
  }
}
