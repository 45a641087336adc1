/**
 * The RESP client of all tools: pipelined, with backpressure. Whatever the other side sends or a callback throws ends
 * the link, and rejects the caller's wait.
 */
import { connect, type Socket } from 'node:net';
import { type Reply, ReplyError, ReplyParser } from '../../acceptor/clients/in-process/reply-parser.js';
import { RequestWriter, type Word } from '../../acceptor/clients/in-process/request-writer.js';
import { bytesOfText } from '../../config/text/byte-text.js';
import type { Dialer } from '../shared/dialer.js';
import { type Address, hasLogin } from './address.js';
import { foreignProtocol, refusal, socketFailure, TransientError, unexpectedReply } from './link-errors.js';

/** The number of requests in flight above which the sender must wait. */
const MAX_IN_FLIGHT = 4096;
const SILENCE_MS = 60_000;

const WRONG_PORT_HINT = ' before any answer: is this the Redis port, and does it need rediss://?';

const isOk = (reply: Reply): boolean => reply === 'OK';
/** What `call` accepts for the commands whose replies the tools rely on. */
const EXPECTED = new Map<Word | undefined, (reply: Reply) => boolean>([
  ['PING', (reply) => reply === 'PONG'],
  ['AUTH', isOk],
  ['SELECT', isOk],
  ['FLUSHALL', isOk],
  ['DBSIZE', Number.isInteger],
  ['INFO', (reply) => Buffer.isBuffer(reply) && /^\s*($|#|\w+:)/.test(String(reply))],
  ['SCAN', (reply) => Array.isArray(reply) && /^\d+$/.test(String(reply[0])) && Array.isArray(reply[1])],
]);

type OnReply = (reply: Reply) => void;

/** A callback and the number of replies that it still expects. */
interface Waiting {
  readonly onReply: OnReply;
  left: number;
}

export function loginOf({ user, password }: Address): Word[] {
  return ['AUTH', ...(user === '' ? [] : [bytesOfText(user)]), bytesOfText(password)];
}

/** `dialer` is for addresses with TLS. */
export function dial({ host, port, isSecure }: Address, dialer: Dialer): Socket {
  return isSecure ? dialer.dial({ host, port }) : connect(port, host);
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
  #hasHeard = false;
  /** `host:port` */
  readonly name: string;

  /** Only connects. `open` also logs in, and checks that the server answers. */
  constructor(address: Address, dialer: Dialer, silenceMs = SILENCE_MS) {
    this.name = `${address.host}:${address.port}`;
    this.#socket = dial(address, dialer);
    this.#socket.setNoDelay(true);
    this.#writer = new RequestWriter((bytes) => this.#socket.write(bytes));
    const parser = new ReplyParser({ wantsBytes: () => true, reply: (reply) => this.#onReply(reply), push: () => {} });
    this.#socket.on('data', (chunk: Buffer) => this.#read(parser, chunk));
    this.#socket.on('error', (error) => this.#fail(socketFailure(this.name, error)));
    this.#socket.on('close', () => this.#lose(`the connection was closed${this.#hasHeard ? '' : WRONG_PORT_HINT}`));
    this.#socket.on('drain', () => this.#wake());
    this.#socket.on('timeout', () => {
      if (this.#pending !== 0) this.#lose('no answer');
    });
    this.allowSilence(silenceMs);
  }

  static async open(address: Address, dialer: Dialer): Promise<Link> {
    const link = new Link(address, dialer);
    try {
      await link.logIn(address);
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

  async logIn(address: Address): Promise<void> {
    if (hasLogin(address)) await this.call(...loginOf(address));
  }

  /** Sets how long the server may say nothing while it owes a reply. 0 means no limit. */
  allowSilence(ms: number): void {
    this.#socket.setTimeout(ms);
  }

  #read(parser: ReplyParser, chunk: Buffer): void {
    this.#hasHeard = true;
    try {
      parser.feed(chunk);
    } catch {
      this.#fail(foreignProtocol(this.name, chunk.toString('latin1')));
    }
  }

  #onReply(reply: Reply): void {
    if (this.#failure !== undefined) return;
    const waiting = this.#waiting[this.#first];
    if (waiting === undefined) {
      this.#fail(new Error(`${this.name}: an answer came that nobody has asked for`));
      return;
    }
    this.#pending--;
    try {
      waiting.onReply(reply);
    } catch (error) {
      this.#fail(error as Error);
    }
    if (--waiting.left === 0 && (++this.#first === this.#waiting.length || this.#first === MAX_IN_FLIGHT)) {
      this.#waiting.splice(0, this.#first);
      this.#first = 0;
    }
    this.#wake();
  }

  #lose(reason: string): void {
    this.#fail(new TransientError(`${this.name}: ${reason}`));
  }

  #fail(error: Error): void {
    this.#failure ??= error;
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

  /** Sends a request and waits for its reply. An error rejects, and so does a reply of the wrong kind. */
  async call(...words: Word[]): Promise<Reply> {
    const [reply = null] = await this.callAll([words]);
    if (reply instanceof ReplyError) throw refusal(this.name, reply);
    if (EXPECTED.get(words[0])?.(reply) === false) throw unexpectedReply(this.name, String(words[0]), reply);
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
