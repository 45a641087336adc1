/** The cluster as this node's clients are told of it. */
import { createHash } from 'node:crypto';
import { type ClusterNode, PORT_OF, type PortOf, type Topology, topologyOf } from '../../cluster/topology.js';
import type { LiveConfig } from '../../config/index.js';
import type { HostPort } from '../../message/client-address.js';
import type { ConsensusStatus } from '../../message/consensus.js';
import type { ClientSocket } from '../connection/client-socket.js';
import type { Replication } from '../replicated/replication.js';

/** The consensus thread's latest report. */
export type ConsensusView = Pick<Replication, 'status' | 'isRecovered' | 'clusterId'>;

export interface ClusterOptions {
  readonly config: LiveConfig;
  readonly replication: () => ConsensusView | undefined;
  /** Where it takes clients, without TLS and with it. */
  readonly addresses: () => readonly HostPort[];
  readonly tlsAddresses: () => readonly HostPort[];
}

/** Who asks: what it can be told depends on how it has come. */
export type Asker = Pick<ClientSocket, 'inProcess' | 'encrypted' | 'localAddress'>;

export class Cluster {
  readonly #options: ClusterOptions;
  readonly #ids = new Map<string, string>();
  /** Since when nodes have been connected, in milliseconds since 1970. */
  readonly #links = new Map<string, number>();

  constructor(options: ClusterOptions) {
    this.#options = options;
  }

  get isEnabled(): boolean {
    return this.#options.config.current.clusterEnabled;
  }

  /** What Redis's clients know a node by: 40 hexadecimal digits that follow from its name. */
  idOf(name: string): string {
    let id = this.#ids.get(name);
    if (id === undefined) {
      id = createHash('sha1').update(name).digest('hex');
      this.#ids.set(name, id);
    }
    return id;
  }

  /** The id of this node. */
  get ownId(): string {
    return this.idOf(this.#options.config.current.nodeId);
  }

  /** The id of the one shard that there is: the cluster's own, '' before it is known. */
  get shardId(): string {
    return this.#options.replication()?.clusterId ?? '';
  }

  /** Another node leads, or nobody. */
  get isFollower(): boolean {
    return this.isEnabled && this.status?.role !== 'leader';
  }

  /** It was a node of the cluster, and is none any more: it gets nothing new, and can pass nothing on. */
  get isRemoved(): boolean {
    const replication = this.#options.replication();
    const { id, peers } = replication?.status ?? {};
    return replication?.isRecovered === true && peers !== undefined && !peers.some((peer) => peer.id === id);
  }

  get status(): ConsensusStatus | undefined {
    return this.#options.replication()?.status;
  }

  /** All nodes, as they are for that client, or for nobody in particular. Undefined before the consensus thread has said anything. */
  topology(asker?: Asker): Topology | undefined {
    const { status } = this;
    if (status === undefined) return undefined;
    const { addresses, tlsAddresses } = this.#options;
    const [plain] = addresses();
    const [secure] = tlsAddresses();
    // What the client is told where nothing else is known: at this address it has found this node.
    const reached = asker?.inProcess === true ? undefined : asker?.localAddress?.replace(/^::ffff:/, '');
    const host = reached ?? plain?.host ?? secure?.host ?? '';
    const own = { host, port: plain?.port ?? 0, tlsPort: secure?.port ?? 0, hostname: '' };
    return topologyOf({ status, own, idOf: (name) => this.idOf(name), portOf: this.#portsFor(asker) });
  }

  #portsFor(asker: Asker | undefined): PortOf {
    if (asker !== undefined && asker.inProcess !== true) return PORT_OF[asker.encrypted ? 'secure' : 'plain'];
    return this.#options.config.current.tlsCluster
      ? ({ port, tlsPort }) => tlsPort || port
      : ({ port, tlsPort }) => port || tlsPort;
  }

  /** Since when a node has been connected, as far as `review` has seen it; 0: it is not. */
  linkedSince(name: string): number {
    return this.#links.get(name) ?? 0;
  }

  /** Called often: takes note of what comes and goes. */
  review(now: number): void {
    for (const { id, isConnected } of this.status?.peers ?? []) {
      if (!isConnected) this.#links.delete(id);
      else if (!this.#links.has(id)) this.#links.set(id, Math.floor(now));
    }
  }

  /** The master, if that is another node and the client can reach it. */
  masterElsewhere(asker: Asker): ClusterNode | undefined {
    const { self, master } = this.topology(asker) ?? {};
    return master === self ? undefined : master;
  }
}
