/**
 * The reply side of an in-process connection (connection.ts): a socket that passes its output to a callback.
 *
 * Next: client.ts, which parses the replies and settles the calls.
 */

import { performance } from 'node:perf_hooks';
import type { ClientSocket } from '../../../base/socket/client-socket.js';
import { asBuffer } from '../../../base/system/bytes.js';

export interface InProcessSocketEvents {
  /** Receives reply bytes, which are valid only during the call. */
  readonly received: (bytes: Buffer) => void;
  /** The acceptor accepts requests again. */
  readonly resumed: () => void;
  /** Called once, asynchronously. */
  readonly closed: () => void;
}

/** Bytes per callback, and the time budget per turn, so that one reader cannot starve other clients. */
const PORTION = 8 * 1024;
const TURN_MS = 0.25;
/** Bytes delivered synchronously before output is queued for a later turn. */
const AT_ONCE = 32 * 1024;

interface Waiting {
  readonly bytes: Buffer;
  readonly taken: (() => void) | undefined;
}

export class InProcessSocket implements ClientSocket {
  readonly inProcess = true;
  bytesWritten = 0;
  writableLength = 0;
  isPaused = false;
  isClosed = false;
  readonly #events: InProcessSocketEvents;
  /** The reader has paused, so output is queued. */
  #stopped = false;
  #waiting: Waiting[] = [];
  /** Bytes written since the queue was last served. */
  #given = 0;
  #isScheduled = false;
  #endsSoon = false;
  readonly #onDrain: (() => void)[] = [];

  constructor(events: InProcessSocketEvents) {
    this.#events = events;
  }

  get writableNeedDrain(): boolean {
    return this.writableLength !== 0;
  }

  write(bytes: Uint8Array, taken?: () => void): boolean {
    const { byteLength } = bytes;
    const piece = asBuffer(bytes);
    this.bytesWritten += byteLength;
    this.#given += byteLength;
    if (this.#stopped || this.#waiting.length !== 0 || this.#given > AT_ONCE) {
      this.writableLength += byteLength;
      this.#waiting.push({ bytes: piece, taken });
      this.#deliverLater();
      return false;
    }
    if (!this.isClosed) this.#events.received(piece);
    if (taken !== undefined) queueMicrotask(taken);
    return true;
  }

  /** Pauses delivery. Replies queue up, and eventually the acceptor stops reading requests. */
  stopReading(): void {
    this.#stopped = true;
  }

  startReading(): void {
    this.#stopped = false;
    this.#deliverSome();
  }

  #deliverLater(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#deliverSome);
  }

  readonly #deliverSome = (): void => {
    this.#isScheduled = false;
    this.#given = 0;
    const until = performance.now() + TURN_MS;
    while (this.#waiting.length !== 0 && !this.#stopped) {
      if (performance.now() >= until) {
        this.#deliverLater();
        return;
      }
      this.#deliverPortion();
    }
    if (this.#waiting.length !== 0) return;
    if (this.#endsSoon) this.destroy();
    else for (const listener of this.#onDrain) listener();
  };

  #deliverPortion(): void {
    const { bytes, taken } = this.#waiting[0] as Waiting;
    const portion = bytes.subarray(0, PORTION);
    const isLast = portion.length === bytes.length;
    if (isLast) this.#waiting.shift();
    else this.#waiting[0] = { bytes: bytes.subarray(PORTION), taken };
    this.writableLength -= portion.length;
    if (!this.isClosed) this.#events.received(portion);
    if (isLast && taken !== undefined) queueMicrotask(taken);
  }

  end(taken?: () => void): void {
    if (taken !== undefined) queueMicrotask(taken);
  }

  destroySoon(): void {
    if (this.#waiting.length === 0) this.destroy();
    else this.#endsSoon = true;
  }

  destroy(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#stopped = false;
    this.writableLength = 0;
    for (const { taken } of this.#waiting.splice(0)) if (taken !== undefined) queueMicrotask(taken);
    queueMicrotask(this.#events.closed);
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.#events.resumed();
  }

  on(_event: 'drain', listener: () => void): void {
    this.#onDrain.push(listener);
  }
}
