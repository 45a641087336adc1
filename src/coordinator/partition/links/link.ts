/** Requests and replies on one connection to another node. */
import type { Socket } from 'node:net';
import { type Reply, ReplyError, ReplyParser } from '../../../acceptor/clients/in-process/reply-parser.js';
import { RequestWriter, type Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { abort, NoAnswer, ticketOf } from './dial.js';

export interface CallOptions {
  /** Without a reply by then, the link is closed. */
  readonly timeoutMs?: number;
  /** Returns bulk strings as Buffers. */
  readonly wantsBytes?: boolean;
}

interface Call {
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
  readonly wantsBytes: boolean;
}

const TIMEOUT_MS = 10_000;

export class Link {
  readonly #socket: Socket;
  readonly #writer: RequestWriter;
  readonly #calls: Call[] = [];
  #failure: Error | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#writer = new RequestWriter((bytes) => socket.write(bytes));
    const parser = new ReplyParser({
      wantsBytes: () => this.#calls[0]?.wantsBytes === true,
      reply: (reply) => this.#answer(reply),
      push: () => {},
    });
    socket.on('data', (bytes: Buffer) => {
      try {
        parser.feed(bytes);
      } catch (error) {
        socket.destroy(error as Error);
      }
    });
    socket.on('close', () => {
      const error = this.#failure ?? socket.errored ?? new Error('the connection was closed');
      while (this.#calls.length !== 0) this.#take()?.reject(error);
    });
    socket.unref();
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  get ticket(): string {
    return ticketOf(this.#socket);
  }

  get isWaiting(): boolean {
    return this.#calls.length !== 0;
  }

  /** Rejects with a ReplyError for an error reply. After any other error, the request may or may not have run. */
  call(words: readonly Word[], { timeoutMs = TIMEOUT_MS, wantsBytes = false }: CallOptions = {}): Promise<Reply> {
    if (this.isClosed) return Promise.reject(new Error('the connection was closed'));
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => this.giveUp(), timeoutMs).unref();
      this.#calls.push({ resolve, reject, timer, wantsBytes });
      this.#socket.cork();
      this.#writer.add(words);
      this.#writer.flush();
      this.#socket.uncork();
    });
  }

  #take(): Call | undefined {
    const call = this.#calls.shift();
    clearTimeout(call?.timer);
    return call;
  }

  #answer(reply: Reply): void {
    const call = this.#take();
    if (reply instanceof ReplyError) call?.reject(reply);
    else call?.resolve(reply);
  }

  /** Closes the link because its node does not answer. */
  giveUp(): void {
    this.#failure = new NoAnswer(true);
    abort(this.#socket);
  }

  close(): void {
    this.#socket.destroy();
  }
}
