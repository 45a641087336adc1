/** A connection for short replies whose length is not known in advance. It counts lines and matches a pattern. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** Read buffer shared by all connections. */
const READ = Buffer.allocUnsafe(64 * 1024);

export class MatchingConnection {
  readonly #socket: Socket;
  readonly #replies: RegExp;
  readonly #linesPerReply: number;
  #linesLeft = 0;
  #text = '';

  /** `reply` matches one reply and spells out each of its `\n`. */
  constructor(
    port: number,
    reply: RegExp,
    onAnswered: (connection: MatchingConnection) => void,
    onError: (error: Error) => void,
  ) {
    this.#replies = new RegExp(`^(?:${reply.source})+$`);
    this.#linesPerReply = reply.source.split('\\n').length - 1;
    const callback = (length: number): boolean => {
      const text = READ.toString('latin1', 0, length);
      for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) this.#linesLeft--;
      this.#text += text;
      if (this.#linesLeft > 0 && this.#text[0] !== '-') return true;
      if (this.#linesLeft === 0 && this.#replies.test(this.#text)) onAnswered(this);
      else onError(new Error(`a wrong reply: ${JSON.stringify(this.#text.slice(0, 100))}`));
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
    this.#linesLeft = requests * this.#linesPerReply;
    this.#socket.write(bytes);
  }

  close(): void {
    this.#socket.destroy();
  }
}
