/**
 * The last step of a reply: a TCP socket whose writes bypass Node's streams (handle.ts). A stream write allocates
 * several objects and costs 1.5 microseconds, a third as much as the system call. Most writes complete synchronously
 * and need none of that. While a write is pending in the handle, later ones queue in the stream.
 */
import type { Socket } from 'node:net';
import { IS_CURRENT_NODE } from '../system/runtime.js';
import type { ClientSocket } from './client-socket.js';
import { type Handle, handleOf, type WriteRequest } from './handle.js';

export class PlainSocket implements ClientSocket {
  readonly #socket: Socket & Pick<ClientSocket, 'path'>;
  readonly #onDrain: (() => void)[] = [];
  /** Size of the pending direct write, or 0. */
  #pendingBytes = 0;
  /** All writes go through the stream, because it is corked or ended. */
  #streamOnly = false;
  /** The stream may still have buffered bytes. */
  #streamHolds = false;
  /** Undefined if it takes no direct writes. Cached because the socket's getter costs as much as the rest of `write`. */
  #handle: Handle | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#handle = IS_CURRENT_NODE ? handleOf(socket) : undefined;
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

  get path(): string | undefined {
    return this.#socket.path;
  }

  get fd(): number | undefined {
    return handleOf(this.#socket)?.fd;
  }

  get bytesWritten(): number {
    return this.#socket.bytesWritten;
  }

  get writableLength(): number {
    if (!this.#streamHolds) return this.#pendingBytes;
    const { writableLength } = this.#socket;
    if (writableLength === 0) this.#streamHolds = false;
    return this.#pendingBytes + writableLength;
  }

  get writableNeedDrain(): boolean {
    return this.#pendingBytes !== 0 || this.#socket.writableNeedDrain;
  }

  write(bytes: Uint8Array, taken?: () => void): boolean {
    const handle = this.#handle;
    if (taken !== undefined || this.#streamOnly || handle === undefined || this.writableLength !== 0) {
      return this.#writeToStream(bytes, taken);
    }
    const outcome = handle.writeBuffer(null, bytes);
    if (outcome === 0) return true;
    if (typeof outcome === 'number') this.#socket.destroy();
    else this.#keep(outcome, bytes);
    return false;
  }

  #writeToStream(bytes: Uint8Array, taken?: () => void): boolean {
    this.#streamHolds = true;
    return this.#socket.write(bytes, taken);
  }

  /** Tracks a direct write that the handle completes asynchronously. */
  #keep(request: WriteRequest, bytes: Uint8Array): void {
    this.#pendingBytes = bytes.byteLength;
    request.buffer = bytes;
    request.oncomplete = (status) => {
      this.#pendingBytes = 0;
      request.buffer = null;
      if (status < 0) this.#socket.destroy();
      else this.#drained();
    };
  }

  #drained(): void {
    if (!this.writableNeedDrain) for (const listener of this.#onDrain) listener();
  }

  cork(): void {
    this.#streamOnly = true;
    this.#socket.cork();
  }

  uncork(): void {
    this.#socket.uncork();
    this.#streamOnly = this.#socket.writableCorked > 0 || this.#socket.writableEnded;
  }

  end(taken?: () => void): void {
    this.#streamOnly = true;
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
