/**
 * Decides which clients are redirected to the leader (MOVED) instead of being served by this node. It sets
 * CONN_REDIRECTED, and only while another node leads. The framer tests that flag with others at no extra cost.
 */

import { endpointOf } from '../../cluster/endpoint.js';
import { slotOf } from '../../cluster/slots.js';
import { firstKey } from '../../commands/find-keys.js';
import type { Command } from '../../commands/table.js';
import type { LiveConfig } from '../../config/index.js';
import { CONN_REDIRECTED } from '../../engine/layout/connection.js';
import { Failure } from '../../message/value.js';
import type { Client } from '../clients/client.js';
import type { Clients } from '../clients/clients.js';
import type { ConnectionRecords } from '../connection/connection-records.js';
import type { Cluster } from './cluster.js';

export interface RedirectsOptions {
  readonly config: LiveConfig;
  readonly cluster: Cluster;
  readonly clients: Clients;
  readonly records: ConnectionRecords;
}

export class Redirects {
  readonly #options: RedirectsOptions;
  /** Whether the master is another node that plain and TLS clients, respectively, can reach. */
  #isElsewhere = { plain: false, secure: false };
  /** A removed node cannot serve clients, so it also redirects those that are not cluster-aware. */
  #isRemoved = false;

  constructor(options: RedirectsOptions) {
    this.#options = options;
    options.config.on('cluster-redirect', () => queueMicrotask(() => this.#applyToAll()));
  }

  /** Call when the leader may have changed. */
  review(): void {
    const { cluster } = this.#options;
    const isElsewhereFor = (encrypted: boolean) =>
      cluster.isEnabled && cluster.masterElsewhere({ encrypted }) !== undefined;
    const { plain, secure } = this.#isElsewhere;
    const now = { plain: isElsewhereFor(false), secure: isElsewhereFor(true) };
    const isRemoved = (now.plain || now.secure) && cluster.isRemoved;
    if (now.plain === plain && now.secure === secure && isRemoved === this.#isRemoved) return;
    this.#isElsewhere = now;
    this.#isRemoved = isRemoved;
    this.#applyToAll();
  }

  #applyToAll(): void {
    for (const client of this.#options.clients) this.apply(client);
  }

  /** Updates a client's flags. Call when it connects, becomes cluster-aware or changes its read mode. */
  apply(client: Client): void {
    const { connection } = client;
    // The flag stays clear unless there is a master to redirect to.
    const isElsewhere = this.#isElsewhere[connection.socket.encrypted ? 'secure' : 'plain'];
    const isRedirected = isElsewhere && this.#shouldRedirect(client);
    this.#options.records.setFlag(connection, CONN_REDIRECTED, isRedirected);
    this.#options.records.setReadsHere(connection, connection.readsStale);
  }

  #shouldRedirect({ connection, isClusterAware }: Client): boolean {
    if (connection.isMemcached || connection.socket.inProcess) return false;
    const { clusterRedirect } = this.#options.config.current;
    return clusterRedirect === 'always' || (clusterRedirect === 'auto' && (isClusterAware || this.#isRemoved));
  }

  /** Returns the MOVED error for a request, or undefined if this node serves it. */
  moved(client: Client, command: Command, request: { readonly args: readonly Uint8Array[] }): Failure | undefined {
    const { records, cluster, config } = this.#options;
    const { connection } = client;
    if ((records.flags(connection) & CONN_REDIRECTED) === 0) return undefined;
    if (command.keys.length === 0 || (connection.readsStale && !command.flags.has('write'))) return undefined;
    const key = firstKey(command, request.args);
    const master = cluster.masterElsewhere(connection.socket);
    if (key === undefined || master === undefined) return undefined;
    const endpoint = endpointOf(master, config.current.clusterPreferredEndpointType);
    return new Failure(`MOVED ${slotOf(key)} ${endpoint}:${master.port}`);
  }
}
