/** The client registry: admission, lookup, idle timeouts and output buffer limits. */

import { debugAssert } from '../../base/assert.js';
import type { Logger } from '../../base/logger/index.js';
import { oncePer } from '../../base/rate-limit.js';
import type { ClientSocket } from '../../base/socket/client-socket.js';
import type { LiveConfig } from '../../config/index.js';
import type { OutputLimit } from '../../config/types/output-limits.js';
import { CONN_AUTHENTICATED } from '../../engine/layout/connection.js';
import type { Users } from '../acl/users.js';
import { CLOSING, type Connection } from '../connection/connection.js';
import { exceedsOutputLimit, takenBy } from '../connection/output-limit.js';
import type { Steps } from '../scheduling/slices.js';
import type { InputLimit } from '../turn/read-ahead.js';
import { Client, isLocal } from './client.js';
import { idleSince } from './idle.js';

const PROTECTED =
  'DENIED ringshard is running in protected mode because no password is set for the default user. In this mode ' +
  'connections are only accepted from the loopback interface. To connect from elsewhere, set a password ' +
  '(requirepass), or disable protected mode (protected-mode no), or bind to the loopback interface only.';

export const TOO_MANY_CLIENTS = 'ERR max number of clients reached';
/** Output buffer limit for unauthenticated clients, in bytes, as in Redis. */
const UNAUTHENTICATED_OUTPUT_MAX = 1024;
/** How long a client at an input limit may take no reply, if `client-output-buffer-limit` sets no time. */
const DEADLOCK_SECONDS = 60;
const WARN_EVERY_MS = 10_000;
/** A connection that has greeted like a node must be a link within this time, and before so many others have greeted. */
const GREETED_MS = 5000;
const GREETED_MAX = 256;

const READ_SOONER = 'let it read sooner or ask for less at a time';

export class Clients {
  readonly #config: LiveConfig;
  readonly #users: Users;
  readonly #log: Logger;
  readonly #now: () => number;
  readonly #clients = new Map<Connection, Client>();
  /** The server's own connections and those of other nodes, which do not count towards `maxclients`. */
  readonly #own = new Set<Connection>();
  readonly #greeted = new Set<Client>();
  readonly #byId = new Map<number, Client>();
  /** Clients with input, output or work in progress since the last check. The others cost the checks nothing. */
  #active = new Set<Client>();
  #checked: ReadonlySet<Client> = new Set();
  /** No client has been idle since before this time. */
  #idleSinceLeast = Number.NEGATIVE_INFINITY;
  #nextId = 1;
  /** There may be many warnings of a kind per second. */
  readonly #mayWarn = oncePer(WARN_EVERY_MS, () => this.#now());
  /** Connections accepted and rejected since startup. */
  accepted = 0;
  rejected = 0;
  /** Clients closed because they did not read their replies. */
  outputLimitClosed = 0;
  /** Clients that were closed for exceeding a limit on input. */
  inputLimitClosed = 0;
  /** Clients closed because they were idle. */
  idleClosed = 0;

  constructor(config: LiveConfig, users: Users, log: Logger, now: () => number) {
    this.#config = config;
    this.#users = users;
    this.#log = log;
    this.#now = now;
  }

  get size(): number {
    return this.#clients.size;
  }

  [Symbol.iterator](): IterableIterator<Client> {
    return this.#clients.values();
  }

  get hasHadAny(): boolean {
    return this.#nextId !== 1;
  }

