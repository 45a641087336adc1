/**
 * The last step of a reply: a TCP socket whose writes bypass Node's streams (handle.ts). A stream write allocates
 * several objects and costs 1.5 microseconds, a third as much as the system call. Most writes complete synchronously
 * and need none of that. While a write is pending in the handle, later ones queue in the stream.
 */
import type { Socket } from 'node:net';
import { IS_CURRENT_NODE } from '../system/runtime.js';
import type { ClientSocket } from './client-socket.js';
import { type Handle, handleOf, type WriteRequest } from './handle.js';

const JOINED_BYTES = 16 * 1024;

/** The writes of one corked socket at a time. They leave in one direct write, unless they outgrow the buffer. */
const joined: { socket?: PlainSocket | undefined; bytes?: Uint8Array | undefined; length: number } = { length: 0 };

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
    if (joined.socket === this) {
      if (taken === undefined && joined.length + bytes.length <= JOINED_BYTES) {
        joined.bytes ??= new Uint8Array(JOINED_BYTES);
        joined.bytes.set(bytes, joined.length);
        joined.length += bytes.length;
        return true;
      }
      this.#corkStream();
    }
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
    const isDirect = this.#handle !== undefined && !this.#streamOnly && this.writableLength === 0;
    if (isDirect && joined.socket === undefined) {
      joined.socket = this;
      return;
    }
    if (joined.socket === this) this.#corkStream();
    this.#streamOnly = true;
    this.#socket.cork();
  }

  /** Turns a direct cork into one of the stream. */
  #corkStream(): void {
    const bytes = takeJoined()?.slice();
    this.#streamOnly = true;
    this.#socket.cork();
    if (bytes !== undefined) this.#writeToStream(bytes);
  }

  uncork(): void {
    if (joined.socket === this) {
      const bytes = takeJoined();
      // The handle keeps the buffer until it has written all of it.
      if (bytes !== undefined && !this.#socket.destroyed && !this.write(bytes)) joined.bytes = undefined;
      return;
    }
    this.#socket.uncork();
    this.#streamOnly = this.#socket.writableCorked > 0 || this.#socket.writableEnded;
  }

  end(taken?: () => void): void {
    if (joined.socket === this) this.uncork();
    this.#streamOnly = true;
    this.#socket.end(taken);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  destroySoon(): void {
    if (joined.socket === this) this.uncork();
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

/** Ends the direct cork. The bytes are valid until the next one. */
function takeJoined(): Uint8Array | undefined {
  const { bytes, length } = joined;
  joined.socket = undefined;
  joined.length = 0;
  return length === 0 ? undefined : bytes?.subarray(0, length);
}
