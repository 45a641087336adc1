/**
 * A TCP socket that short replies are written to past Node's streams. A stream makes several objects for a write and takes
 * it through a dozen functions, which costs a microsecond and a half, a third of what the system call does; mostly all of it is gone
 * when the call returns, and nobody needs any of that. What the system does not take at once is kept by the handle as ever,
 * and until it has gone, all else goes through the stream, behind it.
 */
import type { Socket } from 'node:net';
import type { ClientSocket } from '../connection/client-socket.js';
import { type Handle, handleWriter, learnFrom, type WriteRequest } from './handle-write.js';

/** `_handle` is null when the socket has been closed. Nobody promises that it is there. */
type SocketWithHandle = Socket & { readonly _handle?: Handle | null };

export class PlainSocket implements ClientSocket {
  readonly #socket: SocketWithHandle;
  readonly #onDrain: (() => void)[] = [];
  /** Bytes of a write past the stream that is not over. */
  #kept = 0;
  /** Everything goes through the stream: it gathers writes, or has been ended. */
  #isOrdinary = false;
  /** Something has gone through the stream, which may not have passed it on yet. */
  #streamHolds = false;
  /** Undefined when the socket has been closed: to ask the socket each time takes as long as the rest of a write here. */
  #handle: Handle | undefined;

  constructor(socket: Socket) {
    this.#socket = socket as SocketWithHandle;
    this.#handle = this.#socket._handle ?? undefined;
    socket.on('drain', () => this.#drained());
    socket.on('close', () => {
      this.#handle = undefined;
    });
  }

  get remoteAddress(): string | undefined {
    return this.#socket.remoteAddress;
  }

  get remotePort(): number | undefined {
    return this.#socket.remotePort;
  }

  get localAddress(): string | undefined {
    return this.#socket.localAddress;
  }

  get localPort(): number | undefined {
    return this.#socket.localPort;
  }

  get fd(): number | undefined {
    return this.#socket._handle?.fd;
  }

  get bytesWritten(): number {
    return this.#socket.bytesWritten;
  }

  get writableLength(): number {
    if (!this.#streamHolds) return this.#kept;
    const { writableLength } = this.#socket;
    if (writableLength === 0) this.#streamHolds = false;
    return this.#kept + writableLength;
  }

  get writableNeedDrain(): boolean {
    return this.#kept !== 0 || this.#socket.writableNeedDrain;
  }

  write(bytes: Uint8Array, taken?: () => void): boolean {
    const handle = this.#handle;
    if (taken !== undefined || this.#isOrdinary || handle === undefined || this.writableLength !== 0) {
      return this.#writeToStream(bytes, taken);
    }
    const writeTo = handleWriter();
    if (writeTo === undefined) {
      learnFrom(handle);
      return this.#writeToStream(bytes);
    }
    const outcome = writeTo(handle, bytes);
    if (outcome === 0) return true;
    if (typeof outcome === 'number') this.#socket.destroy();
    else this.#keep(outcome, bytes);
    return false;
  }

  #writeToStream(bytes: Uint8Array, taken?: () => void): boolean {
    this.#streamHolds = true;
    return this.#socket.write(bytes, taken);
  }

  /** The system has not taken everything: the handle goes on by itself. */
  #keep(request: WriteRequest, bytes: Uint8Array): void {
    this.#kept = bytes.byteLength;
    request.buffer = bytes;
    request.oncomplete = (status) => {
      this.#kept = 0;
      request.buffer = null;
      if (status < 0) this.#socket.destroy();
      else this.#drained();
    };
  }

  #drained(): void {
    if (!this.writableNeedDrain) for (const listener of this.#onDrain) listener();
  }

  cork(): void {
    this.#isOrdinary = true;
    this.#socket.cork();
  }

  uncork(): void {
    this.#socket.uncork();
    this.#isOrdinary = false;
  }

  end(taken?: () => void): void {
    this.#isOrdinary = true;
    this.#socket.end(taken);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  destroySoon(): void {
    this.#socket.destroySoon();
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  on(_event: 'drain', listener: () => void): void {
    this.#onDrain.push(listener);
  }
}
