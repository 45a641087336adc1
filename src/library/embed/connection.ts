/** The base class of the embedded client: runs any command. Each subclass adds the methods of one data type. */

import type { Reply } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { checkOptionNames } from './option-names.js';
import type { MatchOptions, WaitOptions } from './words.js';

/** See transport.ts. */
export interface Caller {
  call(words: readonly Word[], wantsBytes?: boolean): Promise<Reply>;
  wait(words: readonly Word[] | Promise<readonly Word[]>, wantsBytes: boolean, signal?: AbortSignal): Promise<Reply>;
  ready(): Promise<void>;
  readonly pending: number;
  readonly isClosed: boolean;
  close(): Promise<void>;
}

export interface BlockingOptions extends Pick<WaitOptions, 'signal'> {
  /** Returns strings as `Buffer`s. */
  readonly bytes?: boolean;
}

export class Connection implements AsyncDisposable {
  readonly #client: Caller;

  constructor(client: Caller) {
    this.#client = client;
  }

  /** Runs a command, decoding the reply's strings as text. An error reply rejects with a `ReplyError`. */
  call<T extends Reply = Reply>(...words: Word[]): Promise<T> {
    return this.#client.call(words) as Promise<T>;
  }

  /** Like `call`, but returns strings as `Buffer`s. */
  callBytes<T extends Reply = Reply>(...words: Word[]): Promise<T> {
    return this.#client.call(words, true) as Promise<T>;
  }

  /** Runs a command that may wait for keys, such as BLMOVEM, without delaying other calls. See `WaitOptions`. */
  async callBlocking<T extends Reply = Reply>(
    words: readonly Word[],
    options: BlockingOptions = {},
  ): Promise<T | null> {
    checkOptionNames(options, { bytes: true, signal: true });
    return this.#client.wait(words, options.bytes === true, options.signal) as Promise<T | null>;
  }

  /** Backpressure: resolves when there is capacity for more calls, which is at once unless many are pending. */
  ready(): Promise<void> {
    return this.#client.ready();
  }

  /** The number of unanswered calls. */
  get pending(): number {
    return this.#client.pending;
  }

  get isClosed(): boolean {
    return this.#client.isClosed;
  }

  /** Ends all waits for keys, and closes the client once all calls have been answered. */
  close(): Promise<void> {
    return this.#client.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Like `call`, for commands that may have more words than fit on the stack. */
  protected callWords<T extends Reply = Reply>(words: readonly Word[]): Promise<T> {
    return this.#client.call(words) as Promise<T>;
  }

  /** Like `callBlocking`, for words that depend on earlier replies. */
  protected wait(words: Promise<readonly Word[]>, signal: AbortSignal | undefined): Promise<Reply> {
    return this.#client.wait(words, false, signal);
  }

  /** Yields each reply of a scan. The cursor goes after `head`. */
  protected async *scanPages(
    head: readonly Word[],
    options: MatchOptions,
    tail: readonly Word[] = [],
  ): AsyncGenerator<string[], void, undefined> {
    checkOptionNames(options, { match: true, count: true });
    const { match, count } = options;
    const words = [...tail];
    if (match !== undefined) words.push('MATCH', match);
    if (count !== undefined) words.push('COUNT', count);
    let cursor = '0';
    do {
      const [next, page] = await this.call<[string, string[]]>(...head, cursor, ...words);
      yield page;
      cursor = next;
    } while (cursor !== '0');
  }
}
