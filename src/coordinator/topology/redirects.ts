/**
 * Decides which clients are redirected to the leader (MOVED) instead of being served by this node. It sets
 * CONN_REDIRECTED, and only while another node leads. The framer tests that flag with others at no extra cost. In a
 * partitioned cluster the same clients are redirected to other groups (CONN_CLUSTERED, partition/routing).
 */

import type { Client } from '../../acceptor/clients/client.js';
import type { Clients } from '../../acceptor/clients/clients.js';
import type { ConnectionRecords } from '../../acceptor/connection/connection-records.js';
import { slotOf } from '../../base/slots.js';
import { firstKey } from '../../config/commands/find-keys.js';
import type { Command } from '../../config/commands/table.js';
import type { LiveConfig } from '../../config/index.js';
import { CONN_CLUSTERED, CONN_REDIRECTED, CONN_SCREENED } from '../../engine/layout/connection.js';
import { endpointOf } from '../../rings/messages/endpoint.js';
import { Failure } from '../../rings/messages/value.js';
import type { Groups } from '../partition/groups.js';
import { hasKeys } from '../partition/routing/route-table.js';
import { CAREFUL_HOPS } from '../partition/routing/routing.js';
import type { Cluster } from './cluster.js';

export interface RedirectsOptions {
  readonly config: LiveConfig;
  readonly cluster: Cluster;
  readonly groups: Pick<Groups, 'isPartitioned' | 'onChange'>;
  readonly clients: Clients;
  readonly records: ConnectionRecords;
}

export class Redirects {
  readonly #options: RedirectsOptions;
  /** Whether the master is another node that plain and TLS clients, respectively, can reach. */
  #isElsewhere = { plain: false, secure: false };
  /** A removed node that can't forward also redirects the clients that are not cluster-aware. */
  #isRemoved = false;
  #isPartitioned = false;

  constructor(options: RedirectsOptions) {
    this.#options = options;
    options.config.on('cluster-redirect', () => queueMicrotask(() => this.#applyToAll()));
    options.groups.onChange(() => {
      if (this.#isPartitioned === options.groups.isPartitioned) return;
      this.#isPartitioned = options.groups.isPartitioned;
      this.#applyToAll();
    });
  }

  /** Call when the leader may have changed. */
  review(): void {
    const { cluster } = this.#options;
    const isElsewhereFor = (encrypted: boolean) =>
      cluster.isEnabled && cluster.masterElsewhere({ encrypted }) !== undefined;
    const { plain, secure } = this.#isElsewhere;
    const now = { plain: isElsewhereFor(false), secure: isElsewhereFor(true) };
    const isRemoved = (now.plain || now.secure) && cluster.isRemoved && !this.#isPartitioned;
    if (now.plain === plain && now.secure === secure && isRemoved === this.#isRemoved) return;
    this.#isElsewhere = now;
    this.#isRemoved = isRemoved;
    this.#applyToAll();
  }

  #applyToAll(): void {
    for (const client of this.#options.clients) this.apply(client);
  }

  /** Updates a client's flags. Call when it connects, becomes cluster-aware or changes its read or tracking mode. */
  apply(client: Client): void {
    const { connection } = client;
    // The flag stays clear unless there is a master to redirect to.
    const isElsewhere = this.#isElsewhere[connection.socket.encrypted ? 'secure' : 'plain'];
    const isRedirected = this.#shouldRedirect(client);
    // For a tracking client, partition/routing/forwarder.ts lifts this whenever it can.
    const isScreened = client.tracking !== undefined || connection.hops >= CAREFUL_HOPS;
    const { records } = this.#options;
    records.setFlag(connection, CONN_REDIRECTED, isElsewhere && isRedirected);
    records.setFlag(connection, CONN_CLUSTERED, this.#isPartitioned && isRedirected);
    records.setFlag(connection, CONN_SCREENED, this.#isPartitioned && isScreened);
    records.setReadsHere(connection, connection.readsStale);
  }

  #shouldRedirect({ connection, isClusterAware, isLink }: Client): boolean {
    if (isLink || connection.isMemcached || connection.socket.inProcess || !this.#options.cluster.isShown) return false;
    const { clusterRedirect } = this.#options.config.current;
    return clusterRedirect === 'always' || (clusterRedirect === 'auto' && (isClusterAware || this.#isRemoved));
  }

  /** Returns the MOVED error for a request, or undefined if this node serves it. */
  moved(client: Client, command: Command, request: { readonly args: readonly Uint8Array[] }): Failure | undefined {
    const { records, cluster, config } = this.#options;
    const { connection } = client;
    if ((records.flags(connection) & CONN_REDIRECTED) === 0) return undefined;
    if (command.keys.length === 0 || (connection.readsStale && !command.flags.has('write'))) return undefined;
    // This leader need not own the slot, so the client would learn a wrong map.
    if (this.#isPartitioned && (!hasKeys(command) || records.database(connection) !== 0)) return undefined;
    const key = firstKey(command, request.args);
    const master = cluster.masterElsewhere(connection.socket);
    if (key === undefined || master === undefined) return undefined;
    const endpoint = endpointOf(master, config.current.clusterPreferredEndpointType);
    return new Failure(`MOVED ${slotOf(key)} ${endpoint}:${master.port}`);
  }
}