  get #counted(): number {
    return this.#clients.size - this.#own.size;
  }

  get isAtLimit(): boolean {
    return this.#counted >= this.#config.current.maxclients;
  }

  /** Returns the error to reject a new connection with, or undefined to accept it. */
  refuse(socket: ClientSocket, isNode = false): string | undefined {
    const { protectedMode } = this.#config.current;
    if (this.isAtLimit && !isNode) {
      this.rejected++;
      return TOO_MANY_CLIENTS;
    }
    if (protectedMode && this.#users.default.noPassword && !isLocal(socket)) {
      this.rejected++;
      return PROTECTED;
    }
    return undefined;
  }

  /** Whether `maxclients` is reached, including `comingIn` pending connections. If so, counts a rejection. */
  isFull(comingIn: number): boolean {
    const isFull = this.#counted + comingIn >= this.#config.current.maxclients;
    if (isFull) this.rejected++;
    return isFull;
  }

  /** Counts a failed accept on any protocol. */
  failed(error: Error): void {
    this.rejected++;
    if (!this.#mayWarn('accept')) return;
    this.#log.warning(`Accepting a client connection: ${error.message}`, {
      action: "if files have run out, raise 'ulimit -n' or LimitNOFILE",
    });
  }

  /** The initial CONN_... flags of a connection record. */
  flags(): number {
    return this.#users.default.isOpen ? CONN_AUTHENTICATED : 0;
  }

  opened(connection: Connection, isOwn = false): void {
    this.accepted++;
    if (isOwn) this.#own.add(connection);
    const client = new Client(this.#nextId++, connection, this.#now());
    // Many users share the server's own connections.
    client.mayBlock = !isOwn;
    this.#clients.set(connection, client);
    this.#byId.set(client.id, client);
    this.#activate(connection);
    if (connection.socket.inProcess !== true) this.markExternal(client);
  }

  /** For a connection that has got past a limit or a pause because it seems to be another node's. */
  markGreeted(client: Client): void {
    this.#greeted.add(client);
    const [oldest] = this.#greeted;
    if (this.#greeted.size > GREETED_MAX) this.#disconnect(oldest as Client, 'it has not become a link');
  }

  markLink(client: Client): void {
    client.isLink = true;
    this.#greeted.delete(client);
    if (!client.isGone) this.#own.add(client.connection);
  }

  markExternal(client: Client): void {
    client.isExternal = true;
    this.onExternal?.(client);
  }

  onExternal: ((client: Client) => void) | undefined;

  readonly #activate = (connection: Connection): void => {
    const client = this.#clients.get(connection);
    if (client === undefined) return;
    this.#active.add(client);
    // No check has seen that it was blocked until now.
    if (connection.command.isRunning) client.idle.servedAt = this.#now();
  };

  /** The clients that the last `enforceLimits` found active. Some may have closed since. */
  get checked(): Iterable<Client> {
    return this.#checked;
  }

  /** Whether a connection is authenticated. */
  isAuthenticated: (connection: Connection) => boolean = () => true;
  /** The limit on its input that a connection has reached. */
  inputLimitOf: (connection: Connection) => InputLimit | undefined = () => undefined;

  /** Unregisters a closed connection. Idempotent. */
  closed(connection: Connection): void {
    const client = this.#clients.get(connection);
    if (client === undefined) return;
    client.isGone = true;
    this.#clients.delete(connection);
    this.#own.delete(connection);
    this.#active.delete(client);
    this.#greeted.delete(client);
    this.#byId.delete(client.id);
    this.onClosed?.(client);
  }

  /** Called after a client is unregistered. */
  onClosed: ((client: Client) => void) | undefined;

  /** Closes and unregisters a client immediately. */
  close(client: Client): void {
    const { connection } = client;
    client.isKilled = true;
    // The socket reports its close later. No input may be framed meanwhile, because it would have no client.
    connection.wait(CLOSING);
    connection.beforeSend?.();
    connection.releaseOutput();
    connection.output.uncork();
    connection.socket.destroy();
    this.closed(connection);
  }

  of(connection: Connection): Client {
    return this.#clients.get(connection) as Client;
  }

  /** Like `of`, for a connection that may already be closed. */
  find(connection: Connection | undefined): Client | undefined {
    return connection === undefined ? undefined : this.#clients.get(connection);
  }

  byId(id: number): Client | undefined {
    return this.#byId.get(id);
  }

  /** Closes clients that exceed the idle timeout or an output buffer limit. Called periodically. */
  *enforceLimits(): Steps<void> {
    const now = this.#now();
    for (const client of this.#greeted)
      if (now - client.since > GREETED_MS) this.#disconnect(client, 'it has not become a link');
    const active = this.#active;
    this.#checked = active;
    this.#active = new Set();
    for (const client of active) {
      const { connection, isGone } = client;
      if (isGone) continue;
      connection.onActive = this.#activate;
      if (!client.isLink) this.#enforceOutputLimit(client, now);
      if (!connection.closed && isWorking(connection)) connection.noteActivity();
      for (const { name, willEnd } of connection.closed ? [] : connection.waitReasons)
        debugAssert(willEnd(connection), `something will end a client's wait for ${name}`);
      this.#closeIfIdle(client, now);
      yield;
    }
    yield* this.#closeIdle(now);
  }

  /** Visits all clients, but only once the longest idle one may have reached the timeout. */
  *#closeIdle(now: number): Steps<void> {
    const { timeout } = this.#config.current;
    if (timeout === 0 || now - this.#idleSinceLeast <= timeout * 1000) return;
    let least = now;
    for (const client of this.#clients.values()) {
      least = Math.min(least, this.#closeIfIdle(client, now));
      yield;
    }
    this.#idleSinceLeast = least;
  }

  /** Returns since when the client is idle, or `now` if it cannot time out or is closed. */
  #closeIfIdle(client: Client, now: number): number {
    const { connection, isListening, isLink, isGone, idle } = client;
    const { timeout } = this.#config.current;
    if (timeout === 0 || connection.socket.inProcess || isListening || isLink || isGone) return now;
    const since = idleSince(idle, connection, now);
    if (now - since <= timeout * 1000) return since;
    this.idleClosed++;
    this.#disconnect(client, 'it was idle');
    return now;
  }

  #disconnect(client: Client, reason: string): void {
    this.#log.verbose('closing a client', { id: client.id, address: client.address, reason });
    this.close(client);
  }

  /** Closes a subscriber or monitor that exceeds the hard pub/sub output limit. Called after sending it messages. */
  checkPubSubLimit(connection: Connection): void {
    const { hardBytes } = this.#config.current.clientOutputBufferLimit.pubsub;
    if (hardBytes === 0 || connection.output.buffered <= hardBytes) return;
    const client = this.#clients.get(connection);
    if (client?.isListening) this.#closeForOutputLimit(client);
  }

  #closeForOutputLimit(client: Client): void {
    this.outputLimitClosed++;
    const reason = 'it does not read its replies';
    if (this.isAuthenticated(client.connection)) this.#closeAtLimit(client, reason, 'client-output-buffer-limit');
    else this.#disconnect(client, reason);
  }

  /** A client at a limit on its input is probably stuck in a write, so that limit is the one to raise. */
  #closeForUnreadReplies(client: Client): void {
    const limit = this.inputLimitOf(client.connection);
    if (limit === undefined) {
      this.#closeForOutputLimit(client);
      return;
    }
    this.inputLimitClosed++;
    const reason = `it has sent ${client.connection.unframed.bytes} more bytes without reading its replies`;
    this.#closeAtLimit(client, reason, limit);
    client.connection.unframed.drop();
  }

  /** Closes a client that has reached a limit on its input while it waits for a key. */
  closeBlocked(connection: Connection, limit: InputLimit): void {
    const client = this.#clients.get(connection);
    if (client === undefined) return;
    this.inputLimitClosed++;
    const reason = `it has sent ${connection.unframed.bytes} more bytes behind a blocking command`;
    this.#closeAtLimit(client, reason, limit, 'give blocking commands a connection of their own');
    connection.unframed.drop();
  }

  /** A client that the server has closed is no longer known, and was reported then. */
  reportLostInput(connection: Connection): void {
    const client = this.#clients.get(connection);
    if (client === undefined || !this.#mayWarn('lost input')) return;
    this.#log.warning('A connection has closed with unread replies, so the rest of its requests have not run', {
      id: client.id,
      address: client.address,
      action: 'let the client read all its replies before it closes, or send CLIENT REPLY OFF first',
    });
  }

  #closeAtLimit(client: Client, reason: string, option: string, remedy = READ_SOONER): void {
    const action = `${remedy}, or raise ${option}`;
    const level = this.#mayWarn(option) ? 'warning' : 'verbose';
    this.#log[level]('closing a client', { id: client.id, address: client.address, reason, action });
    this.close(client);
  }

  #enforceOutputLimit(client: Client, now: number): void {
    const limit = this.#config.current.clientOutputBufferLimit[client.isListening ? 'pubsub' : 'normal'];
    if (this.#exceedsHardLimit(client, limit)) this.#closeForOutputLimit(client);
    else if (this.#isOutOfTime(client, limit, now)) this.#closeForUnreadReplies(client);
  }

  #exceedsHardLimit({ connection, replyBytes }: Client, { hardBytes }: OutputLimit): boolean {
    const { buffered } = connection.output;
    if (buffered > UNAUTHENTICATED_OUTPUT_MAX && !this.isAuthenticated(connection)) return true;
    return hardBytes > 0 && buffered + connection.heldBytes + replyBytes > hardBytes;
  }

  /** Whether it has been above the soft limit, or has taken no reply, for too long. */
  #isOutOfTime({ connection }: Client, limit: OutputLimit, now: number): boolean {
    const { output } = connection;
    const { pending, buffered } = output;
    // Querying the socket is the most expensive step here, so skip it when possible.
    const taken = pending === 0 ? 0 : takenBy(connection);
    const needsTime = limit.softSeconds === 0 && this.inputLimitOf(connection) !== undefined;
    const timed = needsTime ? { ...limit, softBytes: 0, softSeconds: DEADLOCK_SECONDS } : limit;
    return exceedsOutputLimit(output, { pending, buffered, taken }, timed, now);
  }
}

/** Whether its state may change without further input or output. */
function isWorking({ isBusy, isWaiting, command }: Connection): boolean {
  return isBusy || ((command.isRunning || isWaiting) && !command.isAsleep);
}
