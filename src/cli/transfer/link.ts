/** A pipelined RESP connection with backpressure. */
import { connect, type Socket } from 'node:net';
import { type Reply, ReplyError, ReplyParser } from '../../clients/in-process/reply-parser.js';
import { RequestWriter, type Word } from '../../clients/in-process/request-writer.js';
import { bytesOfText } from '../../config/text/byte-text.js';
import { connectionFailure } from '../../load/worker/connection-failure.js';
import type { Dialer } from '../../load/worker/dialer.js';
import { type Address, hasLogin } from './address.js';

/** The number of requests in flight above which the sender must wait. */
const MAX_IN_FLIGHT = 4096;
const SILENCE_MS = 60_000;

type OnReply = (reply: Reply) => void;

/** A callback and the number of replies that it still expects. */
interface Waiting {
  readonly onReply: OnReply;
  left: number;
}

export function loginOf({ user, password }: Address): Word[] {
  return ['AUTH', ...(user === '' ? [] : [bytesOfText(user)]), bytesOfText(password)];
}

export class Link {
  readonly #socket: Socket;
  readonly #writer: RequestWriter;
  readonly #waiting: Waiting[] = [];
  #first = 0;
  /** Requests that have not been answered. */
  #pending = 0;
  #wake = () => {};
  #failure: Error | undefined;
  /** `host:port` */
  readonly name: string;

  private constructor({ host, port, isSecure }: Address, dialer: Dialer) {
    this.name = `${host}:${port}`;
    this.#socket = isSecure ? dialer.dial({ host, port }) : connect(port, host);
    this.#socket.setNoDelay(true);
    this.#writer = new RequestWriter((bytes) => this.#socket.write(bytes));
    const parser = new ReplyParser({ wantsBytes: () => true, reply: (reply) => this.#onReply(reply), push: () => {} });
    this.#socket.on('data', (chunk) => parser.feed(chunk));
    this.#socket.on('error', (error) => this.#fail(connectionFailure(error)));
    this.#socket.on('close', () => this.#fail('the connection was closed'));
    this.#socket.on('drain', () => this.#wake());
    this.#socket.setTimeout(SILENCE_MS, () => {
      if (this.#pending !== 0) this.#fail('no answer');
    });
  }

  /** `dialer` is for addresses with TLS. */
  static async open(address: Address, dialer: Dialer): Promise<Link> {
    const link = new Link(address, dialer);
    try {
      if (hasLogin(address)) await link.call(...loginOf(address));
      // Detect an authentication failure before sending bulk data.
      await link.call('PING');
    } catch (error) {
      link.close();
      throw error;
    }
    return link;
  }

  /** Opens a link for the duration of `use`. */
  static async use<T>(address: Address, dialer: Dialer, use: (link: Link) => Promise<T>): Promise<T> {
    const link = await Link.open(address, dialer);
    try {
      return await use(link);
    } finally {
      link.close();
    }
  }

  #onReply(reply: Reply): void {
    const waiting = this.#waiting[this.#first];
    if (waiting === undefined) {
      this.#fail('an answer came that nobody has asked for');
      return;
    }
    this.#pending--;
    waiting.onReply(reply);
    if (--waiting.left === 0 && (++this.#first === this.#waiting.length || this.#first === MAX_IN_FLIGHT)) {
      this.#waiting.splice(0, this.#first);
      this.#first = 0;
    }
    this.#wake();
  }

  #fail(reason: string): void {
    this.#failure ??= new Error(`${this.name}: ${reason}`);
    this.#socket.destroy();
    this.#wake();
  }

  /** Queues a request. Long arguments are not copied, and must not change until `onReply` is called. */
  send(words: readonly Word[], onReply: OnReply): void {
    this.#waiting.push({ onReply, left: 1 });
    this.#pending++;
    this.#writer.add(words);
  }

  /** Sends `count` encoded requests. The buffer must not change until they are answered. */
  sendMany(requests: Uint8Array, count: number, onReply: OnReply): void {
    if (count === 0) return;
    this.#waiting.push({ onReply, left: count });
    this.#pending += count;
    this.#writer.flush();
    this.#socket.write(requests);
  }

  /** Resolves when more requests may be sent. Rejects if the connection is lost. */
  async waitForCapacity(most = MAX_IN_FLIGHT): Promise<void> {
    if (this.#pending > most || most === 0) this.#writer.flush();
    while (this.#failure === undefined && (this.#pending > most || this.#socket.writableNeedDrain)) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Resolves when all requests have been answered. */
  async answered(): Promise<void> {
    await this.waitForCapacity(0);
  }

  /** Pipelines requests and resolves to their replies, errors included. */
  async callAll(requests: readonly (readonly Word[])[]): Promise<Reply[]> {
    const replies: Reply[] = [];
    for (const words of requests) this.send(words, (reply) => replies.push(reply));
    await this.answered();
    return replies;
  }

  /** Sends a request and waits for its reply. An error rejects. */
  async call(...words: Word[]): Promise<Reply> {
    let answer: Reply = null;
    this.send(words, (reply) => {
      answer = reply;
    });
    await this.answered();
    // The compiler does not see the assignment in the callback.
    const reply = answer as Reply;
    if (reply instanceof ReplyError) throw new Error(`${this.name}: ${reply.message}`);
    return reply;
  }

  /** The fields of a section of INFO. */
  async info(section: string): Promise<ReadonlyMap<string, string>> {
    const fields = String(await this.call('INFO', section)).matchAll(/^(\w+):(.*)$/gm);
    return new Map(Array.from(fields, ([, name = '', value = '']) => [name, value]));
  }

  close(): void {
    this.#socket.destroy();
  }
}
