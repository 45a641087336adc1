import type { Socket } from 'node:net';

/** A socket that stores what the server writes. Writes complete at once unless `isSlow` is set. */
export class FakeSocket {
  readonly remoteAddress = '127.0.0.1';
  readonly remotePort = 50000;
  readonly localAddress = '127.0.0.1';
  readonly localPort = 6379;
  bytesWritten = 0;
  writableLength = 0;
  isPaused = false;
  isEnded = false;
  /** Leaves writes pending until `read` is called. */
  isSlow = false;
  #received: Buffer[] = [];
  #unread: Buffer[] = [];
  /** Write callbacks, called when the data has been consumed or the socket destroyed. */
  #writers: (() => void)[] = [];
  readonly #onDrain: (() => void)[] = [];
  #onceDrained: (() => void)[] = [];

  /** The acceptor uses only the members implemented here. */
  get asSocket(): Socket {
    return this as unknown as Socket;
  }

  write(bytes: Buffer, callback?: () => void): boolean {
    this.bytesWritten += bytes.length;
    if (callback !== undefined) this.#writers.push(callback);
    if (this.isSlow) {
      // Like a real socket, keep the buffer without copying it. The writer must not modify it.
      this.writableLength += bytes.length;
      this.#unread.push(bytes);
    } else {
      this.#received.push(Buffer.from(bytes));
      this.#completeWrites();
    }
    return !this.isSlow;
  }

  get writableNeedDrain(): boolean {
    return this.writableLength !== 0;
  }

  /** Consumes the pending writes. */
  read(): void {
    this.#received.push(...this.#unread.map((bytes) => Buffer.from(bytes)));
    this.#unread = [];
    this.writableLength = 0;
    this.#completeWrites();
    const once = this.#onceDrained;
    this.#onceDrained = [];
    for (const callback of [...this.#onDrain, ...once]) callback();
  }

  /** Deferred, because callers do not expect a callback before `write` returns. */
  #completeWrites(): void {
    const writers = this.#writers;
    this.#writers = [];
    for (const callback of writers) queueMicrotask(callback);
  }

  /** All that has been received since the last call. */
  take(): Buffer {
    const all = Buffer.concat(this.#received);
    this.#received = [];
    return all;
  }

  once(event: string, callback: () => void): this {
    if (event === 'drain') this.#onceDrained.push(callback);
    return this;
  }

  on(event: string, callback: () => void): this {
    if (event === 'drain') this.#onDrain.push(callback);
    return this;
  }

  pause(): this {
    this.isPaused = true;
    return this;
  }

  resume(): this {
    this.isPaused = false;
    return this;
  }

  end(callback?: () => void): this {
    this.isEnded = true;
    callback?.();
    return this;
  }

  destroy(): this {
    this.isEnded = true;
    this.#completeWrites();
    return this;
  }

  destroySoon(): void {
    this.isEnded = true;
    this.#completeWrites();
  }
}
