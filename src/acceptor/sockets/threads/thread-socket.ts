/**
 * The acceptor's stand-in for a socket on an I/O thread. It behaves like the socket: the rings and the thread count as
 * a further 64 KiB of the kernel's send buffer.
 *
 * Next: tcp.ts for input, io-thread.ts for output.
 */
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { ClientSocket } from '../../../base/socket/client-socket.js';
import { copyOf } from '../../../shards/wasm/copy.js';
import { Packer } from '../../connection/kept-bytes.js';
import type { HandshakeFailure, HandshakeResult } from '../../tls/handshakes.js';
import {
  CLOSE,
  CLOSE_SOON,
  CONFIRM,
  CONFIRM_OUTPUT_BYTES,
  DATA,
  END,
  FAILED,
  OPENED,
  RESUMED,
  type Records,
} from './records.js';

/** From this many unconfirmed bytes on, they count as buffered. A confirmation is then certain to be due. */
const SEND_WINDOW_BYTES = 2 * CONFIRM_OUTPUT_BYTES;
/** A socket that is destroyed with nothing buffered has this long to write what counted as sent. */
const LINGER_MS = 10_000;

/** The operations of an I/O thread that its sockets use. */
export interface Carrier {
  signal(kind: number, id: number, value?: number): void;
  /** Returns false if the ring is full. Then the bytes are kept, and the socket's `copied` is called later. */
  send(socket: ThreadSocket, bytes: Uint8Array): boolean;
  /** Returns false if the ring is full, and then keeps nothing. */
  sendWords(id: number, words: BigInt64Array, index: number, length: number): boolean;
  /** Calls back, not synchronously, once all that has been sent so far is in the ring. */
  whenCopied(callback: () => void): void;
  forget(socket: ThreadSocket): void;
}

/** Takes `length` bytes at the offset `at`, a multiple of 8. */
export type OnRead = (records: Records, at: number, length: number) => void;

/** Emits 'drain', 'end' and 'close'. Input that had to wait comes as 'data' events, and all other through `onread`. */
export class ThreadSocket extends EventEmitter implements ClientSocket {
  readonly id: number;
  readonly remoteAddress: string | undefined;
  readonly remotePort: number | undefined;
  readonly localAddress: string | undefined;
  readonly localPort: number | undefined;
  readonly encrypted: boolean;
  fd: number | undefined;
  bytesWritten = 0;
  allowHalfOpen = true;
  /** The last period in which pace.ts has counted this socket as a sender. */
  period = 0;
  onread: OnRead | undefined;
  readonly #carrier: Carrier;
  readonly #readBytes: number;
  /** Set until the handshake has ended. */
  #onHandshake: ((result: HandshakeResult<ThreadSocket>) => void) | undefined;
  #isResumed = false;
  #unconfirmed = 0;
  /** Writes that wait for space in the ring. */
  #uncopied = 0;
  /** Input that has been passed on but not confirmed. */
  #consumed = 0;
  /** Input that has arrived while the socket was paused. The thread's send window limits it. */
  readonly #waiting: (Buffer | typeof END)[] = [];
  readonly #packer = new Packer();
  #isPaused = true;
  #isEnded = false;
  #isClosed = false;

  constructor(
    carrier: Carrier,
    id: number,
    socket: Socket,
    readBytes: number,
    onHandshake?: (result: HandshakeResult<ThreadSocket>) => void,
  ) {
    super();
    this.#carrier = carrier;
    this.id = id;
    this.remoteAddress = socket.remoteAddress;
    this.remotePort = socket.remotePort;
    this.localAddress = socket.localAddress;
    this.localPort = socket.localPort;
    this.encrypted = onHandshake !== undefined;
    this.#readBytes = readBytes;
    this.#onHandshake = onHandshake;
  }

  get writableLength(): number {
    return this.writableNeedDrain ? this.#unconfirmed : 0;
  }

  get writableNeedDrain(): boolean {
    return this.#unconfirmed >= SEND_WINDOW_BYTES || this.#uncopied !== 0;
  }

