/**
 * Buffers input that arrives while a connection is held. The bytes are copied out of the shared read buffer, and later
 * fed back through it in order, one chunk at a time.
 */
import { copyBytes, copyOf } from '../../shards/wasm/copy.js';
import { addLitterIfLimited } from '../../shards/wasm/litter.js';
import type { Connection } from './connection.js';

export interface PendingInputOptions {
  readonly readBuffer: Uint8Array;
  /** Frames `length` bytes of the read buffer. Passes any bytes that must wait back to `keep`. */
  readonly frame: (connection: Connection, length: number) => void;
  /** Called after each attempt to frame a connection's pending input. */
  readonly tried: (connection: Connection) => void;
}

/** A shorter rest is copied, so that it does not keep a large buffer alive. */
const VIEW_MIN = 4096;

export class PendingInput {
  readonly #options: PendingInputOptions;
  /** Connections scheduled to resume. */
  #resuming: Connection[] = [];
  /** The pending input whose start is in the read buffer, while that is framed. */
  #replayed: Buffer | undefined;

  constructor(options: PendingInputOptions) {
    this.#options = options;
  }

  /** Appends a range of the read buffer to the connection's pending input. */
  keep(connection: Connection, start: number, end: number): void {
    if (start === end) return;
    const { readBuffer } = this.#options;
    // A long pipeline is put back after each of its slices.
    const view = end - start < VIEW_MIN ? undefined : this.#replayed?.subarray(start, end);
    if (view === undefined) addLitterIfLimited(end - start);
    append(connection, view ?? copyOf(readBuffer, start, end));
    // A watched connection is read even while held, so its input needs a bound.
    if (connection.isHeld && (connection.input as Buffer).length >= readBuffer.length) connection.socket.pause();
  }

  /**
   * Resumes framing in a microtask. The caller may be inside a turn or framing another client's input, when the rings
   * and the read buffer are in use.
   */
  resume(connection: Connection): void {
    if (this.#resuming.push(connection) === 1) queueMicrotask(() => this.#resumeAll());
  }

  #resumeAll(): void {
    const connections = this.#resuming;
    this.#resuming = [];
    for (const connection of connections) this.#take(connection);
  }

  #take(connection: Connection): void {
    const { readBuffer, frame, tried } = this.#options;
    while (connection.input !== undefined && !connection.isHeld && !connection.closed) {
      const { input } = connection;
      const length = Math.min(input.length, readBuffer.length);
      connection.input = undefined;
      copyBytes(readBuffer, 0, input, 0, length);
      this.#replayed = input;
      try {
        frame(connection, length);
      } finally {
        this.#replayed = undefined;
      }
      if (length < input.length) append(connection, input.subarray(length));
    }
    tried(connection);
  }
}

function append(connection: Connection, bytes: Buffer): void {
  connection.input = connection.input === undefined ? bytes : Buffer.concat([connection.input, bytes]);
}
