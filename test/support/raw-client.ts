/** A TCP client that can send arbitrary bytes and buffers the RESP replies. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectSecurely } from 'node:tls';
import { type Reply, ReplyError, ReplyReader } from './reply-reader.js';
import { soon } from './wait.js';

export type Word = string | number | Buffer;

export function request(...words: Word[]): Buffer {
  return requestOf(words);
}

/** The bytes of a request, of any number of words. */
function requestOf(words: readonly Word[]): Buffer {
  const parts: Buffer[] = [];
  let text = `*${words.length}\r\n`;
  for (const word of words) {
    if (Buffer.isBuffer(word)) {
      parts.push(Buffer.from(`${text}$${word.length}\r\n`), word);
      text = '\r\n';
    } else text += `$${Buffer.byteLength(String(word))}\r\n${word}\r\n`;
  }
  return parts.length === 0 ? Buffer.from(text) : Buffer.concat([...parts, Buffer.from(text)]);
}

/** Converts a reply for comparison: bulk strings become text, and errors get a leading dash. */
export function plain(reply: Reply | undefined): unknown {
  if (Buffer.isBuffer(reply)) return reply.toString();
  if (reply instanceof ReplyError) return `-${reply.text}`;
  return Array.isArray(reply) ? reply.map(plain) : reply;
}

export class RawClient {
  readonly socket: Socket;
  readonly #reader = new ReplyReader();
  #replies: Reply[] = [];
  #failure: unknown;
  #wake: (() => void) | undefined;
  /** Total replies and bytes received. */
  received = 0;
  receivedBytes = 0;
  isClosed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    socket.on('error', () => {});
    socket.on('close', () => {
      this.isClosed = true;
      this.#wake?.();
    });
  }

  static async open(portOrPath: number | string, host = '127.0.0.1'): Promise<RawClient> {
    const socket = typeof portOrPath === 'string' ? connect(portOrPath) : connect(portOrPath, host);
    const client = new RawClient(socket);
    await once(socket, 'connect');
    return client;
  }

  /** Connects over TLS, by default to the loopback address. */
  static async openSecure(options: ConnectionOptions): Promise<RawClient> {
    const socket = connectSecurely({ host: '127.0.0.1', ...options });
    const client = new RawClient(socket);
    await once(socket, 'secureConnect');
    return client;
  }

  #take(chunk: Buffer): void {
    this.receivedBytes += chunk.length;
    try {
      const replies = this.#reader.add(chunk);
      this.received += replies.length;
      for (const reply of replies) this.#replies.push(reply);
    } catch (error) {
      this.#failure = error;
    }
    this.#wake?.();
  }

  send(bytes: Buffer | string): void {
    this.socket.write(bytes);
  }

  /** Whether an incomplete reply is buffered. */
  get isAmidReply(): boolean {
    return this.#reader.isAmidReply;
  }

  /** Waits for the next `count` replies. */
  async replies(count: number): Promise<Reply[]> {
    const arrival = this.#until(() => this.#replies.length >= count || this.isClosed);
    await soon(arrival, undefined, `after ${this.received} replies`);
    if (this.#replies.length < count) {
      const last = String(plain(this.#replies.at(-1))).slice(0, 200);
      throw new Error(`closed after ${this.#replies.length} of ${count} replies, the last one ${last}`);
    }
    return this.#replies.splice(0, count);
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      if (this.#failure !== undefined) throw this.#failure;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async reply(): Promise<Reply> {
    return (await this.replies(1))[0] as Reply;
  }

  /** Sends a request and returns its reply, as `plain` shows it. */
  call(...words: Word[]): Promise<unknown> {
    return this.callWith(words);
  }

  async callWith(words: readonly Word[]): Promise<unknown> {
    this.send(requestOf(words));
    return plain(await this.reply());
  }

  /** Waits until the server has closed the connection; returns the replies that were left. */
  async closed(): Promise<unknown[]> {
    await soon(this.#until(() => this.isClosed));
    return this.#replies.splice(0).map(plain);
  }

  close(): void {
    this.socket.destroy();
  }
}
