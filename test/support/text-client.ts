/** A memcached text protocol client that finds reply boundaries, skipping over value data. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Signal } from './signal.js';

export class TextClient {
  readonly #socket: Socket;
  readonly #signal = new Signal();
  #received = '';
  isClosed = false;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (piece: Buffer) => {
      this.#received += piece.toString('latin1');
      this.#signal.ring();
    });
    socket.on('error', () => {});
    socket.on('close', () => {
      this.isClosed = true;
      this.#signal.ring();
    });
  }

  static async open(port: number): Promise<TextClient> {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return new TextClient(socket);
  }

  /** Sends requests and waits for `count` replies. */
  async ask(requests: string, count = 1): Promise<string> {
    this.#socket.write(requests, 'latin1');
    await this.#signal.until(() => this.isClosed || endOf(this.#received, count) >= 0);
    const end = endOf(this.#received, count);
    const reply = this.#received.slice(0, end < 0 ? undefined : end);
    this.#received = this.#received.slice(reply.length);
    return reply;
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** Returns the end of the first `count` replies, or -1 if they are incomplete. */
function endOf(text: string, count: number): number {
  let at = 0;
  for (let replies = 0; replies < count;) {
    const lineEnd = text.indexOf('\r\n', at);
    if (lineEnd < 0) return -1;
    const value = /^(VALUE \S+ \d+|VA) (\d+)/.exec(text.slice(at, lineEnd));
    at = lineEnd + 2;
    if (value !== null) at += Number(value[2]) + 2;
    if (at > text.length) return -1;
    // The reply to a `get` continues until END.
    if (value === null || value[1] === 'VA') replies++;
  }
  return at;
}
