/** A TCP connection that collects replies as raw bytes. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { splitReplies } from '../../support/resp.js';
import { waitFor } from '../../support/wait.js';

export class ReplySocket {
  readonly #socket: Socket;
  #replies: Buffer[] = [];
  /** The start of an incomplete reply. */
  #rest: Buffer = Buffer.alloc(0);

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => {
      const { replies, rest } = splitReplies(Buffer.concat([this.#rest, chunk]));
      this.#replies.push(...replies);
      this.#rest = rest;
    });
    // `until` reports the closed socket.
    socket.on('error', () => {});
  }

  static async open(port: number): Promise<ReplySocket> {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return new ReplySocket(socket);
  }

  send(bytes: Buffer): void {
    this.#socket.write(bytes);
  }

  /** Waits until `count` replies are buffered. */
  async until(count: number): Promise<void> {
    await waitFor(() => this.#replies.length >= count || this.#socket.closed);
    if (this.#replies.length < count) throw new Error(`closed after ${this.#replies.length} of ${count} replies`);
  }

  takeReplies(): Buffer[] {
    return this.#replies.splice(0);
  }

  close(): void {
    this.#socket.destroy();
  }
}
