/**
 * The connections of one embedded client. Ordinary calls share one. A call that may wait gets another to itself, so it
 * delays no other call.
 */
import type { ClientParts } from '../acceptor/clients/parts.js';
import { InProcessClient, type InProcessClientOptions } from '../acceptor/in-process/client.js';
import type { InProcessParts } from '../acceptor/in-process/connection.js';
import { type Reply, ReplyError } from '../acceptor/in-process/reply-parser.js';
import type { Word } from '../acceptor/in-process/request-writer.js';

type Parts = InProcessParts & ClientParts & { readonly isStopping: () => boolean };

/** Connections kept for later waits. */
const IDLE_MAX = 8;

export class Transport extends InProcessClient {
  readonly #server: Parts;
  readonly #options: InProcessClientOptions;
  readonly #idle: InProcessClient[] = [];
  /** The connections that are in use, each with its call's signal. */
  readonly #waiting = new Map<InProcessClient, AbortSignal | undefined>();
  /** Waits per signal. They share one listener, since Node.js warns about more than ten. */
  readonly #signals = new Map<AbortSignal, number>();

  constructor(server: Parts, options: InProcessClientOptions) {
    super(server, options);
    this.#server = server;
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

  /** A connection with the database and user that the main one has now. */
  #take(signal: AbortSignal | undefined): InProcessClient {
    const { acceptor, access } = this.#server;
    while (this.#idle.at(-1)?.isClosed) this.#idle.pop();
    const taken = this.#idle.pop() ?? new InProcessClient(this.#server, this.#options);
    const main = this.identity.connection;
    acceptor.records.setDatabase(taken.identity.connection, acceptor.records.database(main));
    if (main.user !== undefined) access.attach(taken.identity.connection, main.user);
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
