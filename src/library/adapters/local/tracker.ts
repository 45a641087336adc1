/**
 * A connection with CLIENT TRACKING, on which replies and invalidations arrive in order. The application's client cannot
 * be that: ioredis drops these pushes, node-redis 4 has no RESP3, and behind a load balancer REDIRECT would name a client
 * of another node. It never reconnects, and does not keep the process alive.
 */
import type { Socket } from 'node:net';
import { type Reply, ReplyParser } from '../../../acceptor/clients/in-process/reply-parser.js';
import { RequestWriter } from '../../../acceptor/clients/in-process/request-writer.js';
import { Fifo } from '../../../base/fifo.js';
import type { Endpoint } from './endpoint.js';

export interface TrackerEvents {
  /** Null means all keys. */
  invalidated(keys: readonly string[] | null): void;
  /** Without an error if it was meant to end. */
  closed(error: Error | undefined): void;
}

type OnReply = (reply: Reply | Error) => void;

export class Tracker {
  isReady = false;
  readonly #socket: Socket;
  readonly #endpoint: Endpoint;
  readonly #events: TrackerEvents;
  readonly #waiting = new Fifo<OnReply>();
  readonly #writer = new RequestWriter((bytes) => this.#socket.write(bytes));
  readonly #onClientChange = (): void => this.close();
  #isFlushDue = false;
  #isClosed = false;
  #silentMs = 0;

  constructor(endpoint: Endpoint, events: TrackerEvents) {
    this.#endpoint = endpoint;
    this.#events = events;
    const parser = new ReplyParser({
      wantsBytes: () => false,
      reply: (reply) => this.#waiting.shift()?.(reply),
      push: ([kind, keys]) => kind === 'invalidate' && events.invalidated(keys as string[] | null),
    });
    this.#socket = endpoint.connect().setNoDelay().unref();
    this.#socket.on('error', (error) => this.close(error));
    this.#socket.on('close', () => this.close(new Error('the server has closed it')));
    this.#socket.on('data', (bytes: Buffer) => {
      this.#silentMs = 0;
      try {
        parser.feed(bytes);
      } catch (error) {
        this.close(error as Error);
      }
    });
    endpoint.watchers.add(this.#onClientChange);
    this.#greet(endpoint);
  }

  #greet({ username, password, database }: Endpoint): void {
    const login = username || password ? ['AUTH', username || 'default', password ?? ''] : [];
    this.require(['HELLO', '3', ...login, 'SETNAME', 'ringshard-local-cache']);
    if (database !== '0') this.require(['SELECT', database]);
    this.require(['CLIENT', 'TRACKING', 'ON'], () => {
      this.isReady = true;
    });
  }

  /** `onReply` runs before any later invalidation, which the reaction to a promise would not. */
  send(words: readonly string[], onReply: OnReply): void {
    this.#writer.add(words);
    this.#waiting.push(onReply);
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    process.nextTick(() => {
      this.#isFlushDue = false;
      this.#writer.flush();
    });
  }

  /** Sends a command whose failure ends the connection. */
  require(words: readonly string[], onSuccess?: () => void): void {
    this.send(words, (reply) => (reply instanceof Error ? this.close(reply) : onSuccess?.()));
  }

  /** Call it every `stepMs`. */
  checkSilence(stepMs: number, limitMs: number): void {
    this.#silentMs = this.#waiting.size === 0 ? 0 : this.#silentMs + stepMs;
    if (this.#silentMs > limitMs) this.close(new Error(`the server has been silent for ${limitMs} ms`));
  }

  close(error?: Error): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.isReady = false;
    this.#socket.destroy();
    this.#endpoint.watchers.delete(this.#onClientChange);
    this.#events.closed(error);
    const ended = error ?? new Error('the connection has ended');
    while (this.#waiting.size !== 0) this.#waiting.shift()?.(ended);
  }
}