  write(bytes: Uint8Array, taken?: () => void): boolean {
    if (bytes.length !== 0 && !this.#isEnded && !this.#isClosed) {
      this.bytesWritten += bytes.length;
      this.#unconfirmed += bytes.length;
      if (!this.#carrier.send(this, bytes)) this.#uncopied++;
    }
    if (taken !== undefined) this.#carrier.whenCopied(taken);
    return !this.writableNeedDrain;
  }

  writeWords(words: BigInt64Array, index: number, length: number): boolean {
    if (this.#isEnded || this.#isClosed || !this.#carrier.sendWords(this.id, words, index, length)) return false;
    this.bytesWritten += length;
    this.#unconfirmed += length;
    return true;
  }

  /** Called when a write that had to wait is in the ring. */
  copied(): void {
    this.#uncopied--;
    if (!this.writableNeedDrain) this.emit('drain');
  }

  end(taken?: () => void): void {
    if (!this.#isEnded && !this.#isClosed) this.#carrier.signal(END, this.id);
    this.#isEnded = true;
    if (taken !== undefined) this.#carrier.whenCopied(taken);
  }

  destroySoon(): void {
    if (!this.#isClosed) this.#carrier.signal(CLOSE_SOON, this.id);
  }

  destroy(): void {
    if (this.#isClosed) return;
    if (this.writableNeedDrain) this.#carrier.signal(CLOSE, this.id);
    else this.#carrier.signal(CLOSE_SOON, this.id, LINGER_MS);
    this.closed();
  }

  /** Called when the socket is gone, alone or with its thread. */
  closed(failure: HandshakeFailure = { reason: 'gone' }): void {
    this.#isClosed = true;
    this.#waiting.length = 0;
    this.#carrier.forget(this);
    process.nextTick(() => {
      this.#endHandshake(failure);
      this.emit('close');
    });
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  pause(): this {
    this.#isPaused = true;
    return this;
  }

  resume(): void {
    // Waiting input is passed on later, because the caller may be using the read buffer.
    if (this.#isPaused && this.#waiting.length !== 0) setImmediate(() => this.#passWaiting());
    this.#isPaused = false;
  }

  #passWaiting(): void {
    while (!this.#isPaused && this.#waiting.length !== 0) {
      const first = this.#waiting.shift() as Buffer | typeof END;
      if (first === END) this.emit('end');
      else {
        this.#noteConsumed(first.length);
        this.emit('data', first);
      }
    }
    if (this.#waiting.length === 0) this.#packer.release();
  }

  /** Handles the current record, which is for this socket. */
  receive(records: Records): void {
    const { kind, value, payload } = records;
    const mustWait = this.#isPaused || this.#waiting.length !== 0;
    if (kind === DATA && !mustWait) {
      this.#noteConsumed(value);
      this.onread?.(records, payload, value);
    } else if (kind === DATA) this.#packer.pack(this.#waiting, records.bytes, payload, value);
    else if (kind === CONFIRM) this.#confirm(value);
    else if (kind === END && mustWait) this.#waiting.push(END);
    else if (kind === END) this.emit('end');
    else if (kind === RESUMED) this.#isResumed = true;
    else if (kind === OPENED) {
      this.fd = value;
      this.#endHandshake({ socket: this, isResumed: this.#isResumed });
    } else if (kind === FAILED) this.closed(JSON.parse(copyOf(records.bytes, payload, payload + value).toString()));
    else this.closed();
  }

  #noteConsumed(length: number): void {
    this.#consumed += length;
    if (this.#consumed < this.#readBytes) return;
    this.#carrier.signal(CONFIRM, this.id, this.#consumed);
    this.#consumed = 0;
  }

  #confirm(bytes: number): void {
    const wasFull = this.writableNeedDrain;
    this.#unconfirmed -= bytes;
    if (wasFull && !this.writableNeedDrain) this.emit('drain');
  }

  #endHandshake(result: HandshakeResult<ThreadSocket>): void {
    const done = this.#onHandshake;
    this.#onHandshake = undefined;
    done?.(result);
  }
}
