/** What the parts of the HTTP service share. */

import type { User } from '../acceptor/acl/user.js';
import type { ClientParts } from '../acceptor/clients/parts.js';
import type { ClusterParts } from '../acceptor/cluster/parts.js';
import type { Connection } from '../acceptor/connection/connection.js';
import type { Environment } from '../acceptor/environment.js';
import { LocalClient } from '../acceptor/in-process/local-client.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import type { Lifecycle } from '../acceptor/lifecycle.js';
import type { PersistenceParts } from '../acceptor/persistence.js';
import type { PubSubParts } from '../acceptor/pubsub/parts.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { StatsParts } from '../acceptor/stats/parts.js';
import type { TlsParts } from '../acceptor/tls/parts.js';
import type { TrackingParts } from '../acceptor/tracking/parts.js';
import { Listeners } from './channels/listeners.js';
import { Tickets } from './channels/tickets.js';
import { Problem } from './problem.js';

/** /metrics and the dashboard report on every part of the server. */
export type HttpParts = Environment &
  Lifecycle &
  RequestParts &
  SchedulingParts &
  ClientParts &
  PubSubParts &
  TrackingParts &
  StatsParts &
  ClusterParts &
  TlsParts &
  PersistenceParts;

/** Keys and messages have connections of their own, which longer work does not hold up. */
export type Lane = 'keys' | 'commands' | 'channels';

export class HttpContext {
  readonly server: HttpParts;
  readonly listeners: Listeners;
  readonly tickets = new Tickets();
  readonly #clients = new Map<string, LocalClient>();
  readonly #own = new Set<LocalClient>();

  constructor(server: HttpParts) {
    this.server = server;
    this.listeners = new Listeners(server);
    server.access.onChanged((user, isGone) => isGone && this.tickets.forget(user));
  }

  /** A user's client for a database, or the server's own, which may do everything; opened when it is first asked for, and again when somebody has ended it. */
  client(lane: Lane, database: number, user: User | undefined): LocalClient {
    const place = `${lane}:${database}:${user?.name ?? '*'}`;
    const known = this.#clients.get(place);
    // After ACL LOAD another user may have the name.
    if (known !== undefined && !known.isClosed && known.identity.connection.user === user) return known;
    const client = this.#open(lane, database, user);
    this.#clients.set(place, client);
    return client;
  }

  /** Runs something with a client that nobody else uses. */
  async withOwnClient<T>(database: number, user: User, use: (client: LocalClient) => Promise<T>): Promise<T> {
    const client = this.#open('commands', database, user);
    this.#own.add(client);
    try {
      return await use(client);
    } finally {
      this.#own.delete(client);
      await client.close();
    }
  }

  #open(lane: Lane, database: number, user: User | undefined): LocalClient {
    // He may have been deleted while his request came in.
    if (user !== undefined && this.server.access.users.get(user.name) !== user)
      throw new Problem(401, 'the user is gone');
    const client = new LocalClient(this.server, { database, name: `http-${lane}`, isOwn: true });
    if (user !== undefined) this.server.access.attach(client.identity.connection, user);
    return client;
  }

  /** The connections of all these. */
  get lanes(): ReadonlySet<Connection> {
    return new Set([...this.#clients.values(), ...this.#own].map(({ identity }) => identity.connection));
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }
}
