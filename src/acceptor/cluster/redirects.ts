/**
 * Who is sent to the leader (MOVED) instead of being served through this node. The framer looks at one flag of the
 * connection, among others that it looks at anyway; it is set here, and only while another node leads.
 */
import { endpointOf } from '../../cluster/endpoint.js';
import { slotOf } from '../../cluster/slots.js';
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
  /** Another node is the master, and can be reached by clients without TLS, and by those with it. */
  #isElsewhere = { plain: false, secure: false };
  /** Clients are of no use here, whether they know of the cluster or not. */
  #isRemoved = false;

  constructor(options: RedirectsOptions) {
    this.#options = options;
    options.config.on('cluster-redirect', () => queueMicrotask(() => this.#applyToAll()));
  }

  /** The leader may have changed. */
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

  /** A client is new, or has said something about how it wants to be served. */
  apply(client: Client): void {
    const { connection } = client;
    // No connection has the flag while nobody is redirected.
    const isElsewhere = this.#isElsewhere[connection.socket.encrypted ? 'secure' : 'plain'];
    const isRedirected = isElsewhere && this.#concerns(client);
    this.#options.records.setFlag(connection, CONN_REDIRECTED, isRedirected);
    this.#options.records.setReadsHere(connection, connection.readsStale);
  }

  #concerns({ connection, knowsCluster }: Client): boolean {
    if (connection.isMemcached || connection.socket.inProcess) return false;
    const { clusterRedirect } = this.#options.config.current;
    return clusterRedirect === 'always' || (clusterRedirect === 'auto' && (knowsCluster || this.#isRemoved));
  }

  /** The error for a client that is redirected; undefined if it is served here after all. */
  moved(client: Client, command: Command, request: { readonly args: readonly Uint8Array[] }): Failure | undefined {
    const { records, cluster, config } = this.#options;
    const { connection } = client;
    if ((records.flags(connection) & CONN_REDIRECTED) === 0) return undefined;
    const { first } = command.keyRange;
    if (first === 0 || (connection.readsStale && !command.flags.has('write'))) return undefined;
    const key = request.args[first - (command.container === undefined ? 1 : 2)];
    const master = cluster.masterElsewhere(connection.socket);
    if (key === undefined || master === undefined) return undefined;
    const endpoint = endpointOf(master, config.current.clusterPreferredEndpointType);
    return new Failure(`MOVED ${slotOf(key)} ${endpoint}:${master.port}`);
  }
}
