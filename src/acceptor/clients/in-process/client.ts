/**
 * The in-process client, used by HTTP and by embedding programs. Each call returns a promise, and the calls of one
 * event-loop iteration are pipelined. request-writer.ts encodes them, and reply-parser.ts decodes the replies.
 *
 * Next: connection.ts in this folder.
 */

import { isUint8Array } from 'node:util/types';
import { PROTOCOL_RESP3 } from '../../../engine/layout/batch.js';
import type { Steps } from '../../scheduling/slices.js';
import type { Client } from '../client.js';
import { InProcessConnection, type InProcessParts } from './connection.js';
import { type Reply, ReplyError, ReplyParser } from './reply-parser.js';
import { RequestWriter, type Word } from './request-writer.js';

interface Call {
  resolve: (reply: Reply) => void;
  reject: (error: Error) => void;
  readonly wantsBytes: boolean;
  answered?: Promise<void>;
}

export interface InProcessClientOptions {
  readonly database?: number;
  /** The name in CLIENT LIST. */
  readonly name?: string;
  /** The client belongs to the server itself and does not count towards `maxclients`. */
  readonly isOwn?: boolean;
  /** Called with true when the first call becomes pending, and with false when none is left. */
  readonly onBusy?: (isBusy: boolean) => void;
}

/** Words encoded without yielding. Longer requests need exclusive use of a client. */
export const WORDS_AT_ONCE = 1024;
/** The queue is compacted after this many answered calls. */
const COMPACT_FROM = 1024;

const GIVEN_UP = 'UNKNOWNOUTCOME the request was not answered in time: it may be done, or still be done later';

/** Commands that don't have exactly one reply, so replies could not be matched to promises. */
const UNSUPPORTED: ReadonlySet<string> = new Set([
  ...['subscribe', 'unsubscribe', 'psubscribe', 'punsubscribe', 'ssubscribe', 'sunsubscribe'],
  ...['monitor', 'sync', 'psync', 'replconf'],
]);

export class InProcessClient {
  readonly #connection: InProcessConnection;
  readonly #writer: RequestWriter;
  readonly #onBusy: ((isBusy: boolean) => void) | undefined;
  /** Calls in order; those before `#head` have been answered. */
  #calls: (Call | undefined)[] = [];
  #head = 0;
  #onDrained: (() => void)[] = [];
  #isFull = false;
  #ended = false;
  /** The error for new calls, while the server has yet to answer some that were given up. */
  #refusal: string | undefined;
  /** Settled when the connection has ended. */
  readonly closed: Promise<void>;

