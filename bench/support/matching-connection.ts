/** A connection for short replies whose length is not known in advance. It matches them with a pattern. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** Read buffer shared by all connections. */
const READ = Buffer.allocUnsafe(64 * 1024);

export class MatchingConnection {
  readonly #socket: Socket;
  readonly #reply: RegExp;
  /** Matches exactly `#requests` replies. */
  #replies = /^$/;
  #requests = 0;
  #text = '';

  /** `reply` matches one reply and spells out each of its `\n`. */
  constructor(
    port: number,
    reply: RegExp,
    onAnswered: (connection: MatchingConnection) => void,
    onError: (error: Error) => void,
  ) {
    this.#reply = reply;
    const linesPerReply = reply.source.split('\\n').length - 1;
    const callback = (length: number): boolean => {
      this.#text += READ.toString('latin1', 0, length);
      const text = this.#text;
      // A mismatch is an error once all lines are there.
      if (this.#replies.test(text)) onAnswered(this);
      else if (text[0] === '-' || text.split('\n').length > this.#requests * linesPerReply)
        onError(new Error(`a wrong reply: ${JSON.stringify(text.slice(0, 100))}`));
      return true;
    };
    this.#socket = connect({ port, host: '127.0.0.1', noDelay: true, onread: { buffer: READ, callback } });
    this.#socket.once('connect', () => this.#socket.on('error', onError));
    this.#socket.on('end', () => onError(new Error('the server has closed a connection')));
  }

  async opened(): Promise<this> {
    await once(this.#socket, 'connect');
    return this;
  }

  send(bytes: Uint8Array, requests: number): void {
    this.#text = '';
    if (requests !== this.#requests) this.#replies = new RegExp(`^(?:${this.#reply.source}){${requests}}$`);
    this.#requests = requests;
    this.#socket.write(bytes);
  }

  close(): void {
    this.#socket.destroy();
  }
}
