/** The clients: who may come in, who must leave, and how to find one. */
import type { LiveConfig } from '../../config/index.js';
import { CONN_AUTHENTICATED } from '../../engine/layout/connection.js';
import type { Logger } from '../../logger/index.js';
import type { Users } from '../acl/users.js';
import type { ClientSocket } from '../connection/client-socket.js';
import type { Connection } from '../connection/connection.js';
import { leavesTooMuch } from '../connection/output-limit.js';
import type { Steps } from '../scheduling/slices.js';
import { Client, isLocal } from './client.js';
import { idleSince, takenBy } from './idle.js';

const PROTECTED =
  'DENIED ringshard is running in protected mode because no password is set for the default user. In this mode ' +
  'connections are only accepted from the loopback interface. To connect from elsewhere, set a password ' +
  '(requirepass), or disable protected mode (protected-mode no), or bind to the loopback interface only.';

export const TOO_MANY_CLIENTS = 'ERR max number of clients reached';
/** Bytes of replies that may wait for a client that has not been let in: Redis's number. */
const STRANGERS_MOST = 1024;
const FAILED_EVERY_MS = 10_000;

export class Clients {
  readonly #config: LiveConfig;
  readonly #users: Users;
  readonly #log: Logger;
  readonly #now: () => number;
  readonly #clients = new Map<Connection, Client>();
  /** The server's own, which `maxclients` does not count. */
  readonly #own = new Set<Connection>();
  readonly #byId = new Map<number, Client>();
  #nextId = 1;
  #failedAt = Number.NEGATIVE_INFINITY;
  /** Connections accepted, and turned away, since the start. */
  accepted = 0;
  rejected = 0;
  /** Clients closed because they did not read their replies. */
  outputLimitClosed = 0;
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

  get #counted(): number {
    return this.#clients.size - this.#own.size;
  }

  /** Why a connection may not come in, as an error; undefined lets it in. */
  refuse(socket: ClientSocket): string | undefined {
    const { maxclients, protectedMode } = this.#config.current;
    if (this.#counted >= maxclients) {
      this.rejected++;
      return TOO_MANY_CLIENTS;
    }
    if (protectedMode && this.#users.default.noPassword && !isLocal(socket)) {
      this.rejected++;
      return PROTECTED;
    }
    return undefined;
  }

  /** Whether there is no room for one more, when so many are about to come in. The one is turned away then. */
  isFull(comingIn: number): boolean {
    const isFull = this.#counted + comingIn >= this.#config.current.maxclients;
    if (isFull) this.rejected++;
    return isFull;
  }

  /** Somebody could not be accepted, over any protocol. There may be many a second: the log has one in a while. */
  failed(error: Error): void {
    this.rejected++;
    const now = this.#now();
    if (now - this.#failedAt < FAILED_EVERY_MS) return;
    this.#failedAt = now;
    this.#log.warning(`Accepting a client connection: ${error.message}`);
  }

  /** What a new connection's record begins with: CONN_... */
  flags(): number {
    return this.#users.default.isOpen ? CONN_AUTHENTICATED : 0;
  }

  opened(connection: Connection, isOwn = false): void {
    this.accepted++;
    if (isOwn) this.#own.add(connection);
    const client = new Client(this.#nextId++, connection, this.#now());
    this.#clients.set(connection, client);
    this.#byId.set(client.id, client);
  }

  /** Whether a client has been let in. */
  isLetIn: (connection: Connection) => boolean = () => true;

  /** A connection has ended. It may be told of more than once. */
  closed(connection: Connection): void {
    const client = this.#clients.get(connection);
    if (client === undefined) return;
    this.#clients.delete(connection);
    this.#own.delete(connection);
    this.#byId.delete(client.id);
    this.onClosed?.(client);
  }

  /** Called when a client is gone. */
  onClosed: ((client: Client) => void) | undefined;

  /** Ends a client's connection at once; from now on it does not count. */
  close({ connection }: Client): void {
    connection.socket.destroy();
    this.closed(connection);
  }

  of(connection: Connection): Client {
    return this.#clients.get(connection) as Client;
  }

  /** The same for a connection that may be closed already. */
  find(connection: Connection | undefined): Client | undefined {
    return connection === undefined ? undefined : this.#clients.get(connection);
  }

  byId(id: number): Client | undefined {
    return this.#byId.get(id);
  }

  /** Closes clients that have been idle for too long, or have left their replies unread. Called often. */
  *review(): Steps<void> {
    const now = this.#now();
    for (const client of this.#clients.values()) {
      if (this.#isTooIdle(client, now)) {
        this.idleClosed++;
        this.#turnOut(client, 'it was idle');
      } else if (this.#leavesReplies(client, now)) {
        this.#cutOff(client);
      }
      yield;
    }
  }

  #turnOut(client: Client, reason: string): void {
    this.#log.verbose('closing a client', { id: client.id, address: client.address, reason });
    this.close(client);
  }

  /** A client has been sent messages: closes it if it has left too many of them unread. */
  reviewPosts(connection: Connection): void {
    const { hardBytes } = this.#config.current.clientOutputBufferLimit.pubsub;
    if (hardBytes === 0 || connection.output.buffered <= hardBytes) return;
    const client = this.#clients.get(connection);
    if (client?.isSubscribed) this.#cutOff(client);
  }

  #cutOff(client: Client): void {
    this.outputLimitClosed++;
    this.#turnOut(client, 'it does not read its replies');
  }

  #isTooIdle({ connection, isSubscribed, idle }: Client, now: number): boolean {
    const { timeout } = this.#config.current;
    if (timeout === 0 || connection.socket.inProcess || isSubscribed) return false;
    return now - idleSince(idle, connection, now) > timeout * 1000;
  }

  #leavesReplies({ connection, isSubscribed }: Client, now: number): boolean {
    const { pubsub, normal } = this.#config.current.clientOutputBufferLimit;
    const { output } = connection;
    const { pending, buffered } = output;
    // To ask the socket takes longer than all else here.
    const taken = pending === 0 ? 0 : takenBy(connection);
    if (buffered > STRANGERS_MOST && !this.isLetIn(connection)) return true;
    return leavesTooMuch(output, { pending, buffered, taken }, isSubscribed ? pubsub : normal, now);
  }
}
