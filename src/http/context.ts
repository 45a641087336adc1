/** State shared by the HTTP handlers, including the in-process clients that carry their commands to the acceptor. */

import type { User } from '../acceptor/acl/user.js';
import { InProcessClient } from '../acceptor/clients/in-process/client.js';
import type { Connection } from '../acceptor/connection/connection.js';
import type { InfoParts } from '../coordinator/handlers/info/index.js';
import { PROTOCOL_RESP2 } from '../engine/layout/batch.js';
import { ROUTE_HERE } from '../engine/layout/bins.js';
import { SHARDS_MAX } from '../engine/layout/placement.js';
import { Listeners } from './channels/listeners.js';
import { Tickets } from './channels/tickets.js';
import { History } from './history/history.js';
import { Problem } from './problem.js';

/** /metrics and the dashboard report on every part of the server. */
export type HttpParts = InfoParts;

/**
 * Key and pub/sub requests use separate connections, so that slow commands do not delay them. Upstash's connections
 * speak RESP2, and the others RESP3. Only those for `local-commands` count as clients on this machine.
 */
export type Purpose = 'keys' | `keys-${number}` | 'commands' | 'local-commands' | 'channels' | 'upstash';

export class HttpContext {
  readonly server: HttpParts;
  readonly listeners: Listeners;
  readonly history: History;
  readonly tickets = new Tickets();
  readonly #clients = new Map<string, InProcessClient>();
  /** The latest key of `#clients`. A new string would have to be hashed again. */
  #last = { purpose: '', database: 0, name: '', key: '' };
  readonly #dedicated = new Set<InProcessClient>();

  constructor(server: HttpParts) {
    this.server = server;
    this.listeners = new Listeners(server);
    this.history = new History(server);
    server.access.onChanged((user, isGone) => isGone && this.tickets.forget(user));
  }

  /**
   * The shared client for a purpose, database and user. Without a user it is unrestricted. Opened on first use, and
   * reopened if it was closed or is stuck.
   */
  client(purpose: Purpose, database: number, user: User | undefined): InProcessClient {
    const name = user?.name ?? '*';
    const last = this.#last;
    if (purpose !== last.purpose || database !== last.database || name !== last.name)
      this.#last = { purpose, database, name, key: `${purpose}:${database}:${name}` };
    const { key } = this.#last;
    const known = this.#clients.get(key);
    // After ACL LOAD the same name may belong to a new User object.
    if (known !== undefined && !known.isClosed && !known.isStuck && known.identity.connection.user === user)
      return known;
    if (known?.isStuck) void known.close();
    const client = this.#open(purpose, database, user);
    this.#clients.set(key, client);
    return client;
  }

  /** A request for a long-locked shard or another group gets another client, so that others don't wait behind it. */
  clientForKey(key: Uint8Array, database: number, user: User): InProcessClient {
    const { table } = this.server.routing;
    const route = table.isDivided ? table.routeOfKey(database, key) : ROUTE_HERE;
    if (route !== ROUTE_HERE) return this.client(`keys-${SHARDS_MAX + route}`, database, user);
    const locked = this.server.dispatcher.longLocks.shards;
    const shard = locked.isEmpty ? 0 : this.server.internal.shardOf(key);
    return this.client(locked.has(shard) ? `keys-${shard}` : 'keys', database, user);
  }

  /** Runs `use` with a dedicated client, then closes it. */
  async withDedicatedClient<T>(
    database: number,
    user: User,
    use: (client: InProcessClient) => Promise<T>,
    purpose: Purpose = 'commands',
  ): Promise<T> {
    const client = this.#open(purpose, database, user);
    this.#dedicated.add(client);
    try {
      return await use(client);
    } finally {
      this.#dedicated.delete(client);
      await client.close();
    }
  }

  #open(purpose: Purpose, database: number, user: User | undefined): InProcessClient {
    // The user may have been deleted while the request was being received.
    if (user !== undefined && this.server.access.users.get(user.name) !== user)
      throw new Problem(401, 'the user is gone');
    const client = new InProcessClient(this.server, {
      database,
      name: `http-${purpose.replace('local-', '')}`,
      isOwn: true,
    });
    client.identity.isShared = true;
    client.identity.isInternal = purpose === 'channels';
    client.identity.isLocal = purpose === 'local-commands';
    if (user !== undefined) this.server.access.attach(client.identity.connection, user);
    if (purpose === 'upstash') {
      this.server.acceptor.records.setProtocol(client.identity.connection, PROTOCOL_RESP2);
      this.server.clients.markExternal(client.identity);
    }
    return client;
  }

  /** The connections of all shared and dedicated clients. */
  get connections(): ReadonlySet<Connection> {
    return new Set([...this.#clients.values(), ...this.#dedicated].map(({ identity }) => identity.connection));
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }
}
