/**
 * The connections of one embedded client. Ordinary calls share one. A call that may wait gets another to itself, so it
 * delays no other call.
 */

import { InProcessClient, type InProcessClientOptions } from '../../acceptor/clients/in-process/client.js';
import type { InProcessParts } from '../../acceptor/clients/in-process/connection.js';
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { transactionOutcome } from '../../acceptor/clients/in-process/transaction.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { Command } from '../../config/commands/table.js';

type Parts = InProcessParts & ClientParts & { readonly isStopping: () => boolean };

/** Connections kept for later waits. */
const IDLE_MAX = 8;
/** Commands that MULTI does not queue. */
const UNQUEUED: ReadonlySet<string> = new Set(['multi', 'exec', 'discard', 'watch', 'reset', 'quit']);

export class Transport extends InProcessClient {
  readonly #server: Parts;
  readonly #multi: Command;
  readonly #options: InProcessClientOptions;
  readonly #idle: InProcessClient[] = [];
  /** The connections that are in use, each with its call's signal. */
  readonly #waiting = new Map<InProcessClient, AbortSignal | undefined>();
  /** Waits per signal. They share one listener, since Node.js warns about more than ten. */
  readonly #signals = new Map<AbortSignal, number>();

  constructor(server: Parts, multi: Command, options: InProcessClientOptions) {
    super(server, options);
    this.#server = server;
    this.#multi = multi;
    this.#options = options;
    // CLIENT KILL and QUIT end the waits too.
    void this.closed.then(() => this.close());
  }

  override get pending(): number {
    return super.pending + this.#waiting.size;
  }

  get #isClosing(): boolean {
    return this.isClosed || this.#server.isStopping();
  }

  /** Runs a blocking command after the earlier ordinary calls. Null on timeout, or when the client or server closes. */
  async wait(
    words: readonly Word[] | Promise<readonly Word[]>,
    wantsBytes: boolean,
    signal?: AbortSignal,
  ): Promise<Reply> {
    const wasClosed = this.#isClosing;
    const [request] = await Promise.all([words, this.answered()]);
    signal?.throwIfAborted();
    // Null here would make a consumer's loop spin without ever yielding to the event loop.
    if (wasClosed) throw new Error('the client is closed');
    if (this.#isClosing) return null;
    const connection = this.#take(signal);
    try {
      const reply = await connection.call(request, wantsBytes);
      // An element that was taken before the abort must reach the caller.
      if (reply === null) signal?.throwIfAborted();
      return reply;
    } catch (error) {
      if (error instanceof ReplyError || !this.#server.isStopping()) throw error;
      return null;
    } finally {
      this.#release(connection, signal);
    }
  }

  /** Sends MULTI, the requests and EXEC together. Null if a watched key has changed. */
  async callAtomically(requests: readonly (readonly Word[])[], wantsBytes: boolean): Promise<Reply[] | null> {
    for (const words of requests) {
      const problem = this.problemOf(words);
      if (problem !== undefined) throw problem;
      if (UNQUEUED.has(String(words[0]).toLowerCase())) throw new TypeError(`${words[0]} cannot be in a transaction`);
    }
    // After a refused MULTI, the commands would run one by one.
    const refusal = this.#server.access.refusal(this.identity.connection, this.#multi, []);
    if (refusal !== undefined) throw new ReplyError(refusal.text);
    return transactionOutcome([['MULTI'], ...requests, ['EXEC']].map((words) => this.call(words, wantsBytes)));
  }

  /** Opens another transport once the earlier calls are answered. The caller closes it. */
  async fork(): Promise<Transport> {
    await this.answered();
    if (this.#isClosing) throw new Error('the client is closed');
    const other = new Transport(this.#server, this.#multi, this.#options);
    this.#shareState(other);
    return other;
  }

  /** Gives a connection the database and user that the main one has now. */
  #shareState({ identity: { connection } }: InProcessClient): void {
    const { acceptor, access } = this.#server;
    const main = this.identity.connection;
    acceptor.records.setDatabase(connection, acceptor.records.database(main));
    if (main.user !== undefined) access.attach(connection, main.user);
  }

  #take(signal: AbortSignal | undefined): InProcessClient {
    while (this.#idle.at(-1)?.isClosed) this.#idle.pop();
    const taken = this.#idle.pop() ?? new InProcessClient(this.#server, this.#options);
    this.#shareState(taken);
    taken.identity.mayBlock = true;
    this.#waiting.set(taken, signal);
    if (signal !== undefined) this.#countWait(signal, 1);
    return taken;
  }

  #release(connection: InProcessClient, signal: AbortSignal | undefined): void {
    this.#waiting.delete(connection);
    if (signal !== undefined) this.#countWait(signal, -1);
    if (this.isClosed || this.#idle.length === IDLE_MAX) void connection.close();
    else this.#idle.push(connection);
  }

  #countWait(signal: AbortSignal, change: number): void {
    const waits = (this.#signals.get(signal) ?? 0) + change;
    if (waits === 0) {
      this.#signals.delete(signal);
      signal.removeEventListener('abort', this.#onAbort);
    } else {
      this.#signals.set(signal, waits);
      signal.addEventListener('abort', this.#onAbort);
    }
  }

  readonly #onAbort = (): void => {
    for (const [{ identity }, signal] of this.#waiting) if (signal?.aborted) this.#server.blocked.forbid(identity);
  };

  override async close(): Promise<void> {
    const others = [...this.#waiting.keys(), ...this.#idle.splice(0)];
    for (const { identity } of [this, ...others]) this.#server.blocked.forbid(identity);
    await Promise.all([super.close(), ...others.map((connection) => connection.close())]);
  }
}
