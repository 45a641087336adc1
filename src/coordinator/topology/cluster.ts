/** This node's view of the cluster, as presented to clients. */
import { createHash } from 'node:crypto';
import type { Replication } from '../../acceptor/replication/replication.js';
import type { ClientSocket } from '../../base/socket/client-socket.js';
import type { LiveConfig } from '../../config/index.js';
import type { HostPort } from '../../rings/messages/client-address.js';
import type { ConsensusStatus } from '../../rings/messages/consensus.js';
import type { Trouble } from '../../rings/messages/trouble.js';
import type { Groups } from '../partition/groups.js';
import { type ClusterShard, shardsOfGroups, soleShard } from './view/shards.js';
import { type ClusterNode, PORT_OF, type PortOf, type Topology, topologyOf } from './view/topology.js';

/** The consensus thread's latest report. */
export type ConsensusView = Pick<Replication, 'status' | 'isRecovered' | 'clusterId'> & {
  readonly availability?: Pick<Replication['availability'], 'trouble'>;
};

export interface ClusterOptions {
  readonly config: LiveConfig;
  readonly groups: Groups;
  readonly replication: () => ConsensusView | undefined;
  /** The addresses on which this node listens for clients, without and with TLS. */
  readonly addresses: () => readonly HostPort[];
  readonly tlsAddresses: () => readonly HostPort[];
}

/** The requesting client's socket. It determines which addresses and ports are reported. */
export type Asker = Pick<ClientSocket, 'inProcess' | 'encrypted' | 'localAddress'>;

export class Cluster {
  readonly #options: ClusterOptions;
  readonly #ids = new Map<string, string>();
  /** When each peer connected, in Unix milliseconds. */
  #links = new Map<string, number>();

  constructor(options: ClusterOptions) {
    this.#options = options;
  }

  get isEnabled(): boolean {
    return this.#options.config.current.clusterEnabled;
  }

  /** Derives a Redis Cluster node id (40 hex digits) from a node name. */
  idOf(name: string): string {
    return this.#ids.getOrInsertComputed(name, () => createHash('sha1').update(name).digest('hex'));
  }

  /** The id of this node. */
  get ownId(): string {
    return this.idOf(this.#options.config.current.nodeId);
  }

  /** The id of this node's cluster shard is that of its group's log. Empty until that is known. */
  get shardId(): string {
    return this.#options.replication()?.clusterId ?? '';
  }

  /** Whether this is a cluster node other than the leader. Also true while there is no leader. */
  get isFollower(): boolean {
    return this.isEnabled && this.status?.role !== 'leader';
  }

  /** Whether clients are told that this is a cluster. */
  get isShown(): boolean {
    return this.isEnabled && !this.isHidden;
  }

  /** Whether this is a cluster that passes for a single server. */
  get isHidden(): boolean {
    return this.isEnabled && this.#options.config.current.clusterTopology === 'hidden';
  }

  /** Whether the cluster has gone on without this node, so that no message from another node reaches it. */
  get isOut(): boolean {
    const { groups } = this.#options;
    return groups.map === undefined ? this.isRemoved : groups.membership.isDrained;
  }

  /** Whether this node was removed from the cluster. It then receives no entries and cannot forward requests. */
  get isRemoved(): boolean {
    const replication = this.#options.replication();
    const { id, peers } = replication?.status ?? {};
    return replication?.isRecovered === true && peers !== undefined && !peers.some((peer) => peer.id === id);
  }

  /** Why this node cannot serve although it has its data; '' if it can. */
  get trouble(): Trouble | '' {
    return this.#options.replication()?.availability?.trouble ?? '';
  }

  get status(): ConsensusStatus | undefined {
    return this.#options.replication()?.status;
  }

  /** Returns this group's nodes, with addresses that suit `asker`. Undefined until the consensus thread's first report. */
  topology(asker?: Asker): Topology | undefined {
    const { status } = this;
    if (status === undefined) return undefined;
    const { addresses, tlsAddresses } = this.#options;
    const [plain] = addresses();
    const [secure] = tlsAddresses();
    // The fallback host is the address at which the client reached this node.
    const reached = asker?.inProcess === true ? undefined : asker?.localAddress?.replace(/^::ffff:/, '');
    const host = reached ?? plain?.host ?? secure?.host ?? '';
    const own = { host, port: plain?.port ?? 0, tlsPort: secure?.port ?? 0, hostname: '' };
    return topologyOf({ status, own, idOf: (name) => this.idOf(name), portOf: this.#portsFor(asker) });
  }

  /** All groups, with addresses that suit `asker`. Undefined until the consensus thread's first report. */
  shards(asker?: Asker): ClusterShard[] | undefined {
    const topology = this.topology(asker);
    if (topology === undefined) return undefined;
    const { groups } = this.#options;
    const { map, state } = groups;
    if (map === undefined || state === undefined) return [soleShard(topology, this.trouble === '')];
    return shardsOfGroups(topology, {
      map,
      own: state.id,
      healthOf: (group) => ({ isUp: groups.isUp(group), report: groups.gossip.heardOf(group).report }),
      idOf: (name) => this.idOf(name),
      portOf: this.#portsFor(asker),
    });
  }

  #portsFor(asker: Asker | undefined): PortOf {
    if (asker !== undefined && asker.inProcess !== true) return PORT_OF[asker.encrypted ? 'secure' : 'plain'];
    return this.#options.config.current.tlsCluster
      ? ({ port, tlsPort }) => tlsPort || port
      : ({ port, tlsPort }) => port || tlsPort;
  }

  /** When `review` first saw the peer's current connection; 0 if it is disconnected. */
  linkedSince(name: string): number {
    return this.#links.get(name) ?? 0;
  }

  /** Records peers connecting and disconnecting. Called periodically. */
  review(now: number): void {
    const { groups } = this.#options;
    // In each other group, only the leader counts as linked, because this node talks to the leader.
    const others = (groups.map?.groups ?? []).filter(({ id, isRetired }) => id !== groups.state?.id && !isRetired);
    const linked = [
      ...others.flatMap(({ id, leader }) => (groups.isUp(id) ? leader : [])),
      ...(this.status?.peers ?? []).flatMap(({ id, isConnected }) => (isConnected ? id : [])),
    ];
    this.#links = new Map(linked.map((name) => [name, this.#links.get(name) ?? Math.floor(now)]));
  }

  /**
   * The master, if that is another node and the client can reach it. A guest does not count: its host hears of the
   * election later than this node, and would send the client back.
   */
  masterElsewhere(asker: Asker): ClusterNode | undefined {
    const { self, master } = this.topology(asker) ?? {};
    return master === self || master?.isGuest ? undefined : master;
  }
}
