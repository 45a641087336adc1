/**
 * Input that has to wait: what a client has sent while something that it had asked for before must be finished first. It is
 * copied out of the read buffer, which others need, and goes on through it, piece by piece and in order.
 */
import { copyBytes, copyOf } from '../../wasm/copy.js';
import type { Connection } from './connection.js';

export interface KeptInputOptions {
  readonly readBuffer: Uint8Array;
  /** Frames so many bytes in the read buffer; what it can't take now it gives back to `keep`. */
  readonly frame: (connection: Connection, length: number) => void;
  /** Called when as much has been framed as could be. */
  readonly tried: (connection: Connection) => void;
}

export class PendingInput {
  readonly #options: KeptInputOptions;
  /** Clients that may be read from again. */
  #goingOn: Connection[] = [];

  constructor(options: KeptInputOptions) {
    this.#options = options;
  }

  /** Keeps bytes of the read buffer, behind those that it has kept of the client. */
  keep(connection: Connection, start: number, end: number): void {
    if (start === end) return;
    const { readBuffer } = this.#options;
    append(connection, copyOf(readBuffer, start, end));
    // Who is watched is read from all the same.
    if (connection.isHeld && (connection.input as Buffer).length >= readBuffer.length) connection.socket.pause();
  }

  /**
   * Goes on with a client's. Not at once: this is called from within a turn or while another client's input is being
   * framed, when the rings are being read and the read buffer is in use.
   */
  goOn(connection: Connection): void {
    if (this.#goingOn.push(connection) === 1) queueMicrotask(() => this.#goOnAll());
  }

  #goOnAll(): void {
    const connections = this.#goingOn;
    this.#goingOn = [];
    for (const connection of connections) this.#take(connection);
  }

  #take(connection: Connection): void {
    const { readBuffer, frame, tried } = this.#options;
    while (connection.input !== undefined && !connection.isHeld && !connection.closed) {
      const { input } = connection;
      const length = Math.min(input.length, readBuffer.length);
      connection.input = undefined;
      copyBytes(readBuffer, 0, input, 0, length);
      frame(connection, length);
      if (length < input.length) append(connection, input.subarray(length));
    }
    tried(connection);
  }
}

function append(connection: Connection, bytes: Buffer): void {
  connection.input = connection.input === undefined ? bytes : Buffer.concat([connection.input, bytes]);
}
