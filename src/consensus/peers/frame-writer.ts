/**
 * Writes batches to a socket in order. A long frame is summed and written in steps: the checksum or encryption of
 * hundreds of megabytes at once would stop this thread for longer than an election timeout.
 */
import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { PlainSocket } from '../../base/socket/plain-socket.js';
import { type FrameBatch, piecesOf, STEP_BYTES } from './frame-batch.js';

export class FrameWriter {
  readonly #socket: Writable;
  /** The socket, or a shorter way to it. */
  #output: Writable | PlainSocket;
  /** The first one is being written in steps. */
  readonly #waiting: FrameBatch[] = [];
  #waitingBytes = 0;

  constructor(socket: Writable) {
    this.#socket = socket;
    this.#output = socket;
  }

  /** Bypasses the stream from now on. Only for a connected TCP socket without TLS. */
  writeDirectly(): void {
    if (this.queuedBytes === 0) this.#output = new PlainSocket(this.#socket as Socket);
  }

  /** Bytes not yet accepted by the kernel. A batch that is written in steps counts whole until its end. */
  get queuedBytes(): number {
    return this.#waitingBytes + this.#output.writableLength;
  }

  write(batch: FrameBatch): void {
    if (this.#waiting.length === 0 && batch.isSummed) {
      this.#writeWhole(batch);
      return;
    }
    this.#waitingBytes += batch.bytes;
    if (this.#waiting.push(batch) === 1) void this.#writeWaiting();
  }

  /** In one system call, if possible. */
  #writeWhole({ chunks }: FrameBatch): void {
    const socket = this.#output;
    if (chunks.length === 1) {
      socket.write(chunks[0] as Uint8Array);
      return;
    }
    socket.cork();
    for (const chunk of chunks) socket.write(chunk);
    socket.uncork();
  }

  async #writeWaiting(): Promise<void> {
    for (let batch = this.#waiting[0]; batch !== undefined && this.#socket.writable; batch = this.#waiting[0]) {
      if (batch.isSummed) this.#writeWhole(batch);
      else await this.#writeInSteps(batch);
      this.#waitingBytes -= batch.bytes;
      this.#waiting.shift();
    }
  }

  async #writeInSteps(batch: FrameBatch): Promise<void> {
    const socket = this.#output;
    for (const _ of batch.sum()) await nextTurn();
    let bytes = 0;
    for (const piece of piecesOf(batch.chunks)) {
      if (!this.#socket.writable) return;
      bytes += piece.byteLength;
      if (bytes < STEP_BYTES) {
        socket.write(piece);
        continue;
      }
      bytes = 0;
      // A write that the kernel takes at once calls back before any timer or other socket has had its turn.
      await Promise.all([new Promise<void>((written) => socket.write(piece, () => written())), nextTurn()]);
    }
  }
}