  /** Throws when there are too many clients. */
  constructor(parts: InProcessParts, { database = 0, name = '', isOwn = false, onBusy }: InProcessClientOptions = {}) {
    this.#onBusy = onBusy;
    const parser = new ReplyParser({
      wantsBytes: () => this.#calls[this.#head]?.wantsBytes ?? false,
      reply: (reply) => this.#answer(reply),
      push: () => {},
    });
    const { promise, resolve: noteClosed } = Promise.withResolvers<void>();
    this.closed = promise;
    const events = {
      received: (bytes: Buffer) => parser.feed(bytes),
      drained: () => this.#drained(),
      collect: () => this.#writer.flush(),
      closed: () => {
        this.#failAll(new Error('the connection to the server has ended'));
        noteClosed();
      },
    };
    this.#connection = new InProcessConnection(parts, events, isOwn);
    this.#connection.setProtocol(PROTOCOL_RESP3);
    this.#connection.setDatabase(database);
    this.#connection.client.name = name;
    this.#connection.client.giveUp = (refusal) => this.#giveUp(refusal);
    this.#writer = new RequestWriter((bytes) => {
      if (!this.#connection.write(bytes)) this.#isFull = true;
    });
  }

  /** The server-side state of this client. */
  get identity(): Client {
    return this.#connection.client;
  }

  get isClosed(): boolean {
    return this.#connection.isClosed || this.#ended;
  }

  /** Whether new calls are refused, because they would wait behind some that were given up. */
  get isStuck(): boolean {
    return this.#refusal !== undefined;
  }

  /** Calls that have not been answered. */
  get pending(): number {
    return this.#calls.length - this.#head;
  }

  /**
   * Runs a command. Rejects with a `ReplyError` on an error reply. With `wantsBytes`, bulk strings are returned as
   * `Buffer`s. Buffers in `words` must not change until the reply arrives.
   */
  call(words: readonly Word[], wantsBytes = false): Promise<Reply> {
    const problem = this.problemOf(words);
    if (problem !== undefined) return Promise.reject(problem);
    return new Promise((resolve, reject) => this.#send(words, { resolve, reject, wantsBytes }));
  }

  /** Like `Promise.all` of two calls that want bytes, but with one promise. The commands are not checked. */
  callBoth(first: readonly Word[], second: readonly Word[]): Promise<[Reply, Reply]> {
    if (this.isClosed || this.isStuck) return Promise.reject(this.#refusalOf(first));
    return new Promise((resolve, reject) => {
      let earlier: Reply = null;
      const keep = (reply: Reply): void => {
        earlier = reply;
      };
      this.#send(first, { resolve: keep, reject, wantsBytes: true });
      this.#send(second, { resolve: (reply) => resolve([earlier, reply]), reject, wantsBytes: true });
    });
  }

  #send(words: readonly Word[], call: Call): void {
    if (this.#calls.push(call) === 1) this.#onBusy?.(true);
    this.#writer.add(words);
    this.#connection.expectInput();
  }

  /** Like `call`, but encodes in slices, for very many calls or words. */
  *callEach(requests: readonly (readonly Word[])[], wantsBytes: boolean): Steps<readonly Promise<Reply>[]> {
    const replies: Promise<Reply>[] = [];
    for (const words of requests) {
      const problem = this.#refusalOf(words);
      if (problem !== undefined) throw problem;
      const reply = new Promise<Reply>((resolve, reject) => this.#calls.push({ resolve, reject, wantsBytes }));
      // Avoid an unhandled rejection before the caller receives the promise.
      reply.catch(() => {});
      replies.push(reply);
      this.#writer.begin(words.length);
      for (const [i, word] of words.entries()) {
        this.#writer.word(word);
        if (i % WORDS_AT_ONCE === WORDS_AT_ONCE - 1) yield;
      }
      this.#connection.expectInput();
      yield;
    }
    return replies;
  }

  protected problemOf(words: readonly Word[]): Error | undefined {
    // Callers may be untyped JavaScript.
    for (const word of words) {
      const type = typeof word;
      if (type === 'string' || type === 'number' || type === 'bigint' || isUint8Array(word)) continue;
      return new TypeError('the words of a command are strings, numbers and bytes');
    }
    return this.#refusalOf(words);
  }

  #refusalOf(words: readonly Word[]): Error | undefined {
    if (this.isClosed) return new Error('the client is closed');
    if (this.#refusal !== undefined) return new ReplyError(this.#refusal);
    if (words.length === 0) return new TypeError('a call needs the name of a command');
    const name = String(words[0]).toLowerCase();
    const isMute = name === 'client' && String(words[1]).toLowerCase() === 'reply';
    if (!isMute && !UNSUPPORTED.has(name)) return undefined;
    return new Error(`${isMute ? 'client reply' : name} is not possible within the process`);
  }

  /** Backpressure: resolves when the connection can accept more calls. */
  ready(): Promise<void> {
    if (!this.#isFull || this.isClosed || this.isStuck) return Promise.resolve();
    return new Promise((resolve) => this.#onDrained.push(resolve));
  }

  /** Resolves when the calls made so far have been answered or have failed. */
  protected answered(): Promise<void> {
    const last = this.#calls.at(-1);
    if (last === undefined || this.isStuck) return Promise.resolve();
    last.answered ??= new Promise((done) => {
      const { resolve, reject } = last;
      last.resolve = (reply) => done(resolve(reply));
      last.reject = (error) => done(reject(error));
    });
    return last.answered;
  }

  #drained(): void {
    this.#isFull = false;
    for (const go of this.#onDrained.splice(0)) go();
  }

  #answer(reply: Reply): void {
    const call = this.#calls[this.#head];
    if (call === undefined) return;
    this.#calls[this.#head++] = undefined;
    if (this.#head === this.#calls.length) {
      this.#calls = [];
      this.#head = 0;
      this.#refusal = undefined;
      this.#onBusy?.(false);
    } else if (this.#head === COMPACT_FROM) {
      this.#calls = this.#calls.slice(this.#head);
      this.#head = 0;
    }
    if (reply instanceof ReplyError) call.reject(reply);
    else call.resolve(reply);
  }

  /** The calls keep their places, so that their late replies are matched and dropped. */
  #giveUp(refusal: string): void {
    if (this.pending === 0 || this.isStuck) return;
    this.#refusal = refusal;
    for (const call of this.#calls) call?.reject(new ReplyError(GIVEN_UP));
    this.#drained();
  }

  #failAll(error: Error): void {
    const calls = this.#calls.slice(this.#head);
    this.#calls = [];
    this.#head = 0;
    if (calls.length !== 0) this.#onBusy?.(false);
    for (const call of calls) call?.reject(error);
    this.#drained();
  }

  /** Ends the connection when all calls have been answered. */
  close(): Promise<void> {
    if (!this.#ended) {
      this.#ended = true;
      this.#writer.flush();
      this.#connection.end();
    }
    return this.closed;
  }
}
